#!/usr/bin/python3 -ISB
# SPDX-License-Identifier: GPL-3.0-or-later
"""A kubectl over a JSON file: just the commands that our modules use, with kubectl's words and exit codes.

State: {"ready": bool, "nodes": {...}, "secrets": [...], "pdbs": [...], "pods": [...], "drain": {"rc", "out"},
"jobs": {name: how many pods}, "conflicts": n, "stutters": n, "outage": n, "later": [...], "log": [...]}. What happens
later is merged into the state, one part after each look at all nodes. A node with `sticky` is only gone at the second
look, as with a finalizer. An outage begins with a drain, which it ends, and lasts for n more commands.
"""

from __future__ import annotations

import json
import sys
from pathlib import Path

STATE = Path(__file__).with_name("state.json")


def fail(text: str) -> None:
    print(text, file=sys.stderr)
    sys.exit(1)


def merge(into: dict, patch: dict) -> None:
    for key, value in patch.items():
        if value is None:
            into.pop(key, None)
        elif isinstance(value, dict):
            merge(into.setdefault(key, {}), value)
        else:
            into[key] = value


def main() -> None:
    state = json.loads(STATE.read_text())
    words = [w for w in sys.argv[1:] if not w.startswith(("--kubeconfig", "--request-timeout"))]
    state.setdefault("log", []).append(words)
    try:
        run(state, words)
    finally:
        STATE.write_text(json.dumps(state))


def run(state: dict, words: list[str]) -> None:
    nodes = state["nodes"]
    if words[0] == "drain" and state.get("outage"):
        state["away"] = 1 + state.pop("outage")
    if state.get("away", 0) > 0:
        state["away"] -= 1
        fail("The connection to the server 127.0.0.1:6443 was refused - did you specify the right host or port?")
    if words[:2] == ["get", "--raw"]:
        if not state.get("ready", True):
            fail("Error from server (InternalError): an error on the server has prevented the request from succeeding")
        print("ok", end="")
    elif words[:2] == ["get", "nodes"]:
        print(json.dumps({"items": list(nodes.values())}))
        if state.get("later"):
            merge(state, state["later"].pop(0))
    elif words[:2] == ["get", "node"]:
        if words[2] not in nodes:
            fail(f'Error from server (NotFound): nodes "{words[2]}" not found')
        print(json.dumps(nodes[words[2]]))
        step = nodes[words[2]].pop("next", None)  # what it looks like at the next look
        if step:
            merge(nodes[words[2]], step)
    elif words[:2] == ["get", "secrets"] and "json" in words:
        print(json.dumps({"items": state.get("tokens", [])}))
    elif words[:2] == ["get", "secrets"]:
        print(*[f"secret/{name}" for name in state.get("secrets", [])], sep="\n")
    elif words[:2] == ["get", "secret"]:
        if words[2] in state.get("secrets", []):
            print(f"secret/{words[2]}")
    elif words[:2] in (["get", "poddisruptionbudgets"], ["get", "pods"]):
        print(json.dumps({"items": state.get("pdbs" if words[1] != "pods" else "pods", [])}))
    elif words[:2] == ["get", "persistentvolumes"]:
        print(json.dumps({"kind": "List", "items": state.get("volumes", [])}))
    elif words[:2] == ["get", "jobs"]:
        jobs = state.get("jobs", {}).items()
        print(json.dumps({"items": [{"metadata": {"name": name}, "status": {"active": pods}} for name, pods in jobs]}))
    elif words[:2] == ["get", "pod"]:
        print(json.dumps(next(p for p in state["pods"] if p["metadata"]["name"] == words[2])))
    elif words[:2] == ["get", "daemonset"]:
        found = state.get("daemonsets", {}).get(words[2])
        if not found:
            fail(f'Error from server (NotFound): daemonsets.apps "{words[2]}" not found')
        print(json.dumps(found))
    elif words[:2] == ["patch", "node"]:
        if state.get("conflicts", 0) > 0:
            state["conflicts"] -= 1
            fail("Error from server (Conflict): Operation cannot be fulfilled: the object has been modified")
        patch = json.loads(words[words.index("-p") + 1])
        node = nodes[words[2]]
        assert patch["metadata"].pop("resourceVersion") == node["metadata"].get("resourceVersion", "")
        merge(node, patch)
    elif words[:2] == ["annotate", "node"] and state.get("stutters", 0) > 0:
        state["stutters"] -= 1
        fail("Error from server: etcdserver: leader changed")
    elif words[:2] == ["patch", "daemonset"]:
        if state.get("conflicts", 0) > 0:
            state["conflicts"] -= 1
            fail("Error from server (Conflict): Operation cannot be fulfilled: the object has been modified")
        merge(state["daemonsets"][words[2]], json.loads(words[words.index("-p") + 1]))
    elif words[:2] == ["annotate", "node"]:
        key, dummy, value = words[3].partition("=")
        nodes[words[2]]["metadata"].setdefault("annotations", {})[key] = value
        if key == "etcd.rke2.cattle.io/remove" and not state.get("etcd_ignores"):
            nodes[words[2]]["metadata"]["annotations"]["etcd.rke2.cattle.io/removed-node-name"] = words[2] + "-0"
    elif words[0] in ("cordon", "uncordon"):
        nodes[words[1]].setdefault("spec", {})["unschedulable"] = words[0] == "cordon"
    elif words[0] == "drain":
        answer = state.get("drain", {"rc": 0, "out": ""})
        if answer["rc"] == 0:
            state["pods"] = []
        print(answer["out"], file=sys.stderr)
        sys.exit(answer["rc"])
    elif words[:2] == ["delete", "node"]:
        if words[2] in nodes and not nodes[words[2]].get("undying"):
            del nodes[words[2]]
    elif words[:2] == ["delete", "secret"]:
        state["secrets"] = [s for s in state.get("secrets", []) if s != words[2]]
    else:
        fail(f"fake kubectl does not know {words}")


if __name__ == "__main__":
    main()
