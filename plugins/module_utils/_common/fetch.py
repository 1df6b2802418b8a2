# SPDX-License-Identifier: GPL-3.0-or-later
"""What the controller itself fetches from elsewhere: lists of checksums, and images that a node can't reach."""

from __future__ import annotations

import hashlib
import http.client
import socket
import typing as t
import urllib.error
from pathlib import Path

from ansible.module_utils.urls import ConnectionError as UrlError
from ansible.module_utils.urls import open_url

from .checksums import Checksum
from .errors import SlipwayError

CHUNK = 1 << 20
TEXT_LIMIT = 1 << 20
SECONDS = 60


class FetchError(SlipwayError):
    kind = "fetch"
    way_out = "Check the URL, and proxies (http_proxy, https_proxy) and firewalls where this runs."


class NotFound(FetchError):
    """The server does not have the file, so a retry cannot succeed."""

    kind = "not_found"
    way_out = "Hint: check the URL. If it is on the cluster's mirror, run the playbook mirror with the same variables."


def takes_connections(address: str, port: int, timeout: float = 2.0) -> bool:
    try:
        with socket.create_connection((address, port), timeout=timeout):
            return True
    except OSError:
        return False


def text(url: str, *, certs: bool = True) -> str:
    with _opened(url, certs) as answer:
        data = _read(answer, url, TEXT_LIMIT + 1)
    if len(data) > TEXT_LIMIT:
        raise FetchError(f"{url} is too large for a list of checksums")
    return data.decode("utf-8", "replace")


def file(
    url: str,
    target: Path,
    checksum: Checksum | None,
    *,
    certs: bool = True,
    progress: t.Callable[[int], None] | None = None,
) -> None:
    """A file of any size, checked while it comes; `progress` gets the percentage where the server tells the size."""
    digest = hashlib.new(checksum.algorithm if checksum else "sha256")
    done = 0
    with _opened(url, certs) as answer, open(target, "wb") as out:
        total = int(answer.headers.get("Content-Length") or 0)
        while True:
            data = _read(answer, url, CHUNK)
            if not data:
                break
            digest.update(data)
            out.write(data)
            done += len(data)
            if progress and total:
                progress(100 * done // total)
    if total and done != total:
        raise FetchError(f"{url} broke off after {done} of {total} bytes")
    if checksum and digest.hexdigest() != checksum.digits:
        raise FetchError(
            f"{url} has the {checksum.algorithm} checksum {digest.hexdigest()}, not {checksum.digits}",
            way_out="It was changed upstream or on the way: correct checksum, or use checksum_url.",
        )


def _opened(url: str, certs: bool) -> t.Any:
    try:
        return open_url(url, timeout=SECONDS, validate_certs=certs, http_agent="slipway.cluster")
    except urllib.error.HTTPError as exc:
        error = NotFound if exc.code in (404, 410) else FetchError
        raise error(f"{url} answers {exc.code} {exc.reason}") from exc
    except urllib.error.URLError as exc:
        raise FetchError(f"{url} can't be fetched ({exc.reason})") from exc
    except (UrlError, OSError, ValueError, http.client.HTTPException) as exc:
        raise FetchError(f"{url} can't be fetched ({exc})") from exc


def _read(answer: t.Any, url: str, size: int) -> bytes:
    try:
        return answer.read(size)
    except (OSError, http.client.HTTPException) as exc:
        raise FetchError(f"{url} broke off ({exc})") from exc
