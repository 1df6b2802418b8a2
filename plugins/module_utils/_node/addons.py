# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. Install, change and remove add-ons from the manifests that their projects publish (Python >= 3.8).

A ConfigMap lists the objects of each. It is written before they are made and deleted after them, so a killed run loses
none; and it lies in etcd with them, so both are of the same moment after a restore.
"""

from __future__ import annotations

import hashlib
import json
import tempfile
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from .._common import fetch
from .._common.errors import Refused, SlipwayError, doing
from .._common.formats import in_ranges
from .._common.git import secret_name
from . import addon_rules as rules
from . import gitops, objects
from .kubectl import Kubectl, KubeError
from .member import Clock
from .objects import WORKLOADS, Object, dig, make, reference, title

LABEL = "slipway.cluster/addon"
DEFINITION = "CustomResourceDefinition"
# Who writes objects for people; the rest in an add-on's namespace is the add-on's own work.
PEOPLE = ("kubectl", "helm", "kustomize-controller", "argocd-controller", "OpenAPI-Generator", "Terraform")
Addon = dict


@dataclass
class Work:
    """One add-on: as it is desired (None: no longer), as its ConfigMap has it, and what is to be done."""

    name: str
    desired: Addon | None
    stored: Mapping[str, Any]
    verb: str = ""  # install, change, remove; empty: nothing
    text: str = ""
    digest: str = ""
    current: dict[str, Object] = field(default_factory=dict)  # its objects that exist, by title
    manifest: list[Object] = field(default_factory=list)

    @property
    def made(self) -> list[Object]:
        return self.stored.get("objects", [])

    @property
    def shared(self) -> list[Object]:
        """Its objects that another tool keeps as well. A namespace says nothing of what is in it."""
        return [each for each in self.current.values() if objects.owner_of(each) and each["kind"] != "Namespace"]

    @property
    def belongs_to_git(self) -> bool:
        """Argo CD and Flux are installed once."""
        return bool(self.desired and self.desired["git"] and self.stored.get("digest"))


def _unique(items: Iterable[Object]) -> list[Object]:
    return list({title(each): reference(each) for each in items}.values())


def _of_kind(items: Iterable[Object], *kinds: str) -> list[Object]:
    return [each for each in items if each["kind"] in kinds]


class Addons:
    """options are those of the module rke2_addons."""

    def __init__(self, kubectl: Kubectl, options: Mapping[str, Any]) -> None:
        self.kubectl, self.options = kubectl, options
        self.notes: list[str] = []

    def converge(self, dry: bool) -> dict[str, Any]:
        """Everything is looked at and downloaded before the first write."""
        desired = {each["name"]: each for each in self.options["addons"]}
        is_up = self.kubectl.problem() is None or not dry
        found = objects.listed(self.kubectl, "configmaps", "-n", "kube-system", "-l", LABEL) if is_up else []
        stored = {each["metadata"]["labels"][LABEL]: json.loads(each["data"]["addon"]) for each in found}
        # Those that go come first: their successors may want their place.
        names = [*(name for name in stored if name not in desired), *desired]
        works = [self._plan(Work(name, desired.get(name), stored.get(name, {}))) for name in names]
        due = [work for work in works if work.verb]
        if due and not dry and not any(node.ready and node.network for node in self.kubectl.nodes()):
            return {"addons": [], "refusals": [], "notes": ["add-ons wait for a network of pods; then run site again"]}
        for work in due if not dry else ():
            self._download(work)
        own = {title(each) for work in works for each in work.made}
        refusals = [each for work in due if is_up for each in self._refusals(work, own)]
        if refusals and not dry:
            raise Refused(f"No add-on was changed: {'. '.join(refusals)}")
        for work in works if not dry else ():
            with doing(f"{work.verb or 'look at'} {work.name}"):
                self._act(work)
        return {
            "changed": any(work.verb for work in works),
            "addons": [self._describe(work, dry) for work in works],
            "refusals": refusals,
            "notes": self.notes,
        }

    # --- looking

    def _tool(self, addon: Addon) -> gitops.Tool:
        return gitops.TOOLS[addon["name"]](self.kubectl, addon["namespace"], addon["git"])

    def _secrets(self, addon: Addon) -> list[Object]:
        return [{**each, "data": self.options["secrets"][each["metadata"]["name"]]} for each in addon["secrets"]]

    def _read(self, items: list[Object]) -> dict[str, Object]:
        found = objects.read(self.kubectl, objects.served(self.kubectl, items)) if items else []
        return {title(each): each for each in found}

    def _plan(self, work: Work) -> Work:
        addon = work.desired
        work.current = self._read(work.made)
        if addon is None:
            owner = next(map(objects.owner_of, work.shared), "")
            work.verb, work.text = "remove", f"left to {owner}, which keeps it now" if owner else "no longer declared"
            return work
        work.digest = hashlib.sha256(json.dumps([addon, self._secrets(addon)], sort_keys=True).encode()).hexdigest()
        differing = [
            title(each) for each in addon["settings"] if not objects.contains(work.current.get(title(each)), each)
        ]
        for each in self._secrets(addon):
            if title(each) not in work.current or dig(work.current[title(each)], "data") != each["data"]:
                differing.append(title(each))
        if not work.stored.get("digest"):
            work.verb, work.text = "install", addon["text"]
        elif work.belongs_to_git:
            reasons = ["its keys"] if differing or self._tool(addon).outdated() else []
            reasons += [f"follow {addon['git']['source']} anew"] if self.options["reset"] else []
            work.verb, work.text = "change" if reasons else "", ", ".join(reasons)
        elif work.stored["digest"] != work.digest:
            work.verb, work.text = "change", addon["text"]
        elif lost := [*differing, *(title(each) for each in work.made if title(each) not in work.current)]:
            work.verb, work.text = "change", f"put back {', '.join(dict.fromkeys(lost))}"
        return work

    def _download(self, work: Work) -> None:
        addon = work.desired
        if not addon or not addon["url"] or work.belongs_to_git:
            return
        with doing(f"download the manifest of {work.name}"), tempfile.TemporaryDirectory() as folder:
            file = Path(folder, "manifest.yaml")
            fetch.file(addon["url"], file, None)
            try:
                text = file.read_text(encoding="utf-8")
            except UnicodeDecodeError as error:
                raise SlipwayError(
                    f"{addon['url']} is not a text file",
                    way_out=f"Hint: set slipway_addon_urls.{work.name} to the URL of an uncompressed YAML manifest.",
                ) from error
            for old, new in addon["replace"].items():
                text = text.replace(old, new)
            file.write_text(text, encoding="utf-8")
            # Servers have no parser of YAML but kubectl's. It prints while it reads, so a pipe to it would block.
            parse = ("create", "--dry-run=client", "--validate=false", "-n", addon["namespace"], "-o", "json")
            parsed = objects.parse_stream(self.kubectl.call(*parse, "-f", str(file), verb=f"read {addon['url']}"))
        patches = {title(each): each for each in addon["patches"]}
        space = make("v1", "Namespace", addon["namespace"])
        # The classes are ours to name.
        items = {title(each): each for each in [space, *parsed] if each["kind"] != "StorageClass"}
        work.manifest = [objects.merge(each, patches.get(name, {})) for name, each in items.items()]
        if addon["git"]:
            work.manifest = list(map(self._tool(addon).adapt, work.manifest))

    def _refusals(self, work: Work, own: set[str]) -> list[str]:
        addon = work.desired
        if addon is None:
            return [] if work.shared else list(rules.volume_refusals(self.kubectl, work.name, work.made))
        if work.belongs_to_git:
            return []
        new = [each for each in [*work.manifest, *addon["settings"]] if title(each) not in own]
        there = self._read(new)
        work.current.update(there)
        found = []
        foreign = [name for name, each in there.items() if each["kind"] != "Namespace"]
        if foreign:
            found.append(
                f"{work.name} is in the cluster already, and not from here: {', '.join(foreign[:3])}. Remove that, or"
                f" leave {addon['variable']} out"
            )
        shared = work.shared
        if shared and not foreign and not addon["git"]:
            found.append(
                f"{objects.owner_of(shared[0])} keeps {title(shared[0])} as well, and two owners would undo each"
                f" other. Leave {addon['variable']} out, which hands {work.name} over as it is"
            )
        if addon["addresses"] and not found:
            found += rules.address_refusals(self.kubectl, addon, own)
        return found + list(rules.class_refusals(self.kubectl, addon, own))

    def _lacking(self, items: Iterable[Object]) -> dict[str, Object]:
        """Workloads that lack pods, by the words for it."""
        workloads = objects.read(self.kubectl, _of_kind(items, *WORKLOADS))
        down = sum(not node.ready for node in self.kubectl.nodes()) if _of_kind(workloads, "DaemonSet") else 0
        found = {objects.lacking_pods(each, down): each for each in workloads}
        return {words: each for words, each in found.items() if words}

    def _explain(self, lacking: Mapping[str, Object]) -> list[str]:
        reasons = ((words, objects.explain_workload(self.kubectl, each)) for words, each in lacking.items())
        return [f"{words} ({why})" if why else words for words, why in reasons]

    def _describe(self, work: Work, dry: bool) -> dict[str, Any]:
        addon, problems, repository = work.desired, [], ""
        if addon and (work.stored.get("digest") or not dry):
            problems = self._explain(self._lacking(work.made))
            if addon["git"]:
                tool = self._tool(addon)
                repository = tool.read_url()
                problems += tool.problems() if repository else []
                if not tool.is_as_declared():
                    words = f"the root object of {work.name} is not, or no longer, as slipway_gitops.source declares"
                    self.notes.append(f"{words}; `{gitops.RESET}` writes it anew")
        summary = addon["text"] if addon else ""
        return {
            "name": work.name,
            "verb": work.verb,
            "text": work.text,
            "summary": f"follows {repository or 'nothing of slipway_gitops'}" if work.belongs_to_git else summary,
            "repository": repository,
            "problems": problems,
        }

    # --- acting

    def _act(self, work: Work) -> None:
        addon = work.desired
        if addon is None:
            self._remove(work)
            return
        if work.belongs_to_git:
            self._keep_keys(work, addon)
        elif work.verb:
            self._install(work, addon)
        git = addon["git"]
        if git and git["target"] and not self.options["reset"] and self._tool(addon).read_url() == git["source"]:
            moved, words = self._tool(addon).move()
            if moved:
                work.verb, work.text = work.verb or "change", "; ".join(filter(None, (work.text, words)))
            else:
                self.notes.append(words)

    def _ledger(self, work: Work) -> Object:
        about = {"labels": {LABEL: work.name}}
        data = {"addon": json.dumps(work.stored)}
        return make("v1", "ConfigMap", f"slipway-addon-{work.name}", "kube-system", about, data=data)

    def _store(self, work: Work, **values: Any) -> None:
        work.stored = {**work.stored, **values}
        objects.apply(self.kubectl, [self._ledger(work)])

    def _patiently(self, clock: Clock, act: Callable[[], Any]) -> None:
        """Definitions and webhooks serve a little later than they are there."""
        while True:
            try:
                act()
            except KubeError as error:
                if "Invalid value" in error.words or "denied the request" in error.words or not clock.tick():
                    raise
            else:
                return

    def _install(self, work: Work, addon: Addon) -> None:
        clock = Clock(self.options["wait_timeout"], 1)
        roots = self._tool(addon).roots("") if addon["git"] else []
        everything = [*work.manifest, *self._secrets(addon), *addon["settings"], *roots]
        # A namespace that was there before is not ours to delete.
        before = {title(each) for each in _of_kind(work.current.values(), "Namespace")} - set(map(title, work.made))
        ours = _unique(each for each in everything if title(each) not in before)
        changing = {"digest": "changing"} if work.stored.get("digest") else {}
        self._store(work, objects=_unique([*work.made, *ours]), addresses=addon["addresses"], **changing)
        free = [each for each in work.manifest if not objects.owner_of(work.current.get(title(each), {}))]
        order = {"Namespace": 0, DEFINITION: 1, **dict.fromkeys(WORKLOADS, 3)}
        objects.apply(self.kubectl, sorted([*free, *self._secrets(addon)], key=lambda each: order.get(each["kind"], 2)))
        while lacking := self._lacking(work.manifest):
            if not clock.tick():
                raise SlipwayError(
                    f"after {clock.timeout:.0f} s, {'; '.join(self._explain(lacking))}",
                    way_out=f"See `kubectl -n {addon['namespace']} get pods`, and run this again.",
                )
        # The old ones go first: pools may not overlap, and a class can't be changed.
        wanted = {title(each): each for each in everything}
        old = [each for name, each in work.current.items() if name not in wanted or self._is_other(each, wanted[name])]
        self._patiently(clock, lambda: self._replace(old, addon["settings"]))
        if addon["git"]:
            self._patiently(clock, lambda: self._tool(addon).plant(Clock(min(120, clock.timeout), 1)))
        held = rules.service_addresses(self.kubectl) if addon["addresses"] else {}
        for address, service in held.items():
            if not in_ranges(address, addon["addresses"]):
                self.notes.append(f"{title(service)} loses {address}, which is not in slipway_services.addresses")
        self._store(work, objects=ours, digest=work.digest)

    @staticmethod
    def _is_other(current: Object, desired: Object) -> bool:
        return current["kind"] == "StorageClass" and not objects.contains(current, {**desired, "metadata": {}})

    def _replace(self, old: list[Object], settings: list[Object]) -> None:
        # A definition would take its users' objects along.
        objects.delete(self.kubectl, [each for each in old if each["kind"] not in (DEFINITION, "Namespace")])
        objects.apply(self.kubectl, settings)

    def _keep_keys(self, work: Work, addon: Addon) -> None:
        if not work.verb:
            return
        tool, secrets = self._tool(addon), self._secrets(addon)
        self._store(work, objects=_unique([*work.made, *secrets]))
        objects.apply(self.kubectl, secrets)
        for each in tool.outdated():
            objects.patch(self.kubectl, each, {"data": each["data"]})
        if self.options["reset"]:
            tool.plant(Clock(120, 1))
        used = [secret_name(tool.read_url()), *(each["metadata"]["name"] for each in secrets)]
        keys = [each for each in _of_kind(work.made, "Secret") if each["metadata"]["name"].startswith("slipway-git-")]
        objects.delete(self.kubectl, [each for each in keys if each["metadata"]["name"] not in used])

    def _remove(self, work: Work) -> None:
        """Controllers go first, so that none of them deletes applications when its objects go."""
        current = [each for each in work.current.values() if not work.shared and not objects.owner_of(each)]
        hooks = _of_kind(current, "ValidatingWebhookConfiguration", "MutatingWebhookConfiguration")
        objects.delete(self.kubectl, [*hooks, *_of_kind(current, *WORKLOADS)])
        definitions = _of_kind(current, DEFINITION)
        kinds = ",".join(each["metadata"]["name"] for each in definitions)
        for each in objects.listed(self.kubectl, kinds, "--all-namespaces") if kinds else ():
            if each["metadata"].get("finalizers"):
                objects.patch(self.kubectl, each, {"metadata": {"finalizers": None}})
        spaces = _of_kind(current, "Namespace")
        objects.delete(self.kubectl, [each for each in current if each not in [*definitions, *spaces]])
        objects.delete(self.kubectl, definitions)
        objects.delete(self.kubectl, [each for each in spaces if not self._is_inhabited(each["metadata"]["name"])])
        held = rules.service_addresses(self.kubectl) if current and work.stored.get("addresses") else {}
        for address, service in held.items():
            if in_ranges(address, work.stored["addresses"]):
                objects.patch(self.kubectl, service, {"status": {"loadBalancer": None}}, "--subresource=status")
                mark = {"metallb.io/ip-allocated-from-pool": None}
                objects.patch(self.kubectl, service, {"metadata": {"annotations": mark}})
                self.notes.append(f"{title(service)} has lost {address}")
        objects.delete(self.kubectl, [self._ledger(work)])

    def _is_inhabited(self, namespace: str) -> bool:
        kinds = "deployments,statefulsets,daemonsets,cronjobs,persistentvolumeclaims,secrets,configmaps"
        foreign = [
            title(each)
            for each in objects.listed(self.kubectl, kinds, "-n", namespace, "--show-managed-fields")
            if each["kind"] not in ("Secret", "ConfigMap")
            or any(writer["manager"].startswith(PEOPLE) for writer in dig(each, "metadata", "managedFields"))
        ]
        if foreign:
            self.notes.append(f"the namespace {namespace} stays, since it holds {', '.join(foreign)}")
        return bool(foreign)
