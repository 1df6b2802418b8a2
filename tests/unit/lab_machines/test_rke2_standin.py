# SPDX-License-Identifier: GPL-3.0-or-later
"""The stand-in's pure parts: configuration, tokens, etcd's join plan, kured's arithmetic, releases."""

from __future__ import annotations

import base64
import datetime
import gzip
import hashlib
import io
import socketserver
import tarfile
import threading
import urllib.error
import urllib.request
from pathlib import Path

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from tests.lab.rke2 import pack
from tests.lab.rke2.mirror import Knobs, Mirror
from tests.lab.rke2.standin import (
    agent,
    balancer,
    config,
    deploy,
    etcd,
    keys,
    kured,
    node,
    pki,
    remote,
    server,
    snapshot,
    supervisor,
    tokens,
)


def test_later_files_replace_and_plus_appends() -> None:
    merged = config.merge([{"tls-san": ["a"], "token": "x"}, {"tls-san+": ["b"], "token": "y"}, {"node-label+": "k=v"}])
    assert merged == {"tls-san": ["a", "b"], "token": "y", "node-label": ["k=v"]}


def test_unknown_and_foreign_keys_are_only_warned_about() -> None:
    kept, warnings = config.select({"tls-san": "x", "cluster-init": True, "token": 5, "debug": "yes"}, "agent")
    assert kept == {"token": "5", "debug": True}
    assert warnings == [
        "Unknown flag --tls-san found in config.yaml, skipping",
        "Unknown flag --cluster-init found in config.yaml, skipping",
    ]
    assert config.select({"tls-san": "x"}, "server")[0] == {"tls-san": ["x"]}


def test_files_then_environment_then_command_line(tmp_path: Path) -> None:
    (tmp_path / "config.yaml.d").mkdir()
    (tmp_path / "config.yaml").write_text("token: a\nserver: https://x:9345\nnode-label: [a=b]\n")
    (tmp_path / "config.yaml.d" / "20-b.yaml").write_text("node-name: late\n")
    (tmp_path / "config.yaml.d" / "10-a.yaml").write_text("node-name: early\nnode-label+: [c=d]\n")
    (tmp_path / "config.yaml.d" / "ignored.txt").write_text("nonsense: [")
    loaded, warnings = config.load(
        "agent", [f"--config={tmp_path}/config.yaml", "--token", "b"], {"RKE2_URL": "https://y:9345"}
    )
    assert (loaded["token"], loaded["server"], loaded["node-name"]) == ("b", "https://y:9345", "late")
    assert loaded["node-label"] == ["a=b", "c=d"]
    assert not warnings


def test_token_file_is_read_only_without_a_token(tmp_path: Path) -> None:
    (tmp_path / "t").write_text("secret\n")
    path = tmp_path / "config.yaml"
    path.write_text(f"token-file: {tmp_path}/t\n")
    assert config.load("server", [f"--config={path}"], {})[0]["token"] == "secret"
    assert config.load("server", [f"--config={path}", "--token=z"], {})[0]["token"] == "z"
    path.write_text("token-file: /nowhere\n")
    with pytest.raises(config.ConfigError, match="token-file"):
        config.load("server", [f"--config={path}"], {})


def test_a_bad_flag_is_fatal_on_the_command_line() -> None:
    with pytest.raises(config.ConfigError, match="not defined: -flannel-backend"):
        config.parse_argv(["--flannel-backend=none"])


def test_roles_know_different_keys() -> None:
    assert "tls-san" in keys.known("server") and "tls-san" not in keys.known("agent")
    assert "token-file" in keys.known("agent")
    assert "cluster-init" not in keys.known("server")


CA = b"-----BEGIN CERTIFICATE-----\n"


def test_token_forms() -> None:
    assert tokens.parse("plain\n") == tokens.Token("", "plain")
    full = tokens.full("server", "s:ecret", CA)
    assert tokens.parse(full) == tokens.Token("server", "s:ecret", hashlib.sha256(CA).hexdigest())
    assert tokens.parse(tokens.full("", "abcdef.0123456789abcdef", CA)).bootstrap
    for bad in ("K10", "K10abc::server:x", "K10" + "0" * 64 + "::nosecret"):
        with pytest.raises(tokens.TokenError):
            tokens.parse(bad)


def test_only_a_full_token_notices_another_cluster() -> None:
    other = tokens.parse(tokens.full("node", "x", b"other"))
    with pytest.raises(tokens.TokenError, match="does not match the Cluster CA certificate hash"):
        tokens.check_ca(other, CA)
    tokens.check_ca(tokens.parse("x"), CA)


def member(name: str, address: str, learner: bool = False) -> etcd.Member:
    return etcd.Member("1", name, (f"https://{address}:2380",), (), learner)


def test_join_plan() -> None:
    first = member("s1-00000001", "192.0.2.21")
    assert etcd.plan_join([first], "s2-00000002", "s2", "192.0.2.22") == (
        ["s1-00000001=https://192.0.2.21:2380", "s2-00000002=https://192.0.2.22:2380"], True,
    )  # fmt: skip
    # Killed between being added and the first start: the member has no name yet, and must not be added twice.
    assert etcd.plan_join([first, member("", "192.0.2.22")], "s2-00000002", "s2", "192.0.2.22") == (
        ["s1-00000001=https://192.0.2.21:2380", "s2-00000002=https://192.0.2.22:2380"], False,
    )  # fmt: skip
    with pytest.raises(etcd.DuplicateName, match="duplicate node name found"):
        etcd.plan_join([first, member("s2-0000aaaa", "192.0.2.22")], "s2-00000002", "s2", "192.0.2.22")
    assert etcd.plan_join([member("node-s2-0000aaaa", "192.0.2.9")], "s2-00000002", "s2", "192.0.2.22")[1]


def test_user_arguments_replace_the_defaults() -> None:
    argv = ["kube-apiserver", "--anonymous-auth=false", "--profiling=false"]
    assert server.override(argv, ["anonymous-auth=true"]) == [
        "kube-apiserver", "--profiling=false", "--anonymous-auth=true",
    ]  # fmt: skip


def test_critical_values_hide_the_secret() -> None:
    one = server.critical_values({"agent-token": "topsecret", "cluster-cidr": ["10.42.0.0/16"]})
    assert "topsecret" not in str(one)
    assert one != server.critical_values({"agent-token": "other", "cluster-cidr": ["10.42.0.0/16"]})


def test_labels_a_kubelet_may_not_give_itself() -> None:
    labels = [
        "node-role.kubernetes.io/worker=true",
        "gpu=true",
        "topology.kubernetes.io/zone=a",
        "x.k8s.io/y=1",
        "a/b=1",
    ]
    assert node.forbidden_labels(labels) == ["node-role.kubernetes.io/worker", "x.k8s.io/y"]


def test_balancer_order() -> None:
    assert balancer.order(["b", "c"], "vip", {"b"}) == ["c", "vip", "b"]
    assert balancer.order([], "vip", {"vip"}) == ["vip"]


def test_packaged_components_follow_cni_and_disable() -> None:
    assert deploy.packaged_charts(["canal"], ["rke2-ingress-nginx,rke2-metrics-server"]) == [
        "rke2-canal", "rke2-coredns", "rke2-runtimeclasses",
    ]  # fmt: skip
    assert "rke2-none" not in deploy.packaged_charts(["none"], [])


@pytest.mark.parametrize(
    ("text", "hour", "minute"),
    [("3:30", 3, 30), ("03:04pm", 15, 4), ("15", 15, 0), ("3pm", 15, 0), ("23:59:59", 23, 59)],
)
def test_clock_formats(text: str, hour: int, minute: int) -> None:
    assert (kured.parse_clock(text).hour, kured.parse_clock(text).minute) == (hour, minute)


def test_window_over_midnight_tests_the_calendar_day() -> None:
    start, end, saturday = kured.parse_clock("22:00"), kured.parse_clock("4:00"), kured.parse_days(["sat"])
    day = datetime.datetime(2026, 11, 21)  # a Saturday
    assert kured.in_window(day.replace(hour=3), saturday, start, end)
    assert kured.in_window(day.replace(hour=23), saturday, start, end)
    assert not kured.in_window(day.replace(day=22, hour=3), saturday, start, end)
    assert not kured.in_window(day.replace(hour=12), saturday, start, end)


@given(st.times(), st.times(), st.datetimes())
def test_a_window_and_the_rest_of_the_day_cover_it(
    start: datetime.time, end: datetime.time, now: datetime.datetime
) -> None:
    assume(start != end)
    every_day = set(range(7))
    inside = kured.in_window(now, every_day, start, end)
    complement = kured.in_window(now, every_day, end, start)
    assert inside or complement
    assert not (inside and complement) or now.time() in (start, end)


def test_durations() -> None:
    assert kured.parse_duration("1h30m") == 5400
    assert kured.parse_duration("24h0m0s") == 86400
    assert kured.parse_duration("0") == 0
    with pytest.raises(ValueError, match="invalid duration"):
        kured.parse_duration("90")


def test_cron() -> None:
    noon = datetime.datetime(2026, 11, 22, 12, 0)  # a Sunday
    assert snapshot.cron_matches("0 */12 * * *", noon)
    assert not snapshot.cron_matches("0 */12 * * *", noon.replace(minute=1))
    assert snapshot.cron_matches("*/5 9-17 22 11 7", noon) and snapshot.cron_matches("0 12 * * 0", noon)
    with pytest.raises(ValueError, match="out of range"):
        snapshot.cron_matches("61 * * * *", noon)


def test_retention_keeps_the_newest_of_one_series() -> None:
    names = ["etcd-snapshot-s1-9", "etcd-snapshot-s1-100", "on-demand-s1-1", "etcd-snapshot-s1-20"]
    assert snapshot.surplus(names, "etcd-snapshot-s1", 2) == ["etcd-snapshot-s1-9"]


# ---- the release


def test_the_bundle_is_reproducible_and_complete() -> None:
    version = "v1.34.10+rke2r1"
    files = pack.artifacts(version)
    assert files == pack.artifacts(version)
    sums = dict(reversed(line.split("  ")) for line in files[pack.CHECKSUMS].decode().splitlines())
    assert sums[pack.BUNDLE] == hashlib.sha256(files[pack.BUNDLE]).hexdigest()
    with tarfile.open(fileobj=io.BytesIO(gzip.decompress(files[pack.BUNDLE]))) as tar:
        names = {m.name: m for m in tar.getmembers()}
    units = {f"lib/systemd/system/rke2-{role}.{end}" for role in ("server", "agent") for end in ("service", "env")}
    programs = {"bin/rke2", "bin/rke2-killall.sh", "bin/rke2-uninstall.sh"}
    assert units | programs | {"share/rke2/LICENSE.txt", "share/rke2/rke2-cis-sysctl.conf"} <= set(names)
    assert all(names[p].mode == 0o755 for p in programs)
    assert all(m.uid == 0 and m.mtime == 0 for m in names.values())


class NoRedirect(urllib.request.HTTPRedirectHandler):
    def redirect_request(self, *_args: object) -> None:
        return None


OLD, NEW = pack.RELEASES
ESCAPED = NEW.replace("+", "%2B")


def test_mirror_behaves_as_channel_and_release_server() -> None:
    with Mirror([("127.0.0.1", 0)]) as mirror:
        base = mirror.urls[0]
        with urllib.request.urlopen(f"{base}/v1-release/channels/stable") as answer:
            assert answer.url == f"{base}/rke2/releases/tag/{NEW}"  # "+" literal, the version its last part
        with pytest.raises(urllib.error.HTTPError, match="302"):
            urllib.request.build_opener(NoRedirect).open(f"{base}/v1-release/channels/{OLD.rpartition('.')[0]}")
        for escaped in (ESCAPED, NEW):
            with urllib.request.urlopen(f"{base}/rke2/releases/download/{escaped}/{pack.BUNDLE}") as answer:
                assert answer.read() == mirror.releases[NEW][pack.BUNDLE]
        head = urllib.request.Request(f"{base}/rke2/releases/download/{ESCAPED}/{pack.CHECKSUMS}", method="HEAD")
        with urllib.request.urlopen(head) as answer:
            assert int(answer.headers["Content-Length"]) > 0 and answer.read() == b""
        for missing in ("/v1-release/channels/nonsense", "/rke2/releases/download/v9.9.9%2Brke2r1/x", "/"):
            with pytest.raises(urllib.error.HTTPError, match="404"):
                urllib.request.urlopen(base + missing)
        assert [r["status"] for r in mirror.knobs.requests].count(404) == 3


def test_mirror_faults() -> None:
    with Mirror([("127.0.0.1", 0)], Knobs(fail="channels", corrupt=r"tar\.gz$")) as mirror:
        with pytest.raises(urllib.error.HTTPError, match="503"):
            urllib.request.urlopen(f"{mirror.urls[0]}/v1-release/channels")
        url = f"{mirror.urls[0]}/rke2/releases/download/{ESCAPED}/{pack.BUNDLE}"
        with urllib.request.urlopen(url) as answer:
            assert answer.read() != mirror.releases[NEW][pack.BUNDLE]


def test_who_may_ask_on_port_9345(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node, "Containers", lambda _node: None)
    settings = {**config.DEFAULTS, "data-dir": tmp_path, "node-ip": ["192.0.2.21"]}
    one = server.Server(settings)
    one.secret = "good"
    monkeypatch.setattr(one, "api_addresses", lambda: ["192.0.2.21", "192.0.2.22"])
    monkeypatch.setattr(one.supervisor, "serve", lambda *_: socketserver.BaseServer(("", 0), None))  # type: ignore
    monkeypatch.setattr(socketserver.BaseServer, "serve_forever", lambda _: None)
    one.open_supervisor()

    def ask(credentials: str = "") -> tuple[int, bytes]:
        word = base64.b64encode(credentials.encode()).decode()
        headers = {"Authorization": f"Basic {word}"} if credentials else {}
        return one.supervisor.answer("GET", "/v1-rke2/apiservers", headers, b"", None)

    assert ask() == (403, b"forbidden\n")
    assert ask("node:bad") == (401, b"not authorized\n")
    assert ask("node:good") == (200, b'["192.0.2.21:6443", "192.0.2.22:6443"]')


def test_each_node_has_a_file_for_pod_security(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    usual, settings = tmp_path / "rke2-pss.yaml", {"token": "x", "server": "https://x:9345", "node-ip": ["192.0.2.41"]}
    monkeypatch.setattr(node, "Containers", lambda _node: None)
    monkeypatch.setattr(node, "POD_SECURITY_FILE", usual)
    own = {"pod-security-admission-config-file": "/etc/own.yaml"}
    assert agent.Agent({**config.DEFAULTS, **settings, **own}).pod_security_file() == Path("/etc/own.yaml")
    assert not usual.exists()
    assert agent.Agent({**config.DEFAULTS, **settings}).pod_security_file() == usual
    assert "enforce: privileged" in usual.read_text()


def test_a_node_outlives_its_token(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A member shows its certificate; a token counts again once its node is gone, or for who never was one."""
    for name in ("server-ca", "client-ca"):
        pki.make_ca(tmp_path / name, name)
    pki.leaf(tmp_path / "serving", tmp_path / "server-ca", "/CN=rke2", "serverAuth", ["127.0.0.1"])
    subject = pki.subject("system:node:a1", ["system:nodes"])
    pki.leaf(tmp_path / "client-kubelet", tmp_path / "client-ca", subject, "clientAuth")
    nodes, valid = {"a1"}, {"abcdef"}

    def certificate(request: supervisor.Request) -> bytes:
        if request.caller.name.removeprefix("system:node:") not in nodes | valid:
            raise supervisor.Refusal(401, "unable to verify node identity")
        return request.caller.name.encode()

    monkeypatch.setattr(supervisor, "PORT", 0)
    around = supervisor.Supervisor()
    around.bootstrap_token = lambda token, _secret: token in valid
    around.route("GET", "/cacerts", None, lambda _request: (tmp_path / "server-ca.crt").read_bytes())
    around.route("POST", "/client-kubelet.crt", "agent", certificate)
    files = [str(tmp_path / name) for name in ("serving.crt", "serving.key", "client-ca.crt")]
    with around.serve("127.0.0.1", *files) as listening:
        threading.Thread(target=listening.serve_forever, daemon=True).start()
        url = f"https://127.0.0.1:{listening.server_address[1]}"

        def join(kubelet: Path | None = tmp_path / "client-kubelet", request: bytes = b"") -> bytes:
            token = tokens.parse("abcdef.0123456789abcdef")
            return remote.Remote(url, token, "node", kubelet).raw("POST", "/client-kubelet.crt", request)

        assert (join(None), join()) == (b"abcdef", b"system:node:a1")
        valid.clear()
        assert join() == b"system:node:a1"
        with pytest.raises(remote.TokenRefused):
            join(None)
        nodes.clear()
        with pytest.raises(remote.TokenRefused):
            join()
        valid.add("abcdef")
        assert join() == b"abcdef"
        # Agents that make their own keys send a request for a certificate, which is used up by the refusal.
        with pytest.raises(OSError, match="http: ContentLength=7 with Body length 0"):
            join(request=b"request")
        assert join(None, b"request") == b"abcdef"
        listening.shutdown()
