# SPDX-License-Identifier: GPL-3.0-or-later
"""How the controller arms machines, powers them on and waits for their installation."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._netboot import installation
from ansible_collections.slipway.cluster.plugins.module_utils._netboot.installation import Installation, InstallError

SPEC = {"cluster": "prod", "domain": "", "ssh": {"port": 22, "user": "admin", "public_keys": []}}


def machine(number: int, metal: bool = True, **changes) -> dict:
    return {
        "name": f"host{number}", "mac": f"02:00:00:00:00:0{number}", "address": f"192.0.2.{number}", "prefix": 24,
        "metal": metal, "exists": False, "role": "agent", "class": "agent", "vmid": None if metal else 4000 + number,
        "profile": "debian13", "gateway": "", "dns": [], "install_system": {}, "install_disk": {},
        "install_arguments": [], **changes,
    }  # fmt: skip


class Site:
    """The boot server, the BMCs and Proxmox VE. `events` lists what they were asked to do, in order."""

    def __init__(self, *machines: dict, drivers: dict[str, str] | None = None, **options) -> None:
        self.events: list[str] = []
        self.messages: list[tuple[str, str]] = []
        self.entries: dict[str, dict] = {}
        self.broken: set[str] = set()
        self.summaries: list[dict[str, str]] = []
        power = {name: {"driver": driver} for name, driver in (drivers or {}).items()}
        self.work = Installation(
            machines, SPEC, power, self.module, self.module, lambda *message: self.messages.append(message), **options
        )

    def module(self, module: str, /, **options) -> dict:
        return getattr(self, module)(**options)

    def pxe_entry(self, mac: str, state: str = "armed", name: str = "", **options) -> dict:
        self.events.append(f"{state} {name or mac}")
        if self.entries.get(mac, {}).get("state") != "installing":
            self.entries[mac] = {**options, "mac": mac, "name": name, "state": state}
        return {"entry": dict(self.entries[mac])}

    def pxe_entry_info(self, macs: list[str], seen: str, timeout: int) -> dict:
        states = self.summaries.pop(0)
        entries = [{"name": name, "state": state} for name, state in states.items()]
        return {"entries": entries, "summary": "\n".join(f"{name}: {state}" for name, state in states.items())}

    def machine_power(self, name: str, power: dict, **options) -> dict:
        if name in self.broken:
            raise InstallError("the BMC does not respond")
        self.events.append(f"{power['driver']} {options.get('state') or options['boot']} {name}")
        return {}

    def proxmox_vms(self, cluster: str, vms: list[dict], fail: bool) -> dict:
        self.events += [f"{vm['state']} {vm['name']}" for vm in vms]
        errors = {name: {"msg": "out of memory"} for name in self.broken}
        return {"results": [{"name": vm["name"], "error": errors.get(vm["name"])} for vm in vms]}

    def start(self, restarted: tuple[str, ...] = ()) -> list[dict]:
        begun = self.work.arm_all([])
        self.events.clear()
        self.work.switch_on(begun, restarted)
        return begun


def test_a_running_machine_without_an_entry_is_installed_only_on_request(monkeypatch):
    monkeypatch.setattr(installation, "takes_connections", lambda address, port: address == "192.0.2.2")
    with pytest.raises(InstallError, match=r"^host2 "):
        Site(machine(1), machine(2)).work.refuse_members()
    Site(machine(1), machine(2), again=True).work.refuse_members()


def test_the_entry_of_a_replaced_nic_is_deleted():
    site = Site(machine(1))
    site.work.arm_all([machine(1), machine(1, mac="02:00:00:00:00:99"), machine(2)])
    assert site.events == ["armed host1", "absent 02:00:00:00:00:99"]


def test_a_baked_image_gets_no_password_hash():
    site = Site(machine(1), machine(2, metal=False, bakes="node"), password_hash="hash")
    assert [result["entry"].get("password_hash") for result in site.work.arm_all([])] == ["hash", None]


def test_a_machine_is_disarmed_while_it_is_powered_off():
    site = Site(machine(1), drivers={"host1": "redfish"})
    site.start()
    assert site.events == ["local host1", "redfish off host1", "armed host1", "redfish prefer_network host1"]


def test_power_is_not_cut_once_the_installer_is_writing():
    site = Site(machine(1), drivers={"host1": "redfish"})
    begun = site.work.arm_all([])
    site.entries[machine(1)["mac"]]["state"] = "installing"
    site.work.switch_on(begun, [])
    assert site.events == ["armed host1", "local host1"]


def test_only_existing_vms_are_restarted():
    site = Site(machine(1, metal=False), machine(2, metal=False, exists=True))
    site.start()
    assert [event for event in site.events if "host1" in event] == ["started host1"]
    assert "proxmox network host2" in site.events


@pytest.mark.parametrize("metal", [True, False])
def test_a_machine_that_cannot_be_started_is_disarmed_and_the_others_continue(metal):
    site = Site(machine(1, metal), machine(2, metal), drivers={"host1": "ipmi", "host2": "ipmi"})
    site.broken.add("host1")
    site.start()
    assert list(site.work.unswitched) == ["host1"]
    assert [entry["state"] for entry in site.entries.values()] == ["local", "armed"]


@pytest.mark.parametrize(("again", "prompted"), [(False, ["host1"]), (True, ["host1", "host2"])])
def test_the_user_is_asked_to_start_machines_without_power_control(again, prompted):
    site = Site(machine(1), machine(2), machine(3), drivers={"host2": "wol"}, again=again)
    site.start(restarted=("host3",))
    assert [name for name, _text in site.messages] == prompted


def test_wake_on_lan_is_repeated_until_the_machine_boots_and_progress_is_shown_once():
    site = Site(machine(1), drivers={"host1": "wol"})
    site.summaries = [{"host1": state} for state in ("armed", "installing", "installing", "done")]
    assert site.work.wait(site.start(), 600) == [{"name": "host1", "state": "done"}]
    assert site.events == ["wol prefer_network host1"] * 2
    assert site.messages == [("host1", "armed"), ("host1", "installing"), ("host1", "done")]


def test_waiting_ends_at_the_timeout_and_a_failed_wake_up_is_recorded():
    site = Site(machine(1), machine(2), drivers={"host1": "wol"})
    site.broken.add("host1")
    site.summaries = [{"host1": "local", "host2": "armed"}]
    assert site.work.wait(site.start(), 0)[1]["state"] == "armed"
    assert list(site.work.unswitched) == ["host1"]
