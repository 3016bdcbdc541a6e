"""The functions that rewritten code calls. Each gets the number of its mutant.

While its mutant is off, a switch leaves the code's behavior as it is. On or off, it adds its number
to `effective` whenever the mutant would make a difference at that place.
"""

from __future__ import annotations

from typing import TypeVar

T = TypeVar("T")

active: int | None = None
"""The one mutant that is on."""
effective: set[int] = set()


def condition(number: int, value: T, forced: bool) -> T | bool:
    """Replaces a value of which only the truth matters."""
    if bool(value) is forced:
        return value
    effective.add(number)
    return forced if number == active else value


def result(number: int, value: T, forced: bool) -> T | bool:
    """Replaces the last operand of `and` or `or`, which may be any value, as in `name or "n1"`."""
    if value is forced:
        return value
    effective.add(number)
    return forced if number == active else value


def keeps(number: int) -> bool:
    """Returns whether the original statement or function is used."""
    effective.add(number)
    return number != active
