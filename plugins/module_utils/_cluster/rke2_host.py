# SPDX-License-Identifier: GPL-3.0-or-later
"""What the roles of RKE2 are told about a host: config.yaml, and the files beside it. Pure."""

from __future__ import annotations

import functools
import json
import re
from collections.abc import Mapping
from typing import Any

from .spec import rke2_files
from .spec.ingress_migration import migration_manifests
from .spec.rke2_charts import chart_values
from .spec.rke2_settings import rke2_machine_config

try:
    import yaml
except ImportError:  # no controller is without it; Ansible's tests of module_utils are
    yaml = None

# Each document of a text that begins with a brace, and the line before it.
_BRACE = re.compile(r"(\A|^---[ \t]*\n)(\s*\{.*?)(?=^---[ \t]*$|\Z)", re.MULTILINE | re.DOTALL)


@functools.cache
def _dumper() -> type:
    """Writes texts of several lines as such, so that a chart's values can be read on the server."""

    def represent(dumper: Any, value: str) -> Any:
        return dumper.represent_scalar("tag:yaml.org,2002:str", value, style="|" if "\n" in value else None)

    found = type("Dumper", (yaml.SafeDumper,), {})
    found.add_representer(str, represent)
    return found


def manifest(objects: Any) -> str:
    """One object or several as a file for kubectl; a text is one already."""
    if isinstance(objects, str):
        return _BRACE.sub(_not_for_json, objects.rstrip() + "\n")
    documents = objects if isinstance(objects, list) else [objects]
    return yaml.dump_all(documents, Dumper=_dumper(), sort_keys=False, width=1000)


def undisturbed(objects: Any) -> Any:
    """RKE2 before 1.36 writes values of its own into files with a HelmChart at each start, unless that says no."""
    if isinstance(objects, list):
        return [undisturbed(each) for each in objects]
    if not isinstance(objects, dict) or objects.get("kind") != "HelmChart":
        return objects
    metadata = objects.get("metadata") or {}
    annotations = {"rke2.cattle.io/inject-cluster-config": "false", **(metadata.get("annotations") or {})}
    return {**objects, "metadata": {**metadata, "annotations": annotations}}


def _not_for_json(document: re.Match[str]) -> str:
    """kubectl and RKE2 take what begins with a brace for JSON. YAML's flow style needs something else in front."""
    try:
        json.loads(document[2])
    except ValueError:
        return f"{document[1]}# YAML\n{document[2]}"
    return document[0]


def chart_config(name: str, values: Mapping[str, Any]) -> dict[str, Any]:
    """The object by which RKE2 takes other values for one of its own charts."""
    return {
        "apiVersion": "helm.cattle.io/v1",
        "kind": "HelmChartConfig",
        "metadata": {"name": name, "namespace": "kube-system"},
        "spec": {"valuesContent": manifest(values)},
    }


def rke2_settings(host: Mapping[str, Any], spec: Mapping[str, Any], role: str) -> dict[str, Any]:
    """What a planned host needs to become a server or an agent.

    Returns config (of config.yaml), node_ip, registries, environment, files (text by path), named_files (those that
    have to be there already), manifests (text by name), and the kernel modules that kube-proxy needs.
    """
    config = rke2_machine_config(host, spec, role)
    whole = {**host, "role": role, "rke2_config": config}
    files, named = rke2_files.files_for(whole, spec)
    rke2 = spec["kubernetes"]
    charts = {f"chart-{name}": manifest(chart_config(name, values)) for name, values in chart_values(spec).items()}
    declared = {**migration_manifests(spec), **rke2["manifests"]}
    own = {name: manifest(undisturbed(objects)) for name, objects in declared.items()}
    return {
        "config": config,
        "node_ip": rke2_files.node_ip(host, spec),
        "registries": rke2_files.registries(spec),
        "environment": rke2_files.environment(spec),
        "files": {path: text if isinstance(text, str) else manifest(text) for path, text in files.items()},
        "named_files": named,
        "manifests": {**charts, **own},
        "modules": rke2_files.modules(whole),
    }
