"""All data in an object, by which a step's change of its argument shows.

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
from operator import methodcaller
from pathlib import PurePath
from types import MemberDescriptorType, ModuleType
from typing import Any
from uuid import UUID
from zlib import crc32

from google.protobuf.message import Message
from pydantic import BaseModel

from gaia_grpc.client._typed.values._changes import SCALARS

TEXTS = date, Decimal, UUID, PurePath, Enum, str, int, float, bytes
"""Their text says all about them."""
_WHOLE: list[tuple[Any, Callable[[Any], Any]]] = [
    ((*TEXTS, time, timedelta), str),
    (Message, methodcaller("SerializeToString", deterministic=True)),
    ((StringIO, BytesIO), lambda value: None if value.closed else value.getvalue()),
]


def data_of(value: Any) -> bytes:
    """Returns nothing for a value that can't change, or can't be read."""
    if type(value) in SCALARS:
        return b""
    try:
        try:  # `marshal` is much faster than a walk. Its version 2 depends on no object's identity.
            return marshal.dumps(value, 2)
        except ValueError:
            return marshal.dumps(_as_data(value, {}, in_object=False), 2)
    except Exception:  # an argument may be anything, and a thread may be changing it
        return b""


def checksum_of_places(old: bytes, new: bytes) -> int:
    """Says where the data differs. It ignores the values, which may have the time of a run."""
    before, after = (marshal.loads(each) if each else None for each in (old, new))
    return crc32(repr(sorted(_places(before, after, ""))).encode())


def _places(old: Any, new: Any, path: str) -> Iterator[str]:
    """A new item counts by its type and its container, since its key may be a new id."""
    if isinstance(old, list | tuple) and isinstance(new, list | tuple):
        old, new = dict(enumerate(old)), dict(enumerate(new))
    if isinstance(old, set) and isinstance(new, set):
        old, new = dict.fromkeys(old), dict.fromkeys(new)
    if isinstance(old, dict) and isinstance(new, dict):
        yield from (f"{path}+{type(new[key]).__name__}" for key in new if key not in old)
        yield from (f"{path}-" for key in old if key not in new)
        for key in old.keys() & new.keys():
            yield from _places(old[key], new[key], f"{path}/{key!a}")
    elif marshal.dumps(old, 2) != marshal.dumps(new, 2):
        yield path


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
            marshal.dumps(rows := [*map(vars, value)], 2)
            return rows
    in_object |= form is _Form.PLAIN

    def convert(part: Any) -> Any:
        return part if type(part) in SCALARS else _as_data(part, seen, in_object=in_object)

    if form is _Form.LIST:
        return [*map(convert, read(value))]
    if form is _Form.SET:
        return {repr(convert(each)) for each in value}
    parts = {
        key if type(key) in SCALARS else repr(convert(key)): convert(each)
        for key, each in read(value)
    }
    if form is _Form.PLAIN:  # a client may connect late
        return {name: each for name, each in parts.items() if each is not None} or None
    return parts


class _Form(Enum):
    WHOLE = auto()
    LIST = auto()
    SET = auto()
    KEYED = auto()
    PLAIN = auto()


@lru_cache(maxsize=1_024)
def _form_of(kind: type) -> tuple[_Form, Callable[[Any], Any]]:
    """Also returns the function that reads the parts of such a value."""
    for kinds, read in _WHOLE:
        if issubclass(kind, kinds):
            return _Form.WHOLE, read
    if issubclass(kind, dict | frozendict):
        return _Form.KEYED, methodcaller("items")
    if issubclass(kind, list | tuple | deque | bytearray | set | frozenset):
        return _Form.SET if issubclass(kind, set | frozenset) else _Form.LIST, iter
    if issubclass(kind, BaseModel):
        return _Form.KEYED, _fields_of_model
    if dataclasses.is_dataclass(kind):
        names = [each.name for each in dataclasses.fields(kind) if not each.name.startswith("_")]
        return _Form.KEYED, lambda value: [(name, getattr(value, name, None)) for name in names]
    members = _members_of(kind)
    slots = [name for name, each in members.items() if type(each) is MemberDescriptorType]
    # Python's and Django's cached properties have `func`, and SQLAlchemy's have `fget`.
    cached = {name for name, at in members.items() if hasattr(at, "func") or hasattr(at, "fget")}
    return _Form.PLAIN, partial(_public_attributes, slots, cached)


def _fields_of_model(model: BaseModel) -> Iterator[tuple[str, Any]]:
    yield from ((name, vars(model).get(name)) for name in model.__pydantic_fields__)
    yield from (model.model_extra or {}).items()


def _members_of(kind: type) -> dict[str, Any]:
    return {name: each for base in reversed(kind.__mro__) for name, each in vars(base).items()}


@lru_cache(maxsize=1_024)
def _has_only_fields(kind: type) -> bool:
    """Returns whether `vars` gives all public fields of such an object, and nothing else."""
    if any(isinstance(each, cached_property) for each in _members_of(kind).values()):
        return False
    if issubclass(kind, BaseModel):
        return kind.model_config.get("extra") != "allow"
    if not dataclasses.is_dataclass(kind) or "__slots__" in _members_of(kind):
        return False
    return not any(each.name.startswith("_") for each in dataclasses.fields(kind))


def _public_attributes(slots: list[str], cached: set[str], value: Any) -> Iterator[Any]:
    """Yields each with its name. A class, a function or a mock has none."""
    if not (callable(value) or type(value) is ModuleType):
        in_slots = {name: getattr(value, name, None) for name in slots}
        for name, each in (in_slots | getattr(value, "__dict__", {})).items():
            if not (name.startswith("_") or name in cached):
                yield name, each
