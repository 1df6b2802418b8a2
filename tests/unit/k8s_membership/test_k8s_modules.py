# SPDX-License-Identifier: GPL-3.0-or-later
"""rke2_member, rke2_member_info and rke2_daemonset_info against a fake kubectl."""

from __future__ import annotations

import base64
from pathlib import Path

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._node import etcd, member
from k8s_fakes import Cluster, node, script

QUICK = {"wait_timeout": 0, "wait_sleep": 0.01}


def three(**second: object) -> list[dict]:
    """Three servers; what is given is said of the second."""
    return [
        node("s1", etcd=True, voter=True, address="192.0.2.21"),
        node("s2", **{"etcd": True, "voter": True, "address": "192.0.2.22", **second}),
        node("s3", etcd=True, voter=True, address="192.0.2.23"),
    ]


# --- rke2_member_info --------------------------------------------------------------------------------------------


def test_info(cluster: Cluster) -> None:
    cluster.state(nodes=[*three(ready=False), node("a10"), node("a9", ready=False)])
    result = cluster.run("rke2_member_info")
    assert [n["name"] for n in result["nodes"]] == ["a9", "a10", "s1", "s2", "s3"]
    assert result["voters"] == ["s1", "s2", "s3"]
    assert result["first_voter"] == {"name": "s1", "address": "192.0.2.21"}
    assert cluster.run("rke2_member_info", exclude=["s1"])["first_voter"]["name"] == "s3"
    assert result["etcd"] == {"members": 3, "voters": 3, "healthy": 2, "needed": 2, "can_lose": 0, "ok": True}
    assert result["versions"] == {"v1.35.7+rke2r1": ["a9", "a10", "s1", "s2", "s3"]}
    assert result["nodes"][2]["roles"] == ["control-plane", "etcd"]


def test_info_on_a_machine_that_is_no_server(cluster: Cluster) -> None:
    cluster.kubeconfig.unlink()
    assert "is no server" in cluster.run("rke2_member_info")["msg"]
    result = cluster.run("rke2_member_info", required=False)
    assert result["available"] is False and "is no server" in result["reason"] and result["nodes"] == []


def test_info_when_the_api_is_not_ready(cluster: Cluster) -> None:
    cluster.state(nodes=three(), ready=False)
    result = cluster.run("rke2_member_info", required=False)
    assert result["available"] is False and result["first_voter"] is None
    assert "InternalError" in result["reason"]


# --- present -----------------------------------------------------------------------------------------------------


def test_labels_twice_then_dropped(cluster: Cluster) -> None:
    cluster.state(nodes=[node("a1", labels={"theirs": "x"})])
    arguments = {"node": "a1", "labels": {"node-role.kubernetes.io/worker": ""}, "taints": ["gpu=yes:NoSchedule"]}
    checked = cluster.run("rke2_member", check=True, **arguments)
    assert checked["changed"] and not cluster.writes()
    first = cluster.run("rke2_member", **arguments)
    assert first["changed"] and first["diff"] == checked["diff"]
    assert first["diff"]["after"]["taints"] == ["gpu=yes:NoSchedule"]
    assert first["member"]["roles"] == ["worker"] and first["member"]["taints"] == ["gpu=yes:NoSchedule"]
    again = cluster.run("rke2_member", **arguments)
    assert not again["changed"] and len(cluster.writes()) == 1
    dropped = cluster.run("rke2_member", node="a1", labels={}, taints=[])
    assert dropped["changed"] and dropped["member"]["labels"] == {"theirs": "x"} and dropped["member"]["taints"] == []


def test_a_conflict_is_read_again(cluster: Cluster) -> None:
    cluster.state(nodes=[node("a1")], conflicts=3)
    assert cluster.run("rke2_member", node="a1", labels={"a": "b"})["changed"]
    cluster.state(nodes=[node("a1")], conflicts=99)
    assert "has been modified" in cluster.run("rke2_member", node="a1", labels={"a": "b"})["msg"]


def test_wait_for_a_voter(cluster: Cluster) -> None:
    learner = node("s2", etcd=True, voter=False)
    learner["next"] = node("s2", etcd=True, voter=True)
    cluster.state(nodes=[learner])
    result = cluster.run("rke2_member", node="s2", wait_for=["api", "ready", "voter"], wait_timeout=5, wait_sleep=0.01)
    assert not result["changed"] and result["member"]["voter"] is True


@pytest.mark.parametrize(
    ("nodes_", "ready", "lacking"),
    [
        ([], True, "not registered"),
        ([node("s2", ready=False)], True, "not Ready"),
        ([node("s2", voter=False)], True, "still a learner"),
        ([node("s2")], False, "API server"),
    ],
)
def test_deadline_says_what_is_lacking(cluster: Cluster, nodes_: list, ready: bool, lacking: str) -> None:
    cluster.state(nodes=nodes_, ready=ready)
    result = cluster.run("rke2_member", node="s2", wait_for=["api", "ready", "voter"], **QUICK)
    assert result["failed"] and lacking in result["msg"] and result["error"]["node"] == "s2"


def test_check_mode_waits_for_nothing(cluster: Cluster) -> None:
    cluster.kubeconfig.unlink()
    assert not cluster.run("rke2_member", check=True, node="s2", wait_for=["voter"])["changed"]
    assert cluster.run("rke2_member", check=True, node="s2", labels={"a": "b"})["changed"]


def systemctl(tools: Path, active: str, job: str = "0", sub: str = "running") -> None:
    script(
        tools / "systemctl",
        f"printf 'Id=rke2-server.service\\nLoadState=loaded\\nUnitFileState=enabled\\nActiveState={active}\\n"
        f"SubState={sub}\\nNRestarts=3\\nJob={job}\\nActiveEnterTimestampMonotonic=5\\n'",
    )


def test_the_journal_explains_and_ends_a_hopeless_wait(cluster: Cluster, tools: Path) -> None:
    systemctl(tools, "activating", sub="auto-restart")
    script(tools / "journalctl", "echo 'token CA hash does not match the Cluster CA certificate hash: a != b'")
    result = cluster.run("rke2_member", node="s2", unit="rke2-server", wait_for=["service"], wait_timeout=600)
    assert result["failed"] and "gave up" in result["msg"] and "delete_host" in result["msg"]
    assert result["error"]["troubles"] == ["ca_mismatch"] and result["error"]["waited"] < 5
    assert "a != b" in result["msg"]


@pytest.mark.parametrize(
    ("active", "job", "fine"), [("active", "0", True), ("active", "9", False), ("failed", "0", False)]
)
def test_a_unit_with_a_queued_job_is_not_up(cluster: Cluster, tools: Path, active: str, job: str, fine: bool) -> None:
    systemctl(tools, active, job)
    script(tools / "journalctl", "echo 'Waiting for other members to finish joining etcd cluster'")
    result = cluster.run("rke2_member", node="s2", unit="rke2-server", wait_for=["service"], **QUICK)
    assert result.get("failed", False) is not fine
    if not fine:
        assert f"rke2-server is {active}" in result["msg"] and "one learner at a time" in result["msg"]


# --- drained -----------------------------------------------------------------------------------------------------

WEB = {"metadata": {"name": "web-1", "namespace": "default", "labels": {"app": "web"}}, "spec": {"nodeName": "a1"}}
BUDGET = {
    "metadata": {"name": "web-budget"},
    "spec": {"selector": {"matchLabels": {"app": "web"}}},
    "status": {"currentHealthy": 2, "desiredHealthy": 2},
}
BLOCKED = (
    'error when evicting pods/"web-1" -n "default" (will retry after 5s): '
    "Cannot evict pod as it would violate the pod's disruption budget."
)


def test_drain_twice(cluster: Cluster) -> None:
    cluster.state(nodes=[node("a1")], pods=[WEB])
    assert cluster.run("rke2_member", check=True, node="a1", state="drained")["changed"] and not cluster.writes()
    assert cluster.run("rke2_member", node="a1", state="drained", drain_timeout=77)["changed"]
    (drain,) = [words for words in cluster.writes() if words[0] == "drain"]
    assert "--timeout=77s" in drain and "--force" not in drain
    assert not cluster.run("rke2_member", node="a1", state="drained")["changed"]
    assert len([words for words in cluster.writes() if words[0] == "drain"]) == 1


def test_pods_of_daemonsets_and_mirrors_need_no_drain(cluster: Cluster) -> None:
    agent = {"metadata": {"name": "x", "ownerReferences": [{"kind": "DaemonSet"}]}}
    mirror = {"metadata": {"name": "y", "annotations": {"kubernetes.io/config.mirror": "1"}}}
    cluster.state(nodes=[node("a1", spec={"unschedulable": True})], pods=[agent, mirror])
    assert not cluster.run("rke2_member", node="a1", state="drained")["changed"]


def test_a_blocked_drain_names_pod_and_budget_and_opens_the_node_again(cluster: Cluster) -> None:
    cluster.state(nodes=[node("a1")], pods=[WEB], pdbs=[BUDGET], drain={"rc": 1, "out": BLOCKED})
    result = cluster.run("rke2_member", node="a1", state="drained")
    assert result["failed"] and "default/web-1" in result["msg"]
    assert "web-budget (2 healthy, 2 must stay)" in result["msg"]
    assert result["error"]["blockers"][0]["budgets"] == ["web-budget (2 healthy, 2 must stay)"]
    assert cluster.read()["nodes"]["a1"]["spec"]["unschedulable"] is False


def test_a_node_that_was_cordoned_stays_so_after_a_blocked_drain(cluster: Cluster) -> None:
    cluster.state(nodes=[node("a1", spec={"unschedulable": True})], pods=[WEB], drain={"rc": 1, "out": "no idea"})
    result = cluster.run("rke2_member", node="a1", state="drained")
    assert result["failed"] and "no idea" in result["msg"]
    assert cluster.read()["nodes"]["a1"]["spec"]["unschedulable"] is True


def test_a_dead_node_is_only_cordoned(cluster: Cluster) -> None:
    cluster.state(nodes=[node("a1", ready=False)], pods=[WEB], drain={"rc": 1, "out": "never asked"})
    result = cluster.run("rke2_member", node="a1", state="drained")
    assert result["changed"] and "not Ready" in result["note"]
    assert not cluster.run("rke2_member", node="a1", state="drained")["changed"]


def test_a_node_that_dies_during_the_drain_counts_as_dead(cluster: Cluster) -> None:
    dying = node("a1")
    dying["next"] = {"status": node("a1", ready=False)["status"]}
    cluster.state(nodes=[dying], pods=[WEB], drain={"rc": 1, "out": "error: global timeout reached"})
    result = cluster.run("rke2_member", node="a1", state="drained")
    assert result["changed"] and "not Ready" in result["note"]
    assert cluster.read()["nodes"]["a1"]["spec"]["unschedulable"] is True


def test_force_asks_no_budget(cluster: Cluster) -> None:
    cluster.state(nodes=[node("a1")], pods=[WEB])
    forced = {"drain_force": True, "drain_disable_eviction": True}
    assert cluster.run("rke2_member", node="a1", state="drained", **forced)["changed"]
    (drain,) = [words for words in cluster.writes() if words[0] == "drain"]
    assert "--force" in drain and "--disable-eviction" in drain


def test_draining_nobody(cluster: Cluster) -> None:
    assert not cluster.run("rke2_member", node="ghost", state="drained")["changed"]


# --- absent ------------------------------------------------------------------------------------------------------


def test_an_agent_goes_with_its_secret(cluster: Cluster) -> None:
    cluster.state(nodes=[*three(), node("a1")], secrets=["a1.node-password.rke2", "a2.node-password.rke2"])
    assert cluster.run("rke2_member", check=True, node="a1", state="absent")["changed"] and not cluster.writes()
    assert cluster.run("rke2_member", node="a1", state="absent")["changed"]
    state = cluster.read()
    assert sorted(state["nodes"]) == ["s1", "s2", "s3"] and state["secrets"] == ["a2.node-password.rke2"]
    assert not any(words[0] == "annotate" for words in cluster.writes())
    assert not cluster.run("rke2_member", node="a1", state="absent")["changed"]


def test_the_tokens_of_a_node_end_with_it_and_no_others(cluster: Cluster) -> None:
    def token(name: str, text: str) -> dict:
        return {"metadata": {"name": name}, "data": {"description": base64.b64encode(text.encode()).decode()}}

    owners = {"aaaaaa": "slipway: a1 joins by itself", "bbbbbb": "slipway: a10 joins by itself", "cccccc": "a1"}
    tokens = [token(f"bootstrap-token-{key}", text) for key, text in owners.items()]
    cluster.state(nodes=three(), tokens=tokens, secrets=[each["metadata"]["name"] for each in tokens])
    assert cluster.run("rke2_member", node="a1", state="absent")["changed"]
    assert cluster.read()["secrets"] == ["bootstrap-token-bbbbbb", "bootstrap-token-cccccc"]


def test_only_the_secret_is_left(cluster: Cluster) -> None:
    cluster.state(nodes=three(), secrets=["a1.node-password.rke2"])
    assert cluster.run("rke2_member", node="a1", state="absent", address="192.0.2.41")["changed"]
    assert cluster.read()["secrets"] == []


def test_a_living_namesake_is_not_deleted(cluster: Cluster) -> None:
    cluster.state(nodes=[node("a1", address="192.0.2.41")])
    result = cluster.run("rke2_member", node="a1", state="absent", address="192.0.2.99")
    assert result["failed"] and "at 192.0.2.41 that is Ready" in result["msg"] and not cluster.writes()
    assert cluster.run("rke2_member", node="a1", state="absent", address="192.0.2.41")["changed"]


def test_a_node_that_does_not_go_is_reported(cluster: Cluster) -> None:
    cluster.state(nodes=[node("a1", undying=True)])
    result = cluster.run("rke2_member", node="a1", state="absent", **QUICK)
    assert result["failed"] and "RKE2 still running" in result["msg"]


def test_a_server_leaves_etcd_before_its_node_goes(cluster: Cluster) -> None:
    cluster.state(nodes=three(ready=False), secrets=["s2.node-password.rke2"])
    assert cluster.run("rke2_member", node="s2", state="absent")["changed"]
    verbs = [words[0] for words in cluster.writes()]
    assert verbs.index("annotate") < verbs.index("delete")
    assert sorted(cluster.read()["nodes"]) == ["s1", "s3"]


def test_a_server_stays_when_the_quorum_would_not(cluster: Cluster) -> None:
    servers = three(ready=False)
    cluster.state(nodes=servers)
    result = cluster.run("rke2_member", node="s1", state="absent")
    assert (
        result["failed"] and "would have no quorum" in result["msg"] and "3 voters, 2 healthy (s1, s3)" in result["msg"]
    )
    assert cluster.run("rke2_member", check=True, node="s1", state="absent")["failed"]
    assert not cluster.writes()


def test_a_removal_that_etcd_does_not_confirm_leaves_the_node(cluster: Cluster) -> None:
    cluster.state(nodes=three(), etcd_ignores=True)
    result = cluster.run("rke2_member", node="s2", state="absent", **QUICK)
    assert result["failed"] and "nobody has confirmed" in result["msg"]
    assert "s2" in cluster.read()["nodes"]


class FakeEtcd:
    members_left: list[etcd.EtcdMember] = []

    def __init__(self, kubectl: object) -> None:
        pass

    def members(self) -> list[etcd.EtcdMember]:
        return list(self.members_left)

    def remove(self, gone: etcd.EtcdMember) -> None:
        self.members_left.remove(gone)


def with_member(item: dict, member_name: str) -> dict:
    item["metadata"]["annotations"] = {"etcd.rke2.cattle.io/node-name": member_name}
    return item


def test_members_without_a_node_are_dropped_from_etcd(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    servers = [with_member(n, n["metadata"]["name"] + "-0000000a") for n in three()]
    cluster.state(nodes=servers)
    names = ["s1-0000000a", "s2-0000000a", "s3-0000000a", "s4-0123abcd", "s4-x-0123abcd", "s4x-0123abcd"]
    FakeEtcd.members_left = [etcd.EtcdMember(i, name) for i, name in enumerate(names)]
    monkeypatch.setattr(member.etcd, "Etcd", FakeEtcd)
    # Six voters of which three are dead: etcd itself has no quorum, so it is refused.
    refused = cluster.run("rke2_member", node="s4", state="absent", etcd_leftovers=True)
    assert refused["failed"] and "no quorum" in refused["msg"]
    FakeEtcd.members_left = FakeEtcd.members_left[:4]
    result = cluster.run("rke2_member", node="s4", state="absent", etcd_leftovers=True)
    assert result["changed"] and result["diff"]["before"]["etcd_leftovers"] == ["s4-0123abcd"]
    assert [m.name for m in FakeEtcd.members_left] == names[:3]
    assert not cluster.run("rke2_member", node="s4", state="absent", etcd_leftovers=True)["changed"]


def test_a_joiner_that_never_started_is_known_by_its_address(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    cluster.state(nodes=[with_member(n, n["metadata"]["name"] + "-0000000a") for n in three()])
    orphan = etcd.EtcdMember(9, "", learner=True, peers=("https://192.0.2.24:2380",))
    known = [etcd.EtcdMember(i, f"s{i}-0000000a") for i in (1, 2, 3)]
    FakeEtcd.members_left = [*known, orphan]
    monkeypatch.setattr(member.etcd, "Etcd", FakeEtcd)
    arguments = {"node": "s4", "state": "absent", "etcd_leftovers": True}
    assert not cluster.run("rke2_member", address="192.0.2.25", **arguments)["changed"]
    assert cluster.run("rke2_member", address="192.0.2.24", **arguments)["changed"]
    assert FakeEtcd.members_left == known


def test_who_may_leave(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    """Nodes and etcd's own list together: a member without a node counts, and so does not one that was taken out."""
    servers = [with_member(n, n["metadata"]["name"] + "-0000000a") for n in three(ready=False)]
    FakeEtcd.members_left = [etcd.EtcdMember(i, f"s{i}-0000000a") for i in (1, 2, 3)]
    monkeypatch.setattr(member.etcd, "Etcd", FakeEtcd)
    cluster.state(nodes=[*servers, node("a1")])
    removal = cluster.run("rke2_member_info", leaving=["s1", "a1"])["removal"]
    assert removal["allowed"] is False and removal["dead"] == ["s2"] and removal["strangers"] == ["a1"]
    assert "3 voters, 2 healthy (s1, s3), quorum 2; without s1 2 remain, quorum 2, healthy 1" in str(removal)
    # The kubelet of s2 may be well while its etcd is dead.
    silent = node("s2", etcd=True, etcd_error="deadline exceeded", address="192.0.2.22")
    cluster.state(nodes=[servers[0], with_member(silent, "s2-0000000a"), servers[2]])
    assert cluster.run("rke2_member_info", leaving=["s1"])["removal"]["arithmetic"] == removal["arithmetic"]
    assert cluster.run("rke2_member_info")["etcd"]["can_lose"] == 0
    cluster.state(nodes=[*servers, node("a1")])
    both = cluster.run("rke2_member_info", leaving=["s1", "s2"])["removal"]
    assert both["allowed"] and both["order"] == ["s2", "s1"]
    servers[1]["metadata"]["annotations"]["etcd.rke2.cattle.io/removed-node-name"] = "s2-0000000a"
    del FakeEtcd.members_left[1]
    cluster.state(nodes=servers)
    removal = cluster.run("rke2_member_info", leaving=["s1", "s2"])["removal"]
    assert removal["allowed"] and removal["strangers"] == ["s2"] and "2 voters, 2 healthy" in removal["arithmetic"][0]
    FakeEtcd.members_left.append(etcd.EtcdMember(4, "s4-0123abcd"))
    removal = cluster.run("rke2_member_info", leaving=["s1"])["removal"]
    assert not removal["allowed"] and removal["dead"] == ["s4-0123abcd"]
    assert cluster.run("rke2_member_info", leaving=["s4"])["removal"]["strangers"] == []
    assert cluster.run("rke2_member_info", leaving=["s5"])["removal"]["strangers"] == ["s5"]
    FakeEtcd.members_left.append(etcd.EtcdMember(5, "", learner=True))
    assert cluster.run("rke2_member_info", leaving=["s5"])["removal"]["strangers"] == []


# --- removed_from_etcd --------------------------------------------------------------------------------------------


def test_a_server_leaves_etcd_and_stays_a_node(cluster: Cluster) -> None:
    cluster.state(nodes=three())
    assert (
        cluster.run("rke2_member", check=True, node="s1", state="removed_from_etcd")["changed"] and not cluster.writes()
    )
    assert cluster.run("rke2_member", node="s1", state="removed_from_etcd")["changed"]
    assert not cluster.run("rke2_member", node="s1", state="removed_from_etcd")["changed"]
    assert [words[0] for words in cluster.writes()] == ["annotate"]
    # Two are left, and etcd_view no longer counts the one that left.
    assert cluster.run("rke2_member_info")["etcd"]["voters"] == 2
    assert cluster.run("rke2_member", node="s1", state="absent")["changed"]


def test_withdrawing_against_the_quorum_is_refused(cluster: Cluster) -> None:
    cluster.state(nodes=three(ready=False))
    result = cluster.run("rke2_member", node="s1", state="removed_from_etcd")
    assert result["failed"] and "would have no quorum" in result["msg"] and not cluster.writes()


def test_agents_and_strangers_have_nothing_to_withdraw(cluster: Cluster) -> None:
    cluster.state(nodes=[*three(), node("a1")])
    for name in ("a1", "ghost"):
        assert not cluster.run("rke2_member", node=name, state="removed_from_etcd")["changed"]


def test_an_election_is_waited_out(cluster: Cluster) -> None:
    """When the leader leaves, the API refuses for a few seconds."""
    cluster.state(nodes=three(), stutters=3)
    assert cluster.run("rke2_member", node="s1", state="removed_from_etcd", wait_timeout=60)["changed"]
    cluster.state(nodes=three(), stutters=99)
    result = cluster.run("rke2_member", node="s1", state="removed_from_etcd", wait_timeout=0)
    assert result["failed"] and "etcdserver: leader changed" in result["msg"]


# --- rke2_daemonset_info -----------------------------------------------------------------------------------------


def daemonset(desired: int, ready: int, generation: int = 1) -> dict:
    return {
        "metadata": {"generation": 1},
        "status": {
            "observedGeneration": generation,
            "desiredNumberScheduled": desired,
            "currentNumberScheduled": desired,
            "numberReady": ready,
            "updatedNumberScheduled": desired,
        },
    }


def test_a_daemonset_does_not_wait_for_dead_nodes(cluster: Cluster) -> None:
    cluster.state(nodes=[*three(ready=False), node("a1")], daemonsets={"kured": daemonset(4, 3)})
    assert cluster.run("rke2_daemonset_info", name="kured", wait=True, **QUICK)["complete"]
    cluster.state(nodes=[*three(ready=False), node("a1")], daemonsets={"kured": daemonset(4, 2)})
    assert "2 of 4 pods are ready" in cluster.run("rke2_daemonset_info", name="kured", wait=True, **QUICK)["msg"]


@pytest.mark.parametrize(
    ("found", "lacking"),
    [
        (None, "does not exist"),
        (daemonset(4, 4), None),
        (daemonset(1, 1), "1 of 4 nodes"),
        (daemonset(4, 3), "3 of 4 pods are ready"),
        (daemonset(4, 4, generation=0), "newest form"),
    ],
)
def test_daemonset(cluster: Cluster, found: dict | None, lacking: str | None) -> None:
    cluster.state(nodes=[*three(), node("a1")], daemonsets={"kured": found} if found else {})
    result = cluster.run("rke2_daemonset_info", name="kured")
    assert result["complete"] is (lacking is None)
    waited = cluster.run("rke2_daemonset_info", name="kured", wait=True, **QUICK)
    assert waited.get("failed", False) is (lacking is not None)
    if lacking:
        assert lacking in result["lacking"][0] and lacking in waited["msg"]
