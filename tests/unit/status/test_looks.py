# SPDX-License-Identifier: GPL-3.0-or-later
"""What is read on machines and from the wire: dates of certificates, wishes for a reboot, haproxy's servers."""

from __future__ import annotations

import base64
import contextlib
import datetime
import ipaddress
import os
import socket
import ssl
import threading
from pathlib import Path

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._node import certificates, machine, updates
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID


def make(path: Path, days: int, *names: x509.GeneralName) -> str:
    """A certificate with its key behind it; when it ends."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, path.stem)])
    now = datetime.datetime.now(datetime.timezone.utc).replace(microsecond=0)
    end = now + datetime.timedelta(days=days)
    builder = (
        x509.CertificateBuilder().subject_name(name).issuer_name(name).public_key(key.public_key())
        .serial_number(x509.random_serial_number()).not_valid_before(now - datetime.timedelta(days=400))
        .not_valid_after(end).add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
    )  # fmt: skip
    if names:
        builder = builder.add_extension(x509.SubjectAlternativeName(names), critical=False)
    made = builder.sign(key, hashes.SHA256())
    path.parent.mkdir(parents=True, exist_ok=True)
    pem = serialization.Encoding.PEM
    secret = key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    path.write_bytes(made.public_bytes(pem) + secret)
    return end.strftime("%Y-%m-%dT%H:%M:%SZ")


# The last one ends after 2049, from when on dates are written in another form.
@pytest.mark.parametrize("days", [-1, 365, 36500])
def test_the_end_of_a_certificate(tmp_path, days):
    end = make(tmp_path / "a.crt", days)
    assert certificates.ends_in_pem((tmp_path / "a.crt").read_text()) == [end]


@pytest.mark.parametrize("junk", [b"", b"\x30", b"\x30\x03\x02\x01\x05", b"\x30\x84\xff\xff\xff\xff", b"hello world"])
def test_what_is_no_certificate(junk):
    with pytest.raises(ValueError):
        certificates.valid_until(junk)


def test_the_names_that_a_servers_certificate_lacks(tmp_path):
    wanted = ["192.0.2.10", "API.example.com", "2001:DB8:0::10"]
    assert certificates.lacking(str(tmp_path), wanted) == [], "no server here"
    path = tmp_path / "server/tls/serving-kube-apiserver.crt"
    make(path, 365)
    assert certificates.lacking(str(tmp_path), wanted) == wanted
    addresses = [x509.IPAddress(ipaddress.ip_address(each)) for each in ("127.0.0.1", "2001:db8::10")]
    make(path, 365, x509.DNSName("localhost"), x509.DNSName("api.example.com"), *addresses)
    assert certificates.lacking(str(tmp_path), wanted) == ["192.0.2.10"]


def test_rke2s_own_certificates_without_cas(tmp_path):
    make(tmp_path / "server/tls/serving-kube-apiserver.crt", 300)
    make(tmp_path / "server/tls/etcd/server-client.crt", 200)
    make(tmp_path / "server/tls/server-ca.crt", 10)
    make(tmp_path / "agent/client-kubelet.crt", 100)
    (tmp_path / "agent/half-written.crt").write_text("-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n")
    assert [each["name"] for each in certificates.on_disk(str(tmp_path))] == [
        "client-kubelet", "server-client", "serving-kube-apiserver",
    ]  # fmt: skip


def test_a_kubeconfig(tmp_path):
    end = make(tmp_path / "admin.crt", 30)
    data = base64.b64encode((tmp_path / "admin.crt").read_bytes()).decode()
    assert certificates.in_kubeconfig(f"users:\n- user:\n    client-certificate-data: {data}\n") == end
    assert certificates.in_kubeconfig("users: []") is None


def test_the_wire_shows_an_expired_certificate_too(tmp_path):
    """Verifying clients would never get to see its date."""
    end = make(tmp_path / "api.crt", -3)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "api.crt")

    def answer(listener: socket.socket) -> None:
        # The client may hang up as soon as it has the certificate.
        with contextlib.suppress(OSError), context.wrap_socket(listener.accept()[0], server_side=True) as connection:
            connection.recv(1)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]
        thread = threading.Thread(target=answer, args=(listener,))
        thread.start()
        assert certificates.on_the_wire("127.0.0.1", port, 5) == end
        thread.join(10)
    assert certificates.on_the_wire("127.0.0.1", port, 1) is None


def never(command: list[str]) -> tuple[int, str, str]:
    """Nothing but files is looked at where there is no dnf."""
    raise AssertionError(command)


def test_who_wants_a_reboot(tmp_path):
    assert updates.reboot_wanted(never, tmp_path) == {"wanted": False, "reasons": []}
    for folder in ("run", "var/run"):
        (tmp_path / folder).mkdir(parents=True)
    (tmp_path / "run/reboot-needed").write_text("soft-reboot\n")
    assert updates.reboot_wanted(never, tmp_path) == {"wanted": True, "reasons": ["soft-reboot"]}
    (tmp_path / "var/run/reboot-required").write_text("*** System restart required ***\n")
    (tmp_path / "var/run/reboot-required.pkgs").write_text("linux-base\nlinux-image\nlinux-base\n")
    assert updates.reboot_wanted(never, tmp_path)["reasons"] == ["linux-base", "linux-image", "soft-reboot"]


def test_plain_debian_says_nothing_about_a_new_kernel(tmp_path):
    for folder in ("boot", "proc/1"):
        (tmp_path / folder).mkdir(parents=True)
    (tmp_path / "proc/1/stat").write_text(f"1 (my (init) 1) S {'0 ' * 18}{5 * os.sysconf('SC_CLK_TCK')} 0")
    (tmp_path / "proc/uptime").write_text("3605.00 1.00")
    (tmp_path / f"boot/vmlinuz-{os.uname().release}").touch()
    assert not updates.reboot_wanted(never, tmp_path)["wanted"]
    (tmp_path / "boot/vmlinuz-99").touch()
    assert updates.reboot_wanted(never, tmp_path) == {"wanted": True, "reasons": ["vmlinuz-99"]}
    (tmp_path / "proc/uptime").write_text("4.00 1.00")  # it began after the kernel had come
    assert not updates.reboot_wanted(never, tmp_path)["wanted"]


def test_haproxys_servers():
    text = """
    default-server inter 2s
backend kubernetes-api
    server prod-server1 192.0.2.21:6443 check
    server prod-server2 2001:db8::22:6443 check
backend rke2-supervisor
    server prod-server1 192.0.2.21:9345 check
"""
    assert machine.backends(text) == [
        {"name": "prod-server1", "address": "192.0.2.21"},
        {"name": "prod-server2", "address": "2001:db8::22"},
    ]
