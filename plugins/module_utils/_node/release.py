# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. Releases of RKE2 and k3s: channels, versions, checksum files (Python >= 3.8)."""

from __future__ import annotations

import functools
import re
from collections.abc import Sequence
from email.message import Message
from http.client import HTTPException
from typing import Any, Callable
from urllib.error import HTTPError
from urllib.parse import quote, unquote, urljoin, urlsplit

from ansible.module_utils.urls import ConnectionError as UrlError
from ansible.module_utils.urls import open_url

from .._common.distribution import REVISION, RKE2, distribution_of
from .._common.errors import SlipwayError

VERSION = re.compile(rf"^v(\d+)\.(\d+)\.(\d+)(-[0-9A-Za-z.]+)?\+{REVISION}(\d+)$")
HOPS = 5


class ReleaseError(SlipwayError):
    """What is wrong with the wish, and the way out."""


# GET with and without following redirects; proxies come from the environment as usual.
Web = Callable[..., Any]


def connect(timeout: float = 20, validate_certs: bool = True, ca_path: str | None = None) -> Web:
    """A function that sends requests, for the others here."""
    return functools.partial(
        open_url, timeout=timeout, validate_certs=validate_certs, ca_path=ca_path, http_agent="slipway.cluster"
    )


def get(web: Web, url: str, follow: bool = True, method: str = "GET") -> tuple[int, Message, bytes]:
    """Status, headers, body; raises ReleaseError when nobody answers."""
    try:
        with web(url, method=method, follow_redirects="all" if follow else "none") as answer:
            return answer.status, answer.headers, answer.read()
    except HTTPError as error:
        return error.code, error.headers, error.read()
    except (UrlError, OSError, ValueError, HTTPException) as error:
        raise ReleaseError(f"{url} can't be reached: {getattr(error, 'reason', None) or error}") from error


def check_version(version: str) -> str:
    if not VERSION.match(version):
        raise ReleaseError(
            f"{version!r} is no version; they look like v1.35.7+rke2r1 or v1.35.7+k3s1 (with the v and the revision)"
        )
    return version


def minor_of(version: str) -> str:
    return ".".join(check_version(version)[1:].split(".")[:2])


def resolve_channel(web: Web, channel: str, channel_url: str = RKE2.channel_url) -> str:
    """Follow the channel's redirects by hand until one names a version."""
    url = f"{channel_url.rstrip('/')}/{quote(channel)}"
    for _hop in range(HOPS):
        status, headers, body = get(web, url, follow=False)
        if status == 404:
            raise ReleaseError(
                f"there is no channel {channel!r} at {channel_url}; channels are stable, latest, testing and one per "
                f"minor such as v1.35"
            )
        # A mirror has no redirects, only files: the channel's holds the version.
        named = body.decode("utf-8", "replace").strip() if status == 200 else ""
        if VERSION.match(named):
            return named
        if status not in (301, 302, 303, 307, 308):
            raise ReleaseError(f"{url} answered {status} instead of a redirect to a release")
        url = urljoin(url, headers.get("Location") or "")
        version = unquote(urlsplit(url).path.rstrip("/").rpartition("/")[2])
        if VERSION.match(version):
            if "-" in version and channel != "testing":
                raise ReleaseError(f"channel {channel!r} leads to the pre-release {version}; name a version instead")
            return version
    raise ReleaseError(f"channel {channel!r} leads nowhere: no release after {HOPS} redirects, the last to {url}")


def checksum_of(text: str, name: str) -> str | None:
    """The checksum of exactly this file; a mere substring match would find other artifacts."""
    for line in text.splitlines():
        fields = line.split()
        if len(fields) == 2 and fields[1].lstrip("*") == name and re.match(r"^[0-9a-f]{64}$", fields[0]):
            return fields[0]
    return None


def find_artifacts(
    web: Web, version: str, artifact_url: str, architectures: Sequence[str]
) -> dict[str, dict[str, str]]:
    """{arch: {url, sha256}} of a release, or a ReleaseError that tells what is missing."""
    base = f"{artifact_url.rstrip('/')}/{quote(version, safe='')}"
    found, distribution = {}, distribution_of(version)
    for arch in architectures:
        sums = f"{base}/{distribution.checksums.format(arch)}"
        status, dummy, body = get(web, sums)
        if status == 404:
            raise ReleaseError(
                f"there is no release {version} for {arch} ({sums} does not exist). See the list of releases, or "
                f"use a channel such as stable"
            )
        if status != 200:
            raise ReleaseError(f"{sums} answered {status}")
        name = distribution.artifacts[arch]
        digest = checksum_of(body.decode("utf-8", "replace"), name)
        if not digest:
            raise ReleaseError(f"{sums} has no checksum of {name}: is the mirror complete?")
        found[arch] = {"url": f"{base}/{name}", "sha256": digest}
    return found


def find_files(web: Web, urls: Sequence[str]) -> None:
    """Raise a ReleaseError that names those which a mirror doesn't have."""
    answers = {url: get(web, url, method="HEAD")[0] for url in urls}
    missing = [f"{url} ({status})" for url, status in answers.items() if status in (403, 404, 410)]
    if missing:
        raise ReleaseError(f"the mirror lacks {', '.join(missing)}: run mirror again for this specification")
