#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make the documentation's site in build/site: the guides as they are, and the reference of all plugins and roles.

The same Markdown is read in the repository and on the site: links to files that are pages here lead to these pages.
docs/README.md, the list of guides, is also the site's menu. Every warning is an error, dead links among them.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

TOP = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(TOP))

from tests.tools.links import absolute, replace_links  # noqa: E402

SOURCE = TOP / "build/site-source"
SITE = TOP / "build/site"
# Files outside of docs/ that are pages as well.
PAGES = {
    "README.md": "index.md",
    "docs/README.md": "guides.md",
    "tests/lab/README.md": "lab.md",
    "SECURITY.md": "security.md",
    "CHANGELOG.md": "changelog.md",
}
MENU_ENTRY = re.compile(r"^- \[(.+?)\]\((.+?)\)")


def pages() -> dict[str, str]:
    """Path in the repository -> page of the site."""
    guides = {f"docs/{path.name}": path.name for path in sorted((TOP / "docs").glob("*.md"))}
    return {**guides, **PAGES}


def site_link(path: str) -> str:
    """A file of the repository as a page or picture of the site; where there is none, in the repository."""
    if path == "plugins":
        return "reference/index.rst"
    return path.removeprefix("docs/") if path.startswith("docs/pictures/") else pages().get(path) or absolute(path)


def menu(guides: str) -> list[tuple[str, list[tuple[str, str]]]]:
    """The list of guides as the site's menu: [(caption, [(title, page)])]."""
    found: list[tuple[str, list[tuple[str, str]]]] = []
    for line in guides.splitlines():
        entry = MENU_ENTRY.match(line)
        if line.startswith("## "):
            found.append((line[3:], []))
        elif entry:
            found[-1][1].append((entry[1], str(Path(entry[2]).with_suffix(""))))
    return found


def contents(guides: str) -> str:
    """The same as Sphinx's tables of contents, by which it knows the order of the pages."""
    blocks = [
        "\n".join(["```{toctree}", ":hidden:", "", *(f"{title} <{page}>" for title, page in entries), "```"])
        for _caption, entries in menu(guides)
    ]
    return "\n\n".join(["", "```{toctree}\n:hidden:\n\nguides\n```", *blocks, ""])


def write_sources() -> None:
    """Only what has changed, since Sphinx reads again what is newer than its result."""
    (SOURCE / "reference").mkdir(parents=True, exist_ok=True)
    texts = {page: replace_links((TOP / path).read_text(), path, site_link) for path, page in pages().items()}
    # docs/README.md cannot link to this page, because the installed collection has no tests/ directory.
    texts["guides.md"] += "- [The lab](lab.md): what is real in the tests, and what is simulated\n"
    texts["index.md"] += contents(texts["guides.md"])
    for old in SOURCE.glob("*.md"):
        if old.name not in texts:
            old.unlink()
    for page, text in texts.items():
        target = SOURCE / page
        if not target.exists() or target.read_text() != text:
            target.write_text(text)
    shutil.copytree(TOP / "docs/pictures", SOURCE / "pictures", dirs_exist_ok=True)


def run(*command: str) -> None:
    environment = dict(
        os.environ,
        PATH=f"{Path(sys.executable).parent}:{os.environ['PATH']}",
        ANSIBLE_COLLECTIONS_PATH=str(TOP / "collections"),
        PYTHONPATH=str(Path(__file__).parent),  # for conf.py
    )
    subprocess.run(command, cwd=TOP, env=environment, check=True)


def main() -> int:
    write_sources()
    try:
        # Tables of options as HTML: Sphinx would take twice as long. antsibull-docs is going to drop that; leave
        # --use-html-blobs out then, and conf.py's option_address.
        run(
            *("antsibull-docs", "collection", "--use-current", "--squash-hierarchy", "--use-html-blobs"),
            *("--fail-on-error", "--cleanup", "everything", "--dest-dir", str(SOURCE / "reference"), "slipway.cluster"),
        )
        run(
            *("sphinx-build", "-q", "-W", "--keep-going", "-j", "2", "-d", str(SOURCE.with_name("site-doctrees"))),
            *("-c", str(Path(__file__).parent), str(SOURCE), str(SITE)),
        )
    except subprocess.CalledProcessError as error:
        return error.returncode
    print(f"summary: {len(list(SITE.rglob('*.html')))} pages in {SITE.relative_to(TOP)}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
