"""Two weeks of lessons in the invented school, as the requests that apps and teachers would send.

Only answers and visits are planned. Alerts, waits and records are what the cluster makes of them.
"""

import random
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta

from gaia.alert.v1.alert_pb2 import RecordInterventionRequest
from gaia.classroom.v1.classroom_pb2 import PutClassroomRequest
from gaia.metrics.v1.metrics_pb2 import Metric, MetricBatch

from gaia_grpc.classroom.invented import ROOMS, SCIENCE, TEACHER, Room

DAYS = 14
LESSON_S = 2_700
BREAK_S = 900
"""Between two lessons of a class; longer than the silence that ends one."""
TODAY_S = 3_600
"""The time that is left to the live classes, which begin in the middle of their lessons."""
QUIET_BATCH_S = 150
"""Ordinary answers are sent seldom, which shortens the demo's start. With still fewer batches, the
detector would learn a student's usual error rate mostly from the minutes of trouble."""
STUCK_BATCH_S = 40
KINDS = ("guidance", "guidance", "guidance", "help", "encouragement", "reassign", "technical_help")

type Request = PutClassroomRequest | MetricBatch | RecordInterventionRequest
type Timed = tuple[int, Request]
"""Milliseconds since 1970, and what is sent then."""


@dataclass(frozen=True, slots=True)
class _Habits:
    """How one student works."""

    wrong: float
    """Share of wrong answers on the first day."""
    progress: float
    """Fall of that share in two weeks."""
    trouble: float
    """Chance of getting stuck in a lesson."""


def plan_past(now: datetime, seed: int) -> list[Timed]:
    """Returns all requests in the order of their times. `now` has the school's time zone."""
    first_ms = _milliseconds(now - timedelta(days=DAYS + 1))
    planned: list[Timed] = []
    for room in ROOMS:
        roster = PutClassroomRequest(
            classroom_id=room.classroom_id,
            name=room.title,
            teacher_ids=[TEACHER],
            student_ids=room.students,
        )
        planned.append((first_ms, roster))
        for student_id in room.students:
            rng = random.Random(f"gaia-past:{seed}:{student_id}")
            weakness = rng.random() ** 3
            habits = _Habits(0.13 + 0.3 * weakness, rng.uniform(-0.03, 0.1), 0.03 + 0.45 * weakness)
            for begin in lesson_times(room, now):
                if rng.random() > 0.04:  # or absent
                    wrong = habits.wrong - habits.progress * (1 - (now - begin) / timedelta(DAYS))
                    is_stuck = rng.random() < habits.trouble
                    planned += _attend(room, student_id, _milliseconds(begin), wrong, is_stuck, rng)
    return sorted(planned, key=lambda each: each[0])


def lesson_times(room: Room, now: datetime) -> list[datetime]:
    """Returns when the past lessons of a class began. One class has just had a lesson."""
    latest = now - timedelta(seconds=LESSON_S + BREAK_S)
    limit = latest - timedelta(seconds=LESSON_S + BREAK_S if room is SCIENCE else TODAY_S)
    days = [now.date() - timedelta(days=ago) for ago in range(DAYS, -1, -1)]
    usual = [datetime.combine(day, room.begins, now.tzinfo) for day in days if day.weekday() < 5]
    return [each for each in usual if each <= limit] + [latest] * (room is SCIENCE)


def _attend(
    room: Room, student_id: str, begin_ms: int, wrong: float, is_stuck: bool, rng: random.Random
) -> Iterator[Timed]:
    stuck_s = rng.uniform(300, LESSON_S - 750) if is_stuck else float("inf")
    is_visited = rng.random() < 0.75
    free_s = stuck_s + (rng.uniform(90, 400) if is_visited else rng.uniform(350, 600))
    if is_stuck and is_visited:
        visit = RecordInterventionRequest(
            student_id=student_id,
            teacher_id=TEACHER,
            kind=rng.choice(KINDS),
            app_name=room.app_name,
        )
        yield begin_ms + round(free_s * 1_000), visit
    batches: defaultdict[int, list[Metric]] = defaultdict(list)
    for at_s, metric_type in _answers(wrong, stuck_s, free_s, rng):
        every_s = STUCK_BATCH_S if stuck_s <= at_s < free_s else QUIET_BATCH_S
        sent_s = (at_s // every_s + 1) * every_s
        if at_s < stuck_s < sent_s:  # not after the first answers of the trouble
            sent_s = stuck_s
        time_ms = begin_ms + round(at_s * 1_000)
        metric = Metric(metric_type=metric_type, value=1, event_time_ms=time_ms)
        batches[begin_ms + round(sent_s * 1_000)].append(metric)
    for sequence, sent_ms in enumerate(sorted(batches), start=1):
        batch = MetricBatch(
            student_id=student_id,
            app_name=room.app_name,
            classroom_id=room.classroom_id,
            source_id=student_id,
            source_epoch=begin_ms,
            sequence=sequence,
            sent_at_ms=sent_ms,
            metrics=batches[sent_ms],
        )
        yield sent_ms, batch


def _answers(
    wrong: float, stuck_s: float, free_s: float, rng: random.Random
) -> Iterator[tuple[float, str]]:
    """Yields seconds since the lesson's begin, and metric types."""
    at_s, end_s = rng.uniform(0, 180), LESSON_S - rng.uniform(0, 300)
    first, wrong_s = rng.choice(("error", "error", "help")), 0.0
    while at_s < end_s:
        if stuck_s <= at_s < free_s:
            yield at_s, first or rng.choice(("error", "error", "error", "error", "hint"))
            at_s, first = at_s + rng.uniform(8, 18), ""
        else:
            draw = rng.random()
            # Three wrong answers in a minute would raise an alert.
            is_wrong = draw < wrong and at_s - wrong_s > 31
            wrong_s = at_s if is_wrong else wrong_s
            yield at_s, "error" if is_wrong else "hint" if draw > 0.99 else "correct"
            at_s += rng.uniform(10, 26)


def _milliseconds(moment: datetime) -> int:
    return round(moment.timestamp() * 1_000)
