"""Draws a value of an annotation, such as the type of a provider's messages."""

import dataclasses
from collections.abc import Iterable, Mapping, Sequence
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from functools import cache
from types import NoneType
from typing import (
    Annotated,
    Any,
    Literal,
    NotRequired,
    Required,
    Union,
    get_args,
    get_origin,
    get_type_hints,
)

from pydantic import BaseModel

TEXTS = ("Why does ice float?", "a", "", "7", 'Ünï "çode" 🧊\n\t\\', '{"x": 1}', "null")
MAX_DEPTH = 7


class UndrawableError(Exception):
    """The annotation has a class such as a file, or its constructor refuses the drawn fields."""


@cache
def _hints(kind):
    return get_type_hints(kind, include_extras=True)


def draw_value(draw, hint, depth=0):
    origin, arguments = get_origin(hint), get_args(hint)
    if hasattr(hint, "__value__"):
        return draw_value(draw, hint.__value__, depth)
    if origin in (Annotated, Required, NotRequired):
        return draw_value(draw, arguments[0], depth)
    if origin is Literal:
        return draw.choice(arguments)
    if origin is Union:
        return _draw_member(draw, arguments, depth)
    count = draw.randrange(3) if depth < MAX_DEPTH else 0
    if origin in (list, Iterable, Sequence) or getattr(origin, "__name__", "") == "SequenceNotStr":
        return [draw_value(draw, arguments[0], depth + 1) for _ in range(count)]
    if origin in (dict, Mapping):
        return {f"key{at}": draw_value(draw, arguments[1], depth + 1) for at in range(count)}
    if hint in (object, Any):
        return draw.choice([draw.choice(TEXTS), 3, 0.5, None, {"b": [1, "2"], "a": True}])
    return _draw_object(draw, origin or hint, depth + 1)


def _draw_member(draw, members, depth):
    for each in draw.sample(members, len(members)):
        try:
            return draw_value(draw, each, depth)
        except UndrawableError:
            continue
    raise UndrawableError


def _draw_object(draw, kind, depth):
    scalars = {
        str: draw.choice(TEXTS),
        int: draw.randrange(1_000),
        float: draw.choice([0.25, 2.0]),
        bool: draw.random() < 0.5,
        bytes: draw.randbytes(4),
        NoneType: None,
        Decimal: Decimal("0.10"),
        datetime: datetime(2027, 1, 1, tzinfo=UTC) + timedelta(seconds=draw.randrange(10**6)),
    }
    if kind in scalars:
        return scalars[kind]
    fields = {
        name: draw_value(draw, hint, depth)
        for name, (hint, is_required) in _fields_of(kind).items()
        if is_required or (depth < MAX_DEPTH and draw.random() < 0.4)
    }
    if issubclass(kind, BaseModel):
        return kind.model_construct(**fields)  # as the providers' SDKs make their responses
    try:
        return kind(**fields)
    except Exception as error:
        raise UndrawableError from error


def _fields_of(kind):
    """Returns the annotation of each, and whether it is required."""
    if hasattr(kind, "__required_keys__"):
        return {
            name: (hint, kind.__total__ or get_origin(hint) is Required)
            for name, hint in _hints(kind).items()
        }
    if isinstance(kind, type) and issubclass(kind, BaseModel):
        if not kind.__pydantic_complete__:
            kind.model_rebuild()
        fields = kind.model_fields.items()
        return {at.alias or name: (at.annotation, at.is_required()) for name, at in fields}
    if dataclasses.is_dataclass(kind):
        return {
            each.name: (_hints(kind)[each.name], each.default is each.default_factory)
            for each in dataclasses.fields(kind)
            if each.init and not each.name.startswith("_")
        }
    raise UndrawableError
