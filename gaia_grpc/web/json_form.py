"""The JSON form of protobuf messages.

`json_format` is written in Python, and would take much of a call's time. protobuf-py writes JSON
natively, but only for its own classes, so each message passes to it in binary.
"""

from collections.abc import Iterable
from functools import cache
from typing import Any, cast

import protobuf
from google.protobuf.message import Message
from protobuf.wkt import FileDescriptorProto, FileDescriptorSet


def plain(message: Message) -> dict[str, Any]:
    """Returns a message in its JSON form, as `gaia ... --json` prints it."""
    return cast("dict[str, Any]", protobuf.message_to_json_value(_convert(message)))


def to_json(message: Message) -> str:
    """Returns the compact text of that form."""
    return _convert(message).to_json()


def _convert(message: Message) -> protobuf.Message[Any]:
    return _class_of(message.DESCRIPTOR).from_binary(message.SerializeToString())


@cache
def _class_of(described: Any) -> type[protobuf.Message[Any]]:
    found = _registry_of(described.file).message(described.full_name)
    return cast("protobuf.DescMessage", found).type


@cache
def _registry_of(file: Any) -> protobuf.Registry:
    return FileDescriptorSet(file=[*map(_definition_of, _with_imports(file))]).to_registry()


def _with_imports(file: Any) -> dict[Any, None]:
    """Returns a file and all that it imports, each once and after its own imports."""
    imported = (each for direct in file.dependencies for each in _with_imports(direct))
    return dict.fromkeys((*imported, file))


def _definition_of(file: Any) -> FileDescriptorProto:
    definition = FileDescriptorProto.from_binary(file.serialized_pb)
    _add_json_names(definition.message_type, file.message_types_by_name)
    return definition


def _add_json_names(definitions: Iterable[Any], described: Any) -> None:
    """protoc leaves these out of Python's stubs, and protobuf-py does not derive them."""
    for definition in definitions:
        message = described[definition.name]
        for field in definition.field:
            field.json_name = message.fields_by_name[field.name].json_name
        _add_json_names(definition.nested_type, message.nested_types_by_name)
