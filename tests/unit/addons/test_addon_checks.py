# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller checks the add-ons' addresses, manifests and storage token before anything is changed."""

from __future__ import annotations

import http.server
import threading
from types import SimpleNamespace

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import normalise, public
from ansible_collections.slipway.cluster.plugins.plugin_utils import addons

from tests.unit.spec_check.example import changed

STORAGE = {
    "storage": {"proxmox": {"storage": "ceph"}},
    "storage_api": {"api_host": "pve1", "api_user": "a@pve", "api_token_id": "volumes", "api_token_secret": "secret"},
}


def create_run(record=None, **changes):
    """Return the parts of a Run that the checks use, for a run that holds the lock."""
    variables = changed(**{"release_check": False, **changes})
    state = {"offline": False, "nonce": "1", "record": record or {}}
    return SimpleNamespace(variables=variables, spec=public(normalise(variables)), state=state, groups={})


class Manifests(http.server.BaseHTTPRequestHandler):
    def do_HEAD(self) -> None:
        self.send_response(200 if self.path == "/present.yaml" else 404)
        self.end_headers()

    def log_message(self, *_arguments: object) -> None:
        pass


@pytest.fixture
def server_url():
    with http.server.HTTPServer(("127.0.0.1", 0), Manifests) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def local_path_run(url, record=None):
    storage = {"local": {"path": "/srv/volumes"}}
    return create_run(record, storage=storage, addon_urls={"local-path": url}, release_check=True)


def test_an_available_manifest_passes(server_url):
    assert addons.addon_errors(local_path_run(f"{server_url}/present.yaml")) == []


def test_a_missing_manifest_is_an_error(server_url):
    (error,) = addons.addon_errors(local_path_run(f"{server_url}/missing.yaml"))
    assert "answers 404" in str(error)


def test_an_unreachable_server_is_an_error_until_the_manifest_has_passed_once():
    url = "http://127.0.0.1:1/manifest.yaml"
    (error,) = addons.addon_errors(local_path_run(url))
    assert "slipway_addon_urls.local-path" in str(error)
    assert addons.addon_errors(local_path_run(url, {addons.CHECKED: {"manifests": [url]}})) == []


def test_an_address_that_answers_is_taken():
    """Loopback accepts or refuses the connection, and the network guard makes the other address unreachable."""
    assert addons._answers("127.0.0.1")
    assert not addons._answers("192.0.2.240")


@pytest.mark.parametrize(
    ("answering", "errors"),
    [([], 0), (["192.0.2.240"], 1), (["192.0.2.240", "192.0.2.241"], 0)],
    ids=["free", "taken", "a firewall answers for all"],
)
def test_service_addresses_are_probed(monkeypatch, answering, errors):
    monkeypatch.setattr(addons, "_answers", answering.__contains__)
    assert len(addons.addon_errors(create_run(services__addresses="192.0.2.240-192.0.2.241"))) == errors


@pytest.mark.parametrize(("mode", "errors"), [("server", 1), ("proxy", 0)])
def test_service_addresses_may_not_be_leased_by_the_boot_server(mode, errors):
    run = create_run(services__addresses="192.0.2.240-192.0.2.241")
    run.groups = {"control_server": ["boot1"]}
    variables = {"pxe_server_mode": mode, "pxe_server_range": {"first": "192.0.2.200", "last": "192.0.2.240"}}
    run.host_variable = lambda _host, name: variables[name]
    assert len(addons.addon_errors(run)) == errors


@pytest.mark.parametrize(
    ("facts", "message"),
    [
        ({"msg": "Authentication failed."}, "Authentication failed"),
        ({"missing_privileges": [], "nodes": {"pve1": {"online": True, "storages": {}}}}, "pve1 has no storage ceph"),
    ],
)
def test_the_storage_token_is_tried(facts, message):
    run = create_run(**STORAGE)
    run.module = lambda _name, **_options: facts
    (error,) = addons.addon_errors(run)
    assert message in str(error)
