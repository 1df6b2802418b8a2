# SPDX-License-Identifier: GPL-3.0-or-later
"""The verification at the end of a run, and the files that a run writes on the controller."""

from __future__ import annotations

import base64

import pytest
import yaml
from ansible_collections.slipway.cluster.plugins.plugin_utils import finish
from ansible_collections.slipway.cluster.plugins.plugin_utils.run import Refusal

from tests.unit.spec_check.example import REMOVE, changed
from tests.unit.steps.fake_run import FakeRun

CLUSTER = {"server": "https://127.0.0.1:6443", "certificate-authority-data": base64.b64encode(b"CA").decode()}
KUBECONFIG = base64.b64encode(yaml.safe_dump({"clusters": [{"cluster": CLUSTER}]}).encode()).decode()
UNAUTHORIZED = {"status": 401, "msg": "HTTP Error 401"}
REFUSED = {"failed": True, "status": -1, "msg": "Connection refused"}


@pytest.fixture
def verify(tmp_path, monkeypatch):
    """Return a function that verifies a cluster. The API gives `responses` in order, and repeats the last one."""
    monkeypatch.setattr(finish, "PAUSE", 0)
    monkeypatch.chdir(tmp_path)

    def run(*, responses=(UNAUTHORIZED,), owners=("prod-lb1",), problems=(), probe=None, **changes) -> FakeRun:
        remaining = list(responses)
        server = {
            "slipway__verified": {"problems": list(problems), "nodes": [], "etcd": {}},
            "slipway__kubeconfig": {"content": KUBECONFIG},
            "probe_result": probe or {},
        }
        registered = {"prod-server1": server, **{name: {"loadbalancer_holds": True} for name in owners}}
        modules = {"uri": lambda **options: dict(remaining.pop(0) if len(remaining) > 1 else remaining[0])}
        fake = FakeRun(changed(**changes), registered=registered, modules=modules, folder=str(tmp_path))
        finish.verify(fake)
        return fake

    return run


def test_the_kubeconfig_is_private_points_at_the_endpoint_and_is_written_once(verify, tmp_path):
    run = verify(responses=[REFUSED, UNAUTHORIZED])
    path = tmp_path / "prod.kubeconfig"
    assert (run.changed, run.state["holder"], run.state["api_status"]) == (True, "prod-lb1", 401)
    assert path.stat().st_mode & 0o777 == 0o600
    assert f"{yaml.safe_load(path.read_text())['clusters'][0]['cluster']['server']}/readyz" == run.calls[0][1]["url"]
    assert "127.0.0.1" not in path.read_text()
    assert not verify().changed


def test_a_missing_directory_of_the_kubeconfig_is_created(verify, tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    verify(kubeconfig="~/.kube/prod")
    assert (tmp_path / ".kube/prod").is_file()


def test_a_kubeconfig_that_cannot_be_written_is_an_ordinary_error(verify, tmp_path):
    with pytest.raises(Refusal, match="Is a directory"):
        verify(kubeconfig=str(tmp_path))
    assert tmp_path.stat().st_mode & 0o700 == 0o700, "the directory must stay usable"


def test_a_missing_directory_of_the_report_is_created(tmp_path):
    finish.write_report(FakeRun(changed(report_file=str(tmp_path / "reports/site.json"))), {})
    assert (tmp_path / "reports/site.json").read_text() == "{}\n"


def test_a_report_that_cannot_be_written_is_an_ordinary_error(tmp_path):
    with pytest.raises(Refusal, match="Is a directory"):
        finish.write_report(FakeRun(changed(report_file=str(tmp_path))), {})


def test_check_mode_writes_no_private_file(tmp_path):
    run = FakeRun(changed(), check=True)
    finish.write_private_file(run, str(tmp_path / "new/inventory.yml"), "text")
    assert run.changed
    assert list(tmp_path.iterdir()) == []


def test_an_external_load_balancer_must_also_forward_the_registration_port(verify):
    run = verify(endpoint={"mode": "external", "dns": "api.example.com"}, classes__lb=REMOVE)
    urls = [options["url"] for _module, options in run.calls]
    assert urls == ["https://api.example.com:6443/readyz", "https://api.example.com:9345/ping"]


@pytest.mark.parametrize(
    ("fault", "message"),
    [
        ({"problems": ["prod-agent1 is not Ready"]}, "prod-agent1"),
        ({"owners": ["prod-lb1", "prod-lb2"]}, "prod-lb1 and prod-lb2"),
        ({"owners": []}, "exactly one"),
        ({"responses": [REFUSED]}, "Connection refused.*journalctl"),
        ({"responses": [{**REFUSED, "msg": "certificate verify failed"}]}, "verify failed.*site"),
        ({"probe": {"failed": True, "msg": "DNS is broken"}}, r"DNS is broken\n.*KUBECONFIG="),
    ],
)
def test_a_faulty_cluster_fails_the_run(verify, fault, message):
    with pytest.raises(Refusal, match=message):
        verify(**fault)
