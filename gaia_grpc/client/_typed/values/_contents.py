"""A checksum of all data in an object, by which a step's change of its argument shows.

An object that is no container counts by its public attributes, since private ones hold caches and
connections. Inside an object of a plain class, others of such classes don't count: a client leads
to its pools and loggers, which change all the time.
"""

import dataclasses
import marshal
from collections import deque
from collections.abc import Callable, Iterator
from datetime import date, time, timedelta
from decimal import Decimal
from enum import Enum, auto
from functools import lru_cache
from itertools import chain
from operator import methodcaller
from pathlib import PurePath
from types import ModuleType
from typing import Any
from uuid import UUID
from zlib import crc32

from google.protobuf.message import Message
from pydantic import BaseModel

from gaia_grpc.client._typed.values._changes import SCALARS

TEXTS = date, Decimal, UUID, PurePath, Enum, str, int, float, bytes
"""Their text says all about them."""


def data_checksum(value: Any) -> int:
    """Returns 0 for a value that can't change, or can't be read."""
    if type(value) in SCALARS:
        return 0
    try:
        try:  # `marshal` is much faster than a walk. Its version 2 depends on no object's identity.
            return crc32(marshal.dumps(value, 2))
        except ValueError:
            return crc32(marshal.dumps(_as_data(value, {}, in_object=False), 2))
    except Exception:  # an argument may be anything, and a thread may be changing it
        return 0


def _as_data(value: Any, seen: dict[int, object], *, in_object: bool) -> Any:
    """Returns it in built-in types, or None. `seen` keeps its objects, so their ids stay unique."""
    kind: type = type(value)
    form, read = _form_of(kind)
    if form is _Form.WHOLE:
        return read(value)
    if id(value) in seen or (form is _Form.PLAIN and in_object):
        return None
    seen[id(value)] = value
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
    if issubclass(kind, (*TEXTS, time, timedelta)):
        return _Form.WHOLE, str
    if issubclass(kind, Message):
        return _Form.WHOLE, methodcaller("SerializeToString", deterministic=True)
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
    return _Form.PLAIN, _public_attributes


def _public_attributes(value: Any) -> Iterator[Any]:
    """Yields each name and then its value. A class, a function or a mock has none."""
    if not (callable(value) or type(value) is ModuleType):
        for name, each in getattr(value, "__dict__", {}).items():
            if not name.startswith("_"):
                yield from (name, each)
