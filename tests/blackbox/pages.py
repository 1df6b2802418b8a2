# SPDX-License-Identifier: GPL-3.0-or-later
"""Extract code blocks from the project's Markdown pages."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from markdown_it import MarkdownIt

TOP = Path(__file__).resolve().parents[2]
# A block in any other language, or without one, counts as commands.
NOT_COMMANDS = ("yaml", "diff", "text")


@dataclass(frozen=True)
class Block:
    """A code block, with the nearest heading above it. `language` is empty for an indented block."""

    heading: str
    language: str
    text: str

    @property
    def commands(self) -> list[str]:
        """The shell commands of the block: one per line, except that a trailing backslash continues a command."""
        if self.language in NOT_COMMANDS:
            return []
        commands = []
        pending = ""
        for line in self.text.splitlines():
            pending += line
            if line.endswith("\\"):
                pending += "\n"
                continue
            if pending.strip() and not pending.lstrip().startswith("#"):
                commands.append(pending)
            pending = ""
        return commands


class Page:
    """The code blocks of a Markdown file. `path` is relative to the repository, or absolute."""

    def __init__(self, path: str | Path) -> None:
        self.path = path
        self.blocks: list[Block] = []
        heading = ""
        tokens = MarkdownIt().enable("table").parse((TOP / path).read_text())
        for index, token in enumerate(tokens):
            if token.type == "heading_open":
                heading = tokens[index + 1].content
            elif token.type in ("fence", "code_block"):
                self.blocks.append(Block(heading, token.info.strip(), token.content))

    def block(self, heading: str, language: str = "sh", index: int = 0) -> Block:
        """Return a block that is directly under a heading, not under one of its subheadings.

        `index` counts the blocks of that language from 0. Raises LookupError if there is no such block.
        """
        blocks = [block for block in self.blocks if (block.heading, block.language) == (heading, language)]
        if index >= len(blocks):
            raise LookupError(
                f"{self.path} has {len(blocks)} {language} blocks under {heading!r}; expected {index + 1}.\n"
                "Hint: after changing the page, update tests/blackbox/guides.py."
            )
        return blocks[index]


README = Page("README.md")
FIRST_CLUSTER = Page("docs/first_cluster.md")
EXISTING_HOSTS = Page("docs/existing_machines.md")
