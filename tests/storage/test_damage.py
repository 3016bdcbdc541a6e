"""Flipped bytes: a start is refused or gives a truthful log, never a silently different one.

If damage in the middle passes for a torn end, the peer forgets entries that made a majority
(FAST'18, "Protocol-Aware Recovery"). Here a copy of the files at the moment of a kill is damaged
byte by byte. With the mark (process kill) no acknowledged commit may be missing. Without it (power
failure) only the last commit may be.
"""

import errno
import os
import random
import shutil
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest

from gaia_grpc.errors import GaiaError, StartupError, StorageDamagedError, StorageError
from gaia_grpc.raft.types import (
    Entry,
    EntryKind,
    HardState,
    Index,
    NodeId,
    Restored,
    Term,
    WriteBatch,
)
from gaia_grpc.storage.directory import DATABASE_NAME, MARK_NAME, DataDirectory
from gaia_grpc.storage.journal_rows import commit_numbers
from gaia_grpc.storage.stopped import read_stopped
from gaia_grpc.storage.wal_check import FRAME_HEADER_BYTES, HEADER_BYTES, scan_journal
from tests.support.quick_run import spread

N1 = NodeId("n1")
JOURNAL = f"{DATABASE_NAME}-wal"
FRAME_BYTES = FRAME_HEADER_BYTES + 4096
SECTOR_BYTES = 512
FLIP = 0x41


@dataclass(frozen=True, slots=True)
class Image:
    """Files of a data directory, and the true state after every commit, oldest first."""

    files: dict[str, bytes]
    commits: tuple[Restored, ...]
    peer_uuid: str

    def put(self, path: Path, changed: dict[str, bytes | None]) -> None:
        """Writes the files, with some of them replaced (None: left out)."""
        shutil.rmtree(path, ignore_errors=True)
        path.mkdir()
        for name, data in (self.files | changed).items():
            if data is not None:
                (path / name).write_bytes(data)


def write_log(opened: DataDirectory) -> Iterator[Restored]:
    """Writes a dozen commits of all shapes; yields the durable state after each."""
    yield opened.log.load()
    for step in range(1, 13):
        entries = opened.log.load(again=True).entries
        first = len(entries) + 1 if step % 5 else len(entries) - 1
        added = tuple(
            Entry(Term(step), Index(first + offset), EntryKind.COMMAND, bytes([step]) * 90 * step)
            for offset in range(step % 4)
        )
        last = first + len(added) - 1 if added else len(entries)
        state = HardState(Term(step), N1, Index(min(last, 2))) if step % 3 else None
        if added or state:
            opened.log.write([WriteBatch(step, state, added)])
            yield opened.log.load(again=True)


def make_image(path: Path, *, clean: bool) -> Image:
    opened = DataDirectory.open(path, N1)
    commits = tuple(write_log(opened))
    if clean:
        opened.close()
    files = {
        file.name: file.read_bytes()
        for file in path.iterdir()
        if file.name in (DATABASE_NAME, JOURNAL, MARK_NAME)
    }
    if not clean:
        opened.close()
    return Image(files, commits, opened.identity().peer_uuid)


def evidence(path):
    return {
        name: (path / name).read_bytes()
        for name in os.listdir(path)
        if name.startswith(JOURNAL) and (path / name).stat().st_size > HEADER_BYTES
    }


def refusal(path):
    """Returns the error of a start, which must come again and leave the journal as it was."""
    before, messages = evidence(path), set()
    for _ in range(2):
        with pytest.raises(GaiaError) as caught:
            DataDirectory.open(path, N1)
        messages.add(caught.value.message)
        assert evidence(path) == before
    assert len(messages) == 1
    return caught.value


def outcome(path: Path, image: Image) -> Restored | None:
    """Returns the log of the directory, which must be true; None for a refusal in one line."""
    before = evidence(path)
    try:
        opened = DataDirectory.open(path, N1)
    except (StorageError, StartupError) as error:
        assert evidence(path) == before
        if "before its end" not in error.message:  # that is found before any file changes
            with pytest.raises(type(error)):
                DataDirectory.open(path, N1)
        return None if "\n" not in error.message else image.commits[0]
    try:
        assert opened.identity().peer_uuid == image.peer_uuid
        return opened.log.load()
    finally:
        opened.close()


def flips(data: bytes, step: int, *, ci_step: int) -> Iterator[tuple[int, bytes]]:
    """Yields the data with one byte changed: at every `step`-th position, and in the headers.

    CI takes every `ci_step`-th of these.
    """
    heads = {*range(min(128, len(data)))}
    if (len(data) - HEADER_BYTES) % FRAME_BYTES == 0:
        for start in range(HEADER_BYTES, len(data), FRAME_BYTES):
            heads |= {*range(start, start + FRAME_HEADER_BYTES)}
    for position in spread(sorted(heads | {*range(0, len(data), step)}), ci_step):
        changed = bytearray(data)
        changed[position] ^= FLIP
        yield position, bytes(changed)


def test_undamaged_images_restore_everything(directory: Path) -> None:
    for clean in (True, False):
        image = make_image(directory / f"{clean}", clean=clean)
        assert (JOURNAL in image.files) is not clean
        image.put(directory / "copy", {})
        assert outcome(directory / "copy", image) == image.commits[-1]


@pytest.mark.slow
@pytest.mark.uncounted
@pytest.mark.parametrize("mark", [True, False])
def test_flips_in_a_database_at_rest(directory: Path, mark: bool) -> None:
    image = make_image(directory / "n1", clean=True)
    refused = kept = 0
    for position, data in flips(image.files[DATABASE_NAME], 59, ci_step=3):
        changed: dict[str, bytes | None] = {DATABASE_NAME: data}
        if not mark:
            changed[MARK_NAME] = None
        image.put(directory / "copy", changed)
        got = outcome(directory / "copy", image)
        assert got in (None, image.commits[-1]), f"silently different at byte {position}"
        refused += got is None
        kept += got is not None
    assert refused > 50
    assert kept > 50  # free space, which fills most of a page at rest


@pytest.mark.slow
def test_b21_flips_in_the_journal_after_a_kill(directory: Path) -> None:
    """Acknowledged commits follow each damaged frame, except those of the last commit."""
    image = make_image(directory / "n1", clean=False)
    refused = 0
    for position, data in flips(image.files[JOURNAL], 211, ci_step=5):
        image.put(directory / "copy", {JOURNAL: data})
        got = outcome(directory / "copy", image)
        assert got in (None, image.commits[-1]), f"silently different at byte {position}"
        refused += got is None
    assert refused > 100


@pytest.mark.slow
@pytest.mark.uncounted
def test_flips_in_the_journal_after_a_power_loss(directory: Path) -> None:
    """Without the mark only the last commit is in doubt."""
    image = make_image(directory / "n1", clean=False)
    for position, data in flips(image.files[JOURNAL], 211, ci_step=7):
        image.put(directory / "copy", {JOURNAL: data, MARK_NAME: None})
        got = outcome(directory / "copy", image)
        assert got in (None, *image.commits[-2:]), f"acknowledged commits lost at byte {position}"


@pytest.mark.slow
@pytest.mark.parametrize("mark", [True, False])
def test_journals_cut_short(directory: Path, mark: bool) -> None:
    """A torn end is no damage, unless the mark proves that more was acknowledged.

    A cut looks like a torn end. So without the mark, the log may end at any earlier commit.
    """
    image = make_image(directory / "n1", clean=False)
    journal = image.files[JOURNAL]
    seen = set()
    for size in spread(range(0, len(journal) + 1, 997), 3):
        changed: dict[str, bytes | None] = {JOURNAL: journal[:size]}
        if not mark:
            changed[MARK_NAME] = None
        image.put(directory / "copy", changed)
        got = outcome(directory / "copy", image)
        if mark:
            assert got in (None, image.commits[-1])
        elif got is not None:
            assert got in image.commits
            seen.add(got.hard_state.term)
    assert mark or len(seen) > 4


def test_b21_a_torn_last_commit_is_no_damage(directory: Path) -> None:
    """Frames may reach the disk in any order: the last one of a commit without its first one."""
    opened = DataDirectory.open(directory / "n1", N1)
    first = Entry(Term(1), Index(1), EntryKind.COMMAND, b"first")
    opened.log.write([WriteBatch(1, None, (first,))])
    journal = directory / "n1" / JOURNAL
    before = journal.stat().st_size
    large = Entry(Term(1), Index(2), EntryKind.COMMAND, bytes(20_000))
    opened.log.write([WriteBatch(2, None, (large,))])
    data = bytearray(journal.read_bytes())
    files = {DATABASE_NAME: (directory / "n1" / DATABASE_NAME).read_bytes()}
    opened.close()
    assert len(data) - before > 3 * FRAME_BYTES
    data[before : before + FRAME_BYTES] = bytes(FRAME_BYTES)
    image = Image(files, (), opened.identity().peer_uuid)
    image.put(directory / "copy", {JOURNAL: bytes(data)})
    got = outcome(directory / "copy", image)
    assert got is not None
    assert got.entries == (first,)


def test_structural_damage_is_found_at_the_start(directory: Path) -> None:
    """The damage is outside of rows: the count of free pages in the header."""
    image = make_image(directory / "n1", clean=True)
    data = bytearray(image.files[DATABASE_NAME])
    data[36:40] = (3).to_bytes(4, "big")
    image.put(directory / "copy", {DATABASE_NAME: bytes(data)})
    error = refusal(directory / "copy")
    assert (type(error), "freelist" in error.message.lower()) == (StorageDamagedError, True)


def test_a_lost_journal_is_noticed(directory: Path) -> None:
    image = make_image(directory / "n1", clean=False)
    image.put(directory / "copy", {JOURNAL: None})
    error = refusal(directory / "copy")
    assert (type(error), "--join" in error.message) == (StorageDamagedError, True)


@pytest.mark.parametrize(
    ("damage", "message"),
    [
        ("DELETE FROM entries WHERE log_index=2", "entry 2 is missing"),
        ("DELETE FROM entries WHERE log_index=1", "entry 1 is missing"),
        ("DELETE FROM entries WHERE number=(SELECT max(number) FROM entries)", "was acknowledged"),
        ("UPDATE entries SET data=x'00' WHERE log_index=2", "entry 2 fails its check"),
        ("UPDATE entries SET term=term+1 WHERE log_index=1", "entry 1 fails its check"),
        ("UPDATE entries SET kind=9 WHERE log_index=1", "entry 1 fails its check"),
        ("UPDATE entries SET number=-1 WHERE log_index=1", "entry 1 fails its check"),
        ("UPDATE entries SET data='text' WHERE log_index=1", "entry 1 fails its check"),
        ("UPDATE hard_state SET voted_for='n2'", "hard state row fails its check"),
        ("UPDATE hard_state SET term=-1", "hard state row fails its check"),
        ("DELETE FROM hard_state", "hard state row is missing"),
        ("UPDATE base SET term=1", "base row fails its check"),
        ("UPDATE base SET term=-1", "base row fails its check"),
        ("UPDATE base SET log_index='text'", "base row fails its check"),
        ("DELETE FROM base", "base row is missing"),
        ("UPDATE meta SET value='x' WHERE key='peer_uuid'", "a meta row fails its check"),
        ("DELETE FROM meta WHERE key='boot'", "the meta row boot is missing"),
        ("DROP TABLE entries", "no such table"),
    ],
)
def test_b21_damaged_rows_say_what_and_what_to_do(
    directory: Path, damage: str, message: str
) -> None:
    opened = DataDirectory.open(directory, N1)
    for index in range(1, 4):
        entry = Entry(Term(1), Index(index), EntryKind.COMMAND, b"command")
        opened.log.write([WriteBatch(index, HardState(Term(1), N1), (entry,))])
    entry = Entry(Term(1), Index(4), EntryKind.COMMAND, b"command")
    opened.log.write([WriteBatch(4, None, (entry,))])
    opened.log._database.connection.execute(damage)
    opened.close()
    error = refusal(directory)
    assert message in error.message
    assert "\n" not in error.message
    if damage != "DROP TABLE entries":
        assert isinstance(error, StorageDamagedError)
        assert "move the data directory away" in error.message


@pytest.mark.parametrize("content", [b"", b"x" * 100, b"x" * 5000])
def test_foreign_journal_bytes(directory: Path, content: bytes) -> None:
    """Up to the size of one header, foreign bytes can be a torn first write; more can't."""
    image = make_image(directory / "n1", clean=True)
    image.put(directory / "copy", {JOURNAL: content})
    scan = scan_journal(directory / "copy" / JOURNAL)
    got = outcome(directory / "copy", image)
    assert got == (image.commits[-1] if not content else None)
    assert scan.has_lost_commits is bool(content)


def test_reading_notices_damage_after_the_start(directory: Path) -> None:
    opened = DataDirectory.open(directory, N1)
    entries = tuple(Entry(Term(1), Index(i), EntryKind.COMMAND, b"x") for i in range(1, 6))
    opened.log.write([WriteBatch(1, None, entries)])
    execute: Callable[[str], object] = opened.log._database.connection.execute
    execute("UPDATE entries SET data=x'00' WHERE log_index=4")
    assert opened.log.read_entries(Index(1), 3) == entries[:3]
    with pytest.raises(StorageDamagedError, match="entry 4 fails its check"):
        opened.log.read_entries(Index(3), 2)
    execute("DELETE FROM entries WHERE log_index=4")
    with pytest.raises(StorageDamagedError, match="entry 4 is missing"):
        opened.log.read_entries(Index(4), 2)
    opened.close()


def test_damage_to_a_small_commit_before_the_last_is_found_without_the_mark(directory):
    opened = DataDirectory.open(directory / "n1", N1)
    for term in (1, 2, 3):  # each has one frame
        opened.log.write([WriteBatch(term, HardState(term), ())])
    copy = shutil.copytree(opened.path, directory / "copy")
    opened.close()
    (copy / MARK_NAME).unlink()
    journal = bytearray((copy / JOURNAL).read_bytes())
    journal[-FRAME_BYTES - 100] ^= FLIP
    (copy / JOURNAL).write_bytes(journal)
    assert "damaged before its end" in refusal(copy).message


def commit_headers(journal):
    starts = range(HEADER_BYTES, len(journal), FRAME_BYTES)
    return [at for at in starts if any(journal[at + 4 : at + 8])]


def flip(data, position):
    return data[:position] + bytes([data[position] ^ FLIP]) + data[position + 1 :]


def zero_sector(data, position):
    start = position - position % SECTOR_BYTES
    return (data[:start] + bytes(SECTOR_BYTES) + data[start + SECTOR_BYTES :])[: len(data)]


DAMAGES = {
    "header": lambda journal: {JOURNAL: flip(journal, 17), MARK_NAME: b""},
    "first commit": lambda journal: {JOURNAL: flip(journal, 999), MARK_NAME: b""},
    "middle": lambda journal: {JOURNAL: flip(journal, 9 * FRAME_BYTES), MARK_NAME: b""},
    "last commit": lambda journal: {JOURNAL: flip(journal, len(journal) - 9)},
    "cut": lambda journal: {JOURNAL: journal[:-9]},
    "zeroed sector": lambda journal: {
        JOURNAL: zero_sector(journal, commit_headers(journal)[-2] + 4),
        MARK_NAME: b"",
    },
    "no database": lambda journal: {DATABASE_NAME: None, MARK_NAME: None},
    "empty database": lambda journal: {DATABASE_NAME: b"", MARK_NAME: None},
}


@pytest.fixture(params=DAMAGES)
def damaged(request, directory):
    image = make_image(directory / "n1", clean=False)
    image.put(path := directory / "copy", DAMAGES[request.param](image.files[JOURNAL]))
    (path / "lock").touch()
    return path


@pytest.mark.slow
def test_a_refused_directory_stays_refused_for_each_reader(damaged):
    def read():
        expected = StorageDamagedError if (damaged / DATABASE_NAME).exists() else StartupError
        with pytest.raises(expected), read_stopped(damaged):
            pass

    read()
    with pytest.raises((StorageDamagedError, StartupError)):
        DataDirectory.open(damaged, NodeId("n2"))
    assert isinstance(refusal(damaged), StorageDamagedError)
    assert evidence(damaged)
    read()


def test_a_refusal_lasts_without_hard_links_and_through_a_power_failure(damaged, monkeypatch):
    def link(*_):
        raise OSError(errno.EPERM, "Operation not permitted")

    def fsync(descriptor):
        if os.path.samestat(os.fstat(descriptor), mark.stat()):
            durable.append(mark.read_bytes())

    mark, durable = damaged / MARK_NAME, [b""]
    monkeypatch.setattr(os, "link", link)
    monkeypatch.setattr(os, "fsync", fsync)
    for _ in range(2):
        with pytest.raises(StorageDamagedError):
            DataDirectory.open(damaged, N1)
        mark.write_bytes(durable[-1])


def test_a_refusal_for_another_reason_loses_nothing(directory):
    image = make_image(directory / "n1", clean=False)
    image.put(copy := directory / "copy", {f"{JOURNAL}.kept": b"left by a crash"})
    with pytest.raises(StartupError, match="belongs to peer n1"):
        DataDirectory.open(copy, NodeId("n2"))
    assert outcome(copy, image) == image.commits[-1]
    assert not list(copy.glob(f"{JOURNAL}*"))


@pytest.mark.slow
@pytest.mark.parametrize("last_sizes", [(), (9,), (3_000, 9), (9_000, 9)])
@pytest.mark.parametrize("size", [0, 20_000])
def test_an_erased_commit_is_told_from_a_torn_one(directory, size, last_sizes):
    """Any sectors of the last commit may be missing after a power failure, but of no other."""
    opened = DataDirectory.open(directory / "n1", N1)
    opened.log.write([WriteBatch(0, HardState(1), ())])
    opened.log.write([WriteBatch(1, None, (Entry(1, 1, EntryKind.COMMAND, bytes(size)),))])
    before, start = opened.log.load(), (opened.path / JOURNAL).stat().st_size
    added = [Entry(1, 2 + at, EntryKind.COMMAND, bytes(each)) for at, each in enumerate(last_sizes)]
    opened.log.write([WriteBatch(2, None if added else HardState(300, N1), tuple(added))])
    files = {name: (opened.path / name).read_bytes() for name in (DATABASE_NAME, JOURNAL)}
    image = Image(files, (before, opened.log.load()), opened.identity().peer_uuid)
    opened.close()
    journal, copy, draw = files[JOURNAL], directory / "copy", random.Random(size)
    for _ in range(20):
        torn = journal
        for _ in range(draw.randrange(6)):
            torn = zero_sector(torn, draw.choice([*range(start, len(journal), FRAME_BYTES // 2)]))
        image.put(copy, {JOURNAL: journal[:start] + torn[start:]})
        assert outcome(copy, image) in image.commits
    erased = start - FRAME_BYTES
    image.put(copy, {JOURNAL: journal[:erased] + zero_sector(journal, erased + 4)[erased:]})
    assert "commit 3 was acknowledged, but 2 is the last" in refusal(copy).message


def test_a_damaged_row_gives_no_commit_number(directory):
    opened = DataDirectory.open(directory, N1)
    opened.log.write([WriteBatch(1, None, (Entry(70_000, 1, EntryKind.COMMAND, b"data"),))])
    opened.log.write([WriteBatch(2, HardState(70_000, N1), ())])
    journal = (directory / JOURNAL).read_bytes()
    opened.close()
    for number, page in ((2, journal[-FRAME_BYTES - 4096 : -FRAME_BYTES]), (3, journal[-4096:])):
        assert list(commit_numbers(page)) == [number]
        for position in range(-40, 12):
            assert set(commit_numbers(flip(page, position % 4096))) <= {number}
