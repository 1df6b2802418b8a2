# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. The role node_prep (Python >= 3.8, standard library only)."""

from __future__ import annotations

import os
import re
import time
from collections.abc import Mapping
from typing import Any

from .._common import system_files as files
from . import sysctls
from .auto_reboot import APT_REBOOT_WINDOW, DNF_UPDATES, set_reboot_method
from .settings import Machine, SettingsError, with_block

MARK = files.mark("node_prep")
# The kubelet would set the vm and kernel values itself; a hardened one (profile: cis) refuses to start without them.
NODE_SYSCTLS = {
    "net.ipv4.ip_forward": 1,
    "net.bridge.bridge-nf-call-iptables": 1,
    "net.bridge.bridge-nf-call-ip6tables": 1,
    "fs.inotify.max_user_instances": 8192,
    "fs.inotify.max_user_watches": 524288,
    "vm.overcommit_memory": 1,
    "vm.panic_on_oom": 0,
    "kernel.panic": 10,
    "kernel.panic_on_oops": 1,
}
IPV6_SYSCTLS = {
    "net.ipv6.conf.all.accept_ra": 2,
    "net.ipv6.conf.default.accept_ra": 2,
    "net.ipv6.conf.all.forwarding": 1,
}
SYSCTL_FILE = "/etc/sysctl.d/99-slipway.conf"
# By package manager.
NODE_PACKAGES = {
    "apt": ["ca-certificates", "iptables", "kmod"],
    "dnf": ["ca-certificates", "iptables-nft", "kmod"],
    "zypper": ["ca-certificates", "iptables", "kmod"],
}
STORAGE_PACKAGES = {
    "iscsi": {"apt": "open-iscsi", "dnf": "iscsi-initiator-utils", "zypper": "open-iscsi"},
    "nfs": {"apt": "nfs-common", "dnf": "nfs-utils", "zypper": "nfs-client"},
}
TIME_PACKAGES = {"apt": "systemd-timesyncd", "dnf": "chrony", "zypper": "chrony"}
TIME_UNITS = ("chrony", "chronyd", "ntpsec", "ntpd", "ntp", "openntpd", "systemd-timesyncd")
# Units that bring swap back, or rewrite the routes of the cluster's interfaces.
UNWANTED_UNITS = ("zramswap.service", "nm-cloud-setup.timer", "nm-cloud-setup.service")
SWAP_LINE = re.compile(r"^(\s*[^#\s]\S*\s+\S+\s+swap\s.*)$", re.M)

# Longhorn's volumes look like disks to multipath, which would take them and keep them busy.
MULTIPATH = 'blacklist {\n    device {\n        vendor "IET"\n        product "VIRTUAL-DISK"\n    }\n}'


def converge(machine: Machine, options: Mapping[str, Any]) -> None:
    is_node = options["role"] != "loadbalancer"
    refuse(machine, options)
    wanted = {**(NODE_SYSCTLS if is_node else {}), **(IPV6_SYSCTLS if is_node and options["ipv6_forwarding"] else {})}
    wanted = {name: value for name, value in {**wanted, **options["sysctls"]}.items() if value is not None}
    # Also those that bring a declared setting: it would be lost at each boot otherwise.
    modules = sorted({*(["overlay", "br_netfilter"] if is_node else []), *sysctls.modules(wanted), *options["modules"]})
    write_files(machine, options, wanted, modules)
    write_proxy(machine, options["apt_proxy"], options["proxy_login"])
    if is_node:
        fstab = machine.read("/etc/fstab")
        if SWAP_LINE.search(fstab):
            machine.write("/etc/fstab", SWAP_LINE.sub(r"# \1", fstab), mode=None)

    packages = [*(NODE_PACKAGES[machine.package_manager] if is_node else []), *options["packages"]]
    packages += [STORAGE_PACKAGES[kind][machine.package_manager] for kind in options["storage"]]
    if is_node and machine.package_manager == "dnf" and machine.major >= 10:
        # Of the newest release they wouldn't fit the kernel that runs.
        packages.append(f"kernel-modules-extra-{os.uname().release}")
    clock = time_unit(machine)
    machine.need([*packages, *([] if clock else [TIME_PACKAGES[machine.package_manager]])])

    if "iscsi" in options["storage"]:
        machine.unit("iscsid.service", start=not machine.container)  # in a container the kernel's part is missing
    if is_node:
        for name in machine.units(*UNWANTED_UNITS):
            machine.unit(name, on=False)
    load(machine, modules, wanted)
    if is_node and not machine.container:  # there /proc/swaps is the host's
        switch_swap_off(machine)
    if clock:
        machine.unit(clock, start=not machine.container)
        keep_time(machine, clock, options["time_sync_timeout"] if options["time_sync_required"] else 0)


def refuse(machine: Machine, options: Mapping[str, Any]) -> None:
    """Name every reason why the machine can't get this role, before anything is changed."""
    name, problems = machine.read("/proc/sys/kernel/hostname").strip(), []
    if not machine.package_manager:
        problems.append(
            f"{machine.system} isn't supported: use Debian, Ubuntu, RHEL or a relative, or openSUSE MicroOS"
        )
    if options["hostname"] and name.partition(".")[0] != options["hostname"].partition(".")[0]:
        problems.append(
            f"its host name is '{name}' instead of '{options['hostname']}': set the machine's host name, or "
            "node_prep_hostname"
        )
    routes = (machine.run(["ip", family, "route", "show", "default"])[1].strip() for family in ("-4", "-6"))
    if options["role"] != "loadbalancer" and not any(routes):
        problems.append("it has no default route, without which no node starts (a route to a dummy address will do)")
    if len(machine.read("/etc/machine-id").strip()) != 32:
        problems.append("/etc/machine-id is empty or not valid: run systemd-machine-id-setup and reboot")
    if problems:
        raise SettingsError(f"It can't become a {options['role']}: {'; '.join(problems)}.")


def write_files(machine: Machine, options: Mapping[str, Any], wanted: Mapping[str, Any], modules: list[str]) -> None:
    def write(path: str, *lines: str, comment: str = "#") -> bool:
        return machine.write(path, "\n".join([f"{comment} {MARK}", *lines, ""]))

    if wanted:
        write(SYSCTL_FILE, *(f"{name} = {value}" for name, value in wanted.items()))
    if modules:
        write("/etc/modules-load.d/slipway.conf", *modules)
    if options["role"] != "loadbalancer":
        managed = machine.has("NetworkManager") or machine.path("/etc/NetworkManager/conf.d").exists()
        if managed and machine.write(files.NETWORK_MANAGER, files.NETWORK_MANAGER_TEXT):
            reload(machine, "NetworkManager")
        if any(machine.path(f"{folder}/lib/systemd/systemd-networkd").exists() for folder in ("/usr", "")):
            # It restarts with each update of systemd, and would take the CNI's routes away then.
            keep = ("ManageForeignRoutes=no", "ManageForeignRoutingPolicyRules=no")
            write("/etc/systemd/networkd.conf.d/slipway.conf", "[Network]", *keep)
        if machine.path("/etc/needrestart").exists():
            # Pods belong to RKE2's unit. One that uses a replaced library would have it restart RKE2 after each update.
            write("/etc/needrestart/conf.d/slipway.conf", "$nrconf{override_rc}{qr(^(rke2-|k3s))} = 0;")
        if machine.path("/usr/lib/systemd/system-generators/zram-generator").exists():
            # An empty file in /etc hides the distribution's own, which makes swap in compressed memory.
            write("/etc/systemd/zram-generator.conf")
    multipath = "iscsi" in options["storage"] and machine.has("multipathd")
    if multipath and write("/etc/multipath/conf.d/slipway.conf", MULTIPATH):
        reload(machine, "multipathd")
    if machine.package_manager == "apt":
        # A new machine updates itself, too. Modules of ansible-core before 2.19 don't wait for the lock.
        write("/etc/apt/apt.conf.d/98slipway-lock", 'DPkg::Lock::Timeout "600";', comment="//")
        # Reboots are the business of kured and of the reboot windows: two machines must not go at the same time.
        reboot = 'Unattended-Upgrade::Automatic-Reboot "false";'
        write("/etc/apt/apt.conf.d/99slipway-reboot", reboot, comment="//")
    if not options["reboot_window"]:
        for path in (APT_REBOOT_WINDOW, DNF_UPDATES):
            machine.write(path, None)
    if machine.transactional:
        method = options["reboot_method"]
        auto = "none" if options["role"] == "loadbalancer" else "kured"
        set_reboot_method(machine, auto if method == "auto" else method)


def write_proxy(machine: Machine, url: str, login: list[str]) -> None:
    """Everybody may read apt's settings, so its login lies apart. dnf has one file for all: with a login root's own."""
    if machine.package_manager == "apt":
        machine.write(files.APT_PROXY, files.apt_proxy(url) if url else None)
        text = f"# {MARK}\nmachine {url} login {login[0]} password {login[1]}\n" if login else None
        machine.write("/etc/apt/auth.conf.d/98slipway-proxy.conf", text, mode=0o600, secret=True)
    if machine.package_manager == "dnf":
        lines = [f"proxy={url}"] if url else []
        lines += [f"proxy_{key}={value}" for key, value in zip(("username", "password"), login)]
        text = machine.read("/etc/dnf/dnf.conf")
        if lines or MARK in text:
            machine.write("/etc/dnf/dnf.conf", with_block(text, MARK, lines), 0o600 if login else 0o644, secret=True)


def reload(machine: Machine, unit: str) -> None:
    # The pattern matches running units only, so an idle or half removed one is no error.
    machine.do(f"reload {unit}", "systemctl", "try-reload-or-restart", f"{unit}.servic[e]")


def is_loaded(machine: Machine, module: str) -> bool:
    """What counts is the effect: built-in modules needn't show up in /sys/module."""
    effects = {"br_netfilter": "/proc/sys/net/bridge", "nf_conntrack": "/proc/sys/net/netfilter/nf_conntrack_max"}
    if module == "overlay" and re.search(r"\boverlay$", machine.read("/proc/filesystems"), re.M):
        return True
    if machine.path(effects.get(module, f"/sys/module/{module.replace('-', '_')}")).exists():
        return True
    return machine.run(["modprobe", "--dry-run", "--show-depends", module])[1].startswith("builtin")


def load(machine: Machine, modules: list[str], wanted: Mapping[str, Any]) -> None:
    for module in modules:
        if not is_loaded(machine, module):
            machine.do(f"load {module}", "modprobe", module)
    kernel = machine.path("/proc/sys")
    different = sysctls.differing(wanted, kernel)
    if not different:
        return
    # systemd-sysctl is there wherever systemd is; the sysctl command isn't.
    programs = [f"{folder}/lib/systemd/systemd-sysctl" for folder in ("/usr", "")]
    program = next((each for each in programs if machine.path(each).exists()), programs[0])
    machine.do(f"set {', '.join(different)}", program, SYSCTL_FILE)
    for name, value in ({} if machine.check else sysctls.differing(wanted, kernel)).items():
        if value is None:
            raise SettingsError(
                f"The kernel has no setting {name}: look at its spelling, or load the module that brings it."
            )
        raise SettingsError(f"The kernel didn't take {name}: it is {value}.")


def switch_swap_off(machine: Machine) -> None:
    devices = [line.split()[0] for line in machine.read("/proc/swaps").splitlines()[1:]]
    if devices:
        # The generator has made units of the old fstab; without a reload systemd would bring them back.
        machine.do("read fstab again", "systemctl", "daemon-reload")
    for device in devices:
        machine.do(f"switch off swap on {device}", "swapoff", device)
        # A partition that systemd finds by its type, with no line in fstab to comment out, comes back unless masked.
        unit = machine.run(["systemd-escape", "--path", "--suffix=swap", device])[1].strip()
        if machine.units(unit):
            machine.do(f"mask {unit}", "systemctl", "mask", unit)


def time_unit(machine: Machine) -> str:
    """The service that keeps the time: the one that runs, else the last one that there is."""
    found = machine.units(*(f"{name}.service" for name in TIME_UNITS))
    usable = [name for name, unit in found.items() if unit["LoadState"] == "loaded"]
    running = [name for name in usable if found[name]["ActiveState"] == "active"]
    return (running or usable[-1:] or [""])[0]


def keep_time(machine: Machine, unit: str, timeout: int) -> None:
    """Wait up to so many seconds for a synchronised clock; with 0 only warn. A container has the host's."""
    question = ["timedatectl", "show", "--property", "NTPSynchronized", "--value"]
    deadline = time.monotonic() + (0 if machine.check else timeout)
    while not machine.container and machine.run(question)[1].strip() != "yes":
        if time.monotonic() < deadline:
            time.sleep(1)
            continue
        text = (
            f"the clock isn't synchronised ({unit}). etcd and certificates need one that is: see that the machine "
            "reaches a time server."
        )
        if timeout and not machine.check:
            raise SettingsError(f"After {timeout} s {text}")
        machine.warnings.append(text)
        return
