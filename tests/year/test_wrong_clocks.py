"""Weeks of a school on three real peers whose clocks go wrong, and are corrected.

One, two or all are ahead or behind, from the morning or from noon, for an hour or for days. With
`GAIA_LONG=1` every combination happens; otherwise the seed picks some, for one class.
"""

import os
from itertools import product
from random import Random
from typing import NamedTuple

import pytest
import structlog

from gaia_grpc.state.base.calendar import TOLERANCE_MS
from gaia_grpc.state.base.catching_up import MAX_LAG_MS
from tests.support.local_cluster import until
from tests.year.peers import Peers
from tests.year.school import CLASSES, DAY, HOUR, MINUTE, PAGE, School
from tests.year.test_school_year import FIRST_MONDAY_MS, SEED

RETENTION_MS = 6 * DAY
PROBATION_MS = 72 * HOUR


class Mishap(NamedTuple):
    clocks: int
    wrong_ms: int
    at_noon: bool
    """Or else while the peers are off."""
    days: int
    """Nights until the clocks are corrected."""


EVERY = [
    Mishap(*each)
    for each in product((1, 2, 3), (100 * DAY + 4_321, 400 * DAY, -DAY, -400 * DAY), (0, 1), (0, 2))
]
USUAL = [
    Mishap(2, 100 * DAY + 4_321, False, 2),
    Mishap(3, 100 * DAY + 4_321, True, 0),
    *Random(SEED).sample(EVERY, 2),
]
LONG = bool(os.environ.get("GAIA_LONG"))
MISHAPS = Random(SEED).sample(EVERY, len(EVERY)) if LONG else USUAL


class WrongClock:
    def __init__(self, real):
        self._real, self.wrong_ms = real, 0

    def monotonic_ns(self):
        return 0

    def wall_ms(self):
        return self._real.now_ms + self.wrong_ms


class Weeks:
    """Knows by the real calendar when each record was made."""

    def __init__(self, root, monkeypatch):
        names = ("alert", "lesson", "answer")
        settings = tuple((f"{name}.retention", f"{RETENTION_MS}ms") for name in names)
        self.peers = Peers(root, FIRST_MONDAY_MS, settings, monkeypatch)
        self.school = School(self.peers, Random(SEED), CLASSES if LONG else 1)
        cluster = self.peers.cluster
        cluster.clocks = {name: WrongClock(self.peers.clock) for name in cluster.names}
        self.made_ms = {}
        self.undated = set()
        """Made while log time missed nights, so their dates are early."""
        self._day = 0

    @property
    def now_ms(self):
        return self.peers.clock.now_ms

    def set_clocks(self, count, wrong_ms):
        for place, clock in enumerate(self.peers.cluster.clocks.values()):
            clock.wrong_ms = wrong_ms if place < count else 0

    async def morning(self):
        week, day = divmod(self._day, 5)
        self._day += 1
        await self.peers.switch_on(FIRST_MONDAY_MS + (7 * week + day) * DAY)
        await self.compare_clocks()

    async def compare_clocks(self):
        """Runs until the cluster has taken in what a majority of the clocks shows."""
        await self.peers.run_for(MINUTE)
        _, middle_ms, _ = sorted(each.wall_ms() for each in self.peers.cluster.clocks.values())
        state = self.peers.witness

        def has_seen():
            calendar = state.calendar
            seen_ms = state.elapsed_ms - calendar.ahead_ms + calendar.doubted_ms
            return abs(seen_ms - middle_ms) <= (TOLERANCE_MS if calendar.doubted_ms else MAX_LAG_MS)

        await until(has_seen)

    async def lesson(self):
        """Leaves alerts, a record of the lesson and a written answer in each class."""
        school, start_ms = self.school, self.now_ms
        known = set(await self.records())
        await school.teach("math")
        for room, students in school.rosters.items():
            question = {"classroom_id": room, "question_id": school.new_name("question")}
            await self.peers.do(school.operator, put_question={**question, "references": ["ice"]})
            body = {**question, "student_id": students[0], "app_name": "quiz", "text": "water"}
            await self.peers.do(
                school.operator, submit_answer=body | {"answer_key": school.new_name("key")}
            )
        self.made_ms |= dict.fromkeys(set(await self.records()) - known, start_ms)
        for _ in range(2):
            await self.peers.run_for(HOUR)

    async def records(self):
        """Returns the date of each record, by a name that a correction does not change."""
        ask, operator, found = self.peers.ask, self.school.operator, {}
        for alert in (await ask(operator, list_alerts=PAGE)).alerts:
            found[alert.alert_id] = alert.create_time.ToMilliseconds()
        for room in self.school.rosters:
            asked = {"classroom_id": room, **PAGE}
            answers = (await ask(operator, list_answers=asked)).answers
            found |= {each.answer_id: each.submit_ms for each in answers}
            for lesson in (await ask(operator, list_lessons=asked)).lessons:
                own = min(each.answer_id for each in answers if each.submit_ms >= lesson.start_ms)
                found[f"lesson of {own}"] = lesson.start_ms
        return found

    async def check_nothing_is_lost(self):
        young = {
            name for name, ms in self.made_ms.items() if self.now_ms - ms < RETENTION_MS - HOUR
        }
        assert young - set(await self.records()) == set()

    async def check_dates(self):
        assert abs(self.peers.witness.elapsed_ms - self.now_ms) <= MAX_LAG_MS
        off = {name: ms - self.made_ms[name] for name, ms in (await self.records()).items()}
        assert {name: ms for name, ms in off.items() if abs(ms) > MINUTE}.keys() <= self.undated

    async def live_through(self, mishap):
        peers, known = self.peers, set(self.made_ms)
        if not mishap.at_noon:
            self.set_clocks(mishap.clocks, mishap.wrong_ms)
        await self.morning()
        await self.lesson()
        self.set_clocks(mishap.clocks, mishap.wrong_ms)
        await self.compare_clocks()
        await self.lesson()
        for _ in range(mishap.days):
            await peers.switch_off()
            await self.morning()
            await self.lesson()
        await self.check_nothing_is_lost()
        self.set_clocks(0, 0)
        await self.compare_clocks()
        await self.lesson()
        if peers.witness.calendar.ahead_ms:
            await peers.do(self.school.operator, take_back_skips={})
            await self.compare_clocks()
        await self.check_nothing_is_lost()
        if mishap.clocks > 1 and not 0 < mishap.wrong_ms < 120 * DAY:
            self.undated |= self.made_ms.keys() - known
        if mishap.clocks > 1 and mishap.wrong_ms == -DAY:
            # A night lets these clocks reach log time, and then nothing shows that they are wrong.
            self.made_ms |= {name: self.made_ms[name] - DAY for name in self.made_ms.keys() - known}
        await self.check_dates()
        await peers.switch_off()

    async def check_all_ends_in_time(self):
        """With right clocks, a weekend puts the end off by no more than its probation."""
        await self.morning()
        for _ in range((RETENTION_MS + PROBATION_MS) // DAY + 1):
            await self.peers.run_for(DAY)
        assert await self.records() == {}
        await self.peers.switch_off()


@pytest.mark.uncounted
@pytest.mark.timeout(1_200)
async def test_wrong_clocks_lose_no_record_and_leave_true_dates(tmp_path, monkeypatch):
    weeks = Weeks(tmp_path, monkeypatch)
    with structlog.testing.capture_logs():
        try:
            await weeks.morning()
            await weeks.school.found()
            await weeks.school.begin_year()
            await weeks.lesson()
            await weeks.peers.switch_off()
            for mishap in MISHAPS:
                print(mishap)
                await weeks.live_through(mishap)
            await weeks.check_all_ends_in_time()
        finally:
            await weeks.peers.cluster.close()
