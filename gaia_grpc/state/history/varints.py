"""Whole numbers of any size as bytes, 7 bits each, the lowest first."""

import sys

from gaia_grpc.common.wire import read_varint, varint


def append(target: bytearray, value: int) -> None:
    """Appends a number that is not negative."""
    target += varint(value)


def append_signed(target: bytearray, value: int) -> None:
    """Appends a number of either sign: small magnitudes are short."""
    append(target, value << 1 if value >= 0 else (-value << 1) - 1)


class Reader:
    """Reads numbers one after another. Raises `ValueError` if the bytes end too early."""

    __slots__ = ("_data", "place")

    def __init__(self, data: bytes, place: int = 0) -> None:
        self._data = data
        self.place = place

    def take(self) -> int:
        try:
            self.place, value = read_varint(self._data, self.place, sys.maxsize)
        except IndexError:
            raise ValueError("numbers that are cut short") from None
        return value

    def take_signed(self) -> int:
        """The next number of either sign."""
        value = self.take()
        return -(value + 1 >> 1) if value & 1 else value >> 1

    def take_bytes(self, count: int) -> bytes:
        end = self.place + count
        if end > len(self._data):
            raise ValueError("bytes that are cut short")
        found = self._data[self.place : end]
        self.place = end
        return found

    @property
    def at_end(self) -> bool:
        return self.place >= len(self._data)
