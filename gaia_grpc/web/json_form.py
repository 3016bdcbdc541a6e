"""The JSON form of protobuf messages.

`json_format` decides anew for each value how to write it, which takes much of a call's time.
Here that is decided once for each field. Messages with unusual fields are left to it.
"""

import math
from collections.abc import Callable
from functools import cache
from typing import Any, Final

from google.protobuf.descriptor import FieldDescriptor
from google.protobuf.json_format import MessageToDict
from google.protobuf.message import Message

Convert = Callable[[Any], Any]


def plain(message: Message) -> dict[str, Any]:
    """Returns a message in its JSON form, as `gaia ... --json` prints it."""
    fields = _fields_of(message.DESCRIPTOR)
    if fields is None:
        return MessageToDict(message)
    found = {}
    for field, value in message.ListFields():
        name, convert = fields[field]
        found[name] = convert(value)
    return found


@cache
def _fields_of(described: Any) -> dict[Any, tuple[str, Convert]] | None:
    if described.file.package == "google.protobuf":
        return None
    found = {}
    for field in described.fields:
        convert = _converter(field)
        if convert is None:
            return None
        found[field] = field.json_name, _for_each(convert) if field.is_repeated else convert
    return found


def _converter(field: Any) -> Convert | None:
    if field.message_type is not None:
        return None if field.message_type.GetOptions().map_entry else plain
    if field.enum_type is not None:
        names = {each.number: each.name for each in field.enum_type.values}
        return lambda number: names.get(number, number)
    return _SCALARS.get(field.type)


def _for_each(convert: Convert) -> Convert:
    return lambda items: [*map(convert, items[:])]


def _double(value: float) -> float | str:
    if math.isfinite(value):
        return value
    return "NaN" if math.isnan(value) else "Infinity" if value > 0 else "-Infinity"


_SCALARS: Final[dict[int, Convert]] = {
    FieldDescriptor.TYPE_STRING: str,
    FieldDescriptor.TYPE_INT64: str,
    FieldDescriptor.TYPE_SINT64: str,
    FieldDescriptor.TYPE_INT32: int,
    FieldDescriptor.TYPE_BOOL: bool,
    FieldDescriptor.TYPE_DOUBLE: _double,
}
