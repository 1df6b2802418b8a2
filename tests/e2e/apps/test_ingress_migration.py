# SPDX-License-Identifier: GPL-3.0-or-later
"""From ingress-nginx to Traefik and partly back. Traefik is itself; see extras.py for the one that plays nginx."""

from __future__ import annotations

import pytest

from tests.e2e.apps.apps_lab import Apps, wait_for

pytestmark = [pytest.mark.lab, pytest.mark.long]
INGRESS = """
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{name: {name}, annotations: {annotations}}}
spec:
  ingressClassName: nginx
  rules:
    - host: {name}.example.com
      http:
        paths:
          - {{path: /cgi-bin/name, pathType: Prefix, backend: {{service: {{name: web, port: {{number: 80}}}}}}}}
"""
SNIPPET = '{nginx.ingress.kubernetes.io/configuration-snippet: "return 403;"}'


def make_apps() -> Apps:
    return Apps("examples/small", "ingress-nginx", "ingress")


def answers(apps: Apps) -> bool:
    return bool(apps.fetch("-H", "Host: shop.example.com", "http://192.0.2.71/cgi-bin/name"))


def migrate(apps: Apps, stage: str, says: str = "") -> str:
    output = apps.run("migrate_ingress", says=says, ingress_migration=stage).output
    assert answers(apps)
    return " ".join(output.split())


def test_a_look_lists_the_annotations_and_changes_nothing(apps):
    apps.run("site")
    apps.kubectl("create deployment web --image=registry.example.com/web:1")
    apps.kubectl("expose deployment web --port=80")
    apps.apply(INGRESS.format(name="shop", annotations="{nginx.ingress.kubernetes.io/ssl-redirect: 'false'}"))
    apps.apply(INGRESS.format(name="admin", annotations=SNIPPET))
    wait_for("the page", lambda: answers(apps))
    assert apps.run("migrate_ingress").changed == 0
    notes = apps.report()["notes"]
    assert [each for each in notes if "ignores" in each] == [
        "Traefik ignores the annotation configuration-snippet of default/admin"
    ]
    assert apps.report()["next"][0].startswith("set slipway_ingress_migration: beside")


def test_no_stage_is_skipped_and_no_other_verb_takes_one(apps):
    apps.run("site", says="Run migrate_ingress", ingress_migration="beside")
    migrate(apps, "done", says="goes one stage at a time")
    assert apps.run("migrate_ingress", "--check", ingress_migration="beside").changed == 0


def test_the_switch_waits_until_both_answer_alike_and_can_be_undone(apps):
    assert "ingress-nginx at 80 and 443, traefik at 8000 and 8443" in migrate(apps, "beside")
    migrate(apps, "switched", says="Traefik answers otherwise to http://admin.example.com/cgi-bin/name: 403 ->")
    apps.kubectl("delete ingress admin")
    assert "traefik at 80 and 443" in migrate(apps, "switched")
    assert "ingress-nginx at 80 and 443" in migrate(apps, "beside")


def test_at_the_end_traefik_alone_serves_the_same_ingresses(apps):
    migrate(apps, "switched")
    assert "ingress: traefik at 80 and 443" in migrate(apps, "done")
    assert "nginx" in apps.kubectl("get ingressclass")
    for verb in ("migrate_ingress", "site", "upgrade"):
        assert apps.run(verb, ingress_migration="done").changed == 0
    migrate(apps, "", says="nothing would serve default/shop")
    assert "ingress-nginx at 8001 and 8444" in migrate(apps, "switched")
