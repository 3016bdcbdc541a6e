"""Reads the sheets of a workbook (.xlsx, .xls, .xlsb, .ods) as rows of texts."""

import gzip
import io
import json
import subprocess
import sys
import zipfile
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import takewhile
from typing import Any

from gaia_grpc.common.bounded import size_text
from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files import sheet_process
from gaia_grpc.files.records import Record
from gaia_grpc.files.sheet_process import Caps
from gaia_grpc.files.sources import DAMAGE, Source, check_unpacked
from gaia_grpc.files.text import MAX_LINE_LENGTH

MAX_UNPACKED_SIZE = 2 << 30
"""A full sheet has a million rows; more than this is no honest workbook."""
MEMORY_BYTES = 1 << 30
MEMORY_A_BYTE = 20
"""The reader may take `MEMORY_BYTES`, and so many more for each unpacked byte."""
CPU_S = 60
"""It may compute so long, and a second more for each unpacked MiB."""
_OLD_FORMAT = b"\xd0\xcf\x11\xe0"
_ENCRYPTED = "EncryptedPackage".encode("utf-16-le")
"""Stands in the directory of a workbook that Excel has saved with a password."""


@dataclass(frozen=True, slots=True)
class Sheet:
    """A sheet that has rows."""

    name: str
    hidden: bool
    _packed: bytes = field(repr=False)
    """The lines of the whole workbook. They may hold names, so they stay off the disk."""
    _begin: int

    def rows(self, *, values: bool = False) -> Iterator[Record]:
        """Yields the rows that are not empty, with their numbers.

        A number has the form of its format, such as `25%`. With `values` it keeps only its zeros in
        front, which an id needs.
        """
        for number, cells, shown, _ in self._lines():
            for place, text in shown:
                if text and (not values or text.isdecimal()):
                    cells[place] = text
            yield number, cells

    def bare_places(self) -> set[int]:
        """Returns the columns with a number whose format could not be read."""
        return {place for _, _, shown, _ in self._lines() for place, text in shown if text is None}

    def numbers(self) -> set[tuple[int, int]]:
        """Returns the row and place of the numbers, except whole ones without a format."""
        return {(row, place) for row, _, shown, _ in self._lines() for place, _ in shown}

    def rich(self) -> dict[tuple[int, int], str]:
        """Returns the HTML of the cells in which a part has a format, by row and place."""
        return {(row, place): text for row, _, _, rich in self._lines() for place, text in rich}

    def _lines(self) -> Iterator[Any]:
        with gzip.open(io.BytesIO(self._packed)) as lines:
            lines.seek(self._begin)
            for line in takewhile(lambda each: each.startswith(b"["), lines):
                yield json.loads(line)


def is_workbook(source: Source) -> bool:
    return source.head().startswith((b"PK\x03\x04", _OLD_FORMAT))


def read_sheets(source: Source, caps: Caps | None = None) -> list[Sheet]:
    """Returns the sheets. Raises `InvalidArgumentError` if the workbook can't be read."""
    content = source.read(MAX_UNPACKED_SIZE)
    if content.startswith(_OLD_FORMAT) and _ENCRYPTED in content:
        raise InvalidArgumentError(f"{source.name} {sheet_process.PASSWORD}")
    size = unpacked_size(content, source.name)
    caps = caps or Caps(MEMORY_BYTES + MEMORY_A_BYTE * size, CPU_S + (size >> 20))
    packed = _convert(content, caps, source.name)
    sheets = []
    with gzip.open(io.BytesIO(packed)) as lines:
        for line in lines:
            if line.startswith(b"{"):
                about = json.loads(line)
                sheets.append(Sheet(about["name"], about["hidden"], packed, lines.tell()))
    return sheets


def unpacked_size(content: bytes, name: str) -> int:
    try:
        with zipfile.ZipFile(io.BytesIO(content)) as archive:
            size = sum(member.file_size for member in archive.infolist())
    except DAMAGE:
        return len(content)  # .xls is no archive, and the reader says what else is wrong
    if size > MAX_UNPACKED_SIZE:
        raise InvalidArgumentError(
            f"{name} unpacks to more than {size_text(MAX_UNPACKED_SIZE)}: save it as CSV"
        )
    check_unpacked(name, size, len(content), "save it as CSV")
    return size


def _convert(content: bytes, caps: Caps, name: str) -> bytes:
    # Without -P, modules beside the program would hide those of Python, such as `numbers`.
    command = [sys.executable, "-P", "-Wignore", sheet_process.__file__]
    command += map(str, (MAX_LINE_LENGTH, *caps))
    done = subprocess.run(command, input=content, capture_output=True, check=False)
    if not done.returncode:
        return done.stdout
    said = done.stderr.decode(errors="replace")
    last_line = said.strip().rpartition("\n")[2]  # Python or a library may have printed others
    if done.returncode == sheet_process.REFUSED:
        reason = last_line
    elif "memory allocation" in said or "capacity overflow" in said:
        reason = sheet_process.TOO_LARGE
    elif done.returncode < 0:
        reason = "takes too much memory or time: save it as CSV"
    else:
        reason = f"is not a workbook that can be read ({last_line}): save it as CSV"
    is_costly = done.returncode < 0 or reason == sheet_process.TOO_LARGE
    raise InvalidArgumentError(
        f"{name} {reason}", metadata={"code": "too_costly"} if is_costly else {}
    )
