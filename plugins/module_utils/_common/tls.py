# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify certificates against a private CA in the same way on every version of Python."""

from __future__ import annotations

import ssl
import typing as t


def accept_private_ca(session: t.Any) -> None:
    """Let a requests.Session accept a CA that does not follow every rule of RFC 5280.

    Python 3.13 turns on VERIFY_X509_STRICT, which rejects, for example, a CA without the keyUsage extension. Appliances
    and a plain `openssl req -x509` create such CAs. The signature, the validity and the host name are still verified.
    Use this only for sessions whose requests pass the path of the CA as `verify`.
    """
    # Unlike ssl.create_default_context(), the constructor does not set VERIFY_X509_STRICT.
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    session.get_adapter("https://").poolmanager.connection_pool_kw["ssl_context"] = context
