"""Frees the memory of a replaced state without blocking the loop.

The tables refer to each other, so only a full garbage collection would free them. That visits the
new state as well, and takes some tenths of a second with 100,000 tasks. Even without a collection,
freeing so many records at once takes as long. So this module empties the large containers in slices
of time. Then it cuts the references between the tables, which leaves nothing for the collector.
"""

import sys
import time
from collections import deque
from collections.abc import Iterable, Iterator
from enum import Enum
from types import MethodType

from gaia_grpc.state.machine import StateMachine

SLICE_NS = 1_000_000
_LARGE = 64
_STEP = 5
_PACKAGE = "gaia_grpc.state"
_COLLECTIONS = (dict, list, set, deque, tuple)

Container = dict[object, object] | list[object] | set[object] | deque[object]


def discard(machine: StateMachine) -> Iterator[None]:
    """Frees a state that nobody uses any more; yields after each slice of time."""
    machine.release_snapshot()  # a cancelled snapshot may still have to close its encoder
    shared, _ = _structure(_shared_roots(), sys.maxsize)
    parts, large = _structure([machine], _LARGE)
    until_ns = time.perf_counter_ns() + SLICE_NS
    for container in large:
        while container and id(container) not in shared:
            _drop_some(container)
            if time.perf_counter_ns() >= until_ns:
                yield
                until_ns = time.perf_counter_ns() + SLICE_NS
    for key, part in parts.items():
        if key not in shared and not isinstance(part, Enum) and _is_ours(part):
            _strip(part)


def _structure(roots: Iterable[object], limit: int) -> tuple[dict[int, object], list[Container]]:
    """Returns all objects reachable from `roots` by their `id`, and the containers above `limit`.

    It does not look into those containers.
    """
    seen: dict[int, object] = {}
    large: list[Container] = []
    waiting = list(roots)
    while waiting:
        each = waiting.pop()
        if id(each) in seen or isinstance(each, type):
            continue
        if isinstance(each, MethodType):
            seen[id(each)] = each
            waiting.append(each.__self__)
        elif isinstance(each, _COLLECTIONS):
            seen[id(each)] = each
            if len(each) <= limit:
                waiting.extend(each.values() if isinstance(each, dict) else each)
            elif not isinstance(each, tuple):
                large.append(each)
        elif _is_ours(each):
            seen[id(each)] = each
            waiting.extend(_attributes(each).values())
    return seen, large


def _shared_roots() -> list[object]:
    """Returns the values of modules and classes, which all states share.

    Many modules import the same class. A visit for each of them would block the loop for 0.1 s.
    """
    modules = [module for name, module in list(sys.modules.items()) if name.startswith(_PACKAGE)]
    values = {id(each): each for module in modules for each in vars(module).values()}.values()
    kinds = [each for each in values if isinstance(each, type)]
    return [*values, *(each for kind in kinds for each in vars(kind).values())]


def _is_ours(each: object) -> bool:
    return type(each).__module__.startswith(_PACKAGE)


def _attributes(each: object) -> dict[str, object]:
    found: dict[str, object] = dict(getattr(each, "__dict__", {}))
    for kind in type(each).__mro__:
        slots = getattr(kind, "__slots__", ())
        for name in (slots,) if isinstance(slots, str) else slots:
            if hasattr(each, name):
                found[name] = getattr(each, name)
    return found


def _drop_some(container: Container) -> None:
    for _ in range(min(_STEP, len(container))):
        if isinstance(container, dict):
            container.popitem()
        else:
            container.pop()


def _strip(part: object) -> None:
    for name in _attributes(part):
        try:
            delattr(part, name)
        except AttributeError:
            return  # it is frozen, and so in no reference cycle
