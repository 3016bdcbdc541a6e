"""Finds commit numbers in the pages of the journal that SQLite drops.

SQLite can't read those, so this follows its file format (sqlite.org/fileformat2.html, sections 1.6
and 2.1). A page may be torn or damaged anywhere: only a row that passes its CRC counts.
"""

import struct
from collections.abc import Iterator
from contextlib import suppress

from gaia_grpc.storage.rows import entry_crc, hard_state_crc

_TABLE_LEAF = 0x0D
_COLUMNS = 6
"""Number of columns, in both `entries` and `hard_state`."""
_INTEGER_BYTES = {1: 1, 2: 2, 3: 3, 4: 4, 5: 6, 6: 8}
_CONSTANTS = {0: None, 8: 0, 9: 1}
_FIRST_BLOB = 12

_Value = int | bytes | str | None


def commit_numbers(page: bytes) -> Iterator[int]:
    """Yields the number of each intact row of the log that lies completely in this page."""
    if page[0] != _TABLE_LEAF:
        return
    for cell in range(int.from_bytes(page[3:5])):
        start = int.from_bytes(page[8 + 2 * cell : 10 + 2 * cell])
        with suppress(LookupError, ValueError, struct.error):
            match _read_row(page, start):
                case index, [None, int(term), int(kind), int(number), bytes(data), crc]:
                    if crc == entry_crc(index, term, number, kind, data):
                        yield number
                case _, [None, int(term), str(voted_for), int(commit_index), int(number), crc]:
                    if crc == hard_state_crc(term, voted_for, commit_index, number):
                        yield number


def _read_row(page: bytes, at: int) -> tuple[int, list[_Value]]:
    """Returns the key and the columns of a cell."""
    _, at = _read_varint(page, at)  # the size of the row
    key, at = _read_varint(page, at)
    _, at = _read_varint(page, at)  # the size of its header
    types = []
    for _ in range(_COLUMNS):
        serial_type, at = _read_varint(page, at)
        types.append(serial_type)
    values: list[_Value] = []
    for serial_type in types:
        if serial_type in _CONSTANTS:
            size = 0
            values.append(_CONSTANTS[serial_type])
        elif serial_type < _FIRST_BLOB:
            size = _INTEGER_BYTES[serial_type]
            values.append(int.from_bytes(page[at : at + size], signed=True))
        else:
            size, is_text = divmod(serial_type - _FIRST_BLOB, 2)
            data = page[at : at + size]
            values.append(data.decode() if is_text else data)
        at += size
    return key, values


def _read_varint(page: bytes, at: int) -> tuple[int, int]:
    """Returns a number below 2**56, and the position behind it."""
    value = 0
    for position in range(at, at + 8):
        value = value << 7 | page[position] & 0x7F
        if page[position] < 0x80:
            return value, position + 1
    raise ValueError("no row has such a number")
