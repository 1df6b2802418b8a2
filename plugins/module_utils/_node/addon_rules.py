# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. What in a live cluster or its network forbids an add-on, or its removal (Python >= 3.8)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from .._common.formats import addresses_in
from . import objects, vip
from .kubectl import Kubectl
from .objects import Object, dig, title

Addon = dict


def service_addresses(kubectl: Kubectl) -> dict[str, Object]:
    """Services of type LoadBalancer, by the addresses that they have."""
    services = objects.listed(kubectl, "services", "--all-namespaces")
    return {
        place["ip"]: each
        for each in services
        for place in dig(each, "status", "loadBalancer", "ingress")
        if place.get("ip")
    }


def _is_speaker(workload: Object) -> bool:
    """Whether it answers for services' addresses: MetalLB, RKE2's ServiceLB, or kube-vip with that switched on."""
    for container in workload["spec"]["template"]["spec"]["containers"]:
        switched_on = {"name": "svc_enable", "value": "true"} in container.get("env", [])
        names = ("metallb/speaker", "metallb-speaker", "klipper-lb", *(["kube-vip"] if switched_on else []))
        if any(name in container["image"] for name in names):
            return True
    return False


def address_refusals(kubectl: Kubectl, addon: Addon, own: set[str]) -> Iterator[str]:
    """own are the titles of the objects that add-ons have made."""
    for each in objects.listed(kubectl, "daemonsets", "--all-namespaces"):
        if _is_speaker(each) and title(each) not in own:
            yield (
                f"{title(each)} answers for services' addresses already, and two would fight over each. Remove it, or"
                " leave slipway_services out"
            )
    held, links = service_addresses(kubectl), vip.links(kubectl.run)
    asked: dict[str, list[str]] = {}
    for address in addresses_in(addon["addresses"]):
        if address not in held:
            asked.setdefault(vip.interface_near(links, address), []).append(address)
    # By ARP, which no firewall drops. This server can't ask for addresses behind a router.
    answers = {key: who for card, some in asked.items() if card for key, who in vip.ask(card, some, 3, 0.3).items()}
    taken = [f"{address} ({', '.join(sorted(who))})" for address, who in answers.items() if who]
    if taken:
        yield (
            f"somebody answers at {', '.join(taken)}, which slipway_services.addresses would hand out. Choose other"
            " addresses, and keep them out of your router's DHCP range"
        )


def class_refusals(kubectl: Kubectl, addon: Addon, own: set[str]) -> Iterator[str]:
    def is_default(item: Object) -> bool:
        return dig(item, "metadata", "annotations", objects.DEFAULT_CLASS) == "true"

    if any(map(is_default, addon["settings"])):
        for each in filter(is_default, objects.listed(kubectl, "storageclasses")):
            if title(each) not in own:
                yield f"{title(each)} is the default class already. Set slipway_storage.default: false"


def volume_refusals(kubectl: Kubectl, name: str, made: list[Object]) -> Iterator[str]:
    """Without its driver a volume can be neither used nor deleted."""
    classes = [each["metadata"]["name"] for each in made if each["kind"] == "StorageClass"]
    volumes = objects.listed(kubectl, "persistentvolumes") if classes else []
    claims = [claim_of(each) for each in volumes if each["spec"].get("storageClassName") in classes]
    if claims:
        yield (
            f"{name} is no longer declared, and still has the volumes of {', '.join(claims)}. Declare it in"
            " slipway_storage again, or delete these first"
        )


def claim_of(volume: Object) -> str:
    claim = volume["spec"].get("claimRef")
    is_bound = claim and dig(volume, "status", "phase") == "Bound"
    return f"{claim['namespace']}/{claim['name']}" if is_bound else volume["metadata"]["name"]


def _fits(term: Object, node_name: str, labels: Mapping[str, str]) -> bool:
    rules = [*term.get("matchExpressions", []), *term.get("matchFields", [])]
    values = {**labels, "metadata.name": node_name}
    # Volumes name their places; any other rule is taken to fit.
    return all(values.get(rule["key"]) in rule["values"] for rule in rules if rule["operator"] == "In")


def bound_volumes(volumes: list[Object], labels: Mapping[str, Mapping[str, str]], leaving: list[str]) -> list[Object]:
    """Volumes that only the leaving nodes can use, each as {claim, size, nodes}. labels are those of all nodes.

    One that is bound to a zone alone lies outside of the machines, and is there for the next node in that zone.
    """
    found = []
    for volume in volumes:
        terms = dig(volume, "spec", "nodeAffinity", "required", "nodeSelectorTerms")
        keys = [rule["key"] for term in terms for kind in term.values() for rule in kind]
        able = [name for name, own in labels.items() if any(_fits(term, name, own) for term in terms)]
        if able and set(able) <= set(leaving) and not all(key.startswith("topology.kubernetes.io/") for key in keys):
            found.append({"claim": claim_of(volume), "size": volume["spec"]["capacity"]["storage"], "nodes": able})
    return found
