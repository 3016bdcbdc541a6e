"""A file that only its passphrase opens, so that it may lie on a disk of others.

Integers are big-endian:

    magic `GAIASEAL`, format u32 (1 or 2), salt of 16 bytes
    in format 2: size of the label u16, and the label, which anybody can read
    tag of 16 bytes that only the right key gives, and that covers the label
    CRC-32 of all of the above
    frames: up to 64 KiB of content each, encrypted with AES-256-GCM, and their tag of 16 bytes

scrypt (N = 2^17, r = 8, p = 1) makes the key from the passphrase and the salt. The nonce of a frame
is its number and whether it is the last one. So the frames open only in their order, and only if
none is missing.
"""

import os
import struct
import zlib
from functools import lru_cache
from typing import NamedTuple

lazy from cryptography.exceptions import InvalidTag
lazy from cryptography.hazmat.primitives.ciphers.aead import AESGCM
lazy from cryptography.hazmat.primitives.kdf.scrypt import Scrypt

from gaia_grpc.errors import StorageDamagedError, StorageError, invariant
from gaia_grpc.storage.files import ReadableFile, WritableFile
from gaia_grpc.storage.snapshot_file import damaged_file

MAGIC = b"GAIASEAL"
FORMAT = 1
LABELED_FORMAT = 2
FRAME_BYTES = 64 * 1024
TAG_BYTES = 16
_SALT_BYTES = 16
_HEAD = struct.Struct(f">8sI{_SALT_BYTES}s")
_CRC = struct.Struct(">I")
_LABEL_SIZE = struct.Struct(">H")
HEAD_BYTES = _HEAD.size + TAG_BYTES + _CRC.size
"""Size of a head without a label."""
_NONCE = struct.Struct(">QI")
_OF_HEAD = _NONCE.pack(2**64 - 1, 0)
"""Nonce of the tag in the head; no frame has this number."""


def is_sealed(file: ReadableFile) -> bool:
    return file.read(0, len(MAGIC)) == MAGIC


class Head(NamedTuple):
    """The part of a sealed file that needs no passphrase. `label` is empty in format 1."""

    salt: bytes
    label: bytes
    tag: bytes
    size_bytes: int


def read_head(file: ReadableFile, where: str) -> Head:
    """Raises `StorageDamagedError` unless the head is complete and has a known format."""
    start = file.read(0, _HEAD.size + _LABEL_SIZE.size)
    if len(start) < _HEAD.size + _LABEL_SIZE.size:
        raise damaged_file(where, "its head fails its check")
    _, version, salt = _HEAD.unpack_from(start)
    label_at = tag_at = _HEAD.size
    if version == LABELED_FORMAT:
        label_at = len(start)
        tag_at = label_at + _LABEL_SIZE.unpack_from(start, _HEAD.size)[0]
    crc_at = tag_at + TAG_BYTES
    head = file.read(0, crc_at + _CRC.size)
    if head[crc_at:] != _CRC.pack(zlib.crc32(head[:crc_at])):
        raise damaged_file(where, "its head fails its check")
    if version not in (FORMAT, LABELED_FORMAT):
        raise StorageDamagedError(
            f"{where}: was encrypted in format {version}, this version reads up to {LABELED_FORMAT}"
        )
    return Head(salt, head[label_at:tag_at], head[tag_at:crc_at], len(head))


# A command opens each file of a folder several times, and a key takes a third of a second.
@lru_cache(maxsize=256)
def _key(passphrase: bytes, salt: bytes) -> bytes:
    return Scrypt(salt=salt, length=32, n=2**17, r=8, p=1).derive(passphrase)


class _Cipher:
    """Seals and opens the frames of one file."""

    def __init__(self, passphrase: bytes, salt: bytes) -> None:
        self._cipher = AESGCM(_key(passphrase, salt))

    def seal(self, nonce: bytes, data: bytes, label: bytes = b"") -> bytes:
        return self._cipher.encrypt(nonce, data, label)

    def open(self, nonce: bytes, data: bytes, label: bytes = b"") -> bytes | None:
        """Returns the content, or None if key, nonce, data or label are not those of the seal."""
        try:
            return self._cipher.decrypt(nonce, data, label)
        except InvalidTag:
            return None


class SealingFile:
    """Writes a sealed file from its begin to its end.

    The first frame stays in memory until `sync`, and may change until then: a snapshot's header is
    written last. No frame is sealed twice, since two texts with one nonce give each other away.
    """

    def __init__(self, file: WritableFile, passphrase: bytes, label: bytes = b"") -> None:
        self._file = file
        salt = os.urandom(_SALT_BYTES)
        self._cipher = _Cipher(passphrase, salt)
        head = _HEAD.pack(MAGIC, LABELED_FORMAT if label else FORMAT, salt)
        if label:
            head += _LABEL_SIZE.pack(len(label)) + label
        head += self._cipher.seal(_OF_HEAD, b"", label)
        self._head = head + _CRC.pack(zlib.crc32(head))
        self._first = bytearray()
        self._newest = bytearray()
        self._number = 1
        """Number of the newest frame."""

    def write(self, offset_bytes: int, data: bytes) -> None:
        """Takes data for the first frame, or for the end of the file; raises `OSError`."""
        early = data[: max(FRAME_BYTES - offset_bytes, 0)]
        end = offset_bytes + len(early)
        if early:
            self._first += bytes(max(end - len(self._first), 0))
            self._first[offset_bytes:end] = early
        if len(early) == len(data):
            return
        expected = self._number * FRAME_BYTES + len(self._newest)
        invariant(end == expected, f"a sealed file goes on at {expected}, not at {end}")
        self._newest += data[len(early) :]
        while len(self._newest) > FRAME_BYTES:  # one frame must be left to be the last one
            self._seal(self._number, self._newest[:FRAME_BYTES])
            del self._newest[:FRAME_BYTES]
            self._number += 1

    def sync(self) -> None:
        """Seals the rest and makes all durable. Nothing can be written after this."""
        if self._newest:
            self._seal(self._number, self._newest, last=True)
        self._seal(0, self._first, last=not self._newest)
        self._file.write(0, self._head)
        self._file.sync()

    def close(self) -> None:
        self._file.close()

    def _seal(self, number: int, data: bytearray, *, last: bool = False) -> None:
        sealed = self._cipher.seal(_NONCE.pack(number, last), bytes(data))
        self._file.write(_offset_bytes(len(self._head), number), sealed)


class SealedFile:
    """Reads the content of a sealed file."""

    def __init__(self, file: ReadableFile, passphrase: bytes, where: str) -> None:
        """Raises `StorageDamagedError`, and `StorageError` for another passphrase."""
        self._file = file
        self._where = where
        head = read_head(file, where)
        self._head_bytes = head.size_bytes
        self._cipher = _Cipher(passphrase, head.salt)
        if self._cipher.open(_OF_HEAD, head.tag, head.label) is None:
            raise StorageError(f"{where}: was encrypted with another passphrase")
        stored_bytes = file.size_bytes - head.size_bytes
        if stored_bytes < TAG_BYTES:
            raise damaged_file(where, "its content is missing")
        self._frames = -(-stored_bytes // (FRAME_BYTES + TAG_BYTES))
        self.size_bytes = stored_bytes - self._frames * TAG_BYTES
        self._opened = (-1, b"")
        """The frame that was read last, with its number."""

    def read(self, offset_bytes: int, size_bytes: int) -> bytes:
        """Returns up to `size_bytes`, fewer only at the end; raises `StorageDamagedError`."""
        parts = []
        while size_bytes > 0 and offset_bytes < self.size_bytes:
            number, begin = divmod(offset_bytes, FRAME_BYTES)
            part = self._frame(number)[begin : begin + size_bytes]
            parts.append(part)
            offset_bytes += len(part)
            size_bytes -= len(part)
        return b"".join(parts)

    def close(self) -> None:
        self._file.close()

    def _frame(self, number: int) -> bytes:
        if self._opened[0] != number:
            offset_bytes = _offset_bytes(self._head_bytes, number)
            sealed = self._file.read(offset_bytes, FRAME_BYTES + TAG_BYTES)
            data = self._cipher.open(_NONCE.pack(number, number == self._frames - 1), sealed)
            if not data:
                raise damaged_file(self._where, f"frame {number} fails its check")
            self._opened = number, data
        return self._opened[1]


def _offset_bytes(head_bytes: int, number: int) -> int:
    return head_bytes + number * (FRAME_BYTES + TAG_BYTES)
