# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever is wanted: one call brings a VM there, and a second call has nothing to do.

Judged against the simulator, which stores what it is sent in the form that the real server gives it.
"""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._common.errors import Refused
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api import config as cfg
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.client import Client, Connection
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.vm.desired import WantedVm, wanted_from
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.vm.reconcile import Engine
from hypothesis import HealthCheck, Phase, assume, given, settings
from hypothesis import strategies as st

from tests.functional.pve_modules.helpers import KEY

PLACE = {"name": "prod-agent1", "node": "pve1", "pool": "prod", "storage": "local-lvm"}
# Each example is a dozen requests, so a failure is shown as it was found: shrinking it would take minutes.
FEW = settings(
    max_examples=settings.default.max_examples // 4,
    deadline=None,
    phases=[Phase.explicit, Phase.generate],
    suppress_health_check=[HealthCheck.function_scoped_fixture, HealthCheck.filter_too_much],
)


def some(**parts: st.SearchStrategy[t.Any]) -> st.SearchStrategy[dict[str, t.Any]]:
    """A dictionary with any of these keys."""
    return st.fixed_dictionaries({}, optional=parts)


TEXT = st.text(st.characters(codec="utf-8", exclude_categories=("C",)), max_size=40).map(str.strip)
WORD = st.from_regex(r"\A[a-z][a-z0-9]{0,8}\Z")
MAC = st.integers(0, 2**24 - 1).map(lambda n: "bc:24:11:" + ":".join(f"{n >> s & 255:02X}" for s in (16, 8, 0)))
IPCONFIG = st.one_of(
    st.just({}),
    st.just({"ip": "dhcp", "ip6": "auto"}),
    st.integers(2, 250).map(lambda n: {"ip": f"192.0.2.{n}/24", "gw": "192.0.2.1"}),
    st.integers(2, 250).map(lambda n: {"ip6": f"2001:db8::{n:x}/64", "gw6": "2001:db8::1"}),
)
NIC = some(
    vlan=st.integers(0, 4094),
    firewall=st.booleans(),
    link_down=st.booleans(),
    mtu=st.sampled_from([0, 1, 1400, 9000]),
    queues=st.integers(0, 8),
    rate=st.sampled_from([0, 1, 2.5, 100.0]),
    model=st.sampled_from(["virtio", "e1000", "vmxnet3"]),
    mac=MAC,
    trunks=st.lists(st.sampled_from(["2", "5-9", "100"]), unique=True, max_size=3),
).map(lambda nic: {"bridge": "vmbr0", **nic})
SIZE = st.sampled_from([1, 2, "3G", "1536M", "1024M", 4])
SWITCHES = {name: st.booleans() for name in ("discard", "backup", "replicate")}
DISKS = st.fixed_dictionaries(
    {},
    optional={
        "scsi0": some(ssd=st.booleans(), iothread=st.booleans(), cache=st.sampled_from(cfg.CACHES), **SWITCHES),
        "virtio2": some(iothread=st.booleans(), aio=st.sampled_from(["native", "threads", "io_uring"]), **SWITCHES),
        "sata5": some(ssd=st.booleans(), cache=st.sampled_from(cfg.CACHES)),
    },
).flatmap(lambda disks: st.fixed_dictionaries({slot: with_size(disk) for slot, disk in disks.items()}))
CLOUD_INIT = some(
    user=WORD,
    ssh_keys=st.lists(WORD.map(lambda word: f"{KEY} {word}"), min_size=1, max_size=3, unique=True),
    ipconfigs=st.lists(IPCONFIG, max_size=3),
    dns=st.lists(st.sampled_from(["192.0.2.1", "192.0.2.2", "2001:db8::1"]), min_size=1, max_size=3, unique=True),
    searchdomain=WORD.map(lambda word: f"{word}.example.com"),
    upgrade=st.booleans(),
)
OPTIONS = some(
    cores=st.integers(1, 8),
    sockets=st.integers(1, 2),
    numa=st.booleans(),
    memory=st.sampled_from([512, 1024, 2048]),
    balloon=st.sampled_from([0, 256, 512]),
    cpu=st.sampled_from(["host", "x86-64-v2-AES", "host,flags=+aes", "kvm64,hidden=1"]),
    machine=st.sampled_from(["pc", "q35", "q35,viommu=virtio", "pc-q35-9.0"]),
    bios=st.sampled_from(["seabios", "ovmf"]),
    vga=st.sampled_from(["std", "serial0", "virtio,memory=32", "none"]),
    rng=st.sampled_from(["/dev/urandom", "/dev/urandom,max_bytes=1024,period=1000"]),
    ostype=st.sampled_from(["l26", "other", "win11"]),
    scsihw=st.sampled_from(["lsi", "virtio-scsi-pci", "virtio-scsi-single"]),
    hotplug=st.lists(st.sampled_from(["network", "disk", "usb", "cpu"]), unique=True, max_size=4),
    agent=st.booleans(),
    serial=st.booleans(),
    onboot=st.booleans(),
    description=TEXT,
    nics=st.lists(NIC, max_size=3),
    disks=DISKS,
    cloud_init=CLOUD_INIT,
    tags=st.lists(st.sampled_from(["mine", "theirs", "Role.Agent", "class.x", "a+b"]), unique=True, max_size=4),
    declared=st.booleans(),
    efi_disk=some(secure_boot=st.booleans()),
    tpm=some(version=st.sampled_from(["v2.0", "v1.2"])),
)


def with_size(disk: dict[str, t.Any]) -> st.SearchStrategy[dict[str, t.Any]]:
    return SIZE.map(lambda size: {**disk, "size": size})


class Vm:
    """The one VM, as the engine sees it."""

    def __init__(self, lab: t.Any) -> None:
        self.lab = lab

    def converge(self, wanted: WantedVm, check: bool = False) -> t.Any:
        client = Client(Connection.from_options(self.lab.connection()))
        outcome = Engine(client, "prod", vmid_start=4000, check=check).run([wanted])[0]
        return outcome, client.writes

    def reaches(self, options: dict[str, t.Any], state: str) -> None:
        wanted = wanted_from(
            {**PLACE, **options, "state": state, "cloud_init_update": True, "tags_exact": "tags" in options}
        )
        foretold, written = self.converge(wanted, check=True)
        assert written == 0
        if isinstance(foretold.error, Refused):
            assume(False)  # a disk that shrinks, or firmware of another kind
        outcome, written = self.converge(wanted)
        assert outcome.error is None and outcome.changed == foretold.changed == bool(written)
        if outcome.action == "updated":
            # The server itself puts a new CD drive into the boot order, and takes a lost disk out.
            assert (foretold.after.keys() ^ outcome.after.keys()) <= {"boot"}
        again, written = self.converge(wanted)
        assert (again.changed, written, again.error) == (False, 0, None), again.before | again.after


@pytest.fixture
def vm(lab):
    return Vm(lab)


@FEW
@given(OPTIONS)
def test_a_new_vm_is_as_it_was_wanted(vm, options):
    vm.lab.sim.reset()
    vm.reaches(options, "present")


@FEW
@given(OPTIONS, OPTIONS)
def test_a_vm_that_is_off_becomes_any_other(vm, first, second):
    vm.lab.sim.reset()
    vm.reaches(first, "present")
    vm.reaches(second, "present")


@FEW
@given(OPTIONS, OPTIONS)
def test_a_vm_that_runs_is_told_and_waits(vm, first, second):
    vm.lab.sim.reset()
    vm.reaches(first, "started")
    vm.reaches(second, "started")
