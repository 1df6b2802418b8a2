# SPDX-License-Identifier: GPL-3.0-or-later
"""All that the playbooks' common phases know of a verb. Data."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from .. import scope
from ..spec.normal import Spec
from . import choice


@dataclass(frozen=True)
class Verb:
    """How a run of a verb begins, and which hosts it is about."""

    locks: bool = True  # takes the run lock
    creates: bool = False  # may begin a cluster; the others refuse a name that no machine and no record has
    builds: bool = False  # may make machines, so Proxmox VE has to have what they need
    installs: bool = False  # may install RKE2, so its release has to be there
    takes: bool = False  # may make members of machines of the inventory, so these have to be fit for it
    takes_over: bool = False  # may also take machines whose k3s somebody else has installed
    addons: bool = False  # installs add-ons or tells what that would meet, so they are checked from outside
    shows_addons: bool = False  # tells how they are, without those checks
    works_offline: bool = False  # takes the hosts from slipway_inventory_file where that exists
    asks_proxmox: bool = True  # and looks at the machines of the inventory
    patient: bool = True  # ends when Proxmox VE or the boot server is silent; else that is a finding
    # The hosts that the request names, or a refusal; and those that the run connects to.
    choose: Callable[[choice.Hosts, choice.Hosts, Spec], choice.Choice] = choice.no_hosts
    scope: Callable[[Mapping[str, Any], Spec], scope.Scope] = scope.whole_cluster


VERBS = {
    "site": Verb(
        creates=True, builds=True, installs=True, takes=True, takes_over=True, addons=True, choose=choice.purged_hosts
    ),
    "provision": Verb(creates=True, builds=True, takes=True),
    "configure": Verb(creates=True, installs=True, takes=True, addons=True, works_offline=True),
    "add_host": Verb(creates=True, builds=True, choose=choice.added_hosts, scope=scope.new_hosts),
    "join_host": Verb(installs=True, takes=True, choose=choice.joining_hosts, scope=scope.joining_hosts),
    "delete_host": Verb(choose=choice.deleted_hosts, scope=scope.leaving_hosts),
    "reinstall_host": Verb(builds=True, choose=choice.reinstalled_host, scope=scope.reinstalled_host),
    "bake": Verb(creates=True, installs=True, choose=choice.no_builders, scope=scope.builders),
    "upgrade": Verb(installs=True),
    "migrate_ingress": Verb(installs=True),
    "reboot": Verb(),
    "patch": Verb(),
    "repair": Verb(installs=True, scope=scope.unwell_hosts),
    "backup": Verb(scope=scope.servers),
    "restore": Verb(installs=True, scope=scope.restored_hosts),
    "destroy": Verb(choose=choice.destroyed_hosts),
    "vip_drill": Verb(choose=choice.vip_holders, scope=scope.chosen_hosts),
    "verify": Verb(locks=False, works_offline=True),
    "preflight": Verb(
        locks=False,
        creates=True,
        builds=True,
        installs=True,
        takes=True,
        takes_over=True,
        addons=True,
        choose=choice.shown_hosts,
    ),
    "plan": Verb(
        locks=False,
        creates=True,
        builds=True,
        installs=True,
        takes=True,
        takes_over=True,
        addons=True,
        choose=choice.purgeable_hosts,
        scope=scope.reachable_hosts,
    ),
    "mirror": Verb(locks=False, installs=True, asks_proxmox=False),
    "status": Verb(
        locks=False,
        creates=True,
        patient=False,
        shows_addons=True,
        choose=choice.purgeable_hosts,
        scope=scope.reachable_hosts,
    ),
}
