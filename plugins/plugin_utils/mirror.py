# SPDX-License-Identifier: GPL-3.0-or-later
"""What servers beside the cluster are told: the mirror about files, the boot server about addresses and packages."""

from __future__ import annotations

from ..module_utils._cluster.report import size_text
from ..module_utils._cluster.spec.mirror import mirror_content
from ..module_utils._cluster.spec.normal import normalise
from ..module_utils._cluster.spec.plan import plan_machines
from .finish import write_report
from .run import Refusal, Run

DECLARED = ("slipway_cluster", "slipway_network", "slipway_endpoint", "slipway_classes", "slipway_hosts")


def plan_mirror(run: Run) -> None:
    """Everything that the declared cluster downloads, and what its boot server installs."""
    server = next(iter(run.groups.get("control_server", [])), "localhost")
    profiles = run.host_variable(server, "pxe_server_profiles") or {}
    content = mirror_content(run.spec, run.state["version"], profiles)
    run.state["mirror"] = {**content, "folder": run.spec["mirror_dir"]}


def report_mirror(run: Run) -> None:
    run.close()
    folder, version = run.state["mirror"]["folder"], run.state["version"]
    copied = run.registered("artifact_mirror_result", run.groups.get("mirror") or ["localhost"])
    # The play continues as long as one mirror host is left.
    incomplete = [host for host, result in copied.items() if "size" not in result]
    if incomplete:
        raise Refusal(
            f"The mirror on {', '.join(incomplete)} is incomplete. Hint: fix the errors above, and run mirror again."
        )
    would = "would be" if run.is_check else "were"
    lines = [
        f"{folder} on {name} has what {run.cluster} needs for {version}: {size_text(each['size'])},"
        f" {len(each['fetched'])} files {would} fetched."
        for name, each in copied.items()
    ]
    lines.append("Next: set slipway_mirror to this host's URL, such as http://mirror.example.com:8080, and run site.")
    run.state["text"] = "\n".join(lines) + "\n"
    report = {"verb": "mirror", "cluster": run.cluster, "check_mode": run.is_check, "version": version}
    write_report(run, {**report, "folder": folder, "mirrors": copied})


def plan_boot_server(run: Run) -> None:
    """Addresses that a boot server must not give out, and where it gets packages."""
    declared = normalise({name: run.variable(name) for name in DECLARED})
    hosts = plan_machines(declared) if declared["cluster"] else []
    addresses = [declared["endpoint"]["vip"], *(host["address"] for host in hosts)]
    packages = normalise({"slipway_packages": run.variable("slipway_packages", {})})["packages"]
    run.state["boot_plan"] = {
        "addresses": [address for address in addresses if address],
        "archives": packages["apt"],
        "mirror": run.variable("slipway_mirror", "") or "",
    }
