"""One student in one lesson, and its packed form of about 25 bytes, plus 15 for each alert."""

from dataclasses import dataclass, field
from typing import Final

from gaia_grpc.state.history import varints
from gaia_grpc.state.windows.packing import MICRO

MINUTE_MS: Final = 60_000
MAX_ALERTS: Final = 50
MAX_VISITS: Final = 50


@dataclass(slots=True)
class RowAlert:
    """One alert, or one of its listings; a time of 0 means that it has not happened."""

    number: int
    start_ms: int
    severity: int
    """The highest that it had."""
    asked: bool
    end_ms: int = 0
    visit_ms: int = 0
    closed_by_teacher: bool = False
    muted: bool = False
    """Whether it began and ended within the mute after a visit, so that no board showed it."""


@dataclass(slots=True)
class Row:
    """The figures of one student. Answers and hints are in millionths."""

    first_ms: int
    last_ms: int
    minutes: int = 0
    """One bit for each minute at work, from that of `first_ms` on. So a minute counts once, in
    whatever order its metrics arrive."""
    right: int = 0
    wrong: int = 0
    hints: int = 0
    alerts: list[RowAlert] = field(default_factory=list)
    visits: list[tuple[int, int]] = field(default_factory=list)
    """Time, and position of the kind in `interventions.KINDS`."""

    def work(self, from_ms: int, to_ms: int) -> None:
        """Counts the minutes of two metrics, but not those between them."""
        if from_ms < self.first_ms:
            self.minutes <<= self.first_ms // MINUTE_MS - from_ms // MINUTE_MS
            self.first_ms = from_ms
        if to_ms > self.last_ms:
            self.last_ms = to_ms
        first = self.first_ms // MINUTE_MS
        self.minutes |= 1 << from_ms // MINUTE_MS - first | 1 << to_ms // MINUTE_MS - first

    def pack(self) -> bytes:
        """Returns the row as numbers of variable length."""
        packed = bytearray()
        first_ms = self.first_ms
        amounts = map(_shorten, (self.right, self.wrong, self.hints))
        for number in (first_ms, self.last_ms - first_ms, self.minutes, *amounts, len(self.alerts)):
            varints.append(packed, number)
        for alert in self.alerts:
            varints.append(packed, alert.number)
            varints.append_signed(packed, alert.start_ms - first_ms)
            flags = alert.severity << 2 | alert.asked << 1 | alert.closed_by_teacher
            varints.append(packed, alert.muted << 5 | flags)
            for time_ms in (alert.end_ms, alert.visit_ms):
                varints.append(packed, time_ms and time_ms - alert.start_ms + 1)
        for time_ms, kind in self.visits:
            varints.append_signed(packed, time_ms - first_ms)
            varints.append(packed, kind)
        return bytes(packed)

    @classmethod
    def unpack(cls, packed: bytes) -> Row:
        """The inverse of `pack`. Raises `ValueError`."""
        reader = varints.Reader(packed)
        take = reader.take
        first_ms = take()
        row = cls(
            first_ms, first_ms + take(), take(), _widen(take()), _widen(take()), _widen(take())
        )
        for _ in range(take()):
            number, start_ms, flags = take(), first_ms + reader.take_signed(), take()
            end_ms, visit_ms = [after and start_ms + after - 1 for after in (take(), take())]
            muted, asked, closed = bool(flags & 32), bool(flags & 2), bool(flags & 1)
            row.alerts.append(
                RowAlert(number, start_ms, flags >> 2 & 7, asked, end_ms, visit_ms, closed, muted)
            )
        while not reader.at_end:
            row.visits.append((first_ms + reader.take_signed(), take()))
        return row


def _shorten(micro: int) -> int:
    """Most amounts are whole, and then take one byte instead of four."""
    whole, rest = divmod(micro, MICRO)
    return micro << 1 | 1 if rest else whole << 1


def _widen(short: int) -> int:
    return short >> 1 if short & 1 else (short >> 1) * MICRO
