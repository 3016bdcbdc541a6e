"""Drops events, ended alerts and interventions after `alert.retention`.

Events have no log time of their own. So the highest numbers of each day are kept, and a whole day
is dropped at once. Records from before this feature level count for its first day.
"""

from collections import deque
from collections.abc import Sequence
from typing import Final, NamedTuple

from gaia.command.v1 import metrics_record_pb2

from gaia_grpc.state.alerts.interventions import Interventions
from gaia_grpc.state.alerts.store import AlertStore
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.snapshot import Part, Section

DAY_MS: Final = 86_400_000
MAX_DROPS: Final = 1_000
"""Events, and as many interventions, that one command drops."""


class Day(NamedTuple):
    """The highest numbers at the last log time of a day at which they had grown."""

    time_ms: int
    sequence: int
    intervention: int


class AlertRetention:
    """The days that still have events or interventions."""

    def __init__(self, context: Context, store: AlertStore, interventions: Interventions) -> None:
        self._context = context
        self._store = store
        self._interventions = interventions
        self._days: deque[Day] = deque()
        self.parts: Sequence[Part] = (
            Section("alert_day", lambda: map(_encode, list(self._days)), self._load),
        )

    def erase_expired(self) -> None:
        """Dates the newest records, and drops some of the oldest day if its time is over."""
        context, days = self._context, self._days
        today = Day(context.now_ms, self._store.log.newest, self._interventions.last_number)
        if days and days[-1][1:] == today[1:]:
            pass
        elif days and days[-1].time_ms // DAY_MS == today.time_ms // DAY_MS:
            days[-1] = today
        elif len(self._store.log) or len(self._interventions):
            days.append(today)
        retention_ms = context.settings.milliseconds("alert.retention")
        left = MAX_DROPS
        while days and left > 0:
            oldest = days[0]
            age_ms = context.now_ms - oldest.time_ms - context.calendar.spared_ms(oldest.time_ms)
            if age_ms < retention_ms:
                break
            events = self._store.drop_through(oldest.sequence, left)
            left -= max(events, self._interventions.drop_through(oldest.intervention, left))
            if left > 0:
                days.popleft()

    def _load(self, data: bytes) -> None:
        stored = metrics_record_pb2.AlertDayRecord.FromString(data)
        self._days.append(Day(stored.time_ms, stored.sequence, stored.intervention))


def _encode(day: Day) -> bytes:
    return metrics_record_pb2.AlertDayRecord(**day._asdict()).SerializeToString(deterministic=True)
