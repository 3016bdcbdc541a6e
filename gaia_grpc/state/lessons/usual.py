"""Each student's usual error rate in an app, from one lesson to the next.

In a lesson it is part of the student's window (windows/level.py). It moves here when the window is
dropped, and back with the next batch. It stays for `lesson.retention` after the last batch. Alerts
show it to teachers, so each classroom has its own.

The rate is the mean of the student's past 5-minute windows. Up to 100,000 rates are kept, and the
least recently used go first. Without records of lessons, a rate is deleted after 15 minutes, and
the estimates are slightly worse than the measured ones.
"""

from collections import OrderedDict
from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

from gaia.command.v1 import lesson_record_pb2

from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.snapshot import Frozen, Part, records_section
from gaia_grpc.state.lessons.store import is_expired, retention_ms
from gaia_grpc.state.windows.level import Level
from gaia_grpc.state.windows.student_window import StudentWindow

MAX_LEVELS: Final = 100_000
"""About 50 MB. The one that was not used for longest goes first."""
ERASED_AT_ONCE: Final = 2_000

type Place = tuple[str, str, str]
"""(student_id, app_name, classroom_id)."""


class Usual(NamedTuple):
    """The lasting part of a `Level`."""

    touched_ms: int
    windows: int
    sums_micro: tuple[int, ...]

    def level(self) -> Level:
        return Level(count=self.windows, sums_micro=list(self.sums_micro))


class UsualLevels:
    """Levels of students without a window, in the order in which they came."""

    def __init__(self, context: Context) -> None:
        self._context = context
        self._levels: OrderedDict[Place, Usual] = OrderedDict()
        self._frozen = Frozen(self._levels, _encode)
        self.parts: Sequence[Part] = (records_section("usual", self._frozen, self._load),)

    def keep(self, window: StudentWindow) -> None:
        """Keeps the level of a live window that is about to be dropped or emptied."""
        level = window.level
        if level is None or not level.count or not retention_ms(self._context):
            return
        place = (*window.key, window.classroom_id)
        self._remove(place)
        self._levels[place] = Usual(window.touched_ms, level.count, tuple(level.sums_micro))
        if len(self._levels) > MAX_LEVELS:
            self._remove(next(iter(self._levels)))

    def give_back(self, window: StudentWindow) -> None:
        """Gives a new live window the level that was kept for it."""
        usual = self._remove((*window.key, window.classroom_id))
        context = self._context
        if usual is not None and not is_expired(context, usual.touched_ms, context.now_ms):
            window.level = usual.level()

    def of_student(self, student_id: str) -> list[tuple[Place, Usual]]:
        """Returns a student's levels, by app and classroom."""
        return sorted([each for each in self._levels.items() if each[0][0] == student_id])

    def erase_expired(self) -> None:
        """Drops some levels that have outlived their retention."""
        for _ in range(min(ERASED_AT_ONCE, len(self._levels))):
            place, usual = next(iter(self._levels.items()))
            if not is_expired(self._context, usual.touched_ms, self._context.now_ms):
                break
            self._remove(place)

    def forget(self, selects: Callable[[Place], bool]) -> None:
        """Drops the selected levels."""
        for place in list(filter(selects, self._levels)):
            self._remove(place)

    def _remove(self, place: Place) -> Usual | None:
        self._frozen.changing(place)
        return self._levels.pop(place, None)

    def _load(self, data: bytes) -> None:
        stored = lesson_record_pb2.UsualRecord.FromString(data)
        place = (stored.student_id, stored.app_name, stored.classroom_id)
        self._levels[place] = Usual(stored.touched_ms, stored.count, tuple(stored.sums_micro))


def _encode(place: Place, usual: Usual) -> bytes:
    return lesson_record_pb2.UsualRecord(
        student_id=place[0],
        app_name=place[1],
        classroom_id=place[2],
        touched_ms=usual.touched_ms,
        count=usual.windows,
        sums_micro=usual.sums_micro,
    ).SerializeToString(deterministic=True)
