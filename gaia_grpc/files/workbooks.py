"""Reads the sheets of a workbook (.xlsx, .xls, .xlsb, .ods) as rows of texts."""

from __future__ import annotations

import datetime
import io
import zipfile
from collections.abc import Iterator, Sequence

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.sources import Source

MAX_UNPACKED_SIZE = 2 << 30
"""A full sheet has a million rows; more than this is no honest workbook."""
_OLD_FORMAT = b"\xd0\xcf\x11\xe0"
_ENCRYPTED = "EncryptedPackage".encode("utf-16-le")
"""Stands in the directory of a workbook that Excel has saved with a password."""


def is_workbook(source: Source) -> bool:
    return source.head().startswith((b"PK\x03\x04", _OLD_FORMAT))


def read_sheets(source: Source) -> Iterator[tuple[str, Iterator[list[str]]]]:
    """Yields the name and the rows of each sheet that has any."""
    import python_calamine

    with source.open() as file:
        content = file.read()
    if content.startswith(_OLD_FORMAT) and _ENCRYPTED in content:
        raise InvalidArgumentError(f"{source.name} has a password: save it without one, or as CSV")
    data = io.BytesIO(content)
    if zipfile.is_zipfile(data):
        with zipfile.ZipFile(data) as archive:
            if sum(member.file_size for member in archive.infolist()) > MAX_UNPACKED_SIZE:
                raise InvalidArgumentError(f"{source.name} is too large a workbook: save it as CSV")
    data.seek(0)
    try:
        workbook = python_calamine.load_workbook(data)
        for name in workbook.sheet_names:
            sheet = workbook.get_sheet_by_name(name)
            if sheet.height:
                yield name, map(_texts, sheet.iter_rows())
    except python_calamine.PasswordError as error:
        raise InvalidArgumentError(
            f"{source.name} has a password: save it without one, or as CSV"
        ) from error
    except python_calamine.CalamineError as error:
        raise InvalidArgumentError(
            f"{source.name} is not a workbook that can be read ({error}): save it as CSV"
        ) from error


def _texts(row: Sequence[object]) -> list[str]:
    return [_text(cell) for cell in row]


def _text(cell: object) -> str:
    if isinstance(cell, float):
        return str(int(cell)) if cell.is_integer() else repr(cell)
    if isinstance(cell, datetime.datetime | datetime.date | datetime.time):
        return cell.isoformat()
    return str(cell)
