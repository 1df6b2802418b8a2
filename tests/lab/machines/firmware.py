# SPDX-License-Identifier: GPL-3.0-or-later
"""What a machine does when it boots from the network: its firmware's questions, then those of the installer.

Runs in the machine's own network, in place of its system. The boot server is the real one, and so is the first boot
that follows, with the data that it made. In place of an image, one of the lab's bases is written to the disk: the one
that has the name of the profile's file, or a machine's layer that was captured.
There is no DHCP: see `Instance.boot_url`.
"""

from __future__ import annotations

import hashlib
import json
import re
import subprocess
import sys
import time
import urllib.error
import urllib.parse
import urllib.request
from pathlib import Path

from tests.lab.machines.supervisor import NOTHING, PLAIN, REBOOT, new_disk, write_seed

SEED = ("meta-data", "network-config", "user-data", "vendor-data")
CARD = "eth0"
OFF = 0
PART = 32 << 20
# Whiteouts and overlayfs's own attributes come along.
TAR = ("tar", "--zstd", "--xattrs", "--xattrs-include=*", "--numeric-owner")
# PXE gives up after about a minute, too.
ANSWER_SECONDS = 60


def ask(url: str, **form: str) -> str:
    """With a form it is a POST. A server that is silent is asked again; one that says no is not."""
    data = urllib.parse.urlencode(form).encode() if form else None
    deadline = time.monotonic() + ANSWER_SECONDS
    while True:
        try:
            with urllib.request.urlopen(url, data, timeout=10) as answer:
                return answer.read().decode()
        except urllib.error.HTTPError:
            raise
        except OSError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.5)


def plug_card(vmid: int) -> None:
    """With the address that a DHCP server would lend it."""
    address = f"192.0.2.{200 + vmid % 50}/24"
    for command in (["link", "set", "lo", "up"], ["link", "set", CARD, "up"], ["address", "add", address, "dev", CARD]):
        subprocess.run(["ip", *command], check=True, timeout=30)


def capture(folder: Path, mine: str) -> None:
    """The disk's own layer stands for the whole of it."""
    write_seed(folder, {})
    packed = subprocess.run(
        [*TAR, "-c", "-C", folder, "disk", "disk.json", PLAIN], capture_output=True, check=True
    ).stdout
    for offset in range(0, len(packed), PART):
        part = packed[offset : offset + PART]
        urllib.request.urlopen(f"{mine}/part/{offset}/{hashlib.sha256(part).hexdigest()}", part, timeout=60).close()
    ask(f"{mine}/captured", size=str(len(packed)), raw_size=str(len(packed)))


def write_captured(folder: Path, plan: dict[str, str]) -> None:
    with urllib.request.urlopen(plan["image"], timeout=60) as answer:
        packed = answer.read()
    if hashlib.sha256(packed).hexdigest() != plan["sha256"]:
        raise OSError(f"the checksum of {plan['image']} is not {plan['sha256']}")
    subprocess.run([*TAR, "-x", "-C", folder], input=packed, check=True)


def install(folder: Path, bases: dict[str, list[str]], boot: str, nonce: str) -> int:
    mine = f"{boot}/n/{nonce}"
    ask(f"{mine}/progress", stage="started")
    plan = dict(line.split("=", 1) for line in ask(f"{mine}/answer/plan").splitlines())
    if (folder / "disk.json").exists() and plan.get("wipe") == "no" and "capture" not in plan:
        ask(f"{mine}/failed", text="/dev/sda is not empty: it holds a system. To overwrite it, run reinstall_host.")
        return REBOOT
    ask(f"{boot}/go/{nonce}", boot=Path("/proc/sys/kernel/random/uuid").read_text().strip())
    if plan.get("erase") == "yes":
        new_disk(folder, "", [])
        (folder / "disk.json").unlink()
        ask(f"{mine}/wiped", disks="1")
        return OFF
    if "capture" in plan:
        capture(folder, mine)
        return OFF
    image = plan["image"].rpartition("/")[2]
    new_disk(folder, image, bases.get(image, []), installed=True)
    if image not in bases:
        write_captured(folder, plan)
    write_seed(folder, {name: ask(f"{mine}/answer/{name}") for name in SEED})
    ask(f"{mine}/progress", stage="written")
    return REBOOT


def main() -> int:
    folder = Path(sys.argv[1])
    config = json.loads((folder / "run.json").read_text())
    plug_card(config["vmid"])
    boot, mac = config["boot_url"], config["nics"][0]["mac"].lower().replace(":", "-")
    try:
        script = ask(f"{boot}/boot/{mac}")
        found = re.search(r"^kernel \S+/n/(\w+)/kernel ", script, re.MULTILINE)
        if found is None:
            print("firmware: nothing to install", flush=True)
            return NOTHING
        return install(folder, config["bases"], boot, found[1])
    except OSError as error:
        print(f"firmware: {error}", flush=True)
        return NOTHING


if __name__ == "__main__":
    sys.exit(main())
