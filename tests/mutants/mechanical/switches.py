"""The functions that rewritten code calls. Each gets the number of its mutant.

While its mutant is off, a switch leaves the code's behavior as it is, and only notes whether the
mutant would have made a difference at that place. While it is on, it notes that it was reached.
"""

from collections import defaultdict
from collections.abc import Callable
from contextvars import ContextVar

active: int | None = None
"""The one mutant that is on."""
_effective: defaultdict[int, int] = defaultdict(int)
found_siblings: set[int] = set()
"""The mutants whose sibling has existed at their place, with the same type."""
_is_probing = ContextVar("is_probing", default=False)
"""A sibling may be a property, whose own switches the test has not reached."""
_MISSING = object()


def keeps(number: int) -> bool:
    """Returns whether the original code runs.

    That counts as a difference until `condition` or `result` takes it back. So an expression that
    raises makes a difference too.
    """
    _note(number, 1)
    return number != active


def condition[T](number: int, value: T, forced: bool) -> T:
    """Passes on a value of which only the truth matters."""
    if bool(value) is forced:
        _note(number, -1)
    return value


def result[T](number: int, value: T, forced: bool) -> T:
    """Passes on the last operand of `and` or `or`, which may be any value: `name or "n1"`."""
    if value is forced:
        _note(number, -1)
    return value


def sibling[T](number: int, value: T, read: Callable[[], T]) -> T:
    """Passes on the value of a name; if on, that of its sibling, where there is one."""
    is_open = active is None and number not in _effective
    if not (is_open or number == active) or _is_probing.get():
        return value
    other = _probe(read)
    if type(other) is not type(value):
        return value
    found_siblings.add(number)
    if number == active or other != value:
        _note(number, 1)
    return other if number == active else value


def _probe(read: Callable[[], object]) -> object:
    token = _is_probing.set(True)
    try:
        return read()
    except Exception:  # no such name, or a property that can't be read in this state
        return _MISSING
    finally:
        _is_probing.reset(token)


def _note(number: int, change: int) -> None:
    if not _is_probing.get():
        _effective[number] += change


def take_effective() -> frozenset[int]:
    """Returns the mutants that made a difference since the last call, or would have."""
    counts = _effective.copy()
    _effective.clear()
    return frozenset(number for number, count in counts.items() if count > 0)
