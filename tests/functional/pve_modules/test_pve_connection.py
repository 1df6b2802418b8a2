# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import dataclasses
import hashlib
import http.server
import socket
import ssl
import threading

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.client import Client, Connection
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.errors import Unanswered


def info(lab, **options):
    return lab.run("proxmox_vm_info", **options)


def closed_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def fingerprint(lab):
    pem = ssl.get_server_certificate(("127.0.0.1", lab.sim.port))
    digits = hashlib.sha256(ssl.PEM_cert_to_DER_cert(pem)).hexdigest().upper()
    return ":".join(digits[index : index + 2] for index in range(0, 64, 2))


def test_a_refused_token(lab):
    result = lab.fails(
        "proxmox_vm_info",
        "Unable to log in",
        "slipway@pve!ci",
        "PROXMOX_TOKEN_SECRET",
        api_token_secret="00000000-0000-4000-8000-000000000000",
    )
    assert result["error"]["kind"] == "auth_failed" and result["error"]["status"] == 401
    assert "00000000-0000" not in result["msg"]


def test_a_wrong_certificate(lab):
    result = lab.fails("proxmox_vm_info", "not trusted", "ca_path", "fingerprint", ca_path=None)
    assert result["error"]["kind"] == "certificate"
    assert fingerprint(lab) in result["msg"]
    lab.fails("proxmox_vm_info", "cannot be read", ca_path="/nonexistent/ca.pem")


def test_a_pinned_certificate(lab):
    pin = fingerprint(lab)
    for text in (pin, pin.lower().replace(":", "")):
        assert not info(lab, ca_path=None, fingerprint=text).failed
    result = lab.fails(
        "proxmox_vm_info", "has not the pinned fingerprint", pin, ca_path=None, fingerprint="AB:" * 31 + "AB"
    )
    assert result["error"]["kind"] == "certificate"


def test_a_password_does_not_pass_a_wrong_pin(lab):
    options = {"api_token_id": None, "api_token_secret": None, "api_password": "secret12345", "ca_path": None}
    with lab.watch() as seen:
        lab.fails("proxmox_vm_info", "pinned", fingerprint="AB:" * 31 + "AB", **options)
    assert seen == []
    # With the right one the password travels, and is judged.
    with lab.watch() as seen:
        result = lab.fails("proxmox_vm_info", "Unable to log in", fingerprint=fingerprint(lab), **options)
    assert result["error"]["kind"] == "auth_failed"


def test_certificates_can_be_ignored_on_request(lab):
    assert not info(lab, ca_path=None, validate_certs=False).failed


def test_nobody_there(lab):
    result = lab.fails("proxmox_vm_info", "Connection refused", "api_host", api_port=closed_port())
    assert result["error"]["kind"] == "unreachable"
    lab.fails("proxmox_vm_info", "does not resolve", api_host="nowhere.invalid")


def test_fail_over_to_the_next_host(lab):
    hosts = f"127.0.0.1:{closed_port()},127.0.0.1:{lab.sim.port}"
    assert not info(lab, api_host=hosts).failed
    lab.fails("proxmox_vm_info", "Connection refused", api_host=f"127.0.0.1:{closed_port()},127.0.0.1:{closed_port()}")


def test_a_wrong_certificate_is_not_walked_past(lab):
    hosts = f"127.0.0.1:{lab.sim.port},127.0.0.1:{closed_port()}"
    result = lab.fails("proxmox_vm_info", "not trusted", api_host=hosts, ca_path=None)
    assert result["error"]["kind"] == "certificate"


def test_something_that_hangs_is_passed_by(lab):
    """It takes the connection and says nothing, not even TLS."""
    with socket.socket() as server:
        server.bind(("127.0.0.1", 0))
        server.listen()
        hanging = f"127.0.0.1:{server.getsockname()[1]}"
        client = Client(
            dataclasses.replace(
                Connection.from_options({**lab.connection(), "api_host": f"{hanging},127.0.0.1:{lab.sim.port}"}),
                connect_timeout=0.3,
                read_timeout=0.3,
            )
        )
        assert client.get("/version")["release"] == "9.2"
        with pytest.raises(Unanswered):
            Client(dataclasses.replace(client.connection, endpoints=client.connection.endpoints[:1])).get("/version")


def test_no_tls_at_all(lab):
    class Plain(http.server.BaseHTTPRequestHandler):
        def log_message(self, *_):
            pass

    with http.server.HTTPServer(("127.0.0.1", 0), Plain) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        result = lab.fails("proxmox_vm_info", "no TLS connection", "api_port", api_port=server.server_address[1])
        server.shutdown()
    assert result["error"]["kind"] == "certificate"


@pytest.mark.parametrize("status", [595, 596])
def test_reads_are_repeated(lab, status):
    lab.sim.faults({"method": "GET", "path_regex": "/cluster/resources$", "status": status, "times": 1})
    with lab.watch() as seen:
        result = info(lab)
    assert not result.failed and len(seen) == 2


def test_reads_are_not_repeated_for_ever(lab):
    lab.sim.faults({"method": "GET", "path_regex": "/cluster/resources$", "status": 595, "times": 100})
    result = lab.fails("proxmox_vm_info", "Unable to list the virtual machines", "pvedaemon")
    assert result["error"]["status"] == 595


def test_a_connection_that_breaks(lab):
    lab.sim.faults({"method": "GET", "path_regex": "/cluster/resources$", "drop": True, "times": 1})
    assert not info(lab).failed


def test_a_server_that_is_too_slow(lab):
    lab.sim.faults({"method": "GET", "path_regex": "/cluster/resources$", "delay": 3, "times": 10})
    result = lab.fails("proxmox_vm_info", "does not answer within 1 s", api_timeout=1)
    assert result["error"]["kind"] == "unanswered"


def test_the_environment_is_read(lab, monkeypatch):
    names = {"api_host": "HOST", "api_user": "USER", "api_token_id": "TOKEN_ID", "api_token_secret": "TOKEN_SECRET"}
    for option, name in {**names, "api_port": "PORT", "ca_path": "CA_PATH"}.items():
        monkeypatch.setenv(f"PROXMOX_{name}", str(lab.connection()[option]))
    options = dict.fromkeys(lab.connection())
    assert not lab.run("proxmox_vm_info", **options).failed


def test_missing_credentials_are_named(lab):
    lab.fails("proxmox_vm_info", "no credentials", api_token_id=None, api_token_secret=None)
