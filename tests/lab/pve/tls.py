# SPDX-License-Identifier: GPL-3.0-or-later
"""A certificate authority and a server certificate for the simulator's addresses."""

from __future__ import annotations

import datetime
import ipaddress
import ssl
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

LIFETIME = datetime.timedelta(days=3650)


def _name(text: str) -> x509.Name:
    return x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, text)])


def _builder(subject: str, issuer: str, key: ec.EllipticCurvePrivateKey) -> x509.CertificateBuilder:
    now = datetime.datetime.now(datetime.timezone.utc)
    builder = (
        x509.CertificateBuilder().subject_name(_name(subject)).issuer_name(_name(issuer)).public_key(key.public_key())
    )
    builder = builder.serial_number(x509.random_serial_number())
    return builder.not_valid_before(now - datetime.timedelta(hours=1)).not_valid_after(now + LIFETIME)


def _pem_key(key: ec.EllipticCurvePrivateKey) -> bytes:
    return key.private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )


def client_context(ca_path: Path | str) -> ssl.SSLContext:
    """Return a context that trusts the CA. Like that of Proxmox VE it has no keyUsage, which Python 3.13 requires."""
    context = ssl.create_default_context(cafile=ca_path)
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context


def make_certificates(directory: Path, hosts: list[str]) -> tuple[Path, Path, str]:
    """Write ca.pem and server.pem (key and certificate); returns both paths and the SHA-256 fingerprint.

    An existing pair that covers the hosts is kept, so that clients that remember the CA survive a restart.
    """
    directory.mkdir(parents=True, exist_ok=True)
    ca_path, server_path, hosts_path = directory / "ca.pem", directory / "server.pem", directory / "hosts"
    wanted = "\n".join(sorted(set(hosts)))
    if not (ca_path.exists() and server_path.exists() and hosts_path.exists() and hosts_path.read_text() == wanted):
        _write(ca_path, server_path, sorted(set(hosts)))
        hosts_path.write_text(wanted)
    certificate = x509.load_pem_x509_certificate(server_path.read_bytes().split(b"-----END PRIVATE KEY-----\n", 1)[1])
    fingerprint = certificate.fingerprint(hashes.SHA256()).hex().upper()
    return ca_path, server_path, ":".join(fingerprint[n : n + 2] for n in range(0, len(fingerprint), 2))


def _write(ca_path: Path, server_path: Path, hosts: list[str]) -> None:
    ca_key, key = ec.generate_private_key(ec.SECP256R1()), ec.generate_private_key(ec.SECP256R1())
    authority = (
        _builder("Simulated Proxmox VE CA", "Simulated Proxmox VE CA", ca_key)
        .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(ca_key.public_key()), critical=False)
        .sign(ca_key, hashes.SHA256())
    )
    names: list[x509.GeneralName] = []
    for host in hosts:
        try:
            names.append(x509.IPAddress(ipaddress.ip_address(host)))
        except ValueError:
            names.append(x509.DNSName(host))
    certificate = (
        _builder(hosts[0] if hosts else "localhost", "Simulated Proxmox VE CA", key)
        .add_extension(x509.SubjectAlternativeName(names), critical=False)
        .add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
        .add_extension(x509.ExtendedKeyUsage([ExtendedKeyUsageOID.SERVER_AUTH]), critical=False)
        .add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(ca_key.public_key()), critical=False)
        .sign(ca_key, hashes.SHA256())
    )
    pem = serialization.Encoding.PEM
    server_path.touch(mode=0o600)
    server_path.write_bytes(_pem_key(key) + certificate.public_bytes(pem))
    ca_path.write_bytes(authority.public_bytes(pem))
