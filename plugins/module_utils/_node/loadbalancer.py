# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. haproxy and keepalived of a load balancer (Python >= 3.8, standard library only)."""

from __future__ import annotations

import hashlib
import re
import time
from collections.abc import Mapping

from . import vip
from .settings import Machine, SettingsError

CONFIGS = {"haproxy": "/etc/haproxy/haproxy.cfg", "keepalived": "/etc/keepalived/keepalived.conf"}
UNITS = {daemon: f"/etc/systemd/system/{daemon}.service.d/slipway.conf" for daemon in CONFIGS}
# On a server that holds the virtual address itself.
WATCH_UNIT, WATCH_SCRIPT = f"/etc/systemd/system/{vip.WATCH}.service", "/etc/slipway/watch_api.py"


def converge(machine: Machine, options: Mapping[str, Mapping[str, str]]) -> None:
    """Write the files and have both daemons load them.

    configs and units are texts by daemon; where there are no units, the machine is a load balancer already. Only a
    restart of keepalived is left to the role: that happens on one load balancer at a time.
    """
    if options.get("absent"):
        remove(machine, "keepalived", "haproxy")
        machine.unit(f"{vip.WATCH}.service", on=False)
        for path in (WATCH_UNIT, WATCH_SCRIPT):
            machine.write(path, None)
        return
    configs, units, watch = options["configs"], options["units"], options.get("watch")
    if watch and "haproxy" not in configs:
        remove(machine, "haproxy")
    watching = [machine.write(WATCH_SCRIPT, watch["script"]), machine.write(WATCH_UNIT, watch["unit"])] if watch else []
    # The units come before the packages: Debian starts haproxy as soon as it is installed, and by then its unit has to
    # write the tracked file.
    written = [machine.write(UNITS[daemon], text) for daemon, text in units.items()]
    machine.need(list(units))
    if "haproxy" in configs and machine.run(["getsebool", "haproxy_connect_any"])[1].strip().endswith("off"):
        machine.do("let haproxy use the ports of Kubernetes", "setsebool", "-P", "haproxy_connect_any", "on")
    for daemon, text in configs.items():
        machine.write(CONFIGS[daemon], text, validate=lambda new, daemon=daemon: complaint(machine, daemon, new))
    names = [f"{daemon}.service" for daemon in configs]
    if (
        any(written + watching)
        or "yes" in machine.run(["systemctl", "show", "--property", "NeedDaemonReload", "--value", *names])[1]
    ):
        machine.do("read the units again", "systemctl", "daemon-reload")
    if watch:
        machine.unit(f"{vip.WATCH}.service", restart=any(watching))
    for daemon, text in configs.items():
        load(machine, daemon, text, units.get(daemon))
        if units:
            machine.unit(f"{daemon}.service")


def remove(machine: Machine, *daemons: str) -> None:
    """Switch daemons off that were set up here; somebody else's stay. The unit goes last, as it tells ours."""
    for daemon in daemons:
        if machine.path(UNITS[daemon]).exists():
            machine.unit(f"{daemon}.service", on=False)
            for path in (CONFIGS[daemon], UNITS[daemon]):
                machine.write(path, None)
            machine.do("read the units again", "systemctl", "daemon-reload")


def load(machine: Machine, daemon: str, config: str, unit: str | None) -> None:
    """Bring the configuration into effect. What counts is what the daemon has noted that it has loaded."""

    def loaded(what: str, text: str) -> bool:
        noted = machine.read(f"{vip.RUN}/{daemon}.{what}")
        return noted.partition(" ")[0] == hashlib.sha256(text.encode()).hexdigest()

    state = machine.units(f"{daemon}.service").get(f"{daemon}.service", {})
    if state.get("ActiveState") != "active":
        return  # it loads everything when it starts
    if daemon == "haproxy" and not machine.path(f"{vip.RUN}/haproxy").exists():
        # It was started before its unit wrote the tracked file; such a machine can't have the address.
        machine.do("restart haproxy", "systemctl", "restart", "haproxy.service")
    elif daemon == "keepalived" and unit and not loaded("unit", unit):
        machine.changes.append("restart keepalived")
    elif not loaded("config", config):
        machine.do(f"reload {daemon}", "systemctl", "reload", f"{daemon}.service")
        if daemon == "haproxy" and not machine.check:
            wait_for_ports(machine, config)


def wait_for_ports(machine: Machine, config: str, seconds: float = 10) -> None:
    """A reload that can't have a port ends well all the same, and haproxy goes on with its old configuration."""
    wanted, deadline = set(re.findall(r"^\s*bind\s+\S*:(\d+)(?=\s|$)", config, re.M)), time.monotonic() + seconds
    while wanted:
        wanted -= set(re.findall(r':(\d+)\s.*"haproxy"', machine.run(["ss", "-Hltnp"])[1]))
        if wanted and time.monotonic() > deadline:
            machine.path(f"{vip.RUN}/haproxy.config").unlink(missing_ok=True)  # so that the next run tries again
            log = machine.run(["journalctl", "--unit", "haproxy", "--lines", "30", "--output", "cat"])[1]
            why = next((line for line in reversed(log.splitlines()) if "cannot bind" in line), "see its journal")
            raise SettingsError(
                f"haproxy doesn't listen on port {', '.join(sorted(wanted))}, and goes on as it was: {why}. Choose "
                "another port, or free that one."
            )
        time.sleep(0.1 if wanted else 0)


def complaint(machine: Machine, daemon: str, path: str) -> str:
    """What a daemon has against a configuration; empty when it takes it."""
    if daemon == "keepalived":
        # It drops what it doesn't understand and goes on without it: any word that it says here is a failure. Some
        # versions miss the folder of the file that they shall watch.
        machine.path(vip.RUN).mkdir(parents=True, exist_ok=True)
        code, out, error = machine.run(["/usr/sbin/keepalived", "--config-test", f"--use-file={path}"])
        return (out + error).strip() or (f"keepalived ended with {code}" if code else "")
    # haproxy only warns about missing time-outs and such. A name that nobody knows is none of them, as it goes on
    # without that server.
    code, out, error = machine.run(["/usr/sbin/haproxy", "-c", "-f", path])
    warnings = [line for line in (out + error).splitlines() if "[WARNING]" in line]
    wrong = code or [line for line in warnings if "could not resolve address" not in line]
    return (out + error).strip() if wrong else ""
