# SPDX-License-Identifier: GPL-3.0-or-later
"""RKE2 only warns about a key that it doesn't know and goes on without it; here such a key is an error."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ..._common.distribution import K3S, RKE2, Distribution
from ..._common.formats import rke2_version
from ..._common.values import Problem, as_bool, as_int, choose_from, plain, problem
from . import k3s
from .rke2_keys import K3S_KEYS, LAST_MINOR, PARTS, TABLE

# (minor, patch, RKE2 revision); a span is (first release, last minor).
Release = tuple[int, int, int]
ANY_REVISION = 10**6


def release_of(version: str | None) -> Release | None:
    """The release that a version is, or that a channel such as v1.34 leads to: the newest patch of that minor."""
    minor = re.fullmatch(r"v1\.(\d+)", version or "")
    return (int(minor.group(1)), ANY_REVISION, 1) if minor else rke2_version(version)


def within(spans: tuple, release: Release | None) -> bool:
    """Whether a release is among them. One that is newer than the table is taken for the newest that the table has."""
    if release is None:
        return bool(spans)
    release = min(release, (LAST_MINOR, ANY_REVISION, 1))
    return any(first[0] <= release[0] <= last and release >= first for first, last in spans)


@dataclass(frozen=True)
class Key:
    name: str
    kind: str
    type: str
    spans: Mapping[str, tuple]
    secret: bool
    hidden: bool
    must_match: bool
    values: tuple

    def roles(self) -> tuple[str, ...]:
        return ("server", "agent") if self.kind == "both" else (self.kind,)

    def since(self, role: str, distribution: Distribution = RKE2) -> str:
        """The releases that have it, in words."""
        words = []
        for first, last in self.spans[role]:
            if first[1:] == (0, 0):
                words.append(f"1.{first[0]}" if last == first[0] else f"1.{first[0]} to 1.{last}")
            else:
                words.append(
                    f"v1.{first[0]}.{first[1]}+{distribution.revision}{max(first[2], 1)} and later of 1.{first[0]}"
                )
        return ", ".join(words) or "no release yet"


def _spans(text: str) -> tuple:
    found: list[tuple[tuple[int, int, int], int]] = []
    for part in text.split(","):
        if part == "-":
            continue
        match = re.fullmatch(r"(\d+)(?:\.(\d+)(?:r(\d+))?|-(\d+))?", part)
        if match is None:
            raise ValueError(f"releases '{part}' can't be read")
        minor = int(match.group(1))
        if match.group(2):
            found.append(((minor, int(match.group(2)), int(match.group(3) or 1)), minor))
        else:
            found.append(((minor, 0, 0), int(match.group(4) or minor)))
    return tuple(found)


def rows(table: str) -> Iterator[tuple[str, list[str]]]:
    """(name, what is known of it) for each name of a table."""
    for line in table.strip().splitlines():
        known, names = line.split(": ")
        yield from ((name, known.split()) for name in names.split())


def _parse(name: str, known: list[str]) -> Key:
    kind, kind_of_value, releases, *flags = known
    roles = ("server", "agent") if kind == "both" else (kind,)
    if ";" in releases:
        spans = {role: _spans(text) for role, text in (part.split(":") for part in releases.split(";"))}
    else:
        spans = {role: _spans(releases) for role in roles}
    values = next((tuple(flag[len("values=") :].split(",")) for flag in flags if flag.startswith("values=")), ())
    marks = ("secret" in flags, "hidden" in flags, "must-match" in flags)
    return Key(name, kind, kind_of_value, spans, *marks, values)


KEYS: dict[str, Key] = {name: _parse(name, known) for name, known in sorted(rows(TABLE))}
_K3S_OWN = {name: _parse(name, known) for name, known in rows(k3s.TABLE)}
# By distribution; and all of them, since a key that both take means the same to both.
KEYS_OF = {
    RKE2.name: KEYS,
    K3S.name: {**{name: key for name, key in KEYS.items() if not re.fullmatch(k3s.LACKS, name)}, **_K3S_OWN},
}
ALL_KEYS = {**KEYS, **_K3S_OWN}
_PARTS = [(kind, name, _spans(releases)) for name, (kind, releases) in rows(PARTS)]


def offered(kind: str, release: Release | None = None) -> list[str]:
    """Charts, or the values of the keys cni and ingress-controller, that a release has; without one, any release."""
    return [name for each, name, spans in _PARTS if each == kind and within(spans, release)]


def listed(value: Any) -> list[str]:
    """A list of texts. RKE2 splits each at its commas."""
    texts = value if isinstance(value, list) else [value]
    return [part.strip() for text in texts for part in str(text).split(",") if part.strip()]


# What RKE2 splits at the commas, without taking the blanks away.
_SPLIT_KEYS = ("cluster-cidr", "cluster-dns", "cni", "ingress-controller", "service-cidr")


def tidied(config: Mapping[str, Any]) -> dict[str, Any]:
    """A configuration in which a list is a list, however it was written."""
    lists = {name: listed(config[name]) for name in _SPLIT_KEYS if config.get(name)}
    return {**config, **{name: items[0] if len(items) == 1 else items for name, items in lists.items()}}


# Keys that slipway writes itself, or that would take the ground from under it, by the way out.
_MANAGED = {
    "leave it out: slipway makes the tokens on the first server and keeps them in files that only root reads":
        "agent-token agent-token-file token token-file",
    "leave it out: slipway writes it when a host joins (see slipway_endpoint)": "server",
    "leave it out: slipway sets it from the host's address in slipway_network":
        "advertise-address bind-address node-ip",
    "leave it out: the node's name is the host's name (see slipway_hosts)":
        "node-name node-name-from-cloud-provider-metadata with-node-id",
    "use labels of slipway_rke2, slipway_classes or slipway_hosts": "node-label",
    "use taints of slipway_classes or slipway_hosts": "node-taint",
    "leave it out: slipway writes /etc/rancher/rke2/config.yaml": "config",
    "leave it out: it would reset the cluster at each start; restoring is a verb of its own": "cluster-reset",
    "leave it out: restoring is a verb of its own": "cluster-reset-restore-path",
    "leave it out: backup, upgrade and removal rely on RKE2's own place": "data-dir",
    "leave it out: slipway fetches the kubeconfig to slipway_kubeconfig": "write-kubeconfig",
    "leave it out: each server of slipway runs etcd, API and kubelet; classes with a split role are not supported":
        "disable-agent disable-apiserver disable-controller-manager disable-etcd disable-scheduler",
    "leave it out: slipway counts etcd's voters before each step, so the data store is the embedded etcd":
        "datastore-cafile datastore-certfile datastore-endpoint datastore-keyfile",
}  # fmt: skip
MANAGED = {key: way_out for way_out, keys in {**_MANAGED, **k3s.MANAGED}.items() for key in keys.split()}
_S3_SECRET = (
    "put it, with all other etcd-s3-* keys, into a Secret of type etcd.k3s.cattle.io/s3-config-secret in kube-system"
    " and name that one by etcd-s3-config-secret: config.yaml holds no secret, and RKE2 reads only one of the two"
)


def keys_for_role(config: Mapping[str, Any] | None, role: str) -> dict[str, Any]:
    """The part of a configuration for all nodes that this role takes; unknown keys stay, to be complained about."""
    return {
        name: value for name, value in (config or {}).items() if name not in ALL_KEYS or role in ALL_KEYS[name].roles()
    }


def rke2_config_errors(
    config: Mapping[str, Any] | None,
    role: str,
    version: str = "",
    path: str = "rke2_config",
    distribution: Distribution = RKE2,
) -> list[Problem]:
    """What is wrong with keys for a role (server, agent or both) in a version; without one in any version."""
    release = release_of(version)
    found = []
    for name, value in plain(config or {}).items():
        complaint = _key_problem(str(name), value, role, release, distribution)
        if complaint:
            found.append(problem(f"{path}.{name}", *complaint))
    return found


def _key_problem(
    name: str, value: Any, role: str, release: Release | None, distribution: Distribution
) -> tuple[str, str] | None:
    key = KEYS_OF[distribution.name].get(name)
    if key is None:
        return _unknown(name, role, distribution)
    if name in MANAGED:
        return "this key is slipway's own", MANAGED[name]
    if key.secret:
        return "a secret in the configuration (not shown)", _S3_SECRET
    roles = ("server", "agent") if role == "both" else (role,)
    taking = [each for each in roles if each in key.roles()]
    if not taking:
        words = (
            f"only {_article(key.kind)} {key.kind} knows this key; {_article(role)} {role} would leave it out silently"
        )
        return words, f"move it to slipway_rke2.{key.kind}_config"
    if release is not None and not any(within(key.spans[each], release) for each in taking):
        wanted = (
            f"1.{release[0]}"
            if release[1] == ANY_REVISION
            else f"v1.{release[0]}.{release[1]}+{distribution.revision}{release[2]}"
        )
        words = f"RKE2 {wanted} doesn't know this key on {_article(taking[0])} {taking[0]}"
        return words, f"it exists in {key.since(taking[0], distribution)}: leave it out or choose such a version"
    if release is None and not any(key.spans[each] for each in taking):
        return "no released RKE2 knows this key", "leave it out"
    if name == "profile" and str(value) not in key.values and (release or (LAST_MINOR,))[0] >= ONE_PROFILE:
        return f"RKE2 1.{ONE_PROFILE} and later don't start with the profile '{value}'", "write cis"
    return _value_problem(key, value, release)


def _article(role: str) -> str:
    return "an" if role.startswith("a") else "a"


_INSTEAD_OF_K3S = {
    "cluster-init": "leave it out: RKE2's first server always starts an etcd cluster",
    "disable-network-policy": "choose a cni; canal enforces network policies",
}


def _unknown(name: str, role: str, distribution: Distribution) -> tuple[str, str]:
    keys = KEYS_OF[distribution.name]
    if name in KEYS:
        return "this key is the other distribution's", k3s.INSTEAD.get(name, "leave it out")
    if name.endswith("+") and name[:-1] in keys:
        return "RKE2 reads 'key+' only in config.yaml.d", f"write {name[:-1]} with the whole list"
    if name in K3S_KEYS:
        usual = "choose the network with cni" if name.startswith("flannel") else "leave it out"
        return "this key is k3s's; RKE2 has none", _INSTEAD_OF_K3S.get(name, usual)
    usable = [each.name for each in keys.values() if not each.hidden and (role == "both" or role in each.roles())]
    guess = choose_from(name, usable)
    if not guess.startswith("did you mean"):
        guess = "see RKE2's reference of server and agent options"
    return "RKE2 has no such key; it would only warn and go on", guess


# From this minor on, the hardening profile has one name, whatever the benchmark's version.
ONE_PROFILE = 30


def _value_problem(key: Key, value: Any, release: Release | None) -> tuple[str, str] | None:
    if value is None:
        return "the key has no value", "give it one or leave it out"
    if key.name == "write-kubeconfig-mode" and not isinstance(value, str):
        return f"{value} is a number: YAML reads an unquoted 0640 as 416", 'put the mode in quotes, such as "0640"'
    if key.name == "system-default-registry" and "/" in str(value):
        return f"'{value}' is more than a host", "write the host and its port only, such as registry.example.com:5000"
    if key.type == "stringSlice":
        items = value if isinstance(value, list) else [value]
        if any(isinstance(item, (dict, list)) or item is None for item in items):
            return "a list of plain texts is needed", f"write {key.name} as a list of texts"
    elif isinstance(value, (dict, list)):
        words = f"one {_WORDS[key.type]} is needed, not a {'list' if isinstance(value, list) else 'map'}"
        return words, "write one value"
    elif key.type == "bool" and as_bool(value) is None:
        return f"'{value}' is not true or false", "write true or false"
    elif key.type == "int" and as_int(value) is None:
        return f"'{value}' is not a whole number", "write a number"
    elif key.type == "duration" and not re.fullmatch(r"(\d+(\.\d+)?(ms|h|m|s))+|0", str(value)):
        return f"'{value}' is not a duration", "write a number with its unit, such as 5m"
    return _choice_problem(key, listed(value), release)


_WORDS = {"string": "text", "bool": "true or false", "int": "number", "duration": "duration"}


def _choice_problem(key: Key, values: list[str], release: Release | None) -> tuple[str, str] | None:
    choices = key.values or offered(key.name, release)
    if not choices:
        return None
    for value in values:
        # Old minors had profiles with the benchmark's version in their names.
        if value not in choices and not (key.name == "profile" and re.fullmatch(r"cis-1\.\d+", value)):
            where = f" in RKE2 1.{release[0]}" if release and value in offered(key.name) else ""
            return f"'{value}' is not one of its values{where}", choose_from(value, choices)
    if key.name == "cni" and values == ["multus"]:
        return "multus is no network of its own", "name another one after it, such as multus,canal"
    if key.name == "cni" and (len(values) > 2 or (len(values) == 2 and values[0] != "multus")):
        return f"{', '.join(values)} can't be combined", "name one network, or multus and then one other"
    return None
