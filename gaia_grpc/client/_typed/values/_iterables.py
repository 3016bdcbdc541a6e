"""Reads each `Iterable` as a list. From JSON, pydantic would also iterate over a text.

The messages of OpenAI's and Anthropic's SDKs have `content: str | Iterable[Part]`.
"""

from collections.abc import Generator
from functools import partial
from typing import Any

from pydantic import BaseModel, ConfigDict, TypeAdapter

from gaia_grpc.client._typed.values._annotations import classes_in


def reader_and_writer(
    declared: TypeAdapter[Any], hint: Any, config: ConfigDict
) -> tuple[TypeAdapter[Any], TypeAdapter[Any]]:
    """Both are `declared` if it has no `Iterable`. The writer also takes iterators."""
    schema = dict(declared.core_schema)
    read = _with_lists(schema, or_iterators=False)
    if read == schema or Generator in classes_in(hint):
        return declared, declared
    return _adapter_of(read, config), _adapter_of(_with_lists(schema, or_iterators=True), config)


def _with_lists(schema: Any, *, or_iterators: bool) -> Any:
    convert = partial(_with_lists, or_iterators=or_iterators)
    if type(schema) in (list, tuple):
        return type(schema)(map(convert, schema))
    if type(schema) is not dict:
        return schema
    kept = ("default", "metadata", "expected") if isinstance(schema.get("type"), str) else ()
    copy = {key: each if key in kept else convert(each) for key, each in schema.items()}
    if schema.get("type") != "generator":
        return copy
    as_list = copy | {"type": "list"}
    return {"type": "union", "choices": [as_list, copy]} if or_iterators else as_list


def _adapter_of(schema: Any, config: ConfigDict) -> TypeAdapter[Any]:
    class Holder(BaseModel):
        model_config = config

        @classmethod
        def __get_pydantic_core_schema__(cls, *_: Any) -> Any:
            return schema

    Holder.model_rebuild(force=True)  # otherwise nested models use their own validators
    return TypeAdapter(Holder)
