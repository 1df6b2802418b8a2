# SPDX-License-Identifier: GPL-3.0-or-later
"""Small, pure helpers for the values that users write: plain types, booleans as text, natural order, near misses."""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterable, Mapping, Set
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from .errors import SlipwayError

Problem = dict

_DIGITS = re.compile(r"(\d+)")


class SpecError(SlipwayError, ValueError):
    """A specification that can't be planned; spec_errors says what is wrong with it."""


def problem(path: str, what: str, fix: str) -> Problem:
    return {"path": path, "problem": what, "fix": fix}


def errors_text(errors: Iterable[Problem], title: str = "") -> str:
    """Errors for people, as a numbered list: variable: problem -> the way out."""
    found = [plain(each) for each in errors]
    if not found:
        return ""
    things = "thing has" if len(found) == 1 else "things have"
    head = title or f"{len(found)} {things} to be put right; nothing was changed."
    lines = [f"{i}. {each['path']}: {each['problem']}\n   -> {each['fix']}" for i, each in enumerate(found, 1)]
    return "\n".join([head, *lines])


def plain(value: Any) -> Any:
    """A copy in plain Python types: Ansible hands over tagged subclasses, vaulted strings and lazy containers."""
    if value is None or isinstance(value, bool):
        return value
    if isinstance(value, str):
        return str.__str__(value)  # those of ansible-core before 2.19 give themselves back when they are asked
    if isinstance(value, int):
        return int(value)
    if isinstance(value, float):
        return float(value)
    if isinstance(value, Mapping):
        return {plain(key): plain(item) for key, item in value.items()}
    if isinstance(value, (list, tuple, Set)):
        return [plain(item) for item in value]
    # Vaulted strings of ansible-core before 2.19, dates that YAML recognised, and the like.
    return str(value)


def as_bool(value: Any) -> bool | None:
    """The boolean a user meant, None when it is none: extra vars and AWX surveys hand over "false" as text."""
    try:
        return boolean(value)
    except TypeError:
        return None


def as_int(value: Any) -> int | None:
    """The whole number a user meant, None when it is none."""
    if isinstance(value, bool):
        return None
    if isinstance(value, int):
        return value
    if isinstance(value, float) and value.is_integer():
        return int(value)
    if isinstance(value, str) and re.fullmatch(r"[+-]?\d{1,18}", value.strip()):
        return int(value)
    return None


def natural_key(text: str) -> tuple[Any, ...]:
    """Sort key that puts node10 after node2."""
    parts = _DIGITS.split(str(text))
    # The text itself comes last, so that names which differ in leading zeros only still have one order.
    return tuple((0, int(part), "") if part.isdigit() else (1, 0, part) for part in parts if part) + (
        (2, 0, str(text)),
    )


def natural_sort(names: Iterable[str]) -> list[str]:
    return sorted(names, key=natural_key)


def names_in(values: Iterable[Any]) -> list[str]:
    """Each name once, those in maps by PVE node too."""
    names = (name for each in values for name in (each.values() if isinstance(each, Mapping) else [each]))
    return list(dict.fromkeys(name for name in names if name))


def grouped(pairs: Iterable[tuple[Any, Any]]) -> dict[Any, list]:
    """The second of each pair, listed by the first."""
    found: dict[Any, list] = {}
    for key, item in pairs:
        found.setdefault(key, []).append(item)
    return found


def nearest(word: str, known: Iterable[str]) -> str | None:
    """The known word that was probably meant."""
    names = sorted(known)
    folded = {name.lower().replace("-", "_"): name for name in reversed(names)}
    word = str(word)
    starts = [
        name for name in names if len(name) >= 2 and (word.startswith(name) or name.startswith(word) and len(word) >= 3)
    ]
    if len(starts) == 1:
        return starts[0]
    found = difflib.get_close_matches(word.lower().replace("-", "_"), list(folded), n=1, cutoff=0.6)
    return folded[found[0]] if found else None


def choose_from(word: str, known: Iterable[str], thing: str = "", ordered: bool = False) -> str:
    """The fix for an unknown word: the near miss, or the list of what there is."""
    names = list(known)
    guess = nearest(word, names)
    if guess:
        return f"did you mean {guess}?"
    if not names:
        return "there is no {} to choose from".format(thing or "name")
    return "use one of: {}".format(", ".join(names if ordered else natural_sort(names)))
