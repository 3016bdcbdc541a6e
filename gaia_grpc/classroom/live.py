"""Simulated classes in real time, for people who look at the web pages.

A class begins in the middle of a lesson, so that there is something to see at once, and goes on
until it is cancelled. Now and then a student gets stuck, asks for help or falls silent. A visit
that a teacher notes on the board helps.
"""

import asyncio
import random
import time
from collections.abc import Collection, Mapping
from dataclasses import dataclass

from gaia.alert.v1 import alert_pb2

from gaia_grpc.classroom.invented import Room
from gaia_grpc.client import Client, MetricsBuffer

LESSON_S = 1_500
"""Length of the lesson before the begin."""
NEXT_TROUBLE_S = (20.0, 60.0)
FLUSH_INTERVAL_S = 1.0
WRITERS = 3


@dataclass(frozen=True, slots=True)
class Mood:
    """How a student works for a while."""

    wrong: float
    """Share of wrong answers."""
    pause_s: tuple[float, float]
    """Least and longest time between two answers."""
    lasts_s: float = float("inf")
    first: str = ""
    """Metric that the student sends first; empty is none."""


AT_WORK = Mood(0.12, (8.0, 24.0))
STUCK = Mood(0.92, (5.0, 9.0), lasts_s=300.0)
ASKS = Mood(0.3, (20.0, 40.0), lasts_s=600.0, first="help")
HINTS = Mood(0.75, (9.0, 16.0), lasts_s=240.0, first="hint")
SILENT = Mood(0.0, (200.0, 400.0), lasts_s=400.0)
TROUBLES = (STUCK, STUCK, ASKS, HINTS, SILENT)

Answers = list[tuple[float, str]]
"""Seconds ago, and metric type."""

PAST_TROUBLE: Mapping[str, tuple[float, Answers, Mood]] = {
    # given name: (seconds since the last ordinary answer, what came after it, the mood now)
    "Ben": (230.0, [(52.0 - 5 * step, "error") for step in range(10)], STUCK),
    "Mia": (
        200.0,
        [(150.0, "hint"), (100.0, "hint"), *((50.0 - 9 * step, "error") for step in range(5))],
        HINTS,
    ),
    "Tariq": (280.0, [(ago_s, "error") for ago_s in (130.0, 45.0, 31.0, 12.0)], AT_WORK),
    "Lena": (75.0, [(60.0, "help")], ASKS),
    "Elif": (185.0, [], SILENT),
    "Paul": (320.0, [], SILENT),
    "Nora": (float("inf"), [], SILENT),
    "Ravi": (50.0, [(40.0, "help")], ASKS),
}


def writers_of(room: Room) -> list[str]:
    """Returns some students who have no part in the planned trouble."""
    return [name for name, given in room.students.items() if given not in PAST_TROUBLE][-WRITERS:]


class LiveClass:
    """One class. `begin` sends the lesson so far, `run` goes on with it."""

    def __init__(
        self, client: Client, room: Room, seed: int = 1, writers: Collection[str] = ()
    ) -> None:
        """Does no I/O. The `writers` send no metrics; they only hand in written answers."""
        self._client = client
        self._room = room
        self._seed = seed
        self._random = random.Random(f"gaia-live:{seed}:{room.classroom_id}")
        self._senders = [name for name in room.students if name not in writers]
        self._moods = dict.fromkeys(room.students, AT_WORK)
        self._changed = {name: asyncio.Event() for name in room.students}

    async def begin(self) -> None:
        """Sends the lesson so far."""
        now_ms = time.time_ns() // 1_000_000
        await asyncio.gather(*(self._send_past(name, now_ms) for name in self._senders))

    async def run(self) -> None:
        """Goes on until it is cancelled."""
        async with asyncio.TaskGroup() as group:
            for name in self._senders:
                group.create_task(self._attend(name))
            group.create_task(self._make_trouble())
            group.create_task(self._notice_visits())

    def is_at_work(self, name: str) -> bool:
        """Returns whether a student has no trouble now."""
        return self._moods[name] is AT_WORK

    async def _send_past(self, name: str, now_ms: int) -> None:
        rng = random.Random(f"gaia-live:{self._seed}:{name}")
        usual: tuple[float, Answers, Mood] = (rng.uniform(2, 15), [], AT_WORK)
        until_s, after, mood = PAST_TROUBLE.get(self._room.students[name], usual)
        self._moods[name] = mood
        async with self._buffer(name) as buffer:
            for ago_s, metric_type in [*past_answers(rng, until_s), *after]:
                buffer.record(metric_type, 1.0, now_ms - round(ago_s * 1_000))

    def _buffer(self, name: str) -> MetricsBuffer:
        return self._client.metrics.buffer(
            student_id=name,
            app_name=self._room.app_name,
            classroom_id=self._room.classroom_id,
            flush_interval=FLUSH_INTERVAL_S,
        )

    async def _attend(self, name: str) -> None:
        rng = random.Random(f"gaia-live:{self._seed}:{name}:now")
        async with self._buffer(name) as buffer:
            while True:
                mood = self._moods[name]
                ends_s = time.monotonic() + mood.lasts_s
                while self._moods[name] is mood and time.monotonic() < ends_s:
                    await self._wait(name, rng.uniform(*mood.pause_s))
                    if self._moods[name] is mood:
                        buffer.record("error" if rng.random() < mood.wrong else "correct")
                if self._moods[name] is mood:
                    self._moods[name] = AT_WORK
                elif self._moods[name].first:
                    buffer.record(self._moods[name].first)

    async def _wait(self, name: str, seconds: float) -> None:
        """Waits, but not longer than until the student's mood changes."""
        self._changed[name].clear()
        try:
            async with asyncio.timeout(seconds):
                await self._changed[name].wait()
        except TimeoutError:
            return

    def _set_mood(self, name: str, mood: Mood) -> None:
        self._moods[name] = mood
        self._changed[name].set()

    async def _make_trouble(self) -> None:
        while True:
            await asyncio.sleep(self._random.uniform(*NEXT_TROUBLE_S))
            well = [name for name in self._senders if self.is_at_work(name)]
            if well:
                self._set_mood(self._random.choice(well), self._random.choice(TROUBLES))

    async def _notice_visits(self) -> None:
        async with self._client.alerts.listen(classroom_id=self._room.classroom_id) as events:
            async for event in events:
                is_visit = event.change == alert_pb2.ALERT_CHANGE_INTERVENTION
                if is_visit and event.alert.student_id in self._moods:
                    self._set_mood(event.alert.student_id, AT_WORK)


def past_answers(rng: random.Random, until_s: float) -> Answers:
    """Returns answers from the begin of the lesson until some seconds ago. No minute has three
    wrong ones, which would raise an alert."""
    found: Answers = []
    ago_s = float(LESSON_S)
    wrong_s = ago_s + 60.0
    while ago_s > until_s:
        is_wrong = rng.random() < 0.2 and wrong_s - ago_s > 35.0
        wrong_s = ago_s if is_wrong else wrong_s
        found.append((ago_s, "error" if is_wrong else "correct"))
        ago_s -= rng.uniform(*AT_WORK.pause_s)
    return found
