# SPDX-License-Identifier: GPL-3.0-or-later
"""examples/apps through its life, with MetalLB, local-path, Flux and Traefik themselves."""

from __future__ import annotations

import shutil

import pyrage
import pytest

from tests.e2e.apps.apps_lab import ADDRESS, BY_ADDRESS, BY_NAME, GIT, INNER, PAGE, Apps, wait_for
from tests.lab import git_server
from tests.lab.cluster import NEW

pytestmark = [pytest.mark.lab, pytest.mark.long]
TARGET = "http://git.default:3000/private-inner.git"
KINDS = "daemonsets,services,networkpolicies,persistentvolumeclaims,persistentvolumes"


def make_apps() -> Apps:
    apps = Apps("examples/apps", "traefik", "metallb", "local-path", "flux", "ingress")
    apps.variables["slipway_gitops"] = apps.gitops("flux")
    return apps


def repository(apps: Apps) -> str:
    apps.run("status")
    return next(each["repository"] for each in apps.report()["addons"]["installed"] if each["name"] == "flux")


def test_mistakes_are_told_before_a_machine_is_made(apps):
    apps.lab.call("direct", "printer", "--address", "192.0.2.240", quiet=True)
    try:
        wait_for("the printer", lambda: apps.lab.on("printer", "echo up"))
        run = apps.run("site", says="somebody answers at 192.0.2.240", gitops=apps.gitops("flux", key="wrong-token"))
    finally:
        apps.lab.call("direct-rm", "printer", quiet=True)
    assert "slipway_gitops.key" in run.output
    assert apps.lab.machines() == []


def test_site_serves_the_page_from_git_and_a_second_one_changes_nothing(apps):
    apps.run("site")
    tried = ", ".join(apps.report()["tried"])
    for words in ("pods on 4 nodes", "a service between", "DNS", "a volume of class local-path", "a page through"):
        assert words in tried
    wait_for("the page by its address", lambda: apps.fetch(*BY_ADDRESS) == PAGE)
    wait_for("the page by its name", lambda: apps.fetch(*BY_NAME) == PAGE)
    assert apps.fetch(f"http://{ADDRESS}/since")
    before = apps.names(KINDS)
    assert not [name for name in before if "slipway-verify" in name]
    assert len(apps.names("persistentvolumes")) == 1
    again = apps.run("site")
    assert (again.changed, apps.report()["tried"]) == (0, [])
    apps.run("verify")
    assert len(apps.report()["tried"]) == 5
    assert apps.names(KINDS) == before
    # Not on the command line, which sudo logs.
    search = "sudo grep -rlsFf - /etc /tmp /home /root /var/log /var/lib/rancher/rke2/server/manifests || true"
    assert [apps.lab.on(f"apps-server{number}", search, reads=git_server.TOKEN) for number in (1, 2, 3)] == [""] * 3


def test_plan_and_site_put_back_what_was_changed_by_hand(apps):
    apps.kubectl("-n metallb-system delete l2advertisement slipway")
    apps.run("plan")
    (step,) = apps.report()["machines"]
    assert (step["name"], step["steps"][0]["text"]) == ("metallb", "put back L2Advertisement metallb-system/slipway")
    apps.run("site")
    wait_for("the page", lambda: apps.fetch(*BY_ADDRESS) == PAGE)


def test_git_moves_to_the_inner_repository_at_the_same_commit_and_never_back(apps):
    source = f"{GIT}/private.git"
    apps.apply(INNER)
    apps.push("private-inner.git")
    (apps.checkout / "README").write_text("Newer than the inner repository.\n")
    apps.push("private.git")
    apps.variables["slipway_gitops"] = apps.gitops("flux", target={"url": TARGET})
    assert "push to both" in apps.run("site").output
    assert repository(apps) == source
    apps.push("private-inner.git")
    assert apps.run("site").changed == 1
    assert repository(apps) == TARGET
    # Neither is the source missed, nor does a target that is gone lead back to it.
    for name in ("private.git", "private-inner.git"):
        shutil.rmtree(apps.repositories / name)
    apps.kubectl("-n flux-system annotate --overwrite gitrepository slipway reconcile.fluxcd.io/requestedAt=now")
    assert apps.run("site").changed == 0
    assert repository(apps) == TARGET
    assert [each["grade"] for each in apps.report()["problems"] if each["about"] == "flux"] == ["trouble"]
    apps.push("private.git")
    apps.variables["slipway_gitops"] = apps.gitops("flux")
    apps.run("site", gitops_reset=True, confirm=apps.name)
    assert repository(apps) == source
    assert apps.fetch(*BY_ADDRESS) == PAGE


def test_a_host_with_a_volume_is_not_deleted(apps):
    host = "apps-agent1"
    apps.run("delete_host", says=f"web/data (1Gi on {host})", target_hosts=host, confirm=host, replace=True)
    assert apps.fetch(*BY_ADDRESS) == PAGE


def test_the_page_outlives_an_upgrade_a_restore_and_a_server(apps):
    since = apps.fetch(f"http://{ADDRESS}/since")
    apps.lab.release = NEW
    with apps.visited("upgrade", 90):
        apps.run("upgrade")
    identity, key = pyrage.x25519.Identity.generate(), apps.lab.work / "key.txt"
    key.write_text(str(identity))
    apps.run("backup", backup_dir=str(apps.lab.work), backup_recipients=[str(identity.to_public())])
    backup = str(max(apps.lab.work.glob("*.age")))
    with apps.visited("restore", 600):
        apps.run("restore", restore_from=backup, backup_key_file=str(key), confirm=apps.name)
    servers = [f"apps-server{number}" for number in (1, 2, 3)]
    (holder,) = apps.lab.vip_holders(servers, "192.0.2.10")
    with apps.visited("loss of the server that holds the virtual address", 90):
        apps.lab.call("kill", holder, quiet=True)
        wait_for("its node", lambda: not next(each["ready"] for each in apps.lab.nodes() if each["name"] == holder))
    with apps.visited("delete_host", 30):
        apps.run("delete_host", target_hosts=holder, confirm=holder, replace=True)
    assert apps.fetch(f"http://{ADDRESS}/since") == since


def test_the_host_goes_when_its_volume_is_given_up(apps):
    host = "apps-agent1"
    apps.run("delete_host", target_hosts=host, confirm=host, replace=True, accept_volume_loss=True)
    assert host not in [each["name"] for each in (*apps.lab.nodes(), *apps.lab.machines())]
