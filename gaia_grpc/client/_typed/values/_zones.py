"""Stores the time zones in a step's value, whose JSON has only offsets."""

import dataclasses
from collections import defaultdict, deque
from collections.abc import Callable, Mapping
from datetime import datetime
from typing import Any
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from pydantic import BaseModel

from gaia_grpc.errors import UndecodableError

type Zones = dict[str, list[str]]
"""By a time's text, the zone of each of its occurrences, or "". Two zones may share an offset."""


def name_zones(copy: Any, names: Mapping[int, str]) -> Zones:
    """`names` has the zones that the times in this copy lack, by their `id`."""
    zones: Zones = defaultdict(list)

    def note(moment: datetime) -> datetime:
        zones[moment.isoformat()].append(names.get(id(moment), ""))
        return moment

    _replace_times(copy, note)
    return {text: each for text, each in zones.items() if any(each)}


def with_zones(copy: Any, zones: Zones) -> Any:
    """Gives the times in a new copy their zones. Raises `UndecodableError`."""
    names = {text: iter(each) for text, each in zones.items()}

    def restore(moment: datetime) -> datetime:
        name = next(names.get(moment.isoformat(), iter(())), "")
        return _in_zone(moment, name) if name else moment

    return _replace_times(copy, restore)


def _in_zone(moment: datetime, name: str) -> datetime:
    try:
        local = moment.replace(tzinfo=ZoneInfo(name))
    except ZoneInfoNotFoundError, ValueError:
        raise UndecodableError(f"this worker lacks the time zone {name}; install tzdata") from None
    # `astimezone` would move a time of the hour that clocks skip.
    return local if local.utcoffset() == moment.utcoffset() else moment.astimezone(local.tzinfo)


def _replace_times(value: Any, new: Callable[[datetime], datetime]) -> Any:
    if isinstance(value, datetime):
        return new(value)
    if isinstance(value, list | tuple | set | frozenset | deque):
        items = [_replace_times(each, new) for each in value]
        if any(item is not old for item, old in zip(items, value, strict=True)):
            return getattr(value, "_make", type(value))(items)  # a named tuple has `_make`
    elif isinstance(value, dict):
        pairs = _replace_times(list(value.items()), new)
        value.clear()
        value.update(dict(pairs))
    elif isinstance(value, BaseModel):
        _replace_times([vars(value), value.model_extra], new)
    elif dataclasses.is_dataclass(value):
        for name in (each.name for each in dataclasses.fields(value) if hasattr(value, each.name)):
            object.__setattr__(value, name, _replace_times(getattr(value, name), new))
    return value
