"""The state that relates log time to real time, and numbers to restores.

Log time stands still while the cluster is off, and then skips to the real time (catching_up.py).
*Work time* is log time without these skips. All that protects running work is kept in work time, so
no outage costs a claim. Everything else is kept in log time, and falls due by the calendar.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Final, NamedTuple

from gaia.command.v1 import snapshot_pb2

MAX_GAPS: Final = 16
NOTHING: Final = snapshot_pb2.OWED_UNSPECIFIED
UPGRADE: Final = snapshot_pb2.OWED_UPGRADE
RESTORE: Final = snapshot_pb2.OWED_RESTORE


class Gap(NamedTuple):
    """A skip of log time that does not count towards the retention of data from before it."""

    at_ms: int
    length_ms: int
    lasting: bool
    """If not, it counts once `clock.erase_after` has passed since `work_ms`."""
    work_ms: int


@dataclass(slots=True)
class Calendar:
    """Part of a snapshot's header; see `CalendarRecord` for the fields."""

    paused_ms: int = 0
    owed: snapshot_pb2.Owed.ValueType = NOTHING
    doubted_ms: int = 0
    is_ahead: bool = False
    gaps: list[Gap] = field(default_factory=list)
    number_floor: int = 0

    def spared_ms(self, time_ms: int, *, lasting: bool = False) -> int:
        """Returns by how much the retention of data of this log time is lengthened.

        With `lasting` it counts only the gaps that stay, so the result never falls.
        """
        gaps = [gap for gap in self.gaps if time_ms <= gap.at_ms and (gap.lasting or not lasting)]
        return sum([gap.length_ms for gap in gaps])

    def spans(self) -> tuple[tuple[int, int], ...]:
        """Returns log time and length of each gap, for retention outside of the state."""
        return tuple([(gap.at_ms, gap.length_ms) for gap in self.gaps])

    def add_gap(self, gap: Gap) -> None:
        """Adds a gap. If there are too many, the oldest two become one, which erases no sooner."""
        self.gaps.append(gap)
        if len(self.gaps) > MAX_GAPS:
            first, second = self.gaps[:2]
            lasting = first.lasting or second.lasting
            self.gaps[:2] = [
                second._replace(length_ms=first.length_ms + second.length_ms, lasting=lasting)
            ]

    @property
    def token_lag_ms(self) -> int:
        """Added to log time where the end of a token is judged.

        While a long skip waits for an operator, the tokens that it would end are refused.
        """
        return 0 if self.owed == UPGRADE else self.doubted_ms

    def next_number(self, last: int) -> int:
        """Returns the id, token or version after `last`. After a restore it is in a new range."""
        return max(last, self.number_floor) + 1

    def record(self) -> snapshot_pb2.CalendarRecord | None:
        """Returns None if nothing has happened, so that older versions write the same bytes."""
        if self == Calendar():
            return None
        return snapshot_pb2.CalendarRecord(
            paused_ms=self.paused_ms,
            owed=self.owed,
            doubted_ms=self.doubted_ms,
            is_ahead=self.is_ahead,
            gaps=[snapshot_pb2.GapRecord(**gap._asdict()) for gap in self.gaps],
            number_floor=self.number_floor,
        )

    def load(self, record: snapshot_pb2.CalendarRecord) -> None:
        self.paused_ms = record.paused_ms
        self.owed = record.owed
        self.doubted_ms = record.doubted_ms
        self.is_ahead = record.is_ahead
        self.gaps = [Gap(gap.at_ms, gap.length_ms, gap.lasting, gap.work_ms) for gap in record.gaps]
        self.number_floor = record.number_floor
