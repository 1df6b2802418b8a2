# SPDX-License-Identifier: GPL-3.0-or-later
"""Errors in `slipway_storage` and `slipway_gitops` that show without asking anybody."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from urllib.parse import urlsplit

from ..._common.values import Problem, problem
from .normal import Spec


def is_ssh(url: str) -> bool:
    return url.startswith("ssh://")


def is_private_key(key: str | None) -> bool:
    return "PRIVATE KEY-----" in (key or "")


def keys_by_url(gitops: Mapping) -> dict[str, str]:
    """Each repository's key: a private key for SSH, a token for HTTP; empty where it has none of its kind."""
    given = {gitops["source"]["url"]: gitops["key"], gitops["target"]["url"]: gitops["target"]["key"] or gitops["key"]}
    return {url: key if key and is_private_key(key) == is_ssh(url) else "" for url, key in given.items() if url}


def gitops_errors(spec: Spec) -> Iterator[Problem]:
    wish, path = spec["gitops"], "slipway_gitops"
    keys = keys_by_url(wish)
    if spec["gitops_reset"] and spec["confirm"] != [spec["cluster"]]:
        words = "the cluster would follow the source again, and lose the applications that are missing there"
        yield problem("slipway_gitops_reset", words, f"add -e slipway_confirm={spec['cluster']}")
    if not wish["tool"] and not keys:
        return
    if not wish["tool"]:
        yield problem(f"{path}.tool", "it is missing", "set it to flux or argocd")
    if not wish["source"]["url"]:
        yield problem(f"{path}.source.url", "it is missing", "name a repository that the controller and pods reach")
    elif wish["source"]["url"] == wish["target"]["url"]:
        yield problem(f"{path}.target.url", "it is the source", "leave it out")
    for url in filter(is_ssh, keys):
        if not keys[url]:
            fix = "set it to the private half of a deploy key, from a vault"
            yield problem(f"{path}.key", f"{url} needs a private key", fix)
        if not wish["known_hosts"]:
            place = urlsplit(url)
            command = f"ssh-keyscan -p {place.port or 22} {place.hostname}"
            yield problem(
                f"{path}.known_hosts", f"nothing says who {place.hostname} is", f"paste what `{command}` prints"
            )
    if wish["key"] and keys and wish["key"] not in keys.values() and not any(map(is_ssh, keys)):
        yield problem(
            f"{path}.key", "a private key is of no use over HTTP", "write the URL with ssh://, or set a token"
        )


def storage_errors(spec: Spec) -> Iterator[Problem]:
    if not spec["storage"]["proxmox"]["storage"]:
        return
    api, path = spec["storage_api"], "slipway_storage_api"
    if not spec["proxmox"]["nodes"]:
        yield problem("slipway_storage.proxmox", "this cluster has no VMs", "use slipway_storage.local")
    elif not all(api[key] for key in ("api_host", "api_user", "api_token_id", "api_token_secret")):
        fix = "run setup_proxmox with -e proxmox_host_storage_token_file=storage.yml, which writes this variable"
        yield problem(path, "the driver for volumes has no token of its own", fix)
    elif api["fingerprint"] and not api["ca_path"]:
        fix = "set ca_path to a copy of /etc/pve/pve-root-ca.pem"
        yield problem(f"{path}.fingerprint", "the driver can't check a certificate by its fingerprint", fix)
