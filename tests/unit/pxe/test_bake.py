# SPDX-License-Identifier: GPL-3.0-or-later
"""What bake plans, and which specifications are refused."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.baking import with_templates
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.check import spec_errors
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.check_plan import builder_errors
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.mirror import mirror_content
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import public
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.plan import plan_machines
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.verbs.bake import baking_plan, plan_builders
from boot_server import TOP

from tests.unit.spec_check.example import changed

VERSION = "v1.35.4+rke2r1"


def example(**classes: dict) -> dict:
    found = yaml.safe_load((TOP / "examples/baked/group_vars/all.yml").read_text())
    found["slipway_ssh"] = changed()["slipway_ssh"]  # the example's key is none
    for name, changes in classes.items():
        found["slipway_classes"][name] = {**found["slipway_classes"].get(name, {}), **changes}
    return {name: value for name, value in found.items() if name.startswith("slipway_")}


def template(vmid: int, **more) -> dict:
    return {"name": f"prod-baked-node-{vmid % 10}", "vmid": vmid, "role": "image", "template": True, **more}


def test_a_builder_for_each_place_at_addresses_that_no_host_needs() -> None:
    own = {"vm": {"bios": "ovmf", "disks": {"scsi1": {"size": 500}}}, "nodes": ["pve1", "pve2"], "disk": 10}
    spec = public(example(agent={**own, "count": 3}))
    builders = plan_builders(spec, baking_plan(spec, {}, VERSION, [], []).wishes, [])
    assert [(each["node"], each["image"], each["profile"], each["address"], each["disk"]) for each in builders] == [
        ("pve1", "debian13", None, "192.0.2.62", 10),
        ("pve2", "debian13", None, "192.0.2.74", 10),
        ("pve1", None, "debian13", "192.0.2.82", 12),
    ]
    assert builders[1]["vm"] == {"bios": "ovmf"} and not any(each["joins_itself"] for each in builders)
    assert builder_errors(builders, plan_machines(spec), spec, ["debian13"]) == []
    assert "has no profile debian13" in builder_errors(builders, plan_machines(spec), spec, [])[0]["problem"]


def test_a_builder_takes_no_address_of_the_next_class() -> None:
    spec = public(example(agent={"ip_offset": 62}))
    builders = plan_builders(spec, baking_plan(spec, {}, VERSION, [], []).wishes, [])
    (error,) = builder_errors(builders, plan_machines(spec), spec, ["debian13"])
    assert error["path"] == "slipway_classes.server.ip_offset"


def test_a_builder_that_a_killed_run_has_left_keeps_its_address() -> None:
    left = template(5001, template=False, address="192.0.2.71")
    assert [each["address"] for each in plan_machines(example(), [left]) if each["class"] == "agent"] == ["192.0.2.72"]


def test_only_what_has_changed_or_is_gone_is_baked() -> None:
    spec, vms = public(example()), [template(5001)]
    baked = baking_plan(spec, {}, VERSION, [], []).baked
    baked["node"]["templates"] = {"pve1": 5001}

    def due(spec=spec, version=VERSION, vms=vms, profiles=("prod.node",)) -> list[str]:
        return [wish["host"]["boot"] for wish in baking_plan(spec, baked, version, vms, profiles).wishes]

    assert (due(), due(vms=[]), due(profiles=[])) == ([], ["image"], ["pxe"])
    packages = public({**example(), "slipway_node": {"packages": ["htop"]}})
    assert due(version="v1.35.4+rke2r2") == due(packages) == due({**spec, "force": True}) == ["image", "pxe"]
    assert with_templates(spec, baked)["node"]["template"] == {"pve1": "5001"}


def test_a_mirror_takes_the_image_that_is_baked_from() -> None:
    assert any("debian-13" in each["url"] for each in mirror_content(public(example()), VERSION)["files"])


@pytest.mark.parametrize(
    ("classes", "path", "words"),
    [
        ({"server": {"boot": "pxe", "install": "each_boot"}}, "server.install", "etcd's data would be gone"),
        ({"server": {"join": "boot"}}, "server.join", "only agents"),
        ({"agent": {"image": "debian13"}}, "agent.image", "needs a baked image"),
        ({"agent": {"install": "each_boot"}}, "agent.boot", "needs the boot server"),
        ({"cattle": {"join": "ssh"}}, "cattle.join", "no controller is there"),
    ],
)
def test_refusals(classes: dict, path: str, words: str) -> None:
    (error,) = spec_errors(example(**classes))
    assert error["path"] == f"slipway_classes.{path}" and words in error["problem"]
