"""Measures a state: the records of each section of a snapshot, and each container in memory."""

from array import array
from collections import Counter, deque
from types import MethodType

from gaia_grpc.node.snapshots.discarding import _attributes, _is_ours
from gaia_grpc.state.base.changes import ChangeLog

KEPT = (
    "Calendar.skips",  # the latest `MAX_SKIPS`
    "principal",
    "AccessTable.",
    "Principal.",
    "app_rate",
    "AppRates.",
)
"""These have no retention: an operator removes principals, and new apps replace the oldest."""


def section_sizes(machine):
    """Returns the number of records and their bytes, both by section."""
    records, size_bytes = Counter(), Counter()
    for part in machine.parts:
        found = list(part.freeze())
        part.thaw()
        records[part.name] += len(found)
        size_bytes[part.name] += sum(map(len, found))
    return records, size_bytes


def container_sizes(machine):
    """Returns the number of items by `Class.attribute`, with those of nested containers.

    Ring buffers are left out: they have a fixed size, which a small school takes years to fill.
    """
    sizes, seen, waiting = Counter(), set(), deque([("", machine)])
    while waiting:
        name, each = waiting.popleft()
        if id(each) in seen or isinstance(each, type | ChangeLog):
            continue
        if isinstance(each, MethodType):
            waiting.append((name, each.__self__))
        elif isinstance(each, array | bytearray):
            sizes[f"{name}[]"] += len(each)
        elif isinstance(each, dict | list | set | deque | tuple):
            seen.add(id(each))
            if not getattr(each, "maxlen", None):
                sizes[name] += len(each)
            items = each.values() if isinstance(each, dict) else each
            waiting.extend((name, item) for item in items)
        elif _is_ours(each):
            seen.add(id(each))
            kind = type(each).__name__
            waiting.extend((f"{kind}.{key}", value) for key, value in _attributes(each).items())
    return sizes


def measure(machine):
    """Returns all sizes by (unit, name)."""
    records, size_bytes = section_sizes(machine)
    records["gap"], records["timer"] = len(machine.calendar.gaps), len(machine._context.timers)
    items = container_sizes(machine)
    items["all"] = sum(size for name, size in items.items() if not name.startswith(KEPT))
    units = {"records": records, "bytes": size_bytes, "items": items}
    return Counter({(unit, name): units[unit][name] for unit in units for name in units[unit]})
