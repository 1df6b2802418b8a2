# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs as AWX offers them: one entry each. Job templates, surveys, workflows and docs/awx.md are made from this.

To add a verb, add an entry; `asks` and `may_ask` name variables of the specification, which bring type, limits and help
with them. tests/unit/awx/test_awx_verbs.py has the playbooks and variables that are left out, with the reasons.
"""

from __future__ import annotations

from dataclasses import dataclass, field

OPERATORS, ADMINS = "operators", "admins"
# Whoever cancels a job leaves its lock behind, and the next job runs in another container.
LOCKED = ("slipway_break_lock",)


@dataclass(frozen=True)
class Verb:
    """What a job template needs to know."""

    text: str  # what it does, for those who choose among the templates
    asks: tuple[str, ...] = ()  # questions that have to be answered
    may_ask: tuple[str, ...] = ()  # questions that may stay empty
    by: str = OPERATORS  # who may start it; admins may do all that operators may
    destroys: bool = False  # then it is started by a workflow that waits for an approval
    playbook: str = ""  # when it isn't called like the verb
    # Variables that nobody is asked for. They outrank what somebody writes into the inventory or the project, so what
    # waits for an approval elsewhere is switched off here.
    fixed: dict[str, str] = field(default_factory=dict)
    schedule: str = ""  # iCalendar recurrence, when it is to run by itself
    schedule_if: str = ""  # the variable without which it doesn't


VERBS: dict[str, Verb] = {
    "site": Verb(
        "Create what is missing, configure and join. Deletes nothing.",
        may_ask=("slipway_limit", *LOCKED),
        fixed={"slipway_purge": "0", "slipway_gitops_reset": "false"},
    ),
    "add_host": Verb(
        "One more machine, installed and ready, not yet in the cluster.",
        asks=("slipway_class",),
        may_ask=("slipway_target_hosts", *LOCKED),
    ),
    "join_host": Verb(
        "Machines made by add_host become members of the cluster.",
        asks=("slipway_target_hosts",),
        may_ask=("slipway_class", "slipway_role", *LOCKED),
    ),
    "delete_host": Verb(
        "Drain hosts, take them out of the cluster and destroy their machines.",
        asks=("slipway_target_hosts", "slipway_confirm"),
        may_ask=("slipway_replace", "slipway_accept_volume_loss", *LOCKED),
        by=ADMINS,
        destroys=True,
    ),
    "destroy": Verb(
        "Destroy the whole cluster with all its data.",
        asks=("slipway_confirm",),
        may_ask=LOCKED,
        by=ADMINS,
        destroys=True,
    ),
    "purge": Verb(
        "As site, and delete the hosts that were declared by name and no longer are.",
        asks=("slipway_purge",),
        may_ask=LOCKED,
        by=ADMINS,
        destroys=True,
        playbook="site",
    ),
    "status": Verb(
        "How the cluster is, and what is wrong. Changes nothing.",
        may_ask=("slipway_fail_on_trouble",),
        schedule="DTSTART:20260101T060000Z RRULE:FREQ=HOURLY;INTERVAL=1",
    ),
    "plan": Verb("What the next site would do. Changes nothing.", may_ask=("slipway_max_reboots",)),
    "upgrade": Verb(
        "Bring the cluster to the wanted version, node by node.",
        may_ask=("slipway_upgrade_to", "slipway_max_reboots", *LOCKED),
        by=ADMINS,
    ),
    "bake": Verb(
        "Make the baked images anew where the cluster's version or their settings have changed.",
        may_ask=("slipway_force", *LOCKED),
        by=ADMINS,
    ),
    "migrate_ingress": Verb(
        "Take the cluster to the declared stage on the way from ingress-nginx to Traefik.",
        may_ask=("slipway_confirm", *LOCKED),
        by=ADMINS,
    ),
    "reboot": Verb(
        "Reboot the machines, one after the other.",
        may_ask=("slipway_limit", "slipway_only_needed", "slipway_max_reboots", *LOCKED),
        by=ADMINS,
    ),
    "repair": Verb(
        "Restart and reboot what is not well, and put into quarantine what stays down. Can run on a schedule.",
        may_ask=("slipway_target_hosts", *LOCKED),
        fixed={"slipway_replace": "false"},
    ),
    "replace": Verb(
        "As repair, and delete and replace machines that nothing else brings back.",
        may_ask=("slipway_target_hosts", *LOCKED),
        by=ADMINS,
        destroys=True,
        playbook="repair",
        fixed={"slipway_replace": "true"},
    ),
    "patch": Verb(
        "Install the updates of the operating system, machine by machine.",
        may_ask=("slipway_limit", "slipway_max_reboots", *LOCKED),
        by=ADMINS,
    ),
    "vip_drill": Verb(
        "Move the virtual address to another load balancer and back, and measure for how long the API doesn't answer.",
        may_ask=LOCKED,
    ),
    "backup": Verb(
        "Etcd, tokens and configuration in one encrypted file, in a folder that is mounted into the job's container.",
        may_ask=("slipway_backup_dir", "slipway_backup_recipients", *LOCKED),
        schedule="DTSTART:20260101T020000Z RRULE:FREQ=DAILY;INTERVAL=1",
        schedule_if="slipway_backup_dir",
    ),
    "preflight": Verb(
        "Check the variables and everything that they name, and list the hosts. Changes nothing.",
        may_ask=("slipway_target_hosts",),
    ),
    "verify": Verb(
        "Prove that the running cluster is what was wanted, with pods that are removed again.",
        schedule="DTSTART:20260101T063000Z RRULE:FREQ=DAILY;INTERVAL=1",
    ),
}
