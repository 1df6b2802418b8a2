#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: pxe_pool
short_description: Claim and release machines that several clusters share
version_added: 1.0.0
description:
  - Delegate it to the boot server, whose entries say whose each machine is. Claims are granted all or none, with nobody
    else in between. M(slipway.cluster.pxe_entry) with C(state=absent) gives a machine back.
  - A machine that was written to is free again once all its disks are wiped. It is restarted for that, from the
    controller, by the C(power) that it has in the variable C(slipway_pool).
  - A host whose installation has failed gives its machine back, and gets the next one. After two failures in a row a
    machine is in quarantine.
author: The slipway founders (@slipway)
extends_documentation_fragment: [slipway.cluster.attributes.writes_unseen, slipway.cluster.options.pxe_pool]
"""

EXAMPLES = r"""
- name: See the machines of slipway_pool
  slipway.cluster.pxe_pool:
  check_mode: true
  delegate_to: control1
  become: true
"""

RETURN = r"""
machines:
  description: The pool afterwards. C(state) is V(free), V(taken), V(wiping) or V(in quarantine).
  returned: always
  type: list
  sample: [{name: rack1, mac: "02:00:00:00:00:51", labels: {gpu: a100}, state: taken, detail: ci-gpu1 of ci}]
table:
  description: The same as lines for people.
  returned: always
  type: list
unknown:
  description: The machines without an entry that were chosen for claims.
  returned: always
  type: list
claimed:
  description: The machine that each host has got in this call.
  returned: success
  type: dict
  sample: {ci-gpu1: rack1}
"""

import time

from ansible_collections.slipway.cluster.plugins.module_utils._common.module import run
from ansible_collections.slipway.cluster.plugins.module_utils._common.options import flag, items, option
from ansible_collections.slipway.cluster.plugins.module_utils._netboot import entry, pool
from ansible_collections.slipway.cluster.plugins.module_utils._netboot.server import Server, ServerError

OPTIONS = {
    "machines": option("C(mac) and C(labels) by name. They are found by themselves in C(slipway_pool).", "dict"),
    "claims": items(
        "Hosts that need a machine, each with C(name), C(labels), C(profile), C(address) and C(tags).", "dict"
    ),
    "release": items("Machines to wipe and to free, also from quarantine. B(All their disks are overwritten.)"),
    "force": flag("Release also those that a cluster has."),
    "restarted": items("Machines that have just been restarted for their wipe; set by this module itself."),
    "running": items("Machines without an entry that may be on, and are not claimed; set by this module itself."),
    "config": option("The boot server's settings.", "path", default="/etc/slipway-pxe/config.json"),
}


def tend_entries(server: Server, p: dict, entries: dict, now: float) -> None:
    """Give back what is released or has failed, and note restarts."""
    wanted = [(claim["name"], claim["tags"]["cluster"]) for claim in p["claims"]]
    for name, machine in p["machines"].items():
        old, key = pool.find_entry(machine, entries), entry.file_name(machine["mac"])
        state = pool.state_of(old)
        for other, moved in list(entries.items()):
            if other != key and moved.get("pool", {}).get("name") == name:
                if pool.state_of(moved) != pool.FREE and not (name in p["release"] and p["force"]):
                    raise ServerError(
                        f"{name} is {pool.state_of(moved)} as {moved['mac']}, and slipway_pool says {machine['mac']}."
                        " Set that back until it is free, or release it with -e slipway_force=true"
                    )
                del entries[other]
        if name in p["release"]:
            if state == pool.TAKEN and not p["force"]:
                owner = pool.describe(name, machine, old, now)["detail"]
                raise ServerError(
                    f"{name} is {owner}. Give it back there with delete_host; if that cluster is gone for good, add"
                    " -e slipway_force=true"
                )
            about = {**(old or {}).get("pool", {}), "name": name, "failures": 0, "dirty": True}
            entries[key] = server.disowned(machine["mac"], about, now)
        elif state == pool.TAKEN and old.get("pool") and (old["name"], old["tags"].get("cluster")) in wanted:
            # One that could not be switched on has had its installation taken back.
            has_failed = "nonce" in old and entry.current(old, now)["state"] in ("failed", "local")
            entries[key] = server.given_back(old, now) if has_failed else old
        elif state == pool.WIPING and entry.current(old, now)["state"] not in entry.OPEN:
            entries[key] = server.given_back(old, now)
        elif state == pool.WIPING and name in p["restarted"]:
            entries[key] = {**old, "restarted": now}


def change_pool(module) -> dict:
    p, server, now = module.params, Server(module.params["config"]), time.time()
    machines = p["machines"]
    with server.entries.change_all(module.check_mode) as entries:
        before = dict(entries)
        tend_entries(server, p, entries, now)
        hosts = [(each["name"], each["tags"].get("cluster")) for each in entries.values()]
        claims = [claim for claim in p["claims"] if (claim["name"], claim["tags"]["cluster"]) not in hosts]
        chosen = pool.choose({name: machines[name] for name in machines if name not in p["running"]}, entries, claims)
        unknown = [name for name in chosen.values() if not pool.find_entry(machines[name], entries)]
        lacking = [claim for claim in claims if claim["name"] not in chosen]
        for claim in [] if lacking else claims:
            name = chosen[claim["name"]]
            old = pool.find_entry(machines[name], entries)
            entries[entry.file_name(machines[name]["mac"])] = pool.take(name, machines[name], old, claim, now)
    rows = [pool.describe(name, each, pool.find_entry(each, entries), now) for name, each in machines.items()]
    rows = [{**row, "state": pool.RUNNING} if row["name"] in p["running"] else row for row in rows]
    result = {"changed": before != entries, "unknown": unknown, "machines": rows, "table": pool.format_table(rows)}
    if not lacking:
        return {**result, "claimed": chosen}
    labels = lacking[0]["labels"]
    words = ", ".join(f"{key}={value}" for key, value in labels.items())
    return {
        **result,
        "failed": True,
        "msg": f"No machine with {words} is free for {lacking[0]['name']}. Of {len(rows)} in the pool:"
        f" {pool.count_reasons(rows, labels)}. None was claimed. Give one back with delete_host, wait for a wipe, or"
        " add one to slipway_pool."
        + (" Switch off one that is unknown, if it is at work for nobody." if p["running"] else ""),
    }


def main() -> None:
    run(change_pool, OPTIONS)


if __name__ == "__main__":
    main()
