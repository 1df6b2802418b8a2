# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for --tags and --skip-tags: a playbook of this collection runs completely or not at all."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

# Playbooks for tags that users know from other installers. A tag that is the name of a playbook needs no entry.
PLAYBOOK_FOR_TAG = {"kubeconfig": "verify", "reset": "destroy", "uninstall": "destroy", "snapshot": "backup"}


@dataclass(frozen=True)
class TagSelection:
    """The effect of --tags and --skip-tags on the playbook that the user has started."""

    only: list[str]
    skipped: list[str]
    # Our tasks have no tags of their own. They inherit those of import_playbook, so all or none are selected.
    selects_import: bool
    # Some task of the whole playbook is selected, not counting tasks that are tagged `always`.
    selects_other_tasks: bool
    has_user_plays: bool
    play_tags: Collection[str]


def tag_error(selection: TagSelection, playbook: str, command: str, playbooks: Collection[str]) -> str:
    """Return why the tags cannot be honored, or an empty string if they can.

    `command` is the command line up to the playbook name, and `playbooks` has the names of all playbooks.
    """
    if not selection.selects_import:
        if selection.selects_other_tasks:
            return ""
        cause = "the given tags select none of its tasks"
    else:
        # These two would skip argument validation and handlers, which ansible-core tags `always`.
        refused = [tag for tag in selection.skipped if tag in ("always", "tagged")]
        if not selection.has_user_plays:
            refused += [tag for tag in selection.skipped if tag not in ("never", *refused, *selection.play_tags)]
        if not refused:
            return ""
        cause = f"--skip-tags {','.join(refused)} cannot be honored"
    wanted = [PLAYBOOK_FOR_TAG.get(tag, tag) for tag in selection.only]
    suggestion = next((name for name in wanted if name in playbooks), playbook)
    return (
        f"{playbook} has no tags because each phase depends on the previous ones, so {cause}. No changes were made.\n"
        f"Hint: run it without --tags and --skip-tags, or use the playbook for the part that you need: provision (VMs),"
        f" configure (hosts and add-ons), verify (health check and kubeconfig). For example:\n  {command}.{suggestion}"
    )
