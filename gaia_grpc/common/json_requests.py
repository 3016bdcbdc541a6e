"""Turns JSON into a request, with the same checks and words for `gaia call` and for HTTP."""

import base64
import json
import re
from collections.abc import Iterator, Mapping
from functools import cache
from typing import Any, Final

from google.protobuf import json_format

MAX_DEPTH: Final = 20
"""No request is nested half as deep."""
_PLAIN_WORDS: Final = (
    (
        re.compile(r'^Message type "([\w.]+\.)?(\w+)" has no field named "(\w+)".*'),
        r"\2 has no field \3",
    ),
    (re.compile(r"invalid literal for int\(\) with base 10: "), "not an integer: "),
    (re.compile(r"could not convert string to float: "), "not a number: "),
    (re.compile(r"expected string or bytes-like object, got '?\w+'?"), "not a string"),
    (re.compile(r"Failed to parse (\w+) field: "), r"\1: "),
)


class NotBase64Error(ValueError):
    """A field of bytes has something else. protobuf would decode most texts to garbage."""

    def __init__(self, name: str, value: object) -> None:
        super().__init__(f"{name} is bytes in base64, not {json.dumps(value)[:60]}")


def parse_request(fields: Mapping[str, Any], kind: Any, *, typed: bool = False) -> Any:
    """Returns the message of that class. Raises `ValueError` with a sentence for the sender.

    In a request that a person has `typed`, a word is taken for a mistake even if it is valid
    base64. From a program it may be a few random bytes.
    """
    try:
        for name, value in _given_bytes(fields, kind.DESCRIPTOR):
            if not _is_base64(value, typed):
                raise NotBase64Error(name, value)
        return json_format.ParseDict(dict(fields), kind(), max_recursion_depth=MAX_DEPTH)
    except NotBase64Error:
        raise
    except Exception as error:  # protobuf lets OverflowError and others through
        text = f"the request is not a valid {kind.DESCRIPTOR.name}: {_in_plain_words(str(error))}"
        raise ValueError(text) from error


def _given_bytes(fields: Mapping[str, Any], described: Any) -> Iterator[tuple[str, Any]]:
    """Yields the name and the value of each field of bytes, also in inner messages."""
    known = _bytes_and_messages(described)
    for name in filter(known.__contains__, fields):
        inner, content = known[name], fields[name]
        for each in content if isinstance(content, list) else [content]:
            if inner is None and each is not None:
                yield name, each
            elif inner is not None and isinstance(each, dict):
                yield from _given_bytes(each, inner)


@cache
def _bytes_and_messages(described: Any) -> dict[str, Any]:
    """Maps both names of such fields to the type of the message; to None for bytes."""
    return {
        name: field.message_type
        for field in described.fields
        if field.type in (field.TYPE_BYTES, field.TYPE_MESSAGE)
        for name in (field.name, field.json_name)
    }


def _is_base64(value: object, typed: bool) -> bool:
    if not isinstance(value, str):
        return False
    # The command `base64` breaks its lines.
    text = "".join(map(str.strip, value.split("\n"))).rstrip("=")
    text = text.replace("-", "+").replace("_", "/")
    try:
        data = base64.b64decode(text + "=" * (-len(text) % 4), validate=True)
        if typed and re.fullmatch("[A-Za-z]?[a-z]+|[A-Z]+", value):
            data.decode("utf-8")
    except ValueError:
        return False
    return True


def _in_plain_words(message: str) -> str:
    """Returns protobuf's message about an invalid request, without terms of Python."""
    first, _, rest = message[:4_000].partition("\n")
    text = first[:500].strip()
    for pattern, replacement in _PLAIN_WORDS:
        text = pattern.sub(replacement, text)
    text = text.rstrip(".")
    known = re.search(r"Available Fields\(except extensions\): \"\[([^][]*)\]\"", rest)
    return f"{text}; it has {known[1].replace(chr(39), '')}" if known else text
