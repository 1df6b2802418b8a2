# SPDX-License-Identifier: GPL-3.0-or-later
"""proxmox_access: pool, roles, user, token and grants, and the file with the secret."""

from __future__ import annotations

import json
import os
import stat
import subprocess

import pytest
import yaml
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api import tasks
from ansible_collections.slipway.cluster.plugins.module_utils._proxmox.api.client import Client, Connection

from tests.functional.pve_host.helpers import read_environment
from tests.functional.pve_modules.helpers import ADMIN

MADE = {
    "/pool/prod": {"SlipwayVM"},
    "/storage/local-lvm": {"SlipwayDisk"},
    "/storage/local": {"SlipwayImage"},
    "/sdn/zones/localnetwork/vmbr0": {"SlipwayBridge"},
    **{f"/nodes/pve{number}": {"SlipwayDownload", "SlipwayNodeStatus"} for number in (1, 2, 3)},
}


def test_a_life(host):
    before = host.acl()
    with host.only_reads():
        foretold = host.ok("proxmox_access", check=True, **host.access())
    made = host.ok("proxmox_access", **host.access())
    assert made["changed"] and foretold["changes"] == made["changes"] and foretold["diff"] == made["diff"]
    assert {
        (path, who, role)
        for path, roles in MADE.items()
        for role in roles
        for who in ("slipway@pve", "slipway@pve!prod")
    } == host.acl() - before
    assert made["missing_privileges"] == [] and made["other_grants"] == []
    assert set(made["grants"]) == {f"{path} {role}" for path, roles in MADE.items() for role in roles}
    token = host.sim.cluster.users.users["slipway@pve"].tokens["prod"]
    assert token.privsep and host.sim.cluster.users.users["slipway@pve"].password is None
    assert stat.S_IMODE(host.file.stat().st_mode) == 0o600
    assert read_environment(host.file)["api_token_secret"] == token.secret
    assert token.secret not in json.dumps(made)

    with host.only_reads():
        again = host.ok("proxmox_access", **host.access())
    assert not again["changed"] and again["changes"] == [] and again["diff"]["before"] == again["diff"]["after"]

    less = host.ok("proxmox_access", **host.access(nodes=["pve1"], bridges=["vmbr0", "vmbr1"], node_status=False))
    assert less["changed"] and host.acl() >= before
    assert {path for path, *_ in host.acl() - before} == {
        "/pool/prod",
        "/storage/local",
        "/storage/local-lvm",
        "/sdn/zones/localnetwork/vmbr0",
        "/sdn/zones/localnetwork/vmbr1",
        "/nodes/pve1",
    }
    with host.only_reads():
        assert host.ok("proxmox_access", check=True, **host.access(state="absent"))["changed"]
    gone = host.ok("proxmox_access", **host.access(state="absent"))
    assert gone["kept"] == [] and host.acl() == before and not host.file.exists()
    cluster = host.sim.cluster
    assert cluster.pools == {} and set(cluster.users.users) == {"root@pam", "admin@pve"}
    assert not [role for role in cluster.users.roles if role.startswith("Slipway")]
    with host.only_reads():
        assert not host.ok("proxmox_access", **host.access(state="absent"))["changed"]


def test_an_administrators_token_will_do(host):
    assert host.ok("proxmox_access", **ADMIN, api_password=None, **host.access())["missing_privileges"] == []


def test_nobody_else_can(host):
    host.ok("proxmox_access", **host.access())
    other = str(host.file.with_name("other.env"))
    host.token().fails("proxmox_access", "administrator", **host.access(cluster="new", pool="new", token_file=other))
    assert set(host.sim.cluster.pools) == {"prod"}


def test_yaml(host):
    path = host.file.with_suffix(".yml")
    host.ok("proxmox_access", **host.access(token_file=str(path)))
    values = yaml.safe_load(path.read_text())["slipway_proxmox_api"]
    assert values["api_user"] == "slipway@pve" and values["api_port"] == host.sim.port
    assert host.sim.cluster.users.users["slipway@pve"].tokens["prod"].secret == values["api_token_secret"]
    with host.only_reads():
        assert not host.ok("proxmox_access", **host.access(token_file=str(path)))["changed"]
    facts = host.ok("proxmox_cluster_info", **{**dict.fromkeys(("api_password", "ca_path")), **values})
    assert facts["pools"] == ["prod"]


def test_the_file_is_for_a_shell(host):
    host.ok("proxmox_access", **host.access())
    command = f"set -a; . {host.file}; set +a; env"
    shown = subprocess.run(
        ["sh", "-c", command], capture_output=True, text=True, check=True, env={"PATH": os.environ["PATH"]}
    )
    assert f"PROXMOX_PORT={host.sim.port}" in shown.stdout and "PROXMOX_TOKEN_ID=prod" in shown.stdout
    assert f"PROXMOX_CA_PATH={host.sim.ca_path}" in shown.stdout


def test_without_checked_certificates_the_one_that_was_seen_is_pinned(host):
    host.ok("proxmox_access", **host.access(), ca_path=None, validate_certs=False)
    values = read_environment(host.file)
    assert values["fingerprint"].replace(":", "").lower() == host.sim.fingerprint.replace(":", "").lower()
    assert "validate_certs" not in values
    host.token().ok("proxmox_cluster_info")


def test_a_file_that_others_can_read_is_closed(host):
    host.ok("proxmox_access", **host.access())
    host.file.chmod(0o644)
    assert host.ok("proxmox_access", **host.access())["changes"] == [f"write {host.file}"]
    assert stat.S_IMODE(host.file.stat().st_mode) == 0o600


def test_a_lost_file(host):
    host.ok("proxmox_access", **host.access())
    old = read_environment(host.file)["api_token_secret"]
    host.file.unlink()
    with host.only_reads():
        host.fails("proxmox_access", "exists", "regenerate: true", **host.access())
        host.fails("proxmox_access", "regenerate: true", check=True, **host.access())
        # The token is fine, only its file is somewhere else.
        assert not host.ok("proxmox_access", **host.access(token_file=None))["changed"]
    again = host.ok("proxmox_access", **host.access(regenerate=True))
    assert again["changed"] and again["missing_privileges"] == []
    assert read_environment(host.file)["api_token_secret"] != old
    host.token().ok("proxmox_cluster_info")
    with host.only_reads():
        assert not host.ok("proxmox_access", **host.access())["changed"]


def test_a_secret_that_is_not_accepted(host):
    host.ok("proxmox_access", **host.access())
    host.sim.cluster.users.users["slipway@pve"].tokens["prod"].secret = "5e1f0000-0000-4000-8000-0000000000ff"
    with host.only_reads():
        host.fails("proxmox_access", "not accepted", "regenerate: true", **host.access())


@pytest.mark.parametrize(
    ("text", "words"),
    [("PRECIOUS=1\n", "not written by this module"), ("$ANSIBLE_VAULT;1.1;AES256\n61\n", "is encrypted")],
)
def test_files_of_others_are_left_alone(host, text, words):
    host.file.write_text(text)
    with host.only_reads():
        host.fails("proxmox_access", words, **host.access())
    assert host.file.read_text() == text


def test_the_file_is_looked_at_before_a_token_is_made(host):
    with host.only_reads():
        host.fails("proxmox_access", "no folder", **host.access(token_file=str(host.file.parent / "no" / "x.env")))
        host.fails("proxmox_access", "token_file", **host.access(token_file=None))
        host.fails("proxmox_access", "no folder", check=True, **host.access(token_file="/nonexistent/x.env"))


@pytest.mark.parametrize(
    ("options", "words"),
    [
        ({"user": "root@pam"}, "root@pam"),
        ({"user": "slipway"}, "realm"),
        ({"token": "x"}, "at least one more"),
        ({"cluster": "p"}, "at least one more"),
    ],
)
def test_names(host, options, words):
    host.fails("proxmox_access", words, **host.access(**options))
    assert host.sim.cluster.pools == {}


@pytest.mark.parametrize(
    ("options", "words"),
    [
        ({"user-tag-access": "user-allow=existing"}, "User Tag Access is existing"),
        ({"registered-tags": "PCI-DSS;slipway"}, "may set the tag slipway "),
    ],
)
def test_tags_that_the_token_could_not_set(host, options, words):
    host.sim.cluster.options |= options
    host.fails("proxmox_access", words, "Registered Tags", **host.access())


def test_a_disabled_user(host):
    host.ok("proxmox_access", **host.access())
    host.sim.cluster.users.users["slipway@pve"].enable = False
    with host.only_reads():
        host.fails("proxmox_access", "disabled", "--enable 1", **host.access())


def test_two_clusters_share_a_user_and_roles_but_nothing_else(host):
    host.ok("proxmox_access", **host.access())
    first = host.acl()
    other = host.access(cluster="lab", pool="lab", bridges=["vmbr1"], token_file=str(host.file.with_name("lab.env")))
    host.ok("proxmox_access", **other)
    with host.only_reads():
        assert not host.ok("proxmox_access", **host.access())["changed"]
    gone = host.ok("proxmox_access", **other, state="absent")
    assert gone["kept"] == ["user slipway@pve: it has other tokens, grants or groups"]
    assert host.acl() == first and set(host.sim.cluster.pools) == {"prod"}
    host.token().ok("proxmox_cluster_info")


def test_what_others_made_stays(host):
    cluster = host.sim.cluster
    cluster.pools["prod"] = {"comment": "by hand", "vms": set(), "storage": set()}
    host.ok("proxmox_access", **host.access())
    users = cluster.users
    users.users["slipway@pve"].info["comment"] = "by hand"
    users.grant("/storage/local", "token", "slipway@pve!prod", "PVEDatastoreUser")
    seen = host.ok("proxmox_access", **host.access())
    assert not seen["changed"] and seen["other_grants"] == ["/storage/local PVEDatastoreUser"]
    assert any("PVEDatastoreUser" in text for text in seen["warnings"])
    gone = host.ok("proxmox_access", **host.access(state="absent"))
    assert [line.split(":")[0] for line in gone["kept"]] == ["user slipway@pve", "pool prod"]
    assert set(cluster.pools) == {"prod"} and "slipway@pve" in users.users
    assert not {who for _path, who, _role in host.acl()} & {"slipway@pve", "slipway@pve!prod"}


def test_a_pool_in_use_is_not_taken_away(host):
    host.ok("proxmox_access", **host.access())
    host.token().ok("proxmox_vm", cluster="prod", vmid_start=4000, name="prod-x1", node="pve1", pool="prod")
    with host.only_reads():
        host.fails("proxmox_access", "prod-x1", **host.access(state="absent"))


def test_drift_is_repaired(host):
    host.ok("proxmox_access", **host.access())
    wanted = host.acl()
    users = host.sim.cluster.users
    users.roles["SlipwayDisk"] = frozenset({"Datastore.Audit"})
    users.users["slipway@pve"].tokens["prod"].privsep = False
    users.forget(path="/storage/local", who="slipway@pve")
    users.grant("/nodes", "token", "slipway@pve!prod", "SlipwayNodeStatus")
    users.grant("/pool/prod", "user", "slipway@pve", "SlipwayVM", propagate=False)
    fixed = host.ok("proxmox_access", **host.access())
    assert fixed["changes"] == [
        "set the privileges of role SlipwayDisk",
        "separate the privileges of token slipway@pve!prod from its user's",
        "grant SlipwayVM on /pool/prod",
        "grant SlipwayImage on /storage/local",
        "take SlipwayNodeStatus on /nodes from slipway@pve!prod",
    ]
    assert host.acl() == wanted and users.users["slipway@pve"].tokens["prod"].privsep
    with host.only_reads():
        assert not host.ok("proxmox_access", **host.access())["changed"]


def test_what_is_taken_away_elsewhere_is_found_in_the_proof(host):
    host.ok("proxmox_access", **host.access())
    host.sim.cluster.users.grant("/storage/local", "user", "slipway@pve", "NoAccess")
    lacking = host.ok("proxmox_access", **host.access())["missing_privileges"]
    assert {each["path"] for each in lacking} == {"/storage/local"}


@pytest.mark.parametrize("place", ["/access/roles", "/pools", "/access/users$", "/token/", "/access/acl"])
def test_cut_off_anywhere_and_run_again(host, place):
    host.sim.faults({"method": "POST|PUT", "path_regex": place, "status": 500, "message": "got no worker"})
    failed = host.fails("proxmox_access", "Unable to", "got no worker", **host.access())
    assert failed["error"]["kind"] == "api"
    assert host.ok("proxmox_access", **host.access())["missing_privileges"] == []
    with host.only_reads():
        assert not host.ok("proxmox_access", **host.access())["changed"]


@pytest.mark.parametrize("after", [True, False])
def test_silence_while_the_token_is_made(host, after):
    host.sim.faults({"method": "POST", "path_regex": "/token/", "status": 596, "after": after})
    host.fails("proxmox_access", "create token", "run again", **host.access())
    if after:  # it was made all the same, and its secret is lost
        host.fails("proxmox_access", "regenerate: true", **host.access())
    assert host.ok("proxmox_access", **host.access(regenerate=after))["missing_privileges"] == []


def test_misspelt_names_are_all_told_before_anything_is_made(host):
    options = {"storages": ["lokal"], "bridges": ["vmbr9"], "nodes": ["pve1", "pve9"]}
    with host.only_reads():
        failed = host.fails("proxmox_access", **host.access(**options))
    for words in ("no storage lokal, there are local, local-lvm", "no bridge vmbr9", "no PVE node pve9"):
        assert words in failed["msg"]


def test_a_vnet_is_granted_in_its_zone(host):
    client = Client(Connection.from_options(host.connection()))
    client.post("/cluster/sdn/zones", {"zone": "blue", "type": "simple"})
    client.post("/cluster/sdn/vnets", {"vnet": "net1", "zone": "blue"})
    tasks.run(client, "PUT", "/cluster/sdn", {}, action="apply", timeout=10)
    made = host.ok("proxmox_access", **host.access(bridges=["net1"]))
    assert "/sdn/zones/blue/net1 SlipwayBridge" in made["grants"] and made["missing_privileges"] == []
    needs = {"pool": "prod", "bridges": ["net1"]}
    assert host.token().ok("proxmox_cluster_info", needs=needs)["missing_privileges"] == []
    with host.only_reads():
        assert not host.ok("proxmox_access", **host.access(bridges=["net1"]))["changed"]
