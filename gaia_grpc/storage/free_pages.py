"""Free pages of the database: used again, or given back to the file system.

They keep their old content, and so does the free space on a page whose rows have moved to another.
That does no harm until someone's data is deleted. Then the database is rebuilt from its rows, and
the journal is emptied, since it holds older versions of the pages.
"""

from gaia_grpc.storage.database import Database

KEEP_FREE_PAGES = 16 * 1024
VACUUM_PAGES = 64
"""Free pages beyond 64 MB go back to the file system, 256 kB a step; the rest is used again."""


class FreePages:
    """Knows whether there is work to do, and does one step of it."""

    def __init__(self, database: Database) -> None:
        self._database = database
        self._to_trim = True
        self._to_clean = False

    @property
    def due(self) -> bool:
        """Whether `step` may have work to do."""
        return self._to_trim or self._to_clean

    def removed(self) -> None:
        """Notes that rows were removed, so there may be too many free pages."""
        self._to_trim = True

    def clean(self) -> None:
        """Requests that no removed data is left on any page or in the journal."""
        self._to_clean = True

    def step(self) -> int | None:
        """Does one step: a few milliseconds, or some 15 ms per MB in use when it cleans.

        The database often has 64 MB. Returns the number of pages that it wrote to the journal, or
        None if it emptied that. Raises like a transaction.
        """
        if self._to_clean:
            self._database.rebuild()
            self._to_clean = False
            return None
        excess = self._database.free_pages() - KEEP_FREE_PAGES
        self._to_trim = excess > 0
        if excess <= 0:
            return 0
        self._database.shrink(min(VACUUM_PAGES, excess))
        return 2 * VACUUM_PAGES
