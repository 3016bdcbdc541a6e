"""A checksum of all data in an object, by which a step's change of its argument shows.

An object that is no container counts by its public attributes, since private ones hold caches and
connections. Inside an object of a plain class, others of such classes don't count: a client leads
to its pools and loggers, which change all the time.
"""

import dataclasses
import marshal
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import suppress
from datetime import date, time, timedelta
from decimal import Decimal
from enum import Enum, auto
from functools import cached_property, lru_cache, partial
from io import BytesIO, StringIO
from itertools import chain
from operator import methodcaller
from pathlib import PurePath
from types import MemberDescriptorType, ModuleType
from typing import Any, NamedTuple
from uuid import UUID
from zlib import crc32

from google.protobuf.message import Message
from pydantic import BaseModel

from gaia_grpc.client._typed.values._changes import SCALARS

TEXTS = date, Decimal, UUID, PurePath, Enum, str, int, float, bytes
"""Their text says all about them."""
_WHOLE: list[tuple[Any, Callable[[Any], Any]]] = [
    ((*TEXTS, time, timedelta), lambda value: f"{value!s:32}"),  # a time omits 0 microseconds
    (Message, methodcaller("SerializeToString", deterministic=True)),
    ((StringIO, BytesIO), lambda value: None if value.closed else value.getvalue()),
]


class Data(NamedTuple):
    checksum: int = 0
    size_bytes: int = 0
    """Unlike the checksum, it is the same for another time or id, so runs can compare growth."""


def data_of(value: Any) -> Data:
    """Returns zeros for a value that can't change, or can't be read."""
    if type(value) in SCALARS:
        return Data()
    try:
        try:  # `marshal` is much faster than a walk. Its version 2 depends on no object's identity.
            data = marshal.dumps(value, 2)
        except ValueError:
            data = marshal.dumps(_as_data(value, {}, in_object=False), 2)
    except Exception:  # an argument may be anything, and a thread may be changing it
        return Data()
    return Data(crc32(data), len(data))


def _as_data(value: Any, seen: dict[int, object], *, in_object: bool) -> Any:
    """Returns it in built-in types, or None. `seen` keeps its objects, so their ids stay unique."""
    kind: type = type(value)
    form, read = _form_of(kind)
    if form is _Form.WHOLE:
        return read(value)
    if id(value) in seen or (form is _Form.PLAIN and in_object):
        return None
    seen[id(value)] = value
    if type(value) is list and all(map(_has_only_fields, {*map(type, value)})):
        with suppress(ValueError):  # most long lists are rows of plain values
            return marshal.dumps([*map(vars, value)], 2)
    in_object |= form is _Form.PLAIN
    parts = [
        each if type(each) in SCALARS else _as_data(each, seen, in_object=in_object)
        for each in read(value)
    ]
    if form is _Form.PLAIN:  # a client may connect late
        pairs = zip(parts[::2], parts[1::2], strict=True)
        return [each for each in pairs if each[1] is not None] or None
    return sorted(parts, key=repr) if form is _Form.UNORDERED else parts


class _Form(Enum):
    WHOLE = auto()
    ORDERED = auto()
    UNORDERED = auto()
    PLAIN = auto()


@lru_cache(maxsize=1_024)
def _form_of(kind: type) -> tuple[_Form, Callable[[Any], Any]]:
    """Also returns the function that reads the parts of such a value."""
    for kinds, read in _WHOLE:
        if issubclass(kind, kinds):
            return _Form.WHOLE, read
    if issubclass(kind, dict | frozendict):
        return _Form.ORDERED, lambda value: chain.from_iterable(value.items())
    if issubclass(kind, list | tuple | deque | bytearray | set | frozenset):
        return _Form.UNORDERED if issubclass(kind, set | frozenset) else _Form.ORDERED, iter
    if issubclass(kind, BaseModel):
        names = list(kind.__pydantic_fields__)
        return _Form.ORDERED, lambda value: [*map(vars(value).get, names), value.model_extra]
    if dataclasses.is_dataclass(kind):
        names = [each.name for each in dataclasses.fields(kind) if not each.name.startswith("_")]
        return _Form.ORDERED, lambda value: [getattr(value, name, None) for name in names]
    members = _members_of(kind)
    slots = [name for name, each in members.items() if type(each) is MemberDescriptorType]
    # Python's and Django's cached properties have `func`, and SQLAlchemy's have `fget`.
    cached = {name for name, at in members.items() if hasattr(at, "func") or hasattr(at, "fget")}
    return _Form.PLAIN, partial(_public_attributes, slots, cached)


def _members_of(kind: type) -> dict[str, Any]:
    return {name: each for base in reversed(kind.__mro__) for name, each in vars(base).items()}


@lru_cache(maxsize=1_024)
def _has_only_fields(kind: type) -> bool:
    """Returns whether `vars` gives all public fields of such an object, and nothing else."""
    if any(isinstance(each, cached_property) for each in _members_of(kind).values()):
        return False
    if issubclass(kind, BaseModel):
        return kind.model_config.get("extra") != "allow"
    has_dict = dataclasses.is_dataclass(kind) and "__slots__" not in _members_of(kind)
    return has_dict and not any(each.name.startswith("_") for each in dataclasses.fields(kind))


def _public_attributes(slots: list[str], cached: set[str], value: Any) -> Iterator[Any]:
    """Yields each name and then its value. A class, a function or a mock has none."""
    if not (callable(value) or type(value) is ModuleType):
        in_slots = {name: getattr(value, name, None) for name in slots}
        for name, each in (in_slots | getattr(value, "__dict__", {})).items():
            if not (name.startswith("_") or name in cached):
                yield from (name, each)
