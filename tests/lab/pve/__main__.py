# SPDX-License-Identifier: GPL-3.0-or-later
"""Command line of the simulator: python -m tests.lab.pve --help"""

from __future__ import annotations

import argparse
import os
import signal
import sys
import threading
from pathlib import Path
from typing import Any

from .admin import AdminServer
from .images import ImageServer
from .null_machines import NullMachines
from .scenarios import ROOT_PASSWORD, SLIPWAY_SECRET
from .server import Simulator


def address(text: str) -> tuple[str, int]:
    host, _, port = text.rpartition(":")
    return host.strip("[]") or "127.0.0.1", int(port)


def parse(argv: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="python -m tests.lab.pve",
        description="A simulated Proxmox VE cluster.",
        epilog=f"Every built-in scenario accepts the user root@pam with the password {ROOT_PASSWORD}. The scenario lab"
        f" also has the API token slipway@pve!ci with the secret {SLIPWAY_SECRET}.",
    )
    parser.add_argument(
        "--pve", choices=("8.4", "9.1", "9.2"), default="9.2", help="version to behave like (default 9.2)"
    )
    parser.add_argument(
        "--listen",
        action="append",
        type=address,
        metavar="ADDR:PORT",
        help="may be repeated: the first is the first node's, and so on (default 127.0.0.1:8006)",
    )
    parser.add_argument("--tls-dir", type=Path, help="where ca.pem and the server certificate are kept")
    parser.add_argument(
        "--scenario", default="lab", help="lab, fresh, recordings-8.4, recordings-9.1, recordings-9.2 or a JSON file"
    )
    parser.add_argument("--machines", choices=("null", "nspawn"), default="null", help="what a started VM is")
    parser.add_argument(
        "--instance", default=os.environ.get("SLIPWAY_LAB", "lab"), help="lab instance the machines belong to"
    )
    parser.add_argument("--admin", type=Path, metavar="UNIX_SOCKET", help="socket for inspection and fault injection")
    parser.add_argument(
        "--images", type=address, metavar="ADDR:PORT", help="also serve the debian13 preset here, as a mirror does"
    )
    parser.add_argument(
        "--speed", type=float, default=0.1, help="scale of simulated work: 0 at once, 1 like a real node"
    )
    parser.add_argument(
        "--realistic", action="store_true", help="delays of failed logins and silent agents as on a real node"
    )
    parser.add_argument(
        "--stats-interval",
        type=float,
        default=0.0,
        metavar="SECONDS",
        help="lists lag behind by up to this much (a real node: 10)",
    )
    return parser.parse_args(argv)


def machines(kind: str, instance: str) -> Any:
    if kind == "null":
        return NullMachines(instance)
    from tests.lab.machines.instance import Instance
    from tests.lab.machines.nspawn import NspawnMachines

    return NspawnMachines(Instance(instance))


def main(argv: list[str]) -> int:
    options = parse(argv)
    stop = threading.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: stop.set())
    sim = Simulator(
        options.scenario,
        options.pve,
        listen=options.listen or [("127.0.0.1", 8006)],
        tls_dir=options.tls_dir,
        machines=machines(options.machines, options.instance),
        speed=options.speed,
        realistic=options.realistic,
        stats_interval=options.stats_interval,
    )
    door = images = None
    try:
        # First, so that the images are available as soon as the API is.
        images = ImageServer(options.images).start() if options.images else None
        sim.start()
        door = AdminServer(options.admin, sim).start() if options.admin else None
        places = ", ".join(f"https://{host}:{port}" for host, port in options.listen or [(sim.host, sim.port)])
        print(f"Proxmox VE {options.pve} (simulated) at {places}, CA {sim.ca_path}", flush=True)
        root = sim.cluster.users.users.get("root@pam")
        if root and root.password == ROOT_PASSWORD:
            print(f"Log in as root@pam with the password {ROOT_PASSWORD}", flush=True)
        stop.wait()
    finally:
        if door:
            door.close()
        if images:
            images.close()
        sim.close()
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
