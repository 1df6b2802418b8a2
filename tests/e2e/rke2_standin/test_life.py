# SPDX-License-Identifier: GPL-3.0-or-later
"""One cluster's life, in order: each test goes on where the one before stopped."""

from __future__ import annotations

import json
import time

import pytest

from tests.e2e.rke2_standin.conftest import ADDRESSES, AGENT_SECRET, KUBECTL, NEW, OLD, SECRET, Cluster

pytestmark = pytest.mark.lab
API, SUPERVISOR = "https://127.0.0.1:6443", "https://127.0.0.1:9345"


def test_first_server(cluster: Cluster, record_property) -> None:  # type: ignore[no-untyped-def]
    for machine in ADDRESSES:
        cluster.install(machine, OLD)
    assert cluster.run("s1", "rke2 --version").startswith(f"rke2 version {OLD} (")
    assert cluster.sh("s1", "test -e /var/lib/rancher/rke2/bin/kubectl").returncode == 1
    cluster.server_config("s1")
    cluster.run("s1", "echo 'flannel-backend: none' >> /etc/rancher/rke2/config.yaml")
    record_property("first_server_seconds", round(cluster.start("s1", "server"), 1))
    cluster.ready("s1")
    cluster.voter("s1")
    assert "Unknown flag --flannel-backend found in config.yaml, skipping" in cluster.journal("s1", "server")
    node = cluster.node("s1")
    assert node["status"]["nodeInfo"]["kubeletVersion"] == OLD
    assert [a["address"] for a in node["status"]["addresses"] if a["type"] == "InternalIP"] == [ADDRESSES["s1"]]
    roles = {key: value for key, value in node["metadata"]["labels"].items() if key.startswith("node-role.")}
    assert roles == {f"node-role.kubernetes.io/{role}": "true" for role in ("control-plane", "etcd")}
    assert node["metadata"]["annotations"]["etcd.rke2.cattle.io/node-address"] == ADDRESSES["s1"]
    assert json.loads(cluster.kubectl("version -o json"))["serverVersion"]["gitVersion"] == OLD


def test_what_answers_without_credentials(cluster: Cluster) -> None:
    assert cluster.http("s1", f"{API}/readyz")[0] == 401
    assert cluster.http("s1", f"{SUPERVISOR}/ping") == (200, "pong")
    assert "BEGIN CERTIFICATE" in cluster.http("s1", f"{SUPERVISOR}/cacerts")[1]
    assert cluster.http("s1", f"{SUPERVISOR}/v1-rke2/readyz") == (403, "forbidden")
    assert cluster.http("s1", f"{SUPERVISOR}/v1-rke2/readyz", f"node:{AGENT_SECRET}") == (200, "ok")
    assert cluster.http("s1", f"{SUPERVISOR}/v1-rke2/readyz", "node:wrong") == (401, "not authorized")
    servers = cluster.http("s1", f"{SUPERVISOR}/v1-rke2/apiservers", f"node:{AGENT_SECRET}")
    assert servers == (200, f'["{ADDRESSES["s1"]}:6443"]')
    assert cluster.http("s1", f"{SUPERVISOR}/v1-rke2/server-bootstrap", f"node:{AGENT_SECRET}")[0] == 403


def test_files_on_disk(cluster: Cluster) -> None:
    base = "/var/lib/rancher/rke2/server"
    assert cluster.run("s1", "stat -c %a /etc/rancher/rke2/rke2.yaml") == "600"
    ca = cluster.run("s1", f"sha256sum {base}/tls/server-ca.crt").split()[0]
    assert cluster.run("s1", f"cat {base}/token") == f"K10{ca}::server:{SECRET}"
    assert cluster.run("s1", f"readlink {base}/node-token") == "token"
    assert cluster.run("s1", f"cat {base}/agent-token") == f"K10{ca}::node:{AGENT_SECRET}"
    assert cluster.run("s1", f"cat {base}/db/etcd/name").startswith("s1-")
    assert "PodSecurity" in cluster.run("s1", "cat /etc/rancher/rke2/rke2-pss.yaml")
    # What only the server understands of config.yaml is complained of on stderr, each time.
    for command in ("etcd-snapshot ls", "token list"):
        assert "Unknown flag --tls-san found" in cluster.run("s1", f"rke2 {command} 2>&1 >/dev/null")
        assert "tls-san" not in cluster.run("s1", f"rke2 {command}")
    names = cluster.run("s1", f"openssl x509 -in {base}/tls/serving-kube-apiserver.crt -noout -ext subjectAltName")
    assert {"192.0.2.10", ADDRESSES["s1"]} <= {n.strip().removeprefix("IP Address:") for n in names.split(",")}
    # Secrets are encrypted in etcd, as RKE2 always does.
    cluster.kubectl("create secret generic probe --from-literal=key=plaintext-marker")
    assert cluster.run("s1", f"grep -rl plaintext-marker {base}/db/etcd/member | wc -l") == "0"


def test_agent_with_a_wrong_token_waits_and_says_why(cluster: Cluster) -> None:
    cluster.agent_config("a1", token="wrong")
    cluster.begin("a1", "agent")
    cluster.wait("a complaint", lambda: "401 Unauthorized" in cluster.journal("a1", "agent"))
    cluster.agent_config("a1", token=f"K10{'0' * 64}::node:{AGENT_SECRET}")
    cluster.run("a1", "systemctl restart --no-block rke2-agent")
    text = "token CA hash does not match the Cluster CA certificate hash"
    cluster.wait("a complaint", lambda: text in cluster.journal("a1", "agent"))
    assert cluster.run("a1", "systemctl show -P ActiveState rke2-agent") == "activating"
    assert cluster.find_node("a1") is None


def test_the_kubelet_says_in_its_own_log_why_it_ends(cluster: Cluster) -> None:
    cluster.run("a1", "systemctl stop rke2-agent")
    cluster.agent_config("a1")
    cluster.run("a1", "echo 'kubelet-arg: [max-pods 200]' >>/etc/rancher/rke2/config.yaml")
    cluster.begin("a1", "agent")
    text = "unknown flag: --max-pods 200"
    log = "/var/lib/rancher/rke2/agent/logs/kubelet.log"
    cluster.wait("its last words", lambda: text in cluster.sh("a1", f"cat {log}").stdout)
    cluster.wait("RKE2's", lambda: "Kubelet exited: exit status 1" in cluster.journal("a1", "agent"))
    assert text not in cluster.journal("a1", "agent")


def test_agent_joins(cluster: Cluster, record_property) -> None:  # type: ignore[no-untyped-def]
    # It has certificates and no node yet, which RKE2 doesn't get out of by itself.
    cluster.run("a1", "systemctl stop rke2-agent; rm /var/lib/rancher/rke2/agent/client-kubelet.*")
    cluster.agent_config("a1")
    record_property("agent_join_seconds", round(cluster.start("a1", "agent"), 1))
    cluster.ready("a1")
    assert "PodSecurity" in cluster.run("a1", "cat /etc/rancher/rke2/rke2-pss.yaml")
    node = cluster.node("a1")
    assert not [label for label in node["metadata"]["labels"] if "node-role" in label]
    # The two units exclude each other.
    cluster.run("a1", "systemctl start rke2-server")
    assert cluster.run("a1", "systemctl show -P ActiveState rke2-server") == "inactive"


def test_agent_token_does_not_make_a_server(cluster: Cluster) -> None:
    cluster.configure("s2", f"token: {AGENT_SECRET}\nagent-token: {AGENT_SECRET}\nserver: https://192.0.2.21:9345")
    cluster.begin("s2", "server")
    cluster.wait("refusal", lambda: "server-bootstrap: 401 Unauthorized" in cluster.journal("s2", "server"))
    cluster.configure("s2", f"token: {SECRET}\nserver: https://192.0.2.21:9345\ncluster-cidr: 10.99.0.0/16")
    text = "critical configuration value mismatch between servers: agent-token, cluster-cidr"
    cluster.wait("mismatch", lambda: text in cluster.journal("s2", "server"))
    cluster.run("s2", "systemctl stop rke2-server")
    assert cluster.members() == ["s1"]


def test_two_servers_join_one_after_the_other(cluster: Cluster, record_property) -> None:  # type: ignore[no-untyped-def]
    for machine in ("s2", "s3"):
        cluster.server_config(machine, "s1")
    began = time.monotonic()
    # 9345 opens before the server has joined: /ping and the lack of an API at the same moment, on the joiner.
    probe = (
        f"SECRET={SECRET}\n"
        + """systemctl start --no-block rke2-server
for i in $(seq 600); do
    ping=$(curl -sk -m 1 https://127.0.0.1:9345/ping)
    [ "$ping" != pong ] || break
    sleep 0.05
done
curl -sk -m 2 -o /dev/null https://127.0.0.1:6443/readyz && echo api-up || echo "$ping-without-api"
curl -sk -u server:$SECRET -o /dev/null -w '%{http_code}' https://127.0.0.1:9345/v1-rke2/readyz
curl -sk -u server:$SECRET -o /dev/null -w ' %{http_code}' https://127.0.0.1:9345/db/info
"""
    )
    assert cluster.run("s2", probe) == "pong-without-api\n500 500"
    cluster.begin("s3", "server")
    for machine in ("s2", "s3"):
        cluster.voter(machine)
        cluster.ready(machine)
    record_property("two_server_joins_seconds", round(time.monotonic() - began, 1))
    assert cluster.members() == ["s1", "s2", "s3"]
    promoted = [m for m in ("s1", "s2", "s3") for _ in cluster.journal(m, "server").split("Promoted learner")[1:]]
    assert len(promoted) == 2


def test_the_service_stops_and_the_control_plane_stays(cluster: Cluster) -> None:
    before = cluster.pod_pids("s2")
    assert set(before) == {"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"}
    cluster.run("s2", "systemctl stop rke2-server")
    assert cluster.http("s2", f"{API}/readyz")[0] == 401
    assert cluster.http("s2", f"{SUPERVISOR}/ping")[0] == 0
    assert cluster.sh("s2", "pgrep -x kubelet").returncode == 1
    cluster.wait("s2 NotReady", lambda: cluster.condition("s2") != "True", 40)
    # Its node is Ready long before the service is up.
    cluster.run("s2", "echo STANDIN_LATE=20 >/etc/default/rke2-server")
    cluster.begin("s2", "server")
    cluster.ready("s2")
    state = "systemctl show -P ActiveState rke2-server"
    assert cluster.run("s2", state) == "activating"
    cluster.run("s2", "rm /etc/default/rke2-server")
    cluster.wait("the service", lambda: cluster.run("s2", state) == "active")
    assert cluster.pod_pids("s2") == before


def test_killed_processes_come_back(cluster: Cluster) -> None:
    before = cluster.pod_pids("s3")
    cluster.run("s3", f"kill -9 {before['etcd']}")
    cluster.wait("a new etcd and API server", lambda: not set(before.values()) & {
        cluster.pod_pids("s3")["etcd"], cluster.pod_pids("s3")["kube-apiserver"]
    })  # fmt: skip
    cluster.wait("s3's API", lambda: cluster.try_kubectl("get --raw /readyz", "s3").stdout == "ok")
    pods = cluster.pod_pids("s3")
    kubelet = cluster.run("s3", "pgrep -x kubelet")
    cluster.run("s3", "kill -9 $(systemctl show -P MainPID rke2-server)")
    cluster.wait("a new kubelet", lambda: cluster.sh("s3", "pgrep -x kubelet").stdout.strip() not in ("", kubelet))
    assert cluster.pod_pids("s3") == pods
    cluster.ready("s3")


def test_agents_outlive_their_server(cluster: Cluster) -> None:
    # The list of servers reached the agent without `server:` naming them.
    state = "/var/lib/rancher/rke2/agent/etc/rke2-agent-load-balancer.json"
    wanted = [ADDRESSES[s] for s in ("s1", "s2", "s3")]
    cluster.wait("three servers", lambda: json.loads(cluster.run("a1", f"cat {state}"))["ServerAddresses"] == wanted)
    assert cluster.sh("s1", "rke2-killall.sh").returncode == 0
    assert cluster.sh("s1", "pgrep -f rke2-images").returncode == 1
    cluster.wait("s1 NotReady", lambda: cluster.condition("s1", via="s2") != "True", 60)
    assert cluster.condition("a1", via="s2") == "True"
    cluster.run("a1", "systemctl restart rke2-agent")  # though `server:` names the dead one
    cluster.ready("a1", via="s2")
    cluster.start("s1", "server")
    cluster.ready("s1")


def test_node_password(cluster: Cluster) -> None:
    secret = (
        f"{KUBECTL} -n kube-system get secret a1.node-password.rke2 --ignore-not-found -o jsonpath={{.metadata.uid}}"
    )
    before = cluster.run("s1", secret)
    assert before
    cluster.run("a1", "systemctl stop rke2-agent; rm /etc/rancher/node/password; systemctl start --no-block rke2-agent")
    text = "Node password rejected, duplicate hostname"
    cluster.wait("rejection", lambda: text in cluster.journal("a1", "agent"))
    assert cluster.run("a1", "systemctl show -P ActiveState rke2-agent") == "activating"
    cluster.kubectl("delete node a1 --timeout=30s")
    # Its certificate is void now, and after that was refused RKE2 fails to send its request again, with the token.
    text = "http: ContentLength="
    cluster.wait("it fails for ever", lambda: cluster.journal("a1", "agent").count(text) > 2)
    assert cluster.find_node("a1") is None
    cluster.run("a1", "rm /var/lib/rancher/rke2/agent/client-kubelet.*")
    # The Node's deletion took the old password along, so the waiting agent could leave its new one.
    cluster.wait("a new password", lambda: cluster.run("s1", secret) not in ("", before))
    cluster.wait("a1 back", lambda: cluster.condition("a1") == "True")


def test_bootstrap_token_for_an_agent(cluster: Cluster) -> None:
    token = cluster.run("s2", "rke2 token create --ttl 1h")
    assert token.startswith("K10")
    cluster.agent_config("a2", join="s3", token=token)
    cluster.start("a2", "agent")
    cluster.ready("a2")
    assert token.rpartition(":")[2].split(".")[0] in cluster.run("s1", "rke2 token list")


def test_upgrade_in_place(cluster: Cluster) -> None:
    before = cluster.pod_pids("s1")
    cluster.install("s1", NEW)
    assert cluster.kubelet_version("s1") == OLD
    cluster.run("s1", "systemctl restart rke2-server")
    cluster.ready("s1")
    assert not set(before.values()) & set(cluster.pod_pids("s1").values())
    cluster.wait("kubelet version", lambda: cluster.kubelet_version("s1") == NEW)
    assert json.loads(cluster.kubectl("version -o json"))["serverVersion"]["gitVersion"] == NEW
    assert cluster.kubelet_version("s2") == OLD


def test_removal_by_annotation_and_rejoin(cluster: Cluster) -> None:
    member = cluster.node("s3")["metadata"]["annotations"]["etcd.rke2.cattle.io/node-name"]
    cluster.kubectl("annotate node s3 etcd.rke2.cattle.io/remove=true")
    note = "etcd.rke2.cattle.io/removed-node-name"
    cluster.wait("confirmation", lambda: cluster.annotations("s3").get(note) == member)
    assert cluster.members() == ["s1", "s2"]
    cluster.wait("s3's static pods gone", lambda: cluster.sh("s3", "pgrep -x 'etcd|kube-apiserver'").returncode == 1)
    assert "please restart rke2 to rejoin" in cluster.journal("s3", "server")
    # A restart of the removed server joins again under a new member name.
    cluster.run("s3", "systemctl restart rke2-server")
    cluster.ready("s3")
    cluster.voter("s3")
    assert cluster.members() == ["s1", "s2", "s3"]
    again = cluster.node("s3")["metadata"]["annotations"]
    assert again["etcd.rke2.cattle.io/node-name"] != member and note not in again


def test_a_member_that_does_not_answer_is_unhealthy(cluster: Cluster) -> None:
    def reason() -> str:
        conditions = cluster.node("s3")["status"]["conditions"]
        return next(each["reason"] for each in conditions if each["type"] == "EtcdIsVoter")

    cluster.run("s3", "rke2-killall.sh")
    cluster.wait("the leader tells", lambda: reason() == "Unhealthy")
    assert cluster.condition("s3", "EtcdIsVoter") == "False" and cluster.members() == ["s1", "s2", "s3"]
    cluster.start("s3", "server")
    cluster.voter("s3")


def test_a_second_member_of_the_same_node_is_refused(cluster: Cluster) -> None:
    cluster.run("s3", "rke2-killall.sh; rm -rf /var/lib/rancher/rke2/server/db; systemctl start --no-block rke2-server")
    text = "duplicate node name found, please use a unique name for this node"
    cluster.wait("refusal", lambda: text in cluster.journal("s3", "server"))
    # Deleting the Node takes the member out too, by the finalizer; then the same machine may join.
    cluster.kubectl("delete node s3 --timeout=60s")
    cluster.wait("s3 joins", lambda: cluster.condition("s3", "EtcdIsVoter") == "True", 90)
    cluster.ready("s3")


def test_kured_imitation_reboots_within_its_rules(cluster: Cluster) -> None:
    chart = """apiVersion: helm.cattle.io/v1
kind: HelmChart
metadata: {name: kured, namespace: kube-system}
spec:
  repo: https://kubereboot.github.io/charts
  chart: kured
  targetNamespace: kube-system
  valuesContent: |
    configuration: {period: 2s, startTime: "0:00", endTime: "23:59:59", drainTimeout: 60s}
    tolerations: [{operator: Exists}]
"""
    cluster.run("s1", f"cat > /var/lib/rancher/rke2/server/manifests/kured.yaml <<'EOF'\n{chart}EOF")
    pods = "-n kube-system get ds kured -o jsonpath={.status.numberReady}"
    cluster.wait("five kured pods", lambda: cluster.try_kubectl(pods).stdout == "5", 90)
    boot = cluster.run("a1", "cat /proc/sys/kernel/random/boot_id")
    pause = "weave.works/kured-node-lock"
    cluster.kubectl(f"""-n kube-system annotate ds kured '{pause}={{"nodeID":"manual"}}'""")
    cluster.run("a1", "systemctl enable rke2-agent; touch /var/run/reboot-required")
    cluster.wait("it sees the lock", lambda: "lock already held: manual" in cluster.journal("a1", "agent"))
    cluster.kubectl(f"-n kube-system annotate ds kured {pause}-")

    def rebooted() -> bool:
        result = cluster.sh("a1", "cat /proc/sys/kernel/random/boot_id", 20)
        return result.returncode == 0 and result.stdout.strip() not in ("", boot)

    cluster.wait("a reboot", rebooted, 90)
    cluster.ready("a1")
    annotations = "-n kube-system get ds kured -o jsonpath={.metadata.annotations}"
    cluster.wait("the lock's release", lambda: pause not in cluster.kubectl(annotations))
    assert not cluster.node("a1")["spec"].get("unschedulable")
    cluster.run("s1", "rm /var/lib/rancher/rke2/server/manifests/kured.yaml")
    cluster.kubectl("-n kube-system delete helmchart kured; true")


def test_snapshot_and_cluster_reset(cluster: Cluster) -> None:
    cluster.kubectl("create configmap before --from-literal=a=b")
    cluster.run("s1", "rke2 etcd-snapshot save --name keep")
    # It makes no folder that it was told of, and has no snapshot without its store.
    for flag in ("--etcd-snapshot-dir=/nowhere", "--etcd-s3"):
        assert cluster.sh("s1", f"rke2 etcd-snapshot save --name lost {flag}").returncode == 1
    cluster.run("s1", "rm -f /var/lib/rancher/rke2/server/db/snapshots/lost-*")
    name = cluster.run("s1", "ls /var/lib/rancher/rke2/server/db/snapshots")
    assert name.startswith("keep-s1-") and name in cluster.run("s1", "rke2 etcd-snapshot ls")
    cluster.kubectl("create configmap after --from-literal=a=b")
    for machine in ("s3", "s2", "s1"):
        cluster.run(machine, "rke2-killall.sh")
    output = cluster.sh("s1", f"rke2 server --cluster-reset --cluster-reset-restore-path={name}")
    assert "restart without --cluster-reset flag now" in output.stderr, output.stderr
    # The keys that were there stay beside those of the snapshot.
    assert cluster.run("s1", "ls -d /var/lib/rancher/rke2/server/tls-*/server-ca.key").count("tls-") == 1
    again = cluster.sh("s1", "rke2 server --cluster-reset")
    assert again.returncode == 1 and "was previously reset" in again.stderr
    cluster.start("s1", "server")
    cluster.ready("s1")
    assert cluster.members() == ["s1"]
    assert cluster.try_kubectl("get configmap before").returncode == 0
    assert "NotFound" in cluster.try_kubectl("get configmap after").stderr
    cluster.run("s2", "rm -rf /var/lib/rancher/rke2/server/db")
    cluster.install("s2", NEW)
    cluster.start("s2", "server")
    cluster.voter("s2")
    assert cluster.members() == ["s1", "s2"]


def test_a_changed_token_is_refused(cluster: Cluster) -> None:
    cluster.run("s2", "rke2-killall.sh; sed -i 's/^token: .*/token: other/' /etc/rancher/rke2/config.yaml")
    cluster.begin("s2", "server")
    # Two members need each other: the complaint needs s2's etcd, which runs.
    text = "bootstrap data already found and encrypted with different token"
    cluster.wait("refusal", lambda: text in cluster.journal("s2", "server"), 90)
    cluster.run("s2", "systemctl stop rke2-server")
    cluster.server_config("s2", "s1")
    cluster.start("s2", "server")
    cluster.ready("s2")


def test_uninstall_leaves_nothing(cluster: Cluster) -> None:
    cluster.kubectl("annotate node s2 etcd.rke2.cattle.io/remove=true")
    cluster.wait("one member", lambda: cluster.members() == ["s1"])
    cluster.run("s2", "rke2-uninstall.sh")
    assert cluster.sh("s2", "pgrep -f rke2").returncode == 1
    paths = (
        "/etc/rancher /var/lib/rancher/* /run/rke2-standin/pods /usr/local/bin/rke2* /usr/local/lib/systemd/system/r*"
    )
    left = cluster.run("s2", f"ls -d {paths} 2>/dev/null; true")
    assert left == ""
    cluster.kubectl("delete node s2 --timeout=60s")
