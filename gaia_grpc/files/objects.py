"""Reads a list of JSON objects one by one, so that memory does not grow with the file."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any, TextIO

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.sources import Source, refuse_other_kinds
from gaia_grpc.files.text import find_encoding, open_text

MAX_DIGITS = 1_000
_TOO_MANY_DIGITS = re.compile(rb"([0-9]{%d})[0-9]+" % MAX_DIGITS)


class _Utf8:
    """Gives the parser UTF-8, whatever the encoding of the text.

    It cuts long runs of digits: ijson's parser crashes on an integer of more than 4,300 digits.
    """

    def __init__(self, text: TextIO) -> None:
        self._text = text
        self._digits = b""
        """The digits at the end of what was read."""

    def read(self, size: int) -> bytes:
        while read := self._text.read(size).encode():
            data = _TOO_MANY_DIGITS.sub(rb"\1", self._digits + read)
            new = data[len(self._digits) :]
            self._digits = data[len(data.rstrip(b"0123456789")) :]
            if new:
                return new
        return b""


def read_objects(source: Source, list_name: str) -> Iterator[dict[str, Any]]:
    """Yields the objects of an array, of lines, or of the array `list_name` in one object.

    Fractions are `Decimal`: with floats, the parser refuses integers of more than 63 bits.
    Raises `InvalidArgumentError` if the file holds anything else.
    """
    import ijson

    refuse_other_kinds(source)
    encoding, _ = find_encoding(source)
    begin = source.head().decode(encoding, "ignore").lstrip()
    if not begin.startswith(("[", "{")):
        raise InvalidArgumentError(f"{source.name} is not JSON")
    place = "item" if begin.startswith("[") else ""
    if re.match(rf'{{\s*"({list_name}|more)"\s*:', begin):
        place = f"{list_name}.item"
    with open_text(source, encoding) as text:
        try:
            for item in ijson.items(_Utf8(text), place, multiple_values=True):
                if not isinstance(item, dict):
                    raise InvalidArgumentError(f"{source.name} is not a list of JSON objects")
                yield item
        except (ijson.JSONError, UnicodeDecodeError) as error:
            reason = " ".join(str(error).split())
            raise InvalidArgumentError(f"{source.name} is not JSON: {reason}") from error
        except ArithmeticError as error:
            raise InvalidArgumentError(f"{source.name} has a number that is too large") from error
