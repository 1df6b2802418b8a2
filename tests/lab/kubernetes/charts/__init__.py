# SPDX-License-Identifier: GPL-3.0-or-later
"""Charts of the lab's own, where the real ones can't be had, and how a chart becomes an archive."""

from __future__ import annotations

import gzip
import io
import re
import tarfile
from pathlib import Path

HERE = Path(__file__).parent


def archive(chart: Path) -> bytes:
    """What `helm package` makes of a folder, always the same bytes."""
    out, listing = io.BytesIO(), chart / ".helmignore"
    ignored = re.findall(r"^([^#\s]\S*?)/?$", listing.read_text(), re.M) if listing.exists() else []
    with tarfile.open(fileobj=out, mode="w", format=tarfile.USTAR_FORMAT) as tar:
        for path in sorted(each for each in chart.rglob("*") if each.is_file()):
            inside = path.relative_to(chart)
            if any(each.match(pattern) for each in (inside, *inside.parents[:-1]) for pattern in ignored):
                continue
            info = tarfile.TarInfo(str(path.relative_to(chart.parent)))
            info.size = path.stat().st_size
            tar.addfile(info, io.BytesIO(path.read_bytes()))
    return gzip.compress(out.getvalue(), mtime=0)
