"""Episodes: one student in trouble in one app, from the first finding to the end of the quiet time.

An episode opens with a finding, and ends when its pattern has not held for `alert.exit_after`. It
is checked at multiples of 5 s of its timeline's clock, in the order (time, number). After its end
no new one opens for `alert.cooldown`, unless it is more severe or the student is failing.

This file only stores them; episodes.py decides what happens.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from gaia.command.v1 import metrics_record_pb2

from gaia_grpc.state.base.snapshot import Frozen

TICK_MS: Final = 5_000

type EpisodeKey = tuple[str, str, str, str]
"""(timeline_id, student_id, app_name, pattern group)."""


@dataclass(slots=True)
class Episode:
    """One episode; times are those of its timeline, in milliseconds."""

    number: int
    """Number of its alert."""
    key: EpisodeKey
    severity: int
    opened_ms: int
    hold_until_ms: int
    """The pattern holds until here, as far as is known."""
    closed_ms: int = -1
    """-1 while it is open."""
    due_ms: int = 0
    """Time of the next check; nothing is due before."""
    mixed: bool = False
    """Whether its alert became mixed_struggle, one severity above the pattern's own."""
    peak: int = 0
    """The highest severity that its alert had; 0 if it ended before this was stored."""
    dismissed: bool = False
    """Whether a teacher closed it, and no new trouble has come since (listing.py)."""
    peak_reason: bytes = b""
    """Why its open alert had the highest severity (peak.py)."""

    @property
    def is_open(self) -> bool:
        return self.closed_ms < 0

    def exit_ms(self, exit_after_ms: int) -> int:
        """Time of the check that ends it if no more evidence comes."""
        return next_tick(max(self.hold_until_ms, self.opened_ms) + exit_after_ms)

    def forget_ms(self, cooldown_ms: int) -> int:
        """Time of the check after which its quiet time is over."""
        return next_tick(self.closed_ms + cooldown_ms)


def next_tick(time_ms: int) -> int:
    """The first multiple of 5 s at or after a time."""
    return -(-time_ms // TICK_MS) * TICK_MS


class Episodes:
    """All episodes by key and by number."""

    __slots__ = ("_by_key", "_by_number", "_by_student", "frozen")

    def __init__(self) -> None:
        self._by_key: dict[EpisodeKey, Episode] = {}
        self._by_number: dict[int, Episode] = {}
        self._by_student: dict[tuple[str, str], dict[int, Episode]] = {}
        """By timeline and student, then by number."""
        self.frozen = Frozen(self._by_number, encode_episode)
        """Call `changing` with an episode's number before each change of it."""

    def get(self, key: EpisodeKey) -> Episode | None:
        """The episode of a key, open or in its quiet time."""
        return self._by_key.get(key)

    def open_among(
        self, timeline_id: str, key: tuple[str, str], groups: Sequence[str]
    ) -> list[Episode]:
        """Open episodes of a student in an app, of these groups and in their order."""
        found = [self._by_key.get((timeline_id, *key, group)) for group in groups]
        return [episode for episode in found if episode is not None and episode.is_open]

    def ended_after(
        self, timeline_id: str, key: tuple[str, str], groups: Sequence[str], after_ms: int
    ) -> int:
        """The highest severity of the episodes that ended after a time; 0 without any."""
        found = [self._by_key.get((timeline_id, *key, group)) for group in groups]
        return max(
            [
                max(episode.severity, episode.peak)
                for episode in found
                if episode is not None and not episode.is_open and episode.closed_ms > after_ms
            ],
            default=0,
        )

    def has_student(self, timeline_id: str, student_id: str) -> bool:
        """Returns whether a student has any episode on a timeline."""
        return (timeline_id, student_id) in self._by_student

    def of_student(self, timeline_id: str, student_id: str) -> list[Episode]:
        """All episodes of a student on a timeline, by number."""
        found = self._by_student.get((timeline_id, student_id), {})
        return [found[number] for number in sorted(found)]

    def by_number(self, number: int) -> Episode:
        """The episode of an alert that is open or in its quiet time."""
        return self._by_number[number]

    def add(self, episode: Episode) -> None:
        """Adds an episode; its key must be free."""
        self.frozen.changing(episode.number)
        self._by_key[episode.key] = episode
        self._by_number[episode.number] = episode
        self._by_student.setdefault(episode.key[:2], {})[episode.number] = episode

    def remove(self, episode: Episode) -> None:
        self.frozen.changing(episode.number)
        del self._by_key[episode.key]
        del self._by_number[episode.number]
        of_student = self._by_student[episode.key[:2]]
        del of_student[episode.number]
        if not of_student:
            del self._by_student[episode.key[:2]]

    def all(self) -> list[Episode]:
        """All episodes by number."""
        return [self._by_number[number] for number in sorted(self._by_number)]

    def load(self, data: bytes) -> Episode:
        """Adds an episode from a snapshot; the caller sets its timer."""
        stored = metrics_record_pb2.EpisodeRecord.FromString(data)
        episode = Episode(
            number=stored.number,
            key=(stored.timeline_id, stored.student_id, stored.app_name, stored.pattern_group),
            severity=stored.severity,
            opened_ms=stored.opened_ms,
            hold_until_ms=stored.hold_until_ms,
            closed_ms=stored.closed_ms,
            due_ms=stored.due_ms,
            mixed=stored.mixed,
            peak=stored.peak,
            dismissed=stored.dismissed,
            peak_reason=stored.peak_reason,
        )
        if episode.key in self._by_key or episode.number in self._by_number:
            raise ValueError(f"the episode {episode.number} is there twice")
        self.add(episode)
        return episode


def encode_episode(number: int, episode: Episode) -> bytes:
    """An episode as an `EpisodeRecord`."""
    timeline_id, student_id, app_name, pattern_group = episode.key
    return metrics_record_pb2.EpisodeRecord(
        number=number,
        timeline_id=timeline_id,
        student_id=student_id,
        app_name=app_name,
        pattern_group=pattern_group,
        severity=episode.severity,
        opened_ms=episode.opened_ms,
        hold_until_ms=episode.hold_until_ms,
        closed_ms=episode.closed_ms,
        due_ms=episode.due_ms,
        mixed=episode.mixed,
        peak=episode.peak,
        dismissed=episode.dismissed,
        peak_reason=episode.peak_reason,
    ).SerializeToString(deterministic=True)
