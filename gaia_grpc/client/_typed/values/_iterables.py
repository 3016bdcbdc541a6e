"""Treats each `Iterable` as a list. From JSON, pydantic would also iterate over a text.

The messages of OpenAI's and Anthropic's SDKs have `content: str | Iterable[Part]`. Their dicts also
keep the keys that they don't declare, since these SDKs return such keys and pass them on.
"""

import dataclasses
from collections.abc import Generator, Iterator
from operator import is_
from typing import Any

from pydantic import BaseModel, ConfigDict, TypeAdapter

from gaia_grpc.client._typed.values._annotations import classes_in
from gaia_grpc.client._typed.values._changes import SCALARS
from gaia_grpc.errors import InvalidArgumentError

PROVIDERS = ("openai.", "anthropic.")
WAS_READ = "pydantic has made a list an iterator, which was read before; send a new model"


def adapter_with_lists(
    declared: TypeAdapter[Any], hint: Any, config: ConfigDict
) -> TypeAdapter[Any]:
    """Returns `declared` if that needs no change."""
    schema = _converted(original := dict(declared.core_schema))
    if schema == original or Generator in classes_in(hint):
        return declared

    class Holder(BaseModel):
        model_config = config

        @classmethod
        def __get_pydantic_core_schema__(cls, *_: Any) -> Any:
            return schema

    Holder.model_rebuild(force=True)  # otherwise nested models use their own validators
    return TypeAdapter(Holder)


def _converted(schema: Any) -> Any:
    if type(schema) in (list, tuple):
        return type(schema)(map(_converted, schema))
    if type(schema) is not dict:
        return schema
    kept = ("default", "metadata", "expected") if isinstance(schema.get("type"), str) else ()
    copy = {key: each if key in kept else _converted(each) for key, each in schema.items()}
    if schema.get("type") == "generator":
        copy["type"] = "list"
    elif schema.get("type") == "typed-dict" and _is_of_provider(schema.get("cls")):
        copy["extra_behavior"] = "allow"
    return copy


def _is_of_provider(kind: type | None) -> bool:
    return kind is not None and kind.__module__.startswith(PROVIDERS)


def without_iterators(value: Any) -> Any:
    """Reads each into a list, which takes its place. A union would read one for each member."""
    try:
        return _with_lists(value, set())
    except InvalidArgumentError:
        raise
    except Exception as error:  # its text may quote the value
        text = f"reading the value's iterators has raised {type(error).__name__}"
        raise InvalidArgumentError(text) from error


def _with_lists(value: Any, seen: set[int]) -> Any:
    if type(value) in SCALARS or id(value) in seen:
        return value
    if isinstance(value, Iterator):
        if getattr(value, "index", 0):
            raise InvalidArgumentError(WAS_READ)
        value = list(value)
    if type(value) is tuple:
        items = tuple(_with_lists(each, seen) for each in value)
        return value if all(map(is_, items, value, strict=True)) else items
    seen.add(id(value))
    if dataclasses.is_dataclass(type(value)):
        for name in (each.name for each in dataclasses.fields(value)):
            if (new := _with_lists(part := getattr(value, name, None), seen)) is not part:
                object.__setattr__(value, name, new)
    parts: Any = vars(value) if isinstance(value, BaseModel) else value
    if issubclass(type(parts), dict | list):
        for key, part in list(parts.items() if isinstance(parts, dict) else enumerate(parts)):
            if (new := _with_lists(part, seen)) is not part:
                parts[key] = new
    seen.remove(id(value))
    return value
