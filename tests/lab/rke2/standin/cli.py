# SPDX-License-Identifier: GPL-3.0-or-later
"""The command line of bin/rke2."""

from __future__ import annotations

import argparse
import base64
import datetime
import json
import os
import re
import secrets
import string
import sys
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from . import config as configuration
from . import kured, log, pki, snapshot, tokens
from .agent import Agent
from .server import Server
from .shell import NAME
from .version import VERSION
from .web import HttpError

# What `rke2 etcd-snapshot` and `rke2 token` take out of config.yaml.
SNAPSHOT_KEYS = re.compile(
    r"debug|config|log|alsologtostderr|node-name|data-dir|etcd-(token|server|s3|snapshot).*"
).fullmatch
TOKEN_KEYS = re.compile(r"data-dir|kubeconfig").fullmatch
SECRETS = "/api/v1/namespaces/kube-system/secrets"


def load(role: str, argv: Sequence[str]) -> dict[str, Any]:
    try:
        config, warnings = configuration.load(role, argv, os.environ)
    except configuration.ConfigError as error:
        raise log.Fatal(str(error)) from None
    log.debug_on = bool(config.get("debug"))
    for warning in warnings:
        log.warning(warning)
    return config


def run_service(role: str, argv: Sequence[str]) -> None:
    if os.geteuid() != 0:
        raise log.Fatal(f"{NAME} {role} must be run as root")
    config = load(role, argv)
    log.info(f"Starting rke2 {role} {VERSION} (lab stand-in, see tests/lab/rke2/README.md)")
    if role == "agent":
        Agent(config).main()
    server = Server(config)
    if config.get("cluster-reset"):
        snapshot.reset(server)
        return
    if config.get("cluster-reset-restore-path"):
        raise log.Fatal("invalid flag use; --cluster-reset required with --cluster-reset-restore-path")
    server.main()


def local_server(argv: Sequence[str] = ()) -> Server:
    server = Server(load("server", argv))
    if not (server.tls / "client-supervisor.key").exists():
        raise log.Fatal(f"this node has no running {NAME} server")
    return server


def warn_of_foreign_keys(known: Callable[[str], object]) -> None:
    """These commands read the server's config.yaml, and complain of what only the server understands."""
    for key in configuration.merge(configuration.read_files(configuration.CONFIG_FILE)):
        if not known(key):
            log.warning(f"Unknown flag --{key} found in config.yaml, skipping")


def etcd_snapshot(argv: list[str]) -> None:
    actions = {"save", "ls", "list", "l", "delete", "prune"}
    action = argv.pop(0) if argv and argv[0] in actions else "save"
    parser = argparse.ArgumentParser(prog=f"{NAME} etcd-snapshot {action}")
    parser.add_argument("--name", default="on-demand")
    parser.add_argument("--dir", "--etcd-snapshot-dir", dest="directory")
    parser.add_argument("--snapshot-retention", "--etcd-snapshot-retention", dest="retention")
    parser.add_argument("--s3", "--etcd-s3", dest="s3", nargs="?", const="true")
    parser.add_argument("-o", "--output", default="table", choices=["table", "json", "yaml"])
    parser.add_argument("names", nargs="*")
    options = parser.parse_args(argv)
    server = local_server()
    warn_of_foreign_keys(SNAPSHOT_KEYS)
    # The configuration's keys come in front of the command's own flags.
    key = "etcd-snapshot-retention"
    if server.config[key] != configuration.DEFAULTS[key] and "--snapshot-retention" in argv:
        raise log.Fatal("Cannot use two forms of the same flag: etcd-snapshot-retention snapshot-retention")
    if options.directory:
        server.config["etcd-snapshot-dir"] = options.directory
    if options.s3:
        server.config["etcd-s3"] = options.s3 == "true"
    if options.retention:
        server.config["etcd-snapshot-retention"] = options.retention
    folder = snapshot.directory(server.config)
    if action == "save":
        try:
            path = snapshot.save(server, options.name)
        except RuntimeError as error:
            raise log.Fatal(str(error)) from None
        log.info(f"Snapshot {path.name} saved.")
    elif action == "delete":
        for name in options.names:
            if not (folder / name).is_file():
                raise log.Fatal(f"snapshot {name} not found")
            (folder / name).unlink()
            log.info(f"Snapshot {name} deleted.")
    elif action == "prune":
        snapshot.prune(server.config, options.name, server.name)
    else:
        list_snapshots(folder, snapshot.names(server.config), options.output)


def list_snapshots(folder: Path, names: list[str], output: str) -> None:
    rows = []
    for name in names:
        path = folder / name
        created = datetime.datetime.fromtimestamp(path.stat().st_mtime, datetime.timezone.utc)
        stamp = created.strftime("%Y-%m-%dT%H:%M:%SZ")
        rows.append({"name": name, "location": f"file://{path}", "size": path.stat().st_size, "created": stamp})
    if output in ("json", "yaml"):
        print(json.dumps({"kind": "List", "items": rows}, indent=1))
        return
    widths = [max([len(h), *(len(str(r[h.lower()])) for r in rows)]) for h in ("Name", "Location", "Size")]
    print("{:{}} {:{}} {:{}} {}".format("Name", widths[0], "Location", widths[1], "Size", widths[2], "Created"))
    for r in rows:
        line = "{:{}} {:{}} {:{}} {}"
        print(line.format(r["name"], widths[0], r["location"], widths[1], r["size"], widths[2], r["created"]))


def token(argv: list[str]) -> None:
    parser = argparse.ArgumentParser(prog=f"{NAME} token")
    sub = parser.add_subparsers(dest="action", required=True)
    create = sub.add_parser("create")
    create.add_argument("--ttl", default="24h0m0s")
    create.add_argument("--description", default="")
    create.add_argument("token", nargs="?")
    lister = sub.add_parser("list")
    lister.add_argument("-o", "--output", default="text", choices=["text", "json"])
    delete = sub.add_parser("delete")
    delete.add_argument("ids", nargs="+")
    sub.add_parser("generate")
    options = parser.parse_args(argv)
    alphabet = string.ascii_lowercase + string.digits

    def random(count: int) -> str:
        return "".join(secrets.choice(alphabet) for _ in range(count))

    if options.action == "generate":
        print(f"{random(6)}.{random(16)}")
        return
    server = local_server()
    warn_of_foreign_keys(TOKEN_KEYS)
    kube = server.admin()
    if options.action == "create":
        text = options.token or f"{random(6)}.{random(16)}"
        match = tokens.BOOTSTRAP.fullmatch(text)
        if not match:
            raise log.Fatal(
                f'the bootstrap token "{text}" was not of the form "\\A([a-z0-9]{{6}})\\.([a-z0-9]{{16}})\\z"'
            )
        ttl = kured.parse_duration(options.ttl)
        data = {
            "token-id": match["id"],
            "token-secret": match["secret"],
            "usage-bootstrap-authentication": "true",
            "usage-bootstrap-signing": "true",
            "auth-extra-groups": f"system:bootstrappers:{NAME}:default-node-token",
            "description": options.description,
        }
        if ttl:
            end = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=ttl)
            data["expiration"] = end.strftime("%Y-%m-%dT%H:%M:%SZ")
        secret = {
            "apiVersion": "v1",
            "kind": "Secret",
            "type": "bootstrap.kubernetes.io/token",
            "metadata": {"name": f"bootstrap-token-{match['id']}", "namespace": "kube-system"},
            "stringData": data,
        }
        if not kube.create(SECRETS, secret):
            raise log.Fatal(f"a token with id {match['id']!r} already exists")
        print(tokens.full("", text, (server.tls / "server-ca.crt").read_bytes()))
    elif options.action == "list":
        found = kube.items(f"{SECRETS}?fieldSelector=type%3Dbootstrap.kubernetes.io/token")
        rows = [{k: base64.b64decode(v).decode() for k, v in s["data"].items()} for s in found]
        if options.output == "json":
            print(json.dumps([{k: v for k, v in row.items() if k != "token-secret"} for row in rows], indent=1))
            return
        print("TOKEN                     EXPIRES                USAGES                   DESCRIPTION")
        for row in rows:
            expires, text = row.get("expiration", "<never>"), row.get("description", "")
            print(f"{row['token-id']}.****************   {expires:22} authentication,signing   {text}")
    else:
        for name in options.ids:
            kube.delete(f"{SECRETS}/bootstrap-token-{name.split('.')[0]}")
            print(f'bootstrap token "{name}" deleted')


def certificate(argv: list[str]) -> None:
    parser = argparse.ArgumentParser(prog=f"{NAME} certificate")
    parser.add_argument("action", choices=["check"])
    parser.add_argument("--output", "-o", default="text", choices=["text", "table"])
    options = parser.parse_args(argv)
    config = load("server", ())
    data = Path(config["data-dir"])
    rows = []
    for path in sorted([*data.glob("server/tls/**/*.crt"), *data.glob("agent/*.crt")]):
        text = pki.openssl("x509", "-in", str(path), "-noout", "-subject", "-enddate", "-nameopt", "RFC2253").decode()
        subject, end = (line.partition("=")[2] for line in text.strip().splitlines())
        when = datetime.datetime.strptime(end, "%b %d %H:%M:%S %Y %Z").replace(tzinfo=datetime.timezone.utc)
        left = (when.timestamp() - time.time()) / 86400
        status = "EXPIRED" if left < 0 else "WARNING" if left < 120 else "OK"
        rows.append((path.name, subject, when.strftime("%Y-%m-%dT%H:%M:%SZ"), f"{left:.0f} days", status))
    for row in rows:
        if options.output == "table":
            print("{:36} {:44} {:22} {:12} {}".format(*row))
        else:
            log.info(f"{row[0]}: certificate {row[1]} is {row[4].lower()}, expires at {row[2]}")


def main(argv: Sequence[str] | None = None) -> None:
    words = list(sys.argv[1:] if argv is None else argv)
    command = words.pop(0) if words else "--help"
    try:
        if command in ("--version", "-v", "version"):
            print(f"{NAME} version {VERSION} (lab-stand-in)\ngo version go1.19.8")
        elif command in ("server", "agent"):
            run_service(command, words)
        elif command == "etcd-snapshot":
            etcd_snapshot(words)
        elif command == "token":
            token(words)
        elif command == "certificate":
            certificate(words)
        else:
            print(f"NAME:\n   {NAME} - Rancher Kubernetes Engine 2 (lab stand-in)\n\nCOMMANDS:\n"
                  "   server, agent, etcd-snapshot, token, certificate")  # fmt: skip
            raise SystemExit(0 if command in ("--help", "-h", "help") else 3)
    except (OSError, HttpError) as error:
        raise log.Fatal(str(error)) from None
