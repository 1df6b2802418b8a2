# SPDX-License-Identifier: GPL-3.0-or-later
"""The stages from ingress-nginx to Traefik: which step is allowed, and what it expects afterwards."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.normal import public
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.rke2_charts import chart_values
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.rke2_settings import settings
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.verbs.migration import (
    BEFORE,
    STAGE,
    migration_plan,
    stage_refusal,
)
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.verbs.upgrade import ingress_refusals

from tests.unit.spec_check.example import changed

URL = "https://shop.example.com/"


def view(traefik=200, annotations=(), version="3.7"):
    controllers = {"ingress-nginx": {"ports": {"http": 80, "https": 443}, "lacking": "", "answers": {URL: 200}}}
    if traefik is not None:
        controllers["traefik"] = {
            "ports": {"https": 8443},
            "lacking": "",
            "answers": {URL: traefik},
            "version": version,
        }
    return {"controllers": controllers, "ingresses": [{"name": "shop/web", "annotations": annotations, "urls": [URL]}]}


def plan(current, desired, seen=None, versions=("v1.35.7+rke2r1",), record=None, **changes):
    spec = public(changed(ingress_migration=desired, **changes))
    return migration_plan(seen or view(), spec, {STAGE: current, **(record or {})}, versions)


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        (("", "switched"), "one stage at a time. Set beside"),
        (("done", "beside"), "Set nothing or switched"),
        (("", "beside", view(None), ["v1.33.6+rke2r1"]), "can't run both"),
        (("", "beside", view(None), ["v1.35.6+rke2r1", "v1.35.7+rke2r1"]), "Run upgrade to its end"),
        (("beside", "switched", view(404)), f"{URL}: 200 -> 404"),
        (("beside", "switched", view(0)), "200 -> no answer"),
        (("beside", "switched", view(None)), "doesn't run yet"),
        (("beside", "switched", view(annotations=["server-snippet"])), "server-snippet of shop/web"),
        (("beside", "switched", view(annotations=["whitelist-source-range"], version="3.6")), "whitelist-source"),
        (("beside", ""), "ingress-controller: ingress-nginx"),
        (("done", ""), "nothing would serve shop/web"),
    ],
)
def test_refusals(arguments, words):
    assert words in ". ".join(plan(*arguments)["refusals"])


def test_the_switch_expects_the_answers_from_before_unless_differences_were_accepted():
    found = plan("beside", "switched", view(annotations=["whitelist-source-range"]))
    assert (found["refusals"], found["answers"]) == ([], {URL: 200})
    found = plan("beside", "switched", view(404), confirm="prod")
    assert (found["refusals"], found["answers"]) == ([], {})


def test_nothing_holds_up_the_way_back():
    found = plan("switched", "beside", view(500))
    assert (found["refusals"], found["answers"], found["moves"]) == ([], {}, True)


def test_a_killed_step_goes_on_and_a_finished_one_only_looks():
    begun = plan("", "beside", view(None))["values"]
    assert plan("beside", "beside", record=begun)["moves"]
    assert not plan("beside", "beside", record={**begun, BEFORE: None})["moves"]


def test_other_verbs_keep_to_the_stage_of_a_cluster_that_exists():
    spec = public(changed(ingress_migration="done"))
    assert "Run migrate_ingress" in stage_refusal(spec, {"rke2_version": "v1", STAGE: "switched"})
    assert stage_refusal(spec, {}) == stage_refusal(spec, {"rke2_version": "v1", STAGE: "done"}) == ""


def test_a_stage_chooses_the_controllers_and_keeps_the_users_values():
    own = {"rke2-traefik": {"additionalArguments": ["--log.level=DEBUG"], "ports": {"web": {"port": 8080}}}}
    spec = public(changed(ingress_migration="beside", rke2__charts=own, loadbalancer__publish_clients=True))
    assert settings(spec, "server").texts("ingress-controller") == ["ingress-nginx", "traefik"]
    values = chart_values(spec)["rke2-traefik"]
    assert values["additionalArguments"][0] == "--log.level=DEBUG"
    assert values["ports"]["web"] == {"port": 8080, "hostPort": 8000, "proxyProtocol": {"trustedIPs": ["192.0.2.0/24"]}}


def test_upgrade_to_1_37_refuses_what_nginx_alone_serves_whatever_is_declared():
    nodes = [{"name": "s1", "version": "v1.36.3+rke2r1", "etcd": True, "roles": ["etcd", "control-plane"]}]
    hosts = {"s1": {"declared": {"ingress-controller": "traefik"}}}
    (words,) = ingress_refusals(nodes, hosts, "v1.37.0+rke2r1", view(None))
    assert "shop/web" in words and "migrate_ingress" in words
    assert ingress_refusals(nodes, hosts, "v1.37.0+rke2r1", view()) == []
