"""One SQLite database of a data directory: opening, transactions, and the meaning of its errors.

Reasons for the pragmas:

- `journal_mode=WAL`, `synchronous=FULL`: a commit returns after one fsync of the journal.
- `locking_mode=EXCLUSIVE`: one process at a time; also keeps the journal index in memory instead of
  in a shared mapping.
- `wal_autocheckpoint=0`: SQLite ignores errors of its automatic checkpoints, but a log must never
  miss an fsync error. So `checkpoint` is called explicitly.
- `auto_vacuum=INCREMENTAL`: a database that was created with it can shrink, a step at a time; one
  that was created without it only uses its free pages again.
- `secure_delete=FAST`: zeroing removed entries would write each of their pages to the journal.
  If deleted data must not stay on free pages, `rebuild` removes it.
- `fullfsync`: on macOS plain fsync does not reach the medium.
- `cell_size_check`, `quick_check` at open: structural damage is found at the start and not later.
"""

import os
import sqlite3
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from gaia_grpc.common.syncing import sync_folder
from gaia_grpc.errors import (
    StartupError,
    StorageError,
    StorageFailedError,
    StorageFullError,
)
from gaia_grpc.storage.files import SystemFiles, is_full
from gaia_grpc.storage.rows import damaged
from gaia_grpc.storage.wal_check import HEADER_BYTES, Mark, scan_journal

APPLICATION_ID = 0x47414941
"""`GAIA` in ASCII, in the header of the database file (`file` and `sqlite3` show it)."""

JOURNAL_LIMIT_BYTES = 64 * 1024 * 1024
"""A journal that grew beyond this (by one huge transaction) is cut at its next reset."""

PROBE_NAME = "space.probe"
PROBE_BYTES = 64 * 1024
"""More than a page of the database, whose write may have been the one that failed."""

_INCREMENTAL = 2

_AUTO_VACUUM = "PRAGMA auto_vacuum=INCREMENTAL"
_PRAGMAS = (
    "PRAGMA locking_mode=EXCLUSIVE",
    _AUTO_VACUUM,
    "PRAGMA journal_mode=WAL",
    "PRAGMA synchronous=FULL",
    "PRAGMA fullfsync=ON",
    "PRAGMA checkpoint_fullfsync=ON",
    "PRAGMA wal_autocheckpoint=0",
    f"PRAGMA journal_size_limit={JOURNAL_LIMIT_BYTES}",
    "PRAGMA temp_store=MEMORY",
    "PRAGMA secure_delete=FAST",
    "PRAGMA cell_size_check=ON",
    "PRAGMA trusted_schema=OFF",
)


def fsync_directory(path: Path) -> None:
    """Makes the file names in `path` durable: without it a crash may lose a new file.

    Raises `StorageFailedError`.
    """
    try:
        sync_folder(path)
    except OSError as error:
        raise StorageFailedError(f"{path}: syncing the directory failed: {error}") from error


def _touch(path: Path) -> None:
    os.close(os.open(path, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600))


def translate(error: sqlite3.Error, path: Path, doing: str) -> StorageError:
    """Maps SQLite's error codes; an unknown one counts as `StorageFailedError`."""
    code = getattr(error, "sqlite_errorcode", 0) & 0xFF
    if code == sqlite3.SQLITE_FULL:
        return StorageFullError(f"{path}: no space left while {doing}")
    if code in (sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB):
        return damaged(str(path), f"{error} while {doing}")
    name = getattr(error, "sqlite_errorname", type(error).__name__)
    return StorageFailedError(f"{path}: {doing} failed: {error} ({name})")


class Database:
    """A connection that one process owns. Only one thread at a time may call it."""

    def __init__(self, path: Path, mark: Mark | None = None) -> None:
        """Opens or creates `path`, and checks its journal and all pages. Advances `mark` to what
        the journal proves. Call `accept` before the first write to an existing database.

        Raises `StartupError` (in use, not writable) or `StorageDamagedError`.
        """
        self.path = path
        self._failed: StorageFailedError | None = None
        self._journal_path = path.with_name(path.name + "-wal")
        self._second_name = path.with_name(path.name + "-wal.kept")
        try:
            journal = scan_journal(self._journal_path)
            self._keeps_journal = journal.size_bytes > HEADER_BYTES
            self._is_new = not path.exists() or path.stat().st_size == 0
            if journal.has_lost_commits:
                raise damaged(str(self._journal_path), "the journal is damaged before its end")
            if self._is_new and self._keeps_journal:
                raise damaged(str(path), "it is empty, but its journal is not")
            if mark is not None:
                mark.advance(journal.acknowledged)
            _touch(path)
            if not self._is_new:
                _touch(self._journal_path)
            # SQLite syncs the name of a new journal too, but ignores an error of that sync.
            fsync_directory(path.parent)
            self.connection = sqlite3.connect(
                path, timeout=0, isolation_level=None, check_same_thread=False
            )
        except (OSError, sqlite3.Error) as error:
            raise StartupError(f"{path}: can't be opened: {error}") from error
        # Damaged text must fail its CRC, not the decoder.
        self.connection.text_factory = lambda data: data.decode(errors="replace")
        with self._opening():
            for pragma in _PRAGMAS:
                # That one commits a frame, which would overwrite what SQLite has not recovered.
                if self._is_new or pragma != _AUTO_VACUUM:
                    self.connection.execute(pragma).fetchone()
            (verdict,) = self.connection.execute("PRAGMA quick_check(1)").fetchone()
            if verdict != "ok":
                raise damaged(str(path), " ".join(str(verdict).split()))

    def accept(self) -> None:
        """Finishes or drops an interrupted commit, once the content has passed all checks.

        Raises `StartupError`, or like a transaction.
        """
        self._keeps_journal = False
        with self._opening():
            self.connection.execute("PRAGMA wal_checkpoint(PASSIVE)").fetchone()
            if not self._is_new:
                self.connection.execute(_AUTO_VACUUM).fetchone()
            # Recovery may have used pages of the page cache that never reached the disk: a failed
            # fsync may have ended the last run. So all is written and synced again (Rebello et al.,
            # ATC'20).
            self.checkpoint(truncate=True)
        try:
            self._second_name.unlink(missing_ok=True)  # left by a crash in `abandon`
            # Otherwise a power failure could leave a torn new header in front of the old frames.
            with suppress(FileNotFoundError), self._journal_path.open("rb") as journal:
                os.fsync(journal.fileno())
        except OSError as error:
            raise StorageFailedError(
                f"{self.path}: emptying the journal failed: {error}"
            ) from error

    @contextmanager
    def _opening(self) -> Iterator[None]:
        """Abandons the database at an error, and translates SQLite's errors."""
        try:
            yield
        except sqlite3.Error as error:
            self.abandon()
            code = getattr(error, "sqlite_errorcode", 0) & 0xFF
            if code in (sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB):
                raise translate(error, self.path, "opening") from error
            if code in (sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED):
                raise StartupError(f"{self.path}: in use by another process") from error
            raise StartupError(f"{self.path}: can't be opened: {error}") from error
        except StorageError:
            self.abandon()
            raise

    def is_blank(self) -> bool:
        """Returns True for a new file; raises `StorageDamagedError` for a foreign one."""
        try:
            # Before SQLite 3.33 the table has only this name.
            (tables,) = self.connection.execute("SELECT count(*) FROM sqlite_master").fetchone()
            (pages,) = self.connection.execute("PRAGMA page_count").fetchone()
            (application,) = self.connection.execute("PRAGMA application_id").fetchone()
        except sqlite3.Error as error:
            raise translate(error, self.path, "opening") from error
        if tables == 0 and pages <= 1:
            return True
        if application != APPLICATION_ID:
            raise damaged(str(self.path), "it is not a GAIA database")
        return False

    @contextmanager
    def transaction(self, doing: str) -> Iterator[sqlite3.Connection]:
        """Commits (one fsync) at the end; rolls back at any error.

        Raises `StorageFullError` with nothing written, or `StorageFailedError`. After the latter
        every further transaction raises it again, because a repeated fsync may report success for
        lost data.
        """
        if self._failed is not None:
            raise self._failed
        try:
            self.connection.execute("BEGIN IMMEDIATE")
            yield self.connection
            self.connection.execute("COMMIT")
        except sqlite3.Error as error:
            raise self._fail(error, doing) from error
        except BaseException:
            self._rollback()
            raise

    def _fail(self, error: sqlite3.Error, doing: str) -> StorageError:
        translated = translate(error, self.path, doing)
        code = getattr(error, "sqlite_errorcode", 0)
        if code == sqlite3.SQLITE_IOERR_WRITE and self._at_limit():
            translated = StorageFullError(f"{self.path}: a quota or size limit ends {doing}")
        if isinstance(translated, StorageFullError):
            try:
                self._rollback()
            except sqlite3.Error as second:
                translated = StorageFailedError(f"{self.path}: rollback failed: {second}")
        if isinstance(translated, StorageFailedError):
            self._failed = translated
        return translated

    def _at_limit(self) -> bool:
        """Returns whether files can't grow, by a quota or a size limit.

        SQLite calls only ENOSPC "full", and any other error of a write the same as a broken disk.
        So a file beside the database is written to where the database and its journal end.
        """
        files = SystemFiles(self.path.parent)
        try:
            file = files.create(PROBE_NAME)
            try:
                for name in (self.path.name, f"{self.path.name}-wal"):
                    end = (self.path.parent / name).stat().st_size
                    file.write(end, bytes(PROBE_BYTES))
                file.sync()
            finally:
                file.close()
                files.remove(PROBE_NAME)
        except OSError as error:
            return is_full(error)
        return False

    def _rollback(self) -> None:
        if self.connection.in_transaction:
            self.connection.execute("ROLLBACK")

    def checkpoint(self, *, truncate: bool = False) -> None:
        """Copies the journal into the database file and syncs it; raises like a transaction."""
        if self._failed is not None:
            raise self._failed
        mode = "TRUNCATE" if truncate else "PASSIVE"
        try:
            self.connection.execute(f"PRAGMA wal_checkpoint({mode})").fetchone()
        except sqlite3.Error as error:
            raise self._fail(error, "checkpointing") from error

    def free_pages(self) -> int:
        """Returns the pages that `shrink` could give back; 0 if the database can't shrink."""
        try:
            (mode,) = self.connection.execute("PRAGMA auto_vacuum").fetchone()
            (free,) = self.connection.execute("PRAGMA freelist_count").fetchone()
        except sqlite3.Error as error:
            raise self._fail(error, "counting free pages") from error
        return int(free) if mode == _INCREMENTAL else 0

    def shrink(self, pages: int) -> None:
        """Cuts free pages off the file, in a transaction of its own; raises like one."""
        if self._failed is not None:
            raise self._failed
        try:
            # `execute` would stop after the first page: each one is a row without columns.
            self.connection.executescript(f"PRAGMA incremental_vacuum({pages})")
        except sqlite3.Error as error:
            raise self._fail(error, "giving space back") from error

    def rebuild(self) -> None:
        """Writes all rows to new pages and empties the journal, so that no deleted data is left.
        One transaction; raises like one."""
        if self._failed is not None:
            raise self._failed
        try:
            self.connection.execute("VACUUM")
        except sqlite3.Error as error:
            raise self._fail(error, "building the database anew") from error
        self.checkpoint(truncate=True)

    def abandon(self) -> None:
        """Closes after a refused start, without a second error that would hide the reason.

        Closing makes SQLite delete the journal, which may have the last copy of a commit. Before
        `accept`, a hard link preserves it, and needs no space. No verdict depends on that link.
        """
        keeps_journal, self._keeps_journal = self._keeps_journal, False
        if keeps_journal:
            with suppress(OSError):
                os.link(self._journal_path, self._second_name)
        self.connection.close()
        if keeps_journal:
            with suppress(OSError):
                if self._journal_path.exists():
                    self._second_name.unlink()
                else:
                    self._second_name.rename(self._journal_path)

    def close(self) -> None:
        """Checkpoints and closes; after a failure it only closes."""
        try:
            if self._failed is None:
                self.checkpoint(truncate=True)
        finally:
            self.connection.close()
