# SPDX-License-Identifier: GPL-3.0-or-later
"""Pool, roles, user, token and access control lists of one cluster: read, planned as steps, carried out.

Check mode is the plan without carrying it out.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass, replace
from pathlib import Path

from ..._common.errors import Refused
from ..._common.tags import FIXED_TAGS
from ..api.client import Client, Connection, RetryPolicy
from ..api.config import parse_list, truth
from ..api.endpoints import presented_fingerprint
from ..api.errors import AuthFailed, CertificateError, TagsRestricted
from ..api.privileges import ROLE_NAMES, Needs, grants, missing_privileges, parse_version
from ..api.resources import read_resources
from .access_file import STORAGE_VARIABLE, VARIABLE, AccessFile
from .admin import Step, administering

USER_COMMENT = "Made by slipway.cluster"
TOKEN_NAME = re.compile(r"[A-Za-z][A-Za-z0-9.\-_]+")
USER_NAME = re.compile(r"[^\s:/@]+@[A-Za-z][A-Za-z0-9.\-_]+")
REGENERATE = "Set regenerate: true to give the token a new secret, which ends what runs with the old one"


def change_access(client: Client, options: t.Mapping[str, t.Any], check: bool) -> dict[str, t.Any]:
    """What proxmox_access returns."""
    access = Access(client, options)
    file = (
        AccessFile(options["token_file"], STORAGE_VARIABLE if options["volumes"] else VARIABLE)
        if options["token_file"]
        else None
    )
    if options["state"] == "absent":
        return access.remove(file, check)
    result = access.provide(file, options["regenerate"], check)
    for grant in result["other_grants"]:
        client.warn(f"The token {access.token_id} also holds {grant}, which this module has not granted.")
    return result


@dataclass(frozen=True)
class Entry:
    """One entry of the access control lists; `who` is a user, a group or a token as its kind says."""

    path: str
    kind: str
    who: str
    role: str
    propagate: bool = True

    def __str__(self) -> str:
        return f"{self.path} {self.who} {self.role}"

    def revoke(self) -> Step:
        params = {"path": self.path, "roles": self.role, f"{self.kind}s": self.who, "delete": 1}
        return Step(f"take {self.role} on {self.path} from {self.who}", "PUT", "/access/acl", params)


class Access:
    """The names of one cluster, what it needs, and what there is."""

    def __init__(self, client: Client, options: t.Mapping[str, t.Any]) -> None:
        self.client = client
        self.cluster, self.pool, self.user = options["cluster"], options["pool"], options["user"]
        self.token_name = options["token"] or self.cluster
        self.token_id = f"{self.user}!{self.token_name}"
        self.token_path = f"/access/users/{self.user}/token/{self.token_name}"
        # On pool and token: what carries it was made by us, and may be removed by us.
        self.comment = f"{USER_COMMENT} for {self.cluster}"
        self.needs = Needs.from_options(options)
        self._refuse_names()
        with administering("read pools, roles, users and access control lists"):
            version, pools, roles, users, acl, self.datacenter, vnets = client.map(
                lambda call: client.get(*call),
                [
                    ("/version",),
                    ("/pools",),
                    ("/access/roles",),
                    ("/access/users", {"full": 1}),
                    ("/access/acl",),
                    ("/cluster/options",),
                    ("/cluster/sdn/vnets",),
                ],
            )
        self.version = parse_version(version["version"])
        self.pools = {pool["poolid"]: pool.get("comment") or "" for pool in pools}
        self.roles = {role["roleid"]: set(parse_list(role.get("privs"))) for role in roles}
        self.users = {user["userid"]: user for user in users}
        self.acl = [
            Entry(one["path"], one["type"], one["ugid"], one["roleid"], truth(one.get("propagate", 1))) for one in acl
        ]
        tokens = self.users.get(self.user, {}).get("tokens") or []
        self.token = next((token for token in tokens if token["tokenid"] == self.token_name), None)
        self.other_tokens = [token for token in tokens if token is not self.token]
        # A VNet is granted in its zone, which its users don't name.
        zones = {vnet["vnet"]: vnet["zone"] for vnet in vnets}
        bridges = tuple(f"{zones[name]}/{name}" if name in zones else name for name in self.needs.bridges)
        self.needs = replace(self.needs, bridges=bridges)
        self.grants = grants(self.needs, self.version)
        self.wanted_roles = {
            grant.role.name: {privilege.name for privilege in grant.role.privileges} for grant in self.grants
        }
        # A token with privilege separation has what both it and its user have: both get the same.
        self.wanted_entries = [
            Entry(grant.path, kind, who, grant.role.name)
            for grant in self.grants
            for kind, who in (("user", self.user), ("token", self.token_id))
        ]

    def _refuse_names(self) -> None:
        """What the API would refuse in the middle of the work."""
        if not USER_NAME.fullmatch(self.user):
            raise Refused(f"user {self.user!r} is no user with realm", way_out="Write it as slipway@pve.")
        if self.user == "root@pam":
            raise Refused("root@pam may do everything", way_out="Name a user of its own, for example slipway@pve.")
        if not TOKEN_NAME.fullmatch(self.token_name):
            raise Refused(
                f"{self.token_name!r} can't be the name of a token",
                way_out="Use a letter and at least one more letter, digit, dot, hyphen or underscore.",
            )

    # -- present

    def provide(self, file: AccessFile | None, regenerate: bool, check: bool) -> dict[str, t.Any]:
        self._refuse_unknown()
        self._refuse_disabled()
        renew = regenerate and self.token is not None
        surplus = self._surplus()
        steps = [*self._steps(renew), *self._grant_steps(renew), *(entry.revoke() for entry in surplus)]
        changes = [step.text for step in steps]
        connection = with_trust(self.client)
        shown = {str(one): presented_fingerprint(one, connection.connect_timeout) for one in connection.endpoints}
        fingerprints = {host: fingerprint for host, fingerprint in shown.items() if fingerprint}
        secret = None
        if any(step.makes_token for step in steps):
            if file is None:
                raise Refused(
                    f"the token {self.token_id} has to be made, and there is no file for its secret",
                    way_out="Set token_file, with setup_proxmox by -e proxmox_host_"
                    + ("storage_token_file=FILE.yml." if self.needs.volumes else "token_file=FILE."),
                )
            file.read()
            file.refuse_unwritable()
            changes.append(f"write {file.path}")
        elif file is not None:
            known = self._kept_secret(file)
            if not file.is_current(self._file_values(connection, known, fingerprints)):
                secret = known
                changes.append(f"write {file.path}")
        if not check:
            for step in steps:
                answer = step.do(self.client)
                if step.makes_token and file:  # before anything else is done
                    file.write(self._file_values(connection, answer["value"], fingerprints))
            if secret and file:
                file.write(self._file_values(connection, secret, fingerprints))
        own = [entry for entry in self.acl if entry.who in (self.user, self.token_id)]
        after = {
            "pool": self.pool,
            "user": self.user,
            "token": self.token_id,
            "roles": {name: sorted(names) for name, names in sorted(self.wanted_roles.items())},
            "grants": sorted({str(entry) for entry in [*self.wanted_entries, *own] if entry not in surplus}),
        }
        others = [entry for entry in own if entry.who == self.token_id and entry.role not in ROLE_NAMES]
        return {
            "changed": bool(changes),
            "changes": changes,
            "diff": {"before": self._view(), "after": after},
            "pool": self.pool,
            "token": self.token_id,
            "token_file": file.path if file else None,
            "fingerprints": fingerprints,
            "grants": sorted({f"{grant.path} {grant.role.name}" for grant in self.grants}),
            "other_grants": [f"{entry.path} {entry.role}" for entry in others],
            "missing_privileges": [] if check and changes else self._missing(),
        }

    def _refuse_unknown(self) -> None:
        """An access control list takes any name; a misspelt one would be granted, and missed much later."""
        with administering("list PVE nodes and storages"):
            resources = read_resources(self.client, matters=lambda entry: False)
        nodes = {entry["node"]: entry.get("status") for entry in resources if entry["type"] == "node"}
        storages = {entry["storage"] for entry in resources if entry["type"] == "storage"}
        online = [node for node in self.needs.nodes or nodes if nodes.get(node) == "online"]
        with administering("list the bridges of the PVE nodes"):
            lists = self.client.map(
                lambda node: self.client.get(f"/nodes/{node}/network", {"type": "any_bridge"}), online
            )
        bridges = {entry["iface"] for entries in lists for entry in entries}
        plain = [name for name in self.needs.bridges if "/" not in name]
        problems = []
        for what, names, known in (
            ("storage", [*self.needs.storages, *self.needs.image_storages, *self.needs.volumes], storages),
            ("PVE node", self.needs.nodes, nodes),
            # Without a node to ask, nothing is known of bridges.
            ("bridge", plain if online else [], bridges),
        ):
            there = f"there are {', '.join(sorted(known))}" if known else "there is none at all"
            problems += [f"there is no {what} {name}, {there}" for name in dict.fromkeys(names) if name not in known]
        if problems:
            raise Refused("; ".join(problems), way_out="Correct the names, or make what is missing first.")

    def _refuse_disabled(self) -> None:
        if not truth(self.users.get(self.user, {}).get("enable", 1)):
            raise Refused(
                f"the user {self.user} is disabled",
                way_out=f"Name another user, or enable it: pveum user modify {self.user} --enable 1",
            )
        allowed = (self.datacenter.get("user-tag-access") or {}).get("user-allow", "free")
        if allowed != "free":
            raise Refused(
                f"users may not choose the tags of VMs (User Tag Access is {allowed}), and what a machine is for "
                "lies in its tags",
                way_out=TagsRestricted.way_out,
            )
        registered = {tag.lower() for tag in self.datacenter.get("registered-tags") or ()}
        ours = sorted({*FIXED_TAGS, f"cluster.{self.cluster}"} & registered)
        if ours:
            raise Refused(
                f"only administrators may set the tag {', '.join(ours)} (it is in Registered Tags), which machines "
                "carry",
                way_out=TagsRestricted.way_out,
            )

    def _steps(self, renew: bool) -> list[Step]:
        """In an order in which each step finds what it needs, and that may be cut off anywhere and begun again."""
        steps = []
        for name, names in self.wanted_roles.items():
            privileges = {"privs": ",".join(sorted(names))}
            if name not in self.roles:
                steps.append(Step(f"create role {name}", "POST", "/access/roles", {"roleid": name, **privileges}))
            elif self.roles[name] != names:
                steps.append(Step(f"set the privileges of role {name}", "PUT", f"/access/roles/{name}", privileges))
        if self.pool not in self.pools:
            pool = {"poolid": self.pool, "comment": self.comment}
            steps.append(Step(f"create pool {self.pool}", "POST", "/pools", pool))
        if self.user not in self.users:
            user = {"userid": self.user, "comment": USER_COMMENT}
            steps.append(Step(f"create user {self.user}", "POST", "/access/users", user))
        if renew:  # releases before 9.2 can't give a token a new secret, so it is made anew
            steps.append(Step(f"delete token {self.token_id}", "DELETE", self.token_path))
        if renew or self.token is None:
            token = {"privsep": 1, "comment": self.comment}
            steps.append(Step(f"create token {self.token_id}", "POST", self.token_path, token))
        elif not truth(self.token.get("privsep", 1)):
            text = f"separate the privileges of token {self.token_id} from its user's"
            steps.append(Step(text, "PUT", self.token_path, {"privsep": 1}))
        return steps

    def _grant_steps(self, renew: bool) -> list[Step]:
        """One write a path. The entries of a token that is made anew are gone with it."""
        have = [entry for entry in self.acl if not (renew and entry.who == self.token_id)]
        lacking: dict[str, list[Entry]] = {}
        for entry in self.wanted_entries:
            if entry not in have:
                lacking.setdefault(entry.path, []).append(entry)
        steps = []
        for path, entries in lacking.items():
            roles = list(dict.fromkeys(entry.role for entry in entries))
            holders = {f"{entry.kind}s": entry.who for entry in entries}
            params = {"path": path, "roles": roles, "propagate": 1, **holders}
            steps.append(Step(f"grant {', '.join(roles)} on {path}", "PUT", "/access/acl", params))
        return steps

    def _surplus(self) -> list[Entry]:
        """Roles of ours that the token no longer needs, or that its user no longer needs for any token."""
        needed = {(entry.path, entry.role) for entry in self.wanted_entries}
        return [
            entry
            for entry in self.acl
            if entry.role in ROLE_NAMES
            and (entry.path, entry.role) not in needed
            and (entry.who == self.token_id or self._is_only_for_token(entry))
        ]

    def _is_only_for_token(self, entry: Entry) -> bool:
        """Is this an entry of our user that no other token of it relies on?"""
        if any(not truth(token.get("privsep", 1)) for token in self.other_tokens):
            return False  # such a token has what its user has, whatever that is
        others = {f"{self.user}!{token['tokenid']}" for token in self.other_tokens}
        relied = any((one.path, one.role) == (entry.path, entry.role) and one.who in others for one in self.acl)
        return (entry.kind, entry.who) == ("user", self.user) and not relied

    def _file_values(self, connection: Connection, secret: str, shown: t.Mapping[str, str]) -> dict[str, t.Any]:
        """Everything that takes to use the token, in the names of the connection options."""
        trust: dict[str, t.Any] = {}
        if connection.fingerprint:
            trust = {"fingerprint": connection.fingerprint}
        elif connection.validate_certs and connection.ca_path:
            trust = {"ca_path": str(Path(connection.ca_path).absolute())}
        elif not connection.validate_certs:
            # Better than trusting anybody for ever: from now on only the certificate that was seen.
            single = len(set(shown.values())) == 1 and len(shown) == len(connection.endpoints)
            trust = {"fingerprint": next(iter(shown.values()))} if single else {"validate_certs": False}
        ports = {endpoint.port for endpoint in connection.endpoints}
        return {
            "api_host": ",".join(one.name if len(ports) == 1 else str(one) for one in connection.endpoints),
            "api_port": connection.endpoints[0].port,
            "api_user": self.user,
            "api_token_id": self.token_name,
            "api_token_secret": secret,
            **trust,
        }

    def _kept_secret(self, file: AccessFile) -> str:
        """The secret of a token that exists, from its file."""
        values = file.read()
        token = f"the token {self.token_id} exists, but its secret"
        if values is None:
            raise Refused(
                f"{token} is not in {file.path}, which is not there",
                way_out=f"{REGENERATE}; or leave token_file out to keep the token as it is.",
            )
        secret = values.get("api_token_secret")
        if not self._is_ours(values) or not secret:
            raise Refused(f"{token} is not in {file.path}", way_out=f"Name another file. {REGENERATE}.")
        connection = replace(
            self.client.connection, user=self.user, password=None, token_id=self.token_name, token_secret=secret
        )
        probe = Client(connection, retry=RetryPolicy(tries=1), sleep=self.client.sleep)
        try:
            probe.get("/version")
        except AuthFailed:
            raise Refused(f"{token} in {file.path} is not accepted", way_out=f"{REGENERATE}.") from None
        finally:
            self.client.reads += probe.reads
        return secret

    def _is_ours(self, values: t.Mapping[str, str]) -> bool:
        return (values.get("api_user"), values.get("api_token_id")) == (self.user, self.token_name)

    def _view(self) -> dict[str, t.Any]:
        """What is there of what is ours, for a diff."""
        return {
            "pool": self.pool if self.pool in self.pools else None,
            "user": self.user if self.user in self.users else None,
            "token": self.token_id if self.token else None,
            "roles": {name: sorted(self.roles[name]) for name in sorted(self.wanted_roles) if name in self.roles},
            "grants": sorted(str(entry) for entry in self.acl if entry.who in (self.user, self.token_id)),
        }

    def _missing(self) -> list[dict[str, str]]:
        """The proof, by the server's own arithmetic: an entry of somebody else can take away what was granted."""
        with administering(f"read the permissions of {self.token_id}"):
            permissions = self.client.get("/access/permissions", {"userid": self.token_id})
        return missing_privileges(permissions, self.needs, self.version)

    # -- absent

    def remove(self, file: AccessFile | None, check: bool) -> dict[str, t.Any]:
        if self.pools.get(self.pool) == self.comment:
            self._refuse_members()
        steps, kept = self._removal()
        changes = [step.text for step in steps]
        ours = file is not None and self._is_ours(file.read() or {})
        if file and ours:
            changes.append(f"delete {file.path}")
        if not check:
            for step in steps:
                step.do(self.client)
            if file and ours:
                file.remove()
        before = self._view()
        return {
            "changed": bool(changes),
            "changes": changes,
            "kept": kept,
            "diff": {"before": before, "after": {"steps": changes} if changes else before},
            "pool": self.pool,
            "token": self.token_id,
        }

    def _refuse_members(self) -> None:
        with administering(f"list what is in pool {self.pool}"):
            (pool,) = self.client.get("/pools", {"poolid": self.pool})
        members = pool.get("members") or []
        if members:
            names = sorted(str(each.get("name") or each.get("storage") or each.get("id")) for each in members)
            raise Refused(
                f"pool {self.pool} is not empty, it holds {', '.join(names)}",
                way_out="Delete these, or take them out of the pool, then run again.",
            )

    def _removal(self) -> tuple[list[Step], list[str]]:
        """Steps, and what stays although it was named, with the reason."""
        steps: list[Step] = []
        kept: list[str] = []
        left = self.acl
        if self.token and self.token.get("comment") != self.comment:
            kept.append(f"token {self.token_id} and its grants: it does not say that it was made for {self.cluster}")
        else:
            gone = [
                entry
                for entry in self.acl
                if entry.who == self.token_id or (entry.role in ROLE_NAMES and self._is_only_for_token(entry))
            ]
            left = [entry for entry in self.acl if entry not in gone]
            steps += [entry.revoke() for entry in sorted(gone, key=lambda one: (one.path, one.kind, one.role))]
            if self.token:
                steps.append(Step(f"delete token {self.token_id}", "DELETE", self.token_path))
            user = self.users.get(self.user)
            if user and user.get("comment") != USER_COMMENT:
                kept.append(f"user {self.user}: it does not say that it was made by slipway.cluster")
            elif user and (self.other_tokens or user.get("groups") or any(one.who == self.user for one in left)):
                kept.append(f"user {self.user}: it has other tokens, grants or groups")
            elif user:
                steps.append(Step(f"delete user {self.user}", "DELETE", f"/access/users/{self.user}"))
        steps += [
            Step(f"delete role {name}", "DELETE", f"/access/roles/{name}")
            for name in sorted(ROLE_NAMES & set(self.roles) - {entry.role for entry in left})
        ]
        if self.pools.get(self.pool) == self.comment:
            steps.append(Step(f"delete pool {self.pool}", "DELETE", "/pools", {"poolid": self.pool}))
        elif self.pool in self.pools:
            kept.append(f"pool {self.pool}: it does not say that it was made for {self.cluster}")
        return steps, kept


def with_trust(client: Client) -> Connection:
    """The connection, verified from now on where a public CA has signed the certificate: that is renewed often."""
    connection = client.connection
    if connection.validate_certs or connection.fingerprint:
        return connection
    verified = replace(connection, validate_certs=True, ca_path=None)
    try:
        Client(verified, retry=RetryPolicy(tries=1), sleep=client.sleep).get("/version")
    except CertificateError:
        return connection
    return verified
