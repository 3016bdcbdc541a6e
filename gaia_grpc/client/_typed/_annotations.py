"""Reads type annotations."""

from __future__ import annotations

import inspect
from functools import partial
from itertools import permutations
from types import SimpleNamespace, UnionType
from typing import Annotated, Any, Literal, Union, get_args, get_origin, get_type_hints

from pydantic import BaseModel

from gaia_grpc.client._typed._classes import without_parameters


def annotation_of(function: Any, name: str) -> Any:
    """Resolves one annotation; others may name types that only a type checker imports."""
    while isinstance(function := inspect.unwrap(function), partial):
        function = function.func
    if not inspect.isroutine(function):
        function = type(function).__call__
    if name not in (annotations := getattr(function, "__annotations__", {})):
        raise NameError("it has none")
    only = SimpleNamespace(__annotations__={name: annotations[name]})
    return get_type_hints(only, function.__globals__, include_extras=True)[name]


def field_annotations(kind: type) -> dict[str, Any]:
    if issubclass(kind, BaseModel):
        return {name: field.annotation for name, field in kind.model_fields.items()}
    try:
        return get_type_hints(kind)
    except NameError:
        return inspect.get_annotations(kind)


def classes_in(hint: Any) -> list[type]:
    """Returns `list` and `Essay` for `list[Essay]`."""
    origins = [get_origin(each) or each for each in _parts(hint)]
    return [without_parameters(each) for each in origins if isinstance(each, type)]


def are_different_members(hint: Any, sent: type, received: type) -> bool:
    """Whether the classes belong to different members of a union in the annotation."""
    only_sent = set(sent.__mro__) - set(received.__mro__) or {sent}
    return any(
        only_sent.intersection(one) and set(received.__mro__).intersection(other)
        for union in _parts(hint)
        if get_origin(union) in (Union, UnionType)
        for one, other in permutations(map(classes_in, get_args(union)), 2)
    )


def _parts(hint: Any) -> list[Any]:
    """Returns the annotation and those in it, except the fields of models and dataclasses."""
    found = [hint]
    for part in found:
        found.extend(each for each in _direct_parts(part) if each not in found)
    return found


def _direct_parts(hint: Any) -> list[Any]:
    origin, arguments = get_origin(hint) or hint, list(get_args(hint))
    if origin is Annotated:
        return arguments[:1]
    if origin is Literal:
        return [type(each) for each in arguments]
    if isinstance(origin, type) and issubclass(origin, dict | tuple):  # TypedDict, NamedTuple
        return [*arguments, *field_annotations(origin).values()]
    for name in ("__value__", "__supertype__"):  # a type alias, a NewType
        if hasattr(origin, name):
            return [*arguments, getattr(origin, name)]
    return arguments
