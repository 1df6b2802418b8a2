# SPDX-License-Identifier: GPL-3.0-or-later
"""PRIVATE. Names that the controller and the servers both give to git repositories (Python >= 3.8)."""

from __future__ import annotations

import hashlib


def secret_name(url: str) -> str:
    """The Secret with a repository's key. It goes by the URL, so it stays when a target is declared as the source."""
    return f"slipway-git-{hashlib.sha256(url.encode()).hexdigest()[:8]}"
