# SPDX-License-Identifier: GPL-3.0-or-later
"""The root of all errors that a user may see, refusals by our own rules, and a name for the action that failed."""

from __future__ import annotations

import contextlib
import sys
import typing as t


class SlipwayError(Exception):
    """Base of all errors that a user may see. `words` is what was said, `way_out` what to do next.

    `told` are entries that the structured error of a module's result has besides the usual ones.
    """

    kind = "error"
    way_out = ""

    def __init__(self, words: str, *, way_out: str | None = None, action: str | None = None, **told: t.Any) -> None:
        super().__init__(words)
        self.words = words.strip()
        self.action = action
        self.told = {name: value for name, value in told.items() if value not in (None, {})}
        if way_out is not None:
            self.way_out = way_out

    @property
    def reason(self) -> str:
        """What went wrong, for the middle of another sentence."""
        return f"Unable to {self.action}: {self.words}" if self.action else self.words

    def __str__(self) -> str:
        # After lines of a log a full stop would belong to them.
        whole = self.reason.endswith((".", "!", "?")) or ("\n" in self.reason and not self.way_out)
        return f"{self.reason}{'' if whole else '.'} {self.way_out}".strip()

    def details(self) -> dict[str, t.Any]:
        """The structured `error` of a module's result."""
        found = {"kind": self.kind, "words": self.words, "action": self.action, "way_out": self.way_out}
        return {**{key: value for key, value in found.items() if value}, **self.told}


class Refused(SlipwayError):
    """We refuse by our own rules (ownership, shrinking a disk, contradictory options)."""

    kind = "refused"


def missing_libraries(*names: str) -> Refused:
    """Return the error for Python libraries that cannot be imported, with the command that installs them."""
    subject = f"library {names[0]} is" if len(names) == 1 else f"libraries {' and '.join(names)} are"
    return Refused(f"the Python {subject} missing", way_out=f"Run: {sys.executable} -m pip install {' '.join(names)}")


def system_words(error: OSError) -> str:
    return f"{error.filename}: {error.strerror}" if error.filename and error.strerror else str(error)


@contextlib.contextmanager
def doing(action: str, way_out: str | None = None) -> t.Iterator[None]:
    """Name what was being done: the innermost name stays. Errors of the operating system become ours."""
    try:
        yield
    except OSError as exc:
        raise SlipwayError(system_words(exc), action=action, way_out=way_out) from exc
    except SlipwayError as exc:
        if exc.action is None:
            exc.action = action
            if way_out:
                exc.way_out = f"{way_out} {exc.way_out}".strip()
        raise
