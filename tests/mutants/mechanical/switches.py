"""The functions that rewritten code calls. Each gets the number of its mutant.

While its mutant is off, a switch leaves the code's behavior as it is, and only notes whether the
mutant would have made a difference at that place. While it is on, it notes that it was reached.
"""

from __future__ import annotations

from collections import defaultdict
from typing import TypeVar

T = TypeVar("T")

active: int | None = None
"""The one mutant that is on."""
_effective: defaultdict[int, int] = defaultdict(int)


def keeps(number: int) -> bool:
    """Returns whether the original code runs.

    That counts as a difference until `condition` or `result` takes it back. So an expression that
    raises makes a difference too.
    """
    _effective[number] += 1
    return number != active


def condition(number: int, value: T, forced: bool) -> T:
    """Passes on a value of which only the truth matters."""
    if bool(value) is forced:
        _effective[number] -= 1
    return value


def result(number: int, value: T, forced: bool) -> T:
    """Passes on the last operand of `and` or `or`, which may be any value: `name or "n1"`."""
    if value is forced:
        _effective[number] -= 1
    return value


def take_effective() -> frozenset[int]:
    """Returns the mutants that made a difference since the last call, or would have."""
    counts = _effective.copy()
    _effective.clear()
    return frozenset(number for number, count in counts.items() if count > 0)
