# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of `migrate_ingress`: one stage on or back, and all that speaks against it. Pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..._common.formats import rke2_version
from ..._common.values import grouped
from ..._node.ingress import door_answers, find_differences
from ..spec.ingress_migration import NGINX, STAGES, TRAEFIK
from ..spec.normal import Spec
from ..spec.rke2_settings import settings

# The stage before the first is the one after the last: no migration.
ORDER = ("", *STAGES, "")
# In the cluster's record: its stage; and the one before, while the step has not ended.
STAGE, BEFORE = "ingress_migration", "ingress_migration_from"
# The first patch release of a minor version that runs both (https://docs.rke2.io/reference/ingress_migration).
FIRST_PATCH = {32: 11, 33: 7, 34: 3}
# The annotations of ingress-nginx that Traefik reads, by the version that brought them (its provider's annotations.go).
# Those that it ignores until another option is set, such as snippets, are left out.
KNOWN = {
    (3, 6): """affinity auth-realm auth-response-headers auth-secret auth-secret-type auth-type auth-url
        backend-protocol cors-allow-credentials cors-allow-headers cors-allow-methods cors-allow-origin
        cors-expose-headers cors-max-age enable-cors force-ssl-redirect proxy-ssl-name proxy-ssl-secret
        proxy-ssl-server-name proxy-ssl-verify service-upstream session-cookie-domain session-cookie-max-age
        session-cookie-name session-cookie-path session-cookie-samesite session-cookie-secure ssl-passthrough
        ssl-redirect use-regex""",
    (3, 7): """affinity-canary-behavior allowlist-source-range app-root auth-method auth-signin
        auth-tls-pass-certificate-to-upstream auth-tls-secret auth-tls-verify-client canary canary-by-cookie
        canary-by-header canary-by-header-pattern canary-by-header-value canary-weight canary-weight-total
        client-body-buffer-size custom-http-errors default-backend enable-access-log from-to-www-redirect
        limit-burst-multiplier limit-connections limit-rpm limit-rps permanent-redirect permanent-redirect-code
        proxy-body-size proxy-buffer-size proxy-buffering proxy-buffers-number proxy-connect-timeout proxy-http-version
        proxy-max-temp-file-size proxy-next-upstream proxy-next-upstream-timeout proxy-next-upstream-tries
        proxy-read-timeout proxy-request-buffering proxy-send-timeout rewrite-target server-alias session-cookie-expires
        temporal-redirect temporal-redirect-code upstream-hash-by upstream-vhost whitelist-source-range
        x-forwarded-prefix""",
}
View = Mapping[str, Any]


def stage_refusal(spec: Spec, record: Mapping[str, Any]) -> str:
    """Why no other verb may configure this cluster: it would change the stage without a look at the host names."""
    current, desired = record.get(STAGE) or "", spec["ingress_migration"] or ""
    if not (record.get("rke2_version") or record.get("distribution")) or current == desired:
        return ""
    return (
        f"slipway_ingress_migration is {desired or 'not set'}, and the cluster is at {current or 'no stage'}. Run"
        " migrate_ingress, or set it back; then run this again."
    )


def unknown_annotations(view: View) -> list[str]:
    """A line for each annotation that this Traefik ignores, with its Ingresses; before there is one, the newest."""
    said = (view["controllers"].get(TRAEFIK) or {}).get("version")
    version = tuple(map(int, said.split("."))) if said else max(KNOWN)
    known = {name for since, names in KNOWN.items() if since <= version for name in names.split()}
    pairs = [(name, each["name"]) for each in view["ingresses"] for name in each["annotations"] if name not in known]
    return [f"Traefik ignores the annotation {name} of {', '.join(users)}" for name, users in grouped(pairs).items()]


def list_findings(view: View) -> list[str]:
    """All that Traefik would do otherwise than ingress-nginx."""
    nginx, traefik = ((view["controllers"].get(name) or {}).get("answers") or {} for name in (NGINX, TRAEFIK))
    differences = find_differences(nginx, traefik)
    return [*unknown_annotations(view), *(f"Traefik answers otherwise to {each}" for each in differences)]


def migration_plan(view: View, spec: Spec, record: Mapping[str, Any], versions: Sequence[str]) -> dict[str, Any]:
    """{refusals, notes, values for the record, ports by controller, answers to expect, moves}.

    view is that of rke2_ingress_info; versions are those of the nodes. Without `moves` the run only looks.
    """
    current, desired = record.get(STAGE) or "", spec["ingress_migration"] or ""
    before = current if current != desired else (record.get(BEFORE) or {}).get("stage")
    is_confirmed = spec["confirm"] == [spec["cluster"]]
    urls = door_answers(view)
    notes = [f"{len(view['ingresses'])} Ingresses of class nginx, {sum(map(bool, urls.values()))} of their URLs answer"]
    refusals = _order_refusals(view, spec, current, desired, versions) if current != desired else []
    findings = list_findings(view)
    if (current, desired) == ("beside", "switched") and not refusals:
        refusals += [each["lacking"] for each in view["controllers"].values() if each["lacking"]]
        refusals += [f"{TRAEFIK} doesn't run yet. End the stage beside first"] * (TRAEFIK not in view["controllers"])
        if findings and not is_confirmed:
            refusals.append(f"{'; '.join(findings)}. Mend that, or accept it with -e slipway_confirm={spec['cluster']}")
    alone = TRAEFIK if before == "done" else NGINX
    return {
        "refusals": refusals,
        "notes": notes + findings,
        "moves": before is not None,
        "values": {STAGE: desired or None, BEFORE: {"stage": before}} if before is not None else {},
        "ports": STAGES.get(desired) or {alone: {}},
        "answers": {} if is_confirmed or _goes_back(before, desired) else urls,
    }


def _goes_back(before: str | None, desired: str) -> bool:
    """The way back is for those who don't like the answers of the moment."""
    return (before, desired) in zip(ORDER[1:-1], ORDER)


def _order_refusals(view: View, spec: Spec, current: str, desired: str, versions: Sequence[str]) -> list[str]:
    place = ORDER.index(current)
    neighbours = [ORDER[place + 1], *ORDER[max(0, place - 1) : place]]
    if desired not in neighbours:
        named = " or ".join(each or "nothing" for each in neighbours)
        return [f"the cluster is at {current or 'no stage'}, and goes one stage at a time. Set {named}"]
    if len(set(versions)) != 1:
        return [f"the nodes run {' and '.join(sorted(set(versions)))}. Run upgrade to its end first"]
    minor, patch, _revision = rke2_version(versions[0]) or (0, 0, 0)
    found = []
    if not current and (minor < min(FIRST_PATCH) or patch < FIRST_PATCH.get(minor, 0)):
        found.append(f"{versions[0]} can't run both controllers. Upgrade to the newest release of 1.{max(minor, 32)}")
    if not current and NGINX not in view["controllers"]:
        found.append(f"{NGINX} of RKE2 doesn't run in this cluster. Leave slipway_ingress_migration out")
    alone = TRAEFIK if current == "done" else NGINX
    if not desired and settings(spec, "server").texts("ingress-controller") != [alone]:
        found.append(f"nothing says which controller stays. Set slipway_rke2.config.ingress-controller: {alone}")
    if (current, desired) == ("done", "") and view["ingresses"]:
        names = ", ".join(each["name"] for each in view["ingresses"])
        found.append(f"nothing would serve {names}. Give them the class traefik, or stay at done, which does no harm")
    return found


def next_stage(view: View, spec: Spec) -> str:
    """The stage to go to next; empty where there is none."""
    stage = spec["ingress_migration"] or ""
    return ORDER[ORDER.index(stage) + 1] if stage or NGINX in view["controllers"] else ""
