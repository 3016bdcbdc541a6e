"""An encrypted file opens only with its passphrase, and only as a whole."""

import os
import zlib
from pathlib import Path

import pytest

from gaia_grpc.errors import GaiaError, InvariantError, StorageDamagedError, StorageError
from gaia_grpc.storage.files import SystemFile, SystemFiles
from gaia_grpc.storage.sealed_file import (
    FRAME_BYTES,
    HEAD_BYTES,
    TAG_BYTES,
    SealedFile,
    SealingFile,
    is_sealed,
    read_head,
)
from tests.cli.quick_keys import quick_key

SECRET = b"four words of mine"
STORED = FRAME_BYTES + TAG_BYTES
NAME = "b"


def content(size: int) -> bytes:
    return os.urandom(size)


def seal(folder: Path, data: bytes, piece: int = 50_000, label: bytes = b"") -> Path:
    """Writes the begin of the data last, as a backup does with its header."""
    file = SealingFile(SystemFiles(folder).create(NAME), SECRET, label)
    for at in range(100, len(data), piece):
        file.write(at, data[at : at + piece])
    file.write(0, data[:100])
    file.sync()
    file.close()
    return folder / NAME


def opened(path: Path, passphrase: bytes = SECRET) -> SealedFile:
    return SealedFile(SystemFiles(path.parent).open(path.name), passphrase, str(path))


def everything(path: Path) -> bytes:
    file = opened(path)
    return file.read(0, file.size_bytes)


@pytest.mark.slow
@pytest.mark.parametrize(
    "size", [101, FRAME_BYTES - 1, FRAME_BYTES, FRAME_BYTES + 1, 3 * FRAME_BYTES, 200_000]
)
def test_what_was_written_is_read(tmp_path: Path, size: int, monkeypatch) -> None:
    monkeypatch.setattr("gaia_grpc.storage.sealed_file._key", quick_key)
    data = content(size)
    path = seal(tmp_path, data)
    assert is_sealed(SystemFile(os.open(path, os.O_RDONLY)))
    file = opened(path)
    assert file.size_bytes == size
    assert file.read(0, size + 1) == data
    for at in (0, 99, FRAME_BYTES - 1, FRAME_BYTES, size - 1, size):
        assert file.read(at, 70_000) == data[at : at + 70_000]


def test_frames_reach_the_disk_before_the_end(tmp_path: Path) -> None:
    """A backup may be larger than the memory."""
    disk = SystemFiles(tmp_path).create(NAME)
    file = SealingFile(disk, SECRET)
    for number in range(10):
        file.write(number * FRAME_BYTES, bytes(FRAME_BYTES))
        if number > 1:  # the first frame and the newest one wait
            assert disk.size_bytes == HEAD_BYTES + number * STORED


def test_a_sealed_frame_can_not_be_written_again(tmp_path: Path) -> None:
    file = SealingFile(SystemFiles(tmp_path).create(NAME), SECRET)
    file.write(0, bytes(4 * FRAME_BYTES))
    with pytest.raises(InvariantError):
        file.write(FRAME_BYTES, b"other")


@pytest.mark.slow
def test_a_cut_or_reordered_file_is_damaged(tmp_path: Path) -> None:
    path = seal(tmp_path, content(4 * FRAME_BYTES))
    whole = path.read_bytes()
    head = whole[:HEAD_BYTES]
    frames = [whole[at : at + STORED] for at in range(HEAD_BYTES, len(whole), STORED)]
    assert len(frames) == 4
    for wrong in (frames[:3], frames[:1], frames[1:], [*frames, frames[3]], frames[::-1]):
        path.write_bytes(head + b"".join(wrong))
        with pytest.raises(StorageDamagedError):
            everything(path)
    path.write_bytes(head + b"".join([frames[0], frames[2], frames[1], frames[3]]))
    with pytest.raises(StorageDamagedError, match="frame 1"):
        everything(path)


def test_anybody_reads_the_label_and_nobody_changes_it(tmp_path: Path) -> None:
    data = content(2 * FRAME_BYTES)
    path = seal(tmp_path, data, label=b"north")
    head = read_head(SystemFiles(tmp_path).open(NAME), NAME)
    assert (head.label, everything(path)) == (b"north", data)
    whole = path.read_bytes()
    forged = whole[: head.size_bytes - 4].replace(b"north", b"south")
    path.write_bytes(forged + whole[len(forged) :])
    with pytest.raises(StorageDamagedError):
        opened(path)
    path.write_bytes(forged + zlib.crc32(forged).to_bytes(4) + whole[head.size_bytes :])
    with pytest.raises(StorageError):
        opened(path)


def test_each_flipped_byte_is_found(tmp_path: Path) -> None:
    path = seal(tmp_path, content(1_000))
    whole = path.read_bytes()
    for place in (*range(HEAD_BYTES), *range(HEAD_BYTES, len(whole), 97), len(whole) - 1):
        damaged = bytearray(whole)
        damaged[place] ^= 0x10
        path.write_bytes(damaged)
        with pytest.raises(StorageDamagedError):
            everything(path)
    for size in (8, HEAD_BYTES - 1, HEAD_BYTES, HEAD_BYTES + 1, len(whole) - 1):
        path.write_bytes(whole[:size])
        with pytest.raises(StorageDamagedError):
            everything(path)


@pytest.mark.slow
def test_another_passphrase_is_no_damage(tmp_path: Path) -> None:
    path = seal(tmp_path, content(1_000))
    with pytest.raises(StorageError, match="another passphrase") as caught:
        opened(path, b"four words of hers")
    assert not isinstance(caught.value, StorageDamagedError)
    assert isinstance(caught.value, GaiaError)
