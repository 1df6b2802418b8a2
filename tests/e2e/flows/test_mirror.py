# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that takes everything from a mirror, after the servers that the mirror was filled from are gone."""

from __future__ import annotations

import json

import pytest

from tests.e2e.apps.apps_lab import URLS
from tests.e2e.flows.test_flows import ended_well
from tests.lab.cluster import OLD, TOP, Lab
from tests.lab.kubernetes import extras
from tests.lab.machines.daemons import Daemon
from tests.lab.machines.instance import IMAGES_URL, Instance
from tests.lab.pve.images import DIRECTORY, IMAGE_PATH
from tests.lab.rke2 import upstream

pytestmark = pytest.mark.lab

ADDRESS = "192.0.2.90"
NODES = ("home-server1", "home-agent1")
BUSYBOX = "docker.io-rancher-mirrored-library-busybox-1.37.0.amd64.tar"
# Where the registries are in the lab.
REGISTRIES = "".join(
    f'[[registry]]\nprefix = "{name}"\nlocation = "192.0.2.1:8080"\ninsecure = true\n'
    for name in ("ghcr.io", "docker.io", "quay.io")
)


@pytest.fixture(params=["rke2", "k3s"])
def lab(request):
    found = Lab(example="examples/small")
    found.distribution = request.param
    found.work = TOP / "build" / "test" / "mirror"
    found.work.mkdir(parents=True, exist_ok=True)
    found.kubeconfig = found.work / "home.kubeconfig"
    found.call("reset", quiet=True)
    found.call("direct", "mirror", "--address", ADDRESS, quiet=True)
    yield found
    found.call("direct-rm", "mirror", quiet=True)
    found.call("reset", quiet=True)
    found.call("up", quiet=True)


def prepare_store(lab: Lab) -> tuple[str, str]:
    """Arguments that make the machine `mirror` the host of that group."""
    lab.on("mirror", f"sudo mkdir -p /etc/containers/registries.conf.d; echo '{REGISTRIES}' |"
                     " sudo tee /etc/containers/registries.conf.d/lab.conf")  # fmt: skip
    known = lab.work / "known_hosts"
    known.unlink(missing_ok=True)
    hosts = {
        "ansible_host": ADDRESS, "ansible_user": "admin", "ansible_python_interpreter": "/usr/bin/python3",
        "ansible_ssh_private_key_file": str(Instance(lab.name).ssh_key),
        "ansible_ssh_common_args": f"-o StrictHostKeyChecking=accept-new -o UserKnownHostsFile={known}",
    }  # fmt: skip
    inventory = lab.work / "mirror.json"
    inventory.write_text(json.dumps({"mirror": {"hosts": {"store": hosts}}}))
    return "-i", str(inventory)


def upstream_variables(lab: Lab) -> dict[str, object]:
    """Return variables that name the lab's servers as the original source of every download."""
    name = lab.distribution
    urls = {key: lab.variables()[f"slipway_{name}"][key] for key in ("artifact_url", "channel_url")}
    home, architectures = urls["artifact_url"].partition(f"/{name}/")[0], {"rke2": ["amd64"], "k3s": ["arm64", "amd64"]}
    image = {"url": f"{IMAGES_URL}{IMAGE_PATH}", "checksum_url": f"{IMAGES_URL}{DIRECTORY}/SHA512SUMS"}
    return {
        f"slipway_{name}": {"channel": "stable", "architectures": architectures[name], **urls},
        "slipway_kured": {"chart_url": f"{home}{upstream.CHART}"},
        "slipway_images": {"debian13": image},
    }


@pytest.mark.parametrize("lab", ["rke2"], indirect=True)
def test_preflight_accepts_a_filled_mirror_and_notices_a_missing_archive(lab):
    variables = ("-e", json.dumps(upstream_variables(lab)))
    ended_well(lab.play("playbooks/mirror.yml", *variables, *prepare_store(lab)))
    preflight = ("playbooks/preflight.yml", *variables, "-e", f"slipway_mirror=http://{ADDRESS}:8080")
    ended_well(lab.play(*preflight))

    lab.on("mirror", f"sudo find / -xdev -name {BUSYBOX} -delete")
    refused = lab.play(*preflight)
    assert refused.code != 0
    assert BUSYBOX in refused.output


@pytest.mark.long
def test_a_cluster_from_a_mirror_alone(lab):
    name, given = lab.distribution, upstream_variables(lab)

    def run(verb: str, *arguments: str, **more: object):
        return ended_well(lab.play(f"playbooks/{verb}.yml", "-e", json.dumps({**given, **more}), *arguments))

    fill = prepare_store(lab)
    assert run("mirror", *fill, "--check").changed > 0
    assert run("mirror", *fill).changed > 0
    again = run("mirror", *fill)
    assert again.changed == 0, again.stats["changed"]

    Daemon(Instance(lab.name), "mirror").stop()
    run("site", slipway_mirror=f"http://{ADDRESS}:8080")
    assert [node["ready"] for node in lab.nodes()] == [True, True]
    for node in NODES:
        images = lab.on(node, f"sudo ls /var/lib/rancher/{name}/agent/images").split()
        own = {"rke2": "rke2-images.linux-amd64.tar.zst", "k3s": "k3s-airgap-images-amd64.tar.zst"}
        assert set(images) == {BUSYBOX, "kured-6.1.0.amd64.tar", own[name]}
    # The stand-in has its images from elsewhere, so containerd itself says what it makes of the mirror's archive.
    ctr = f"sudo /opt/rke2-images/{OLD}/bin/ctr --address /run/k3s/containerd/containerd.sock --namespace test images"
    lab.on(NODES[0], f"{ctr} import --local /var/lib/rancher/{name}/agent/images/{BUSYBOX}")
    assert lab.on(NODES[0], f"{ctr} list --quiet").split() == ["docker.io/rancher/mirrored-library-busybox:1.37.0"]
    assert run("site", slipway_mirror=f"http://{ADDRESS}:8080").changed == 0
    # The other verbs need nothing else either.
    mirror = {"slipway_mirror": f"http://{ADDRESS}:8080"}
    run("add_host", slipway_class="agent", **mirror)
    run("join_host", slipway_target_hosts="home-agent2", **mirror)
    run("patch", slipway_limit=f"{name}_agent", **mirror)
    assert run("plan", **mirror).changed == 0
    assert [node["ready"] for node in lab.nodes()] == [True] * 3


@pytest.mark.long
@pytest.mark.parametrize("lab", ["rke2"], indirect=True)
def test_addons_come_from_a_mirror_to_a_cluster_that_runs(lab):
    extras.build("metallb", "local-path")
    report = lab.work / "report.json"
    given = {
        "slipway_services": {"addresses": "last/27"},
        "slipway_storage": {"local": {"path": "/var/lib/volumes"}},
        "slipway_addon_urls": URLS,
        "slipway_images": upstream_variables(lab)["slipway_images"],
        "slipway_kured": {"enabled": False},
        "slipway_report_file": str(report),
    }
    ended_well(lab.play("playbooks/site.yml", "-e", json.dumps({"slipway_kured": given["slipway_kured"]})))
    ended_well(lab.play("playbooks/mirror.yml", "-e", json.dumps(given), *prepare_store(lab)))
    Daemon(Instance(lab.name), "mirror").stop()
    ended_well(lab.play("playbooks/site.yml", "-e", json.dumps({**given, "slipway_mirror": f"http://{ADDRESS}:8080"})))
    tried = ", ".join(json.loads(report.read_text())["tried"])
    assert "a volume of class local-path" in tried and "a page through" in tried
