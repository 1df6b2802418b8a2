# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs that are about the pool, and about no cluster."""

from __future__ import annotations

from ..module_utils._cluster.spec.normal import normalise
from ..module_utils._cluster.spec.pool import pool_errors
from ..module_utils._cluster.spec.schema import VARIABLES
from ..module_utils._cluster.spec.shape import field_errors
from ..module_utils._common.values import choose_from, errors_text, problem
from .run import Run, refuse

READ = ("slipway_pool", "slipway_target_hosts", "slipway_confirm", "slipway_force")


def check_pool(run: Run, releases: bool) -> None:
    """Check its variables and the request; release and force are then what pxe_pool takes."""
    given = {name: run.variable(name) for name in READ}
    spec = normalise(given)
    errors = [*(each for name in READ for each in field_errors(VARIABLES[name], given[name], name)), *pool_errors(spec)]
    names = spec["target_hosts"] if releases else []
    if not spec["pool"]:
        errors.append(problem("slipway_pool", "it is missing", "declare its machines; docs/bare_metal.md shows how"))
    elif releases and not names:
        errors.append(problem("slipway_target_hosts", "it is missing", f"name some of {', '.join(spec['pool'])}"))
    for name in (name for name in names if name not in spec["pool"]):
        errors.append(problem("slipway_target_hosts", f"the pool has no {name}", choose_from(name, spec["pool"])))
    refuse(errors_text(errors))
    if names and sorted(names) != sorted(spec["confirm"]):
        listed = ",".join(names)
        refuse(f"Releasing {listed} overwrites all disks there. Say so with -e slipway_confirm={listed}.")
    run.state.update(release=names, force=spec["force"])
