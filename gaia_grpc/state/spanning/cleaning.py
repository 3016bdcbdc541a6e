"""Says up to which entry the peers clean their files, besides for deleted students and tasks.

That is after each command that deletes a student's answers, results, name or classroom
(`Context.note_deletion`), and once a day for all else that has left the state: what has expired or
was replaced, and calls that were refused. It is state, so that a peer which restarts or gets a
snapshot still knows what it owes.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Final

from gaia.command.v1 import snapshot_pb2

from gaia_grpc.state.base.commands import CLEANING_LEVEL
from gaia_grpc.state.base.context import CommandHandler, Context, QueryHandler
from gaia_grpc.state.base.snapshot import Part, Section
from gaia_grpc.state.schools.classrooms import ClassroomTable

EVERY_MS: Final = 86_400_000


class CleaningTable:
    def __init__(self, context: Context, classrooms: ClassroomTable) -> None:
        self._context = context
        self.daily_index = 0
        """Index of the entry that ended the last full day; 0 during the first."""
        self._day_start_ms = 0
        self.commands: Mapping[str, CommandHandler] = {}
        self.queries: Mapping[str, QueryHandler] = {}
        self.parts: Sequence[Part] = (Section("cleaning", self._freeze, self._load),)
        classrooms.followers.append(self._follow_roster)

    def settings_changed(self) -> None:
        """No state here depends on settings."""

    def count_day(self) -> None:
        """Called about once a minute."""
        context = self._context
        if context.feature_level < CLEANING_LEVEL:
            return
        if not self._day_start_ms:
            self._day_start_ms = context.now_ms
        elif context.now_ms >= self._day_start_ms + EVERY_MS:
            self.daily_index, self._day_start_ms = context.index, context.now_ms

    def _follow_roster(self, classroom_id: str, left: Collection[str], is_deleted: bool) -> None:
        del classroom_id
        if is_deleted and left:
            self._context.note_deletion()

    def _freeze(self) -> Iterator[bytes]:
        stored = snapshot_pb2.CleaningRecord(
            deletion_index=self._context.deletion_index,
            daily_index=self.daily_index,
            day_start_ms=self._day_start_ms,
        )
        # No record below the level: an older version could not read it.
        return iter([data] if (data := stored.SerializeToString(deterministic=True)) else [])

    def _load(self, data: bytes) -> None:
        stored = snapshot_pb2.CleaningRecord.FromString(data)
        self._context.deletion_index = stored.deletion_index
        self.daily_index, self._day_start_ms = stored.daily_index, stored.day_start_ms
