# SPDX-License-Identifier: GPL-3.0-or-later
"""The end of a run: the verb's last word on the cluster's record, the run lock given back, and the report."""

from __future__ import annotations

import yaml

from ..module_utils._cluster.hosts import inventory_document
from ..module_utils._cluster.inventory import forgetting
from .begin import look_again
from .finish import report_run, write_private_file
from .mirror import report_mirror
from .run import Run
from .status import show_plan, show_status


def end(run: Run) -> None:
    verb = run.state["verb"]
    if verb == "provision":
        _write_inventory(run)
    elif verb == "restore":
        run.keep(restoring=None, **forgetting(run.state["record"], run.spec["restore_without"]))
    elif verb == "destroy":
        _delete_record(run)
    REPORTS.get(verb, report_run)(run)


def _delete_record(run: Run) -> None:
    """Last: as long as the record is there, a killed run can be told from no cluster at all, and nobody else begins."""
    run.store.delete()
    run.state["nonce"] = "" if not run.is_check else run.state["nonce"]


def _write_inventory(run: Run) -> None:
    """Write down what configure needs where the Proxmox API can't be reached."""
    name = run.spec["inventory_file"]
    if not name:
        return
    look_again(run)
    text = "# Written by slipway.cluster.provision; configure reads it.\n"
    text += yaml.safe_dump(inventory_document(run.state, run.spec), sort_keys=False)
    write_private_file(run, name, text)


REPORTS = {"mirror": report_mirror, "plan": show_plan, "status": show_status}
