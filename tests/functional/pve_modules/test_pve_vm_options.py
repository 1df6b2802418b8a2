# SPDX-License-Identifier: GPL-3.0-or-later
"""Each plain option of a VM: made with it, the same again, changed, forecast, refused by the server, put off."""

from __future__ import annotations

import json

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.check import spec_errors
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.plan import plan_machines
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.vm import vm_options
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.vm.options import VM_OPTIONS

from tests.functional.pve_modules.helpers import ADMIN, EXAMPLE_IMAGES, machine
from tests.unit.spec_check.example import changed

PROD = {"cluster": "prod", "vmid_start": 4000}
EMPTY = {"name": "prod-agent1", "node": "pve1", "pool": "prod"}
# option: (first value, what Proxmox keeps, second value, what Proxmox keeps)
VALUES = {
    "cores": (2, 2, 4, 4),
    "sockets": (1, 1, 2, 2),
    "numa": (True, 1, False, 0),
    "memory": (2048, "2048", 4096, "4096"),
    "balloon": (256, 256, 0, 0),
    "cpu": ("host", "host", "x86-64-v2-AES", "x86-64-v2-AES"),
    "machine": ("q35", "q35", "q35,viommu=virtio", "q35,viommu=virtio"),
    "bios": ("ovmf", "ovmf", "seabios", "seabios"),
    "vga": ("serial0", "serial0", "virtio", "virtio"),
    "rng": ("/dev/urandom", "source=/dev/urandom", "/dev/urandom,max_bytes=512", None),
    "ostype": ("l26", "l26", "other", "other"),
    "scsihw": ("virtio-scsi-pci", "virtio-scsi-pci", "virtio-scsi-single", "virtio-scsi-single"),
    "hotplug": (["network", "disk"], "network,disk", [], "0"),
    "agent": (True, "1", False, "0"),
    "serial": (True, "socket", False, None),
    "boot": (["net0"], "order=net0", [], None),
    "onboot": (True, 1, False, 0),
    "startup": ({"order": 2, "up": 30}, None, {"up": 60}, None),
    "protection": (True, 1, False, 0),
    "description": ("one\nline", "one\nline", "", None),
}


def kept(lab, key):
    return lab.vm(4000).conf.get(key)


def test_every_option_is_tried():
    assert set(VALUES) == {option.name for option in VM_OPTIONS}


@pytest.mark.parametrize("option", VM_OPTIONS, ids=lambda option: option.name)
def test_a_life_of_each_option(lab, option):
    first, stored, second, changed = VALUES[option.name]
    # Proxmox asks for more than the token has to set the order of starts.
    who = ADMIN if option.name == "startup" else {}
    one = {**EMPTY, "nics": [{"bridge": "vmbr0"}], option.name: first}
    two = {**EMPTY, option.name: second}
    with lab.only_reads():
        assert lab.ok("proxmox_vm", check=True, **who, **PROD, **one)["action"] == "created"
    lab.ok("proxmox_vm", **who, **PROD, **one)
    if stored is not None and option.name != "rng":
        assert kept(lab, option.key) == stored
    for same in (one, EMPTY):
        with lab.only_reads():
            again = lab.ok("proxmox_vm", **who, **PROD, **same)
        assert not again["changed"] and again["diff"] == {"before": {}, "after": {}}
    with lab.only_reads():
        foretold = lab.ok("proxmox_vm", check=True, **who, **PROD, **two)
    assert foretold["action"] == "updated" and option.key in {**foretold["diff"]["before"], **foretold["diff"]["after"]}
    result = lab.ok("proxmox_vm", **who, **PROD, **two)
    assert result["action"] == "updated" and result["pending"] == []
    if changed is not None or option.name in ("serial", "boot", "description"):
        assert kept(lab, option.key) == changed
    assert result["diff"]["before"].keys() == foretold["diff"]["before"].keys()
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **who, **PROD, **two)["changed"]


def test_the_order_of_starts_keeps_what_is_not_said(lab):
    lab.ok("proxmox_vm", **ADMIN, **PROD, **EMPTY, startup={"order": 2, "up": 30})
    lab.ok("proxmox_vm", **ADMIN, **PROD, **EMPTY, startup={"up": 60})
    view = lab.ok("proxmox_vm_info", cluster="prod", config=True)["vms"][0]["config"]
    assert view["startup"] == {"order": "2", "up": "60"}
    with lab.only_reads():
        for check in (True, False):
            result = lab.fails(
                "proxmox_vm", "Sys.Modify on /", "startup", check=check, **PROD, **EMPTY, startup={"order": 3}
            )
            assert result["error"]["kind"] == "permission_denied"
        # What is so already takes no privilege.
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, startup={"up": 60})["changed"]


def test_a_new_vm_with_an_order_of_starts(lab):
    """Proxmox would refuse it; check mode says so, too."""
    for check in (True, False):
        with lab.only_reads():
            lab.fails("proxmox_vm", "Sys.Modify on /", check=check, **PROD, **EMPTY, startup={"order": 2})
            lab.fails("proxmox_vm", "Sys.Modify on /", check=check, **PROD, **EMPTY, config={"startup": "order=2"})
    assert lab.sim.cluster.vms == {}


@pytest.mark.parametrize("many", [False, True])
def test_a_password_in_config_is_refused_and_not_shown(lab, many):
    vm = {**EMPTY, "config": {"cipassword": "Ge-heim-456", "tablet": False}}
    with lab.watch() as seen:
        if many:
            result = lab.fails("proxmox_vms", "config.cipassword", "cloud_init.password", **PROD, vms=[vm])
        else:
            result = lab.fails("proxmox_vm", "config.cipassword", "cloud_init.password", **PROD, **vm)
    assert seen == [] and "Ge-heim-456" not in json.dumps(result)


def test_options_that_nobody_said_are_never_written(lab):
    lab.ok("proxmox_vm", **PROD, **machine(state="present"))
    vm = lab.vm(4000)
    vm.conf.update(numa=1, vga="qxl,memory=32", cpu="host,flags=+aes", machine="pc-q35-9.0", balloon=512, tablet=0)
    vm.touch()
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **machine(state="present", machine="q35", cpu="host"))["changed"]
    lab.ok("proxmox_vm", **PROD, **machine(state="present", vga="virtio", cpu="x86-64-v2-AES"))
    assert vm.conf["vga"] == "virtio,memory=32" and vm.conf["cpu"] == "x86-64-v2-AES,flags=+aes"


@pytest.mark.parametrize(
    ("first", "again"),
    [
        ({"memory": "current=2048"}, {"memory": 2048}),
        ({"tablet": False}, {"tablet": 0}),
        ({"cpulimit": "1.5"}, {"cpulimit": "1.5"}),
        ({"ide2": "none,media=cdrom"}, {"ide2": "none,media=cdrom"}),
        ({"scsi3": "local-lvm:1,ssd=1"}, {"scsi3": "local-lvm:1,ssd=1"}),
        ({"ide3": "local-lvm:cloudinit"}, {"ide3": "local-lvm:cloudinit"}),
        ({"watchdog": "model=i6300esb,action=reset"}, {"watchdog": "action=reset,model=i6300esb"}),
    ],
)
def test_raw_options_converge(lab, first, again):
    lab.ok("proxmox_vm", **PROD, **EMPTY, config=first)
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **EMPTY, config=again)["changed"]


def test_a_raw_disk_keeps_its_volume(lab):
    lab.ok("proxmox_vm", **PROD, **EMPTY, config={"scsi3": "local-lvm:1"})
    before = lab.vm(4000).conf["scsi3"].split(",")[0]
    lab.ok("proxmox_vm", **PROD, **EMPTY, config={"scsi3": "local-lvm:1,ssd=1"})
    assert lab.vm(4000).conf["scsi3"].split(",") == [before, "size=1G", "ssd=1"]
    assert not [key for key in lab.vm(4000).conf if key.startswith("unused")]


def test_one_option_is_not_said_twice(lab):
    with lab.watch() as seen:
        lab.fails("proxmox_vm", "config.bios", **PROD, **EMPTY, bios="ovmf", config={"bios": "seabios"})
        lab.fails("proxmox_vm", "config.net0", "nics", **PROD, **EMPTY, config={"net0": "virtio,bridge=vmbr0"})
    assert seen == []
    lab.ok("proxmox_vm", **PROD, **EMPTY, config={"bios": "ovmf"})


def test_words_that_nobody_knows(lab):
    with lab.watch() as seen:
        lab.fails("proxmox_vm", "bios", **PROD, **EMPTY, bios="coreboot")
        lab.fails("proxmox_vm", "cores: -1", **PROD, **EMPTY, cores=-1)
    assert seen == []
    result = lab.fails("proxmox_vm", "ostype", **PROD, **EMPTY, ostype="beos")
    assert result["error"]["status"] == 400


# -- running


def test_both_values_of_what_waits_and_one_restart_for_all(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    wishes = machine(memory=4096, cores=4, vga="serial0", serial=False, onboot=True)
    with lab.only_reads():
        foretold = lab.ok("proxmox_vm", check=True, **PROD, **wishes)
    result = lab.ok("proxmox_vm", **PROD, **wishes)
    assert foretold["pending"] == result["pending"] == ["cores", "memory", "serial0", "vga"]
    assert result["pending_changes"]["memory"] == {"current": "2048", "wanted": "4096"}
    assert result["pending_changes"]["serial0"] == {"current": "socket", "wanted": None}
    assert lab.vm(4000).conf["onboot"] == 1 and lab.vm(4000).conf["memory"] == "2048"
    listed = lab.ok("proxmox_vm_info", cluster="prod", config=True)["vms"][0]["config"]
    assert listed["pending_changes"] == result["pending_changes"]
    with lab.watch() as seen:
        done = lab.ok("proxmox_vm", **PROD, **wishes, allow_restart=True)
    assert done["action"] == "restarted" and done["pending"] == []
    assert [entry["path"].rsplit("/", 1)[-1] for entry in seen if entry["method"] != "GET"] == ["shutdown", "start"]
    with lab.only_reads():
        assert not lab.ok("proxmox_vm", **PROD, **wishes, allow_restart=True)["changed"]


def test_what_waits_is_withdrawn_when_it_is_wanted_no_more(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    assert lab.ok("proxmox_vm", **PROD, **machine(memory=4096))["pending"] == ["memory"]
    result = lab.ok("proxmox_vm", **PROD, **machine())
    assert result["changed"] and result["pending"] == [] and lab.vm(4000).pending == {}


def test_cloud_init_that_is_not_written_is_no_reason_for_a_restart(lab):
    lab.ok("proxmox_vm", **PROD, **machine())
    other = {**machine()["cloud_init"], "user": "other"}
    with lab.only_reads():
        result = lab.ok("proxmox_vm", **PROD, **machine(cloud_init=other, allow_restart=True))
    assert not result["changed"] and result["pending"] == ["ciuser"]
    assert result["pending_changes"] == {"ciuser": {"current": "admin", "wanted": "other"}}


@pytest.mark.parametrize("method", ["PUT", "POST"])
def test_a_change_that_the_server_refuses(lab, method):
    lab.ok("proxmox_vm", **PROD, **machine(state="present"))
    fault = {"method": method, "path_regex": "/config$", "status": 500, "message": "disk full", "times": 1}
    lab.sim.faults(fault)
    wish = {"cores": 4} if method == "PUT" else {"disks": {"scsi1": {"size": 1}}}
    result = lab.fails(
        "proxmox_vm", "Unable to change VM prod-agent1 (4000): disk full", **PROD, **machine(state="present", **wish)
    )
    assert result["error"]["status"] == 500
    assert lab.ok("proxmox_vm", **PROD, **machine(state="present", **wish))["action"] == "updated"


def test_a_change_whose_answer_is_lost(lab):
    lab.ok("proxmox_vm", **PROD, **machine(state="present"))
    for after in (True, False):
        cores = 4 if after else 6
        lab.sim.faults({"method": "PUT", "path_regex": "/config$", "status": 596, "times": 1, "after": after})
        assert lab.ok("proxmox_vm", **PROD, **machine(state="present", cores=cores))["changed"]
        assert lab.vm(4000).conf["cores"] == cores


def test_options_of_the_guest_agent_that_the_specification_passes_on(lab):
    """Databases want no freeze at a backup. Whoever sets that later changes it on machines that exist."""
    spec = changed(hosts={}, classes__agent__count=1, images=EXAMPLE_IMAGES)
    setting = "enabled=1,freeze-fs-on-backup=0"

    def provision(spec):
        present = lab.ok("proxmox_vm_info", cluster="prod", config=True)["vms"]
        machine = next(each for each in plan_machines(spec, present) if each["class"] == "agent")
        return lab.ok("proxmox_vms", **PROD, vms=[vm_options(machine, spec)])["results"][0]

    assert provision(spec)["action"] == "created"
    spec["slipway_classes"]["agent"]["vm"] = {"config": {"agent": setting}}
    assert spec_errors(spec) == []
    assert provision(spec)["action"] == "updated"
    assert provision(spec)["action"] == "unchanged"
    (vm,) = lab.sim.cluster.vms.values()
    assert vm.conf["agent"] == setting
