# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. The service of RKE2 or k3s on this machine: what it reads, when it starts, and why not (Python >= 3.8)."""

from __future__ import annotations

import base64
import functools
import grp
import pwd
import secrets
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any, Callable

from .._common.distribution import DISTRIBUTIONS, RKE2
from .._common.values import as_bool
from . import bootstrap, configuration, host, manifests, member, takeover
from .kubectl import Kubectl
from .settings import Machine

# The variables that the roles rke2_server and rke2_agent have in common, without their prefix.
OPTIONS: dict[str, Any] = {
    "config": {}, "registries": {}, "files": {}, "environment": {}, "manifests": {}, "endpoint": "", "tls_sans": [],
    "node_name": "", "node_ip": "", "labels": {}, "default_labels": {}, "taints": [], "servers": [],
    "bootstrap": "auto", "was_joined": False, "restart_on_change": False, "restart": False, "names_only": False,
    "join_timeout": 900, "distribution": RKE2.name,
}  # fmt: skip


def read(kind: str, node: Mapping[str, Any], /, **answers: Any) -> dict[str, Any]:
    """The options of a service: what the role's variables say, and what others have answered."""
    found = {**OPTIONS, "type": kind, "cluster": None, "looks": [], "tokens": [], **node, **answers}
    # Extra variables and surveys hand over texts.
    found.update({name: as_bool(found[name]) for name, usual in OPTIONS.items() if isinstance(usual, bool)})
    return {**found, "join_timeout": int(found["join_timeout"]), "distribution": DISTRIBUTIONS[found["distribution"]]}


def exists(find: Callable[[str], Any], name: str) -> bool:
    try:
        find(name)
    except KeyError:
        return False
    return True


class Service(Machine):
    def __init__(
        self, options: Mapping[str, Any], run: host.RunCommand, check: bool = False, root: Path = Path("/"),
        look: Callable[..., dict[str, Any]] = host.describe,
    ) -> None:  # fmt: skip
        super().__init__(run, check, root=root)
        self.options = options
        self.kind, self.name = options["type"], options["node_name"]
        self.distribution = options["distribution"]
        self.unit_name, self.folder = self.distribution.units[self.kind], self.distribution.config_dir
        self.config_file = f"{self.folder}/{configuration.CONFIG}"
        self.data_dir = options["config"].get("data-dir") or self.distribution.data_dir
        self.kubectl = Kubectl(run, self.data_dir, distribution=self.distribution)
        self.machine = look(run, self.data_dir, self.distribution)
        if self.machine["distribution"] != self.distribution.name:
            raise member.MemberError(f"{self.name} has {self.machine['distribution']}, not {self.distribution.name}.")
        self.state = self.machine["services"][self.unit_name]
        self.active = self.state["active"] == "active"
        self.fresh = not self.state["running"] and not self.machine["etcd_data"]
        self.differs = False
        self.around: list[dict[str, Any]] = []

    def write_private(self, path: str, text: str, secret: bool = True) -> bool:
        """Make a file hold the text, for root alone; True when it did not."""
        return self.write(path, text, 0o600, secret)

    def call(self, *command: str) -> None:
        self.do(f"run `{' '.join(command)}`", *command)

    def register_with(self, url: str) -> None:
        o = self.options
        found = configuration.registration(o["config"], o["labels"], o["taints"], url)
        text = configuration.first_line(o) + configuration.to_yaml(found)
        self.write_private(f"{self.folder}/{configuration.REGISTRATION}", text, secret=False)

    def url_of(self, address: str) -> str:
        return configuration.register_url(address, self.distribution)

    def configure(self) -> bool:
        """Write what is read at a start; True when that asks for a restart.

        A running member goes on with what it was started with, unless it may be restarted.
        """
        o, current = self.options, self.machine["config"]
        # Written by a run that was killed before the restart.
        stale = self.active and current["mtime"] > self.state["since"]
        wanted = configuration.texts(o)
        self.differs = current["sha256"] != configuration.checksum(wanted) or current["in_unit"]
        if o["names_only"]:
            return self.rename(wanted) or stale
        if self.state["running"] and not o["restart_on_change"] and self.differs:
            return False
        self.make_etcd_user()
        brought = host.read(self.path(f"{self.folder}/{configuration.BROUGHT}")).splitlines()
        self.note_files({*brought, *o["files"]})
        for path, text in o["files"].items():
            self.write_private(path, text)
        written = False
        for path, text in wanted.items():
            if path == self.config_file:
                continue
            # What is no longer declared leaves its first line behind, so that the restart it asks for is not forgotten.
            if self.differs and (text or path in current["beside"]):
                written |= self.write_private(path, text or configuration.first_line(o))
        # One that somebody else has written may hold a token.
        is_foreign = current["exists"] and not self.read(self.config_file).startswith(host.MARK.decode())
        secret = is_foreign or any(key in o["config"] for key in configuration.SECRET)
        written |= self.write_private(self.config_file, wanted[self.config_file], secret)
        written |= takeover.drop_foreign_settings(self, self.distribution, self.unit_name)
        # Nothing names them any more.
        for path in brought:
            if path not in o["files"] and self.path(path).exists():
                self.call("rm", "--force", str(self.path(path)))
        self.note_files(o["files"])
        self.differs = False
        return o["restart_on_change"] and (written or stale)

    def note_files(self, paths: Iterable[str]) -> None:
        """Remember which files are ours, so that one that is no longer declared can be removed."""
        text = "".join(f"{path}\n" for path in sorted(paths))
        if text or self.path(f"{self.folder}/{configuration.BROUGHT}").exists():
            self.write_private(f"{self.folder}/{configuration.BROUGHT}", text, secret=False)

    def rename(self, wanted: Mapping[str, str]) -> bool:
        """Give the certificate other names, which can't wait for the next upgrade as the rest does."""
        old = host.read(self.path(self.config_file))
        if not old.startswith(host.MARK.decode()):  # somebody else's, in whatever form
            names = configuration.to_yaml({"tls-san+": configuration.server_names(self.options)})
            self.write_private(f"{self.folder}/{takeover.NAMES}", configuration.first_line(self.options) + names)
            return True
        new = configuration.with_names(old, configuration.server_names(self.options))
        # Of the files beside it nothing changes.
        before = configuration.checksum({**wanted, self.config_file: old}) == self.machine["config"]["sha256"]
        self.differs = not before or new != wanted[self.config_file]
        return self.write_private(self.config_file, new)

    def make_etcd_user(self) -> None:
        """etcd runs as this user in a hardened cluster."""
        if self.kind != "server" or not self.options["config"].get("profile"):
            return
        if not exists(grp.getgrnam, "etcd"):
            self.call("/usr/sbin/groupadd", "--system", "etcd")
        if not exists(pwd.getpwnam, "etcd"):
            words = ["--system", "--gid", "etcd", "--no-create-home", "--shell", "/usr/sbin/nologin"]
            self.call("/usr/sbin/useradd", *words, "etcd")

    def make_snapshot_dir(self) -> None:
        """RKE2 makes only its own, and would take no snapshots without a word but in its journal."""
        folder = self.options["config"].get("etcd-snapshot-dir")
        if folder and not self.path(folder).exists():
            self.call("mkdir", "--parents", "--mode=0700", str(self.path(folder)))

    def write_tokens(self, new_cluster: bool = False) -> None:
        """Those of the cluster, or of a new one. Never in an argument list or a log."""
        for row in self.options["tokens"]:
            if "content" in row:
                text = base64.b64decode(row["content"]).decode()
                self.write_private(f"{self.folder}/{row['item']}-token", text)
        for kind in ("server", "agent") if new_cluster else ():
            name = f"{self.folder}/{kind}-token"
            if not host.read(self.path(name)).strip():
                self.write_private(name, secrets.token_hex(32))

    def start(self, restart: bool) -> bool:
        """Enable and start it, or restart it; True when there is something to wait for.

        The unit has no start timeout. Waiting for it has a deadline, and explains.
        """
        is_up = self.state["running"] and self.state["enabled"]
        if restart or not is_up:
            self.call("systemctl", "daemon-reload")
        if not is_up:
            self.call("systemctl", "enable", self.unit_name)
            self.call("systemctl", "--no-block", "start", self.unit_name)
        if restart:
            self.call("systemctl", "--no-block", "restart", self.unit_name)
        return restart or not self.active

    def wait(self, *wait_for: str) -> None:
        """Wait for it; a server also gives its own node labels and taints."""
        about = {"node": self.name, "unit": self.unit_name, "required": True, "wait_for": wait_for}
        about.update(dict.fromkeys(("labels", "default_labels", "taints")))
        if self.kind == "server":
            about.update({name: self.options[name] for name in ("labels", "default_labels", "taints")})
        clock = member.Clock(self.options["join_timeout"])
        before, after, _node = member.present(self.run, self.kubectl, about, clock, self.check)
        if before != after:
            self.changes.append(f"change node {self.name}")
            texts = [configuration.to_yaml(each) for each in (before, after)]
            header = f"node {self.name}"
            self.diff.append(dict(zip(("before_header", "after_header", "before", "after"), (header, header, *texts))))

    @property
    def dry(self) -> bool:
        """--check on an empty machine: nothing can be compared, it is only said what would be done."""
        return self.check and not (self.state["exists"] and (self.active or self.machine["config"]["exists"]))

    def ask_around(self) -> None:
        o = self.options
        others = [each for each in o["servers"] if self.kind == "agent" or each["name"] != self.name]
        end = [{"name": "", "address": o["endpoint"]}] if o["endpoint"] else []
        found = host.probe_all([*others, *end], ask=functools.partial(host.probe, port=self.distribution.register_port))
        self.endpoint_answers = bool(end) and found.pop()["ping"]
        self.around = found

    @property
    def live(self) -> list[dict[str, Any]]:
        """Servers whose API answers, in the order given: work on the cluster is done on the first."""
        return [each for each in self.around if each["api"]]

    def result(self, **more: Any) -> dict[str, Any]:
        return {
            "changed": bool(self.changes), "diff": self.diff, "config_differs": self.differs, "active": self.active,
            "data_dir": self.data_dir, "dry": self.dry, "via": self.live[0]["name"] if self.live else "",
            "distribution": self.distribution._asdict(), **more,
        }  # fmt: skip


# --- an agent -------------------------------------------------------------------------------------------------------


def insist_on_servers(service: Service) -> None:
    """Refuse to go on while an agent has nobody to register with."""
    o, refused = service.options, f"{service.name} can't become an agent"
    ports = " and ".join(map(str, service.distribution.ports))
    # A load balancer may take a while to find out that the first server is up.
    clock = member.Clock(0 if service.check or service.active and not o["tokens"] else 30, interval=5)
    while True:
        service.ask_around()
        if not service.live:
            asked = ", ".join(each["address"] for each in o["servers"])
            raise member.MemberError(
                f"{refused}: no server's API answers ({asked}, TCP {ports}). Bring a server up first, and see that "
                "this machine reaches it."
            )
        if service.endpoint_answers or not o["endpoint"] or service.active and not o["tokens"]:
            return
        if not clock.tick():
            break
    raise member.MemberError(
        f"{refused}: the end point {o['endpoint']} does not answer on port {service.distribution.register_port}, "
        f"though {service.live[0]['name']} does. Look at the load balancers (systemctl status keepalived haproxy). "
        f"One of your own has to pass TCP {ports} on to each server."
    )


def agent(service: Service) -> dict[str, Any]:
    """Keep an active agent as it should be. Another one is started once there is a token for it."""
    o, unknown = service.options, (service.options["cluster"] or {}).get("member") is None
    if service.dry:
        return service.result()
    insist_on_servers(service)
    enters = o["cluster"] is not None
    if not service.active and not enters:
        return service.result(node_password=service.machine["node_password"])
    if enters:
        service.write_tokens()
    if enters and unknown:
        if service.state["running"]:
            # While it tries to start it would get a new certificate the moment the old one is gone. Restarted before
            # its node is there, it would be refused again.
            service.call("systemctl", "stop", service.unit_name)
        # RKE2 turns to the token once the certificate is refused, but sends an empty request then, and so for ever.
        for path in service.path(f"{service.data_dir}/agent").glob("client-kubelet.*"):
            if path.suffix in (".crt", ".key"):
                service.call("rm", "--force", str(path))
    current = service.machine["config"]["server"]
    # Without an end point the agent keeps the server that it registered with.
    address = o["endpoint"] or service.live[0]["address"]
    service.register_with(current if current and not o["endpoint"] else service.url_of(address))
    due = service.configure()
    # One that has been trying to get in read its token when it was started, and that may have ended. A kubelet
    # registers only then.
    due = service.state["running"] and (due or enters or o["restart"])
    if service.start(due):
        service.wait("service")
    return service.result(node_password=service.machine["node_password"])


# --- a server -------------------------------------------------------------------------------------------------------


def questions(service: Service) -> dict[str, Any]:
    o, machine = service.options, service.machine
    silent = not service.endpoint_answers and not any(each["listens"] for each in service.around)
    search = service.fresh and silent and o["bootstrap"] == "auto" and not o["was_joined"]
    return {
        "fresh": service.fresh,
        # Of a membership that may have ended.
        "data": machine["etcd_data"] or (machine["etcd_given_up"] and service.state["running"]),
        # Such as the first server of a cluster that was never finished, while its RKE2 is down.
        "search": service.around if search else [],
    }


def server(service: Service) -> dict[str, Any]:
    """Keep an active server as it should be. Another one is started once the cluster has been asked."""
    o, machine = service.options, service.machine
    url = machine["config"]["server"]
    if not service.active:
        service.ask_around()
        if o["cluster"] is None:
            return service.result(questions=questions(service))
        first = o["cluster"].get("first_voter")
        if service.fresh:
            refused = "" if first else bootstrap.refusal(o, service.around, service.endpoint_answers)
            if refused := service.distribution.reword(refused):
                raise member.MemberError(f"{service.name} can't become a server: {refused}.")
            url = service.url_of(first["address"]) if first else ""
        if service.dry:
            alone = not service.around or o["servers"][0]["name"] == service.name
            way = "start a new cluster" if alone else "join the server that is started before it"
            return service.result(note=f"{service.name} would {'join ' + first['name'] if first else way}.")
        if not service.state["running"]:
            service.write_tokens(new_cluster=service.fresh and not first)
            # With data on disk RKE2 ignores the address.
            service.register_with(url)
    elif service.dry:
        return service.result()
    service.make_snapshot_dir()
    due = service.configure()
    written = manifests.converge(service.kubectl, o["manifests"], service.check)
    service.changes += written["written"] + written["removed"]
    service.start(service.state["running"] and (due or o["restart"]))
    votes = [] if as_bool(o["config"].get("disable-etcd")) else ["voter"]
    service.wait("service", "api", "ready", *votes)
    # Once a member, a server names the end point; without one it keeps the server that it joined.
    service.register_with(service.url_of(o["endpoint"]) or url)
    return service.result()
