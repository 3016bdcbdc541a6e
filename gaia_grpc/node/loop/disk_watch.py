"""Notices that this peer's disk stores nothing, and whether the other disks do.

A leader whose disk hangs still answers heartbeats, so the others would never replace it. Time is
counted in ticks, and a stalled loop has no ticks. So a peer that was stopped for a while does not
mistake its own pause for a slow disk.
"""

MAINTENANCE_SYNCS = 4
"""A write may wait for this many extra syncs of a compaction or checkpoint."""


class DiskWatch:
    def __init__(self, stall_ticks: int) -> None:
        self.log_is_full = False
        """Whether the write under way has found no space."""
        self.snapshot_does_not_fit = False
        """Whether there is no space for the leader's snapshot, which this peer needs."""
        self.commit_wait_ticks = 0
        """How long entries have waited without any commit."""
        self._stall_ticks = stall_ticks
        self._submitted = self._persisted = 0
        self._write_ticks = 0
        """Age of the write under way, without its time in the queue."""
        self._longest_commit_ticks = 0
        """The longest wait for a commit during that write, which shows the others' speed."""

    def tick(self, *, awaits_commit: bool = False) -> None:
        self.commit_wait_ticks = self.commit_wait_ticks + 1 if awaits_commit else 0
        if self._persisted < self._submitted:
            self._write_ticks += 1
            self._longest_commit_ticks = max(self._longest_commit_ticks, self.commit_wait_ticks)

    def submitted(self, write_number: int) -> None:
        """Notes that a write is on its way to the disk."""
        self._submitted = write_number

    def persisted(self, write_number: int) -> None:
        """Notes that a write and all before it are on disk."""
        self._persisted = write_number
        self._write_ticks = self._longest_commit_ticks = 0

    def restart_commit_wait(self) -> None:
        self.commit_wait_ticks = 0

    @property
    def full(self) -> bool:
        """Whether this peer stores no entries for lack of space."""
        return self.log_is_full or self.snapshot_does_not_fit

    @property
    def stalled_ticks(self) -> int:
        """The age of a stalled write that does not wait for space; otherwise 0."""
        return self._write_ticks if self.stalled and not self.log_is_full else 0

    @property
    def stalled(self) -> bool:
        """Whether one write takes longer than it does on any healthy disk."""
        return self._write_ticks > self._stall_ticks

    @property
    def commits_stalled(self) -> bool:
        """Whether no majority has stored anything for as long."""
        return self.commit_wait_ticks > self._stall_ticks

    @property
    def cannot_store(self) -> bool:
        """Whether the disk is full, or has stalled for longer than the others' speed explains."""
        allowance = MAINTENANCE_SYNCS * min(self._longest_commit_ticks, self._stall_ticks)
        return self.full or self._write_ticks > self._stall_ticks + allowance
