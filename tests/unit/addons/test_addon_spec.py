# SPDX-License-Identifier: GPL-3.0-or-later
"""From the variables of addresses, volumes and git to add-ons, or to errors."""

from __future__ import annotations

import base64
import json

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.addons import (
    addon_secrets,
    desired_addons,
    probe_options,
)
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.check import spec_errors
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.check_plan import plan_errors
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.mirror import mirror_content, node_images
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import normalise, public
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.plan import plan_machines
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.rke2_charts import chart_values
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.services import service_pools

from tests.unit.spec_check.example import changed

KEY = "-----BEGIN OPENSSH PRIVATE KEY-----\nnot-a-key\n-----END OPENSSH PRIVATE KEY-----"
HTTPS, SSH = "https://git.example.com/a.git", "ssh://git@git.example.com:2222/a.git"
API = {"api_host": "pve1,pve2", "api_user": "a@pve", "api_token_id": "volumes", "api_token_secret": "the-secret"}
CILIUM = {"rke2__config__cni": "cilium", "rke2__charts": {"rke2-cilium": {"kubeProxyReplacement": True}}}
LAST = {"services__addresses": "last/27"}


def git(url=HTTPS, **more):
    return {"gitops": {"tool": "flux", "source": {"url": url}, **more}}


@pytest.mark.parametrize(
    ("said", "pools"),
    [
        ("last/27", {"default": ["192.0.2.224-192.0.2.254"]}),
        (["192.0.2.192/29", "192.0.2.99"], {"default": ["192.0.2.192-192.0.2.199", "192.0.2.99-192.0.2.99"]}),
        (
            {"a": "last/29", "b": ["192.0.2.90-192.0.2.95"]},
            {"a": ["192.0.2.248-192.0.2.254"], "b": ["192.0.2.90-192.0.2.95"]},
        ),
    ],
)
def test_forms_of_addresses(said, pools):
    variables = changed(services__addresses=said)
    assert (spec_errors(variables), service_pools(public(variables))) == ([], pools)


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        ({"services__addresses": "last/24"}, "'last/24' is no range"),
        ({"services__addresses": "192.0.2.99-192.0.2.90"}, "is no range"),
        ({"services__addresses": 27}, "'27' is no range"),
        ({"services__addresses": {"a": []}}, "this pool is empty"),
        ({"services__addresses": "198.51.100.0/28"}, "not inside the machines' network"),
        ({"services__addresses": "2001:db8::/120"}, "not inside the machines' network"),
        ({"services__addresses": {"a": "last/27", "b": "last/28"}}, "overlap"),
        ({"services__addresses": "192.0.2.40-192.0.2.60"}, "192.0.2.42 (prod-agent2) -> take 192.0.2.43-192.0.2.60"),
        ({"services__addresses": "192.0.2.10"}, "the virtual address"),
        ({**LAST, "network__gateway": "192.0.2.254"}, "(the gateway) -> take 192.0.2.224-192.0.2.253"),
        ({**LAST, "rke2__config__enable-servicelb": True}, "two speakers"),
        ({**LAST, "rke2__manifests": {"lb": {"kind": "HelmChart", "spec": {"chart": "metallb"}}}}, "two speakers"),
        ({**LAST, "rke2__config__cni": "cilium"}, "kubeProxyReplacement"),
        ({**LAST, "services__by": "cilium"}, "the network of pods is canal"),
        ({"services__by": "metallb"}, "addresses: it is missing"),
        ({"gitops__tool": "flux"}, "source.url: it is missing"),
        (git("git@git.example.com:a.git"), "ssh://git@example.com"),
        (git("https://me:hunter2@git.example.com/a.git"), "(not shown)"),
        (git(SSH, known_hosts="x"), "needs a private key"),
        (git(SSH, key=KEY), "ssh-keyscan -p 2222 git.example.com"),
        (git(key=KEY), "of no use over HTTP"),
        (git(target={"url": HTTPS}), "it is the source"),
        ({**git(), "gitops_reset": True}, "slipway_confirm=prod"),
        ({"storage__proxmox__storage": "tank"}, "proxmox_host_storage_token_file"),
        ({"storage__proxmox__storage": "tank", "storage_api": {**API, "fingerprint": "ab" * 32}}, "ca_path"),
    ],
)
def test_errors(changes, words):
    found = [f"{each['path']}: {each['problem']} -> {each['fix']}" for each in spec_errors(changed(**changes))]
    assert any(words in each for each in found), found
    assert "hunter2" not in str(found)


def test_a_host_that_add_host_would_make_may_not_fall_into_a_pool():
    spec = public(changed(services__addresses="192.0.2.43-192.0.2.50"))
    assert plan_errors(plan_machines(spec), spec) == []
    (error,) = plan_errors(plan_machines(spec, extra=[{"name": "", "class": "agent"}]), spec)
    assert "192.0.2.43 (prod-agent3)" in error["problem"]


def test_nothing_is_installed_unasked():
    assert desired_addons(public(changed())) == []


def test_cilium_speaks_where_it_is_the_network():
    variables = changed(**CILIUM, services__addresses={"default": "last/28", "dmz": "192.0.2.192/29"})
    assert spec_errors(variables) == []
    (addon,) = desired_addons(public(variables))
    assert (addon["name"], addon["url"]) == ("cilium", "")
    default, dmz, _policy = (each["spec"] for each in addon["settings"])
    assert default["serviceSelector"]["matchExpressions"][0]["values"] == ["dmz"]
    assert dmz["blocks"] == [{"start": "192.0.2.192", "stop": "192.0.2.199"}]
    values = chart_values(public(variables))["rke2-cilium"]
    assert values["l2announcements"]["enabled"] and values["kubeProxyReplacement"]


def decoded(variables, authority=""):
    found = addon_secrets(normalise(variables), authority)
    return [{key: base64.b64decode(value).decode() for key, value in each.items()} for each in found.values()]


def test_keys_are_in_the_secrets_and_nowhere_else():
    wish = git(SSH, key=KEY, known_hosts="host key", target={"url": "http://gitea.gitea/a.git", "key": "the-token"})
    variables = changed(**wish, storage={"proxmox": {"storage": "tank"}, "local": {"path": "/srv"}}, storage_api=API)
    assert spec_errors(variables) == []
    source, target, driver = decoded(variables, "a CA")
    assert source == {"identity": f"{KEY}\n", "known_hosts": "host key\n"}
    assert target == {"username": "git", "password": "the-token"}
    (cluster,) = json.loads(driver["config.yaml"])["clusters"]
    assert (cluster["url"], cluster["token_id"], cluster["insecure"]) == (
        "https://pve1:8006/api2/json",
        "a@pve!volumes",
        False,
    )
    addons = desired_addons(public(variables), addon_secrets(normalise(variables), "a CA"))
    shown = json.dumps([public(variables), addons])
    assert not [word for word in ("not-a-key", "the-token", "the-secret") if word in shown]
    assert [each["text"] for each in addons[:2]] == ["class local-path in /srv", "default class proxmox on tank"]


def test_a_private_key_is_never_sent_as_a_password():
    wish = git(SSH, key=KEY, known_hosts="host key", target={"url": "http://gitea.gitea/a.git"})
    assert decoded(changed(**wish))[1] == {}


def test_a_mirror_has_what_nodes_take_from_it():
    variables, version = changed(**LAST, **git(), mirror="http://mirror.example.com"), "v1.35.7+rke2r1"
    content = mirror_content(public(variables, upstream=True), version)
    taken = [each["url"] for each in node_images(public(variables), version)]
    assert [f"http://mirror.example.com/{each['archive']}" for each in content["images"]] == taken[-3:]
    for addon, images in zip(desired_addons(public(variables)), content["images"][1:]):
        assert addon["url"] == f"http://mirror.example.com/{images['manifest']}"
        assert any(each["url"].endswith(images["manifest"]) for each in content["files"])
    assert probe_options(public(variables))["outside_name"] == ""
    assert probe_options(public(changed()))["outside_name"] == "github.com"
