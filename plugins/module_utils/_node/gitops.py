# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. The root object of Argo CD or Flux, and the repository that it follows (Python >= 3.8).

The tool itself is asked for a repository's commit: it alone reaches one inside the cluster, and it tries the key.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .._common.errors import SlipwayError
from .._common.git import secret_name
from . import objects
from .kubectl import Kubectl
from .member import Clock
from .objects import Object, condition, dig, make

ROOT, QUESTION = "slipway", "slipway-question"
ARGO_API = "argoproj.io/v1alpha1"
IN_CLUSTER = "https://kubernetes.default.svc"
RESET = "site -e slipway_gitops_reset=true -e slipway_confirm=CLUSTER"


class Tool:
    """What both tools have in common; wish has source, target, branch, path and known_hosts."""

    def __init__(self, kubectl: Kubectl, namespace: str, wish: Mapping[str, Any]) -> None:
        self.kubectl, self.namespace, self.wish = kubectl, namespace, wish

    def roots(self, url: str) -> list[Object]:
        """The objects that make the tool follow a repository; the first one has its URL."""
        raise NotImplementedError

    def url_of(self, root: Object) -> str:
        raise NotImplementedError

    def place_of(self, root: Object) -> Any:
        """All that a root says of branch and path."""
        raise NotImplementedError

    def with_url(self, root: Object, url: str) -> Object:
        """A merge patch that leads the root to another repository, and leaves the rest as it is."""
        raise NotImplementedError

    def question(self, url: str) -> Object:
        """An object that makes the tool fetch a repository and apply nothing."""
        raise NotImplementedError

    def answer(self, item: Object) -> tuple[str, str]:
        """(outcome, error) of a root or question; for a question the outcome is the commit. Both empty: not yet."""
        raise NotImplementedError

    def adapt(self, item: Object) -> Object:
        """An object of the tool's own manifest, as the wish needs it."""
        return item

    def outdated(self) -> list[Object]:
        """The tool's objects that lack something of the wish, as they should be."""
        return []

    def read_roots(self) -> list[Object]:
        return objects.read(self.kubectl, objects.served(self.kubectl, self.roots("")))

    def read_url(self) -> str:
        """The repository in use; empty without a root."""
        return next((self.url_of(each) for each in self.read_roots() if each["kind"] == self.roots("")[0]["kind"]), "")

    def is_as_declared(self) -> bool:
        """Whether the root follows the source or the target, at the declared branch and path."""
        url, current = self.read_url(), self.read_roots()
        places = [list(map(self.place_of, roots)) for roots in (current, self.roots(url))]
        return url in (self.wish["source"], self.wish["target"]) and places[0] == places[1]

    def await_answer(self, item: Object, clock: Clock, patient: bool = False) -> tuple[str, str]:
        """With `patient` an error counts only at the deadline: a tool that has just started makes some."""
        while True:
            outcome, error = self.answer(next(iter(objects.read(self.kubectl, [item])), {}))
            if outcome or (error and not patient):
                return outcome, error
            if not clock.tick():
                return "", error or f"no answer in {clock.timeout:.0f} s"

    def fetch_commit(self, url: str) -> tuple[str, str]:
        question = self.question(url)
        objects.delete(self.kubectl, [question])  # of a killed run
        objects.apply(self.kubectl, [question])
        try:
            return self.await_answer(question, Clock(90, 0.5))
        finally:
            objects.delete(self.kubectl, [question])

    def plant(self, clock: Clock) -> None:
        """Write the root for the source, and wait until the tool has fetched that."""
        roots = self.roots(self.wish["source"])
        objects.apply(self.kubectl, roots)
        error = self.await_answer(roots[0], clock, patient=True)[1]
        if error:
            raise SlipwayError(
                f"The cluster can't use {self.wish['source']}: {error}",
                way_out="See that pods reach it, correct slipway_gitops, and run this again.",
            )

    def move(self) -> tuple[bool, str]:
        """Follow the target once it has the source's commit: (whether it has moved, in words)."""
        source, target, branch = (self.wish[key] for key in ("source", "target", "branch"))
        stays = f"git stays with {source}"
        root = self.read_roots()[0]
        if objects.owner_of(root):
            return False, f"{stays}: git itself defines {objects.title(root)}, so write {target} there"
        if not self.is_as_declared():
            return False, f"{stays}: its root object has another branch or path than those that would be compared"
        inner, error = self.fetch_commit(target)
        if error:
            return False, f"{stays} until {target} answers: {error}"
        outer, error = self.fetch_commit(source)
        if error:
            return False, f"{stays}, which can't be compared with {target}: {error}"
        if inner != outer:
            return False, f"{stays}: its {branch} is at {outer[:10]}, that of {target} at {inner[:10]}; push to both"
        objects.patch(self.kubectl, root, self.with_url(root, target))
        return True, f"follows {target} now, which has {inner[:10]} as well"

    def problems(self) -> list[str]:
        errors = ((each, self.answer(each)[1]) for each in self.read_roots())
        return [f"{objects.title(each)}: {error}" for each, error in errors if error]


class Flux(Tool):
    def _repository(self, name: str, url: str) -> Object:
        spec = {"interval": "1m", "ref": {"branch": self.wish["branch"]}, **self.with_url({}, url)["spec"]}
        return make("source.toolkit.fluxcd.io/v1", "GitRepository", name, self.namespace, spec=spec)

    def roots(self, url: str) -> list[Object]:
        spec = {
            "sourceRef": {"kind": "GitRepository", "name": ROOT},
            "path": f"./{self.wish['path']}",
            "interval": "10m",
            "retryInterval": "30s",
            "prune": True,
            "deletionPolicy": "Orphan",
        }
        applier = make("kustomize.toolkit.fluxcd.io/v1", "Kustomization", ROOT, self.namespace, spec=spec)
        return [self._repository(ROOT, url), applier]

    def url_of(self, root: Object) -> str:
        return root["spec"]["url"]

    def place_of(self, root: Object) -> Any:
        return root["spec"].get("ref"), root["spec"].get("path")

    def with_url(self, root: Object, url: str) -> Object:
        return {"spec": {"url": url, "secretRef": {"name": secret_name(url)}}}

    def question(self, url: str) -> Object:
        return self._repository(QUESTION, url)

    def answer(self, item: Object) -> tuple[str, str]:
        ready = condition(item, "Ready")
        if ready.get("observedGeneration") != dig(item, "metadata", "generation") or ready["status"] == "Unknown":
            return "", ""
        if ready["status"] == "False":
            return "", " ".join(ready["message"].split())
        return str(dig(item, "status", "artifact", "revision") or "ready").rpartition(":")[2], ""


class Argo(Tool):
    HOSTS = "argocd-ssh-known-hosts-cm"

    def _application(self, url: str, path: str, namespace: str) -> Object:
        return {
            "project": "default",
            "source": {"repoURL": url, "targetRevision": self.wish["branch"], "path": path},
            "destination": {"server": IN_CLUSTER, "namespace": namespace},
        }

    def roots(self, url: str) -> list[Object]:
        folders = [{"path": f"{self.wish['path']}/*".lstrip("/")}]
        name = "{{.path.basenameNormalized}}"
        policy = {
            "automated": {"prune": True, "selfHeal": True},
            # One folder may need the definitions of another.
            "retry": {"limit": 10, "backoff": {"duration": "10s", "factor": 2, "maxDuration": "5m"}},
            "syncOptions": ["CreateNamespace=true", "ServerSideApply=true"],
        }
        application = {**self._application(url, "{{.path.path}}", name), "syncPolicy": policy}
        spec = {
            "goTemplate": True,
            "generators": [{"git": {"repoURL": url, "revision": self.wish["branch"], "directories": folders}}],
            "template": {"metadata": {"name": name}, "spec": application},
            # A folder that is missing in a stale repository takes no application's data with it.
            "syncPolicy": {"preserveResourcesOnDeletion": True},
        }
        return [make(ARGO_API, "ApplicationSet", ROOT, self.namespace, spec=spec)]

    def url_of(self, root: Object) -> str:
        return dig(root, "spec", "template", "spec", "source").get("repoURL", "")

    def place_of(self, root: Object) -> Any:
        git = dig(next(iter(root["spec"]["generators"]), {}), "git")
        branch = dig(root, "spec", "template", "spec", "source", "targetRevision")
        return branch, git.get("revision"), git.get("directories")

    def with_url(self, root: Object, url: str) -> Object:
        old = {"git": {"repoURL": self.url_of(root)}}
        generators = [
            objects.merge(each, {"git": {"repoURL": url}}) if objects.contains(each, old) else each
            for each in root["spec"]["generators"]
        ]
        return {"spec": {"generators": generators, "template": {"spec": {"source": {"repoURL": url}}}}}

    def question(self, url: str) -> Object:
        spec = self._application(url, ".", self.namespace)
        spec["source"]["directory"] = {"exclude": "*"}
        fresh = {"annotations": {"argocd.argoproj.io/refresh": "hard"}}
        return make(ARGO_API, "Application", QUESTION, self.namespace, fresh, spec=spec)

    def answer(self, item: Object) -> tuple[str, str]:
        for each in dig(item, "status", "conditions"):
            if each["type"].endswith("Error") or (each["type"], each.get("status")) == ("ErrorOccurred", "True"):
                return "", " ".join(each["message"].split())
        if item.get("kind") == "ApplicationSet":
            return ("ready" if condition(item, "ResourcesUpToDate").get("status") == "True" else ""), ""
        sync = dig(item, "status", "sync")
        return (sync.get("revision", "") if sync.get("status") in ("Synced", "OutOfSync") else ""), ""

    def adapt(self, item: Object) -> Object:
        if (item["kind"], item["metadata"]["name"]) != ("ConfigMap", self.HOSTS):
            return item
        have = dig(item, "data").get("ssh_known_hosts", "").splitlines()
        new = [line for line in self.wish["known_hosts"].splitlines() if line.strip() and line not in have]
        return objects.merge(item, {"data": {"ssh_known_hosts": "\n".join([*have, *new, ""])}}) if new else item

    def outdated(self) -> list[Object]:
        found = objects.read(self.kubectl, [make("v1", "ConfigMap", self.HOSTS, self.namespace)])
        return [self.adapt(each) for each in found if self.adapt(each) != each and not objects.owner_of(each)]

    def problems(self) -> list[str]:
        found = super().problems()
        for each in objects.listed(self.kubectl, "applications.argoproj.io", "-n", self.namespace):
            failed = dig(each, "status", "operationState")
            error = self.answer(each)[1] or (
                failed.get("message") if failed.get("phase") in ("Failed", "Error") else ""
            )
            if error and each["metadata"]["name"] != QUESTION:
                found.append(f"{objects.title(each)}: {error}")
        return found


TOOLS = {"flux": Flux, "argocd": Argo}
