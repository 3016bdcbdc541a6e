"""A school year on three real peers, which are off at night, at weekends and in the holidays.

With `GAIA_LONG=1` it has 200 days of lessons, and 40 of the next year. Otherwise a month has one
week. `-rP` shows the sizes by month, and `GAIA_YEAR_SEED` picks another year.
"""

import os
from collections import Counter, deque
from dataclasses import dataclass
from random import Random

import pytest
import structlog

from gaia_grpc.state.alerts.app_rates import MOST_APPS
from gaia_grpc.state.base.calendar import MAX_GAPS
from gaia_grpc.state.base.settings import Settings
from gaia_grpc.state.metrics.sources import MAX_SOURCES
from gaia_grpc.state.windows.timelines import MAX_TIMELINES
from tests.state.access.school import APP
from tests.year.peers import Peers
from tests.year.school import CLASSES, DAY, HOUR, MINUTE, PAGE, School
from tests.year.sizes import KEPT, measure

FIRST_MONDAY_MS = 1_788_163_200_000
"""31 August 2026, 8:00 UTC."""
SEED = int(os.environ.get("GAIA_YEAR_SEED", "1"))
MIN_YEARS = 20
PROBATION_DAYS = 9
"""Days of 8 hours, until an outage of over a day counts for retention."""


@dataclass(frozen=True)
class Plan:
    """Months and days of lessons are counted from 0."""

    weeks_a_month: int
    months: int
    next_year: int
    """The month with which the next year begins."""
    holidays: dict[int, int]
    """Weeks without lessons before a month."""
    retention_days: int
    backup_day: int
    """The disks are lost after each of the next two days, and this backup is restored."""
    deletion_day: int
    settled_month: int
    """The first month in which all retentions have passed since the restores."""

    @property
    def days_a_month(self):
        return 5 * self.weeks_a_month

    def days(self):
        """Yields the month and the time at which the peers start, for each day of lessons."""
        week = 0
        for month in range(self.months):
            week += self.holidays.get(month, 0)
            for _ in range(self.weeks_a_month):
                yield from ((month, FIRST_MONDAY_MS + (7 * week + day) * DAY) for day in range(5))
                week += 1


LONG = Plan(
    weeks_a_month=4, months=12, next_year=10, holidays={2: 1, 4: 2, 6: 1, 8: 2, 10: 6},
    retention_days=21, backup_day=23, deletion_day=112, settled_month=3,
)  # fmt: skip
SHORT = Plan(
    weeks_a_month=1, months=4, next_year=3, holidays={2: 1, 3: 6},
    retention_days=3, backup_day=1, deletion_day=11, settled_month=1,
)  # fmt: skip
PLAN = LONG if os.environ.get("GAIA_LONG") else SHORT


class Year:
    """Runs the days, checks what must hold on each, and keeps the largest sizes of each month."""

    def __init__(self, root, monkeypatch):
        kept = f"{PLAN.retention_days}d"
        names = "alert.retention", "lesson.retention", "task.dead_retention"
        settings = tuple((name, kept) for name in names)
        self.peers = Peers(root, FIRST_MONDAY_MS, settings, monkeypatch)
        self.school = School(self.peers, Random(SEED))
        self.months = [Counter() for _ in range(PLAN.months)]
        self.last_years_students = []
        self.checked_leavers = set()
        self._backup_ms, self._backup_substitutes = 0, {}
        self._restored_ms = 0
        self._last_taught = None
        self._outages = deque(maxlen=PROBATION_DAYS + 1)
        """Start and length of the outage before each of the last days."""

    async def run(self):
        try:
            for day, (month, start_ms) in enumerate(PLAN.days()):
                await self._morning(day, start_ms)
                if day == PLAN.next_year * PLAN.days_a_month:
                    await self._change_year()
                taught = await self._lessons(month, start_ms)
                await self._evening(day, month, taught)
        finally:
            await self.peers.cluster.close()

    async def _morning(self, day, start_ms):
        peers, school = self.peers, self.school
        self._outages.append((school.now_ms, start_ms - school.now_ms))
        if day - PLAN.backup_day in (2, 3):
            await peers.restore(start_ms)
            await school.after_restore(self._backup_ms, self._backup_substitutes)
            self._restored_ms, self._last_taught = start_ms, None
        else:
            await peers.switch_on(start_ms)
        if day == 0:
            await school.found()
            await school.begin_year()
        await school.check_substitutes()
        await school.finish_night_work()
        if self._last_taught and self._outages[-1][1] <= DAY:
            assert not await self._history_of(self._last_taught), "history outlived the night"

    async def _change_year(self):
        """The summer has ended all records of students, so their rosters are the last."""
        await self.peers.do(self.school.operator, confirm_skips={})
        self._outages.clear()
        await self.peers.run_for(MINUTE)
        await self._check_alerts()
        await self.school.begin_year()
        await self.peers.run_for(20 * MINUTE)  # the outcomes of requests name students
        self.last_years_students = list(self.school.left)
        snapshot = self.peers.snapshot()
        assert not [each for each in self.last_years_students if each.encode() in snapshot]

    async def _history_of(self, student):
        body = {"student_id": student, "app_name": "math"}
        result = await self.peers.query(self.school.operator, get_history=body)
        return result.get_history.windows

    async def _lessons(self, month, start_ms):
        """A day has 8 hours. Each month tries a new app."""
        await self.school.hire_substitute()
        await self.school.crash_a_worker()
        await self.peers.run_for(start_ms + HOUR - self.school.now_ms)
        await self.school.teach(f"trial-{month}")
        await self.peers.run_for(6 * HOUR)
        taught = await self.school.teach("math")
        await self.peers.run_for(20 * MINUTE)
        await self.peers.run_for(40 * MINUTE)
        return taught

    async def _evening(self, day, month, taught):
        peers, school = self.peers, self.school
        leaver, self._last_taught = school.draw.sample(taught, 2)
        assert await self._history_of(self._last_taught)
        await school.change_rosters(leaver)
        assert leaver.encode() in peers.snapshot(), "the search finds a student's records"
        if day == PLAN.deletion_day:
            await self._delete(leaver)
        await school.start_night_work()
        await self._check_alerts()
        snapshot = peers.snapshot()
        for student, left_ms in school.left.items():
            if self._is_expired(left_ms):
                assert student.encode() not in snapshot, f"{student} outlived the retention"
                self.checked_leavers.add(student)
        await peers.switch_off()
        self.months[month] |= self._measure(snapshot)
        if day == PLAN.backup_day:
            peers.back_up()
            self._backup_ms, self._backup_substitutes = school.now_ms, dict(school.substitutes)
        if day == PLAN.deletion_day:
            assert not self.files_with([leaver])

    async def _delete(self, student):
        peers, school = self.peers, self.school
        rooms = list(school.rosters)
        token = await school.add_principal("own", APP, classroom_ids=rooms, student_id=student)
        await peers.do(school.operator, delete_student_data={"student_id": student})
        assert student.encode() not in peers.snapshot()
        assert await school.refusal_of(token) == "CREDENTIAL_REVOKED"
        await peers.compact()
        school.alert_times.clear()

    def _is_expired(self, time_ms):
        """The age of a restored backup does not count for its data, nor a long outage at first."""
        is_restored = time_ms <= self._restored_ms
        spared_ms = self._restored_ms - self._backup_ms if is_restored else 0
        spared_ms += sum(ms for at_ms, ms in self._outages if time_ms <= at_ms and ms > DAY)
        return self.school.now_ms - time_ms - spared_ms > PLAN.retention_days * DAY + 9 * HOUR

    async def _check_alerts(self):
        """Alerts are kept for their retention, and end within the same day."""
        school = self.school
        listed = (await self.peers.ask(school.operator, list_alerts=PAGE)).alerts
        assert not [each for each in listed if self._is_expired(each.create_time.ToMilliseconds())]
        since_ms = school.now_ms - PLAN.retention_days * DAY
        young = {alert_id for alert_id, ms in school.alert_times.items() if ms > since_ms}
        assert young <= {each.alert_id for each in listed}, "alerts ended before their time"

    def _measure(self, snapshot):
        sizes = measure(self.peers.witness)
        names = self.peers.cluster.names
        sizes["bytes", "snapshot"] = len(snapshot)
        sizes["bytes", "disk"] = max(
            sum(path.stat().st_size for path in self.peers.files(name)) for name in names
        )
        return sizes

    def files_with(self, students):
        files = [path for name in self.peers.cluster.names for path in self.peers.files(name)]
        contents = {path: path.read_bytes() for path in files}
        return [path for path in files if any(each.encode() in contents[path] for each in students)]


def check_sizes_have_settled(months):
    """Nothing is much larger than in the month in which all retentions had passed."""
    settled, grown = months[PLAN.settled_month], {}
    for month in months[PLAN.settled_month + 1 :]:
        for (kind, name), size in month.items():
            margin = 200 if kind == "bytes" else 6
            factor = 1.5 if name == "disk" else 1.25  # the log grows between two snapshots
            if size > factor * settled[kind, name] + margin and not name.startswith(KEPT):
                grown[kind, name] = [each[kind, name] for each in months]
    assert not grown


def check_limits_are_far(year):
    """At the rate since the settled month, no default limit is reached for `MIN_YEARS`."""
    settings, machine = Settings(), year.peers.witness
    limits = {
        ("records", "principal"): settings.integer("access.max_principals"),
        ("records", "session"): settings.integer("session.max_sessions"),
        ("records", "task"): settings.integer("task.max_finished"),
        ("records", "request"): settings.integer("request.max_entries"),
        ("records", "lock"): settings.integer("lock.max_locks"),
        ("records", "classroom"): settings.integer("classroom.max_classrooms"),
        ("records", "school"): settings.integer("school.max_schools"),
        ("records", "intervention"): settings.integer("alert.max_interventions"),
        ("items", "AlertLog._events"): settings.integer("alert.retained_events"),
        ("records", "source"): MAX_SOURCES,
        ("records", "timeline"): MAX_TIMELINES,
        ("records", "app_rate"): MOST_APPS,
        ("records", "gap"): MAX_GAPS,
    }
    assert limits.keys() <= measure(machine).keys()
    days = (PLAN.months - 1 - PLAN.settled_month) * PLAN.days_a_month
    first, last = year.months[PLAN.settled_month], year.months[-1]
    for key, limit in limits.items():
        assert last[key] + (last[key] - first[key]) / days * 200 * MIN_YEARS < limit, key
    # The office, the grader, a teacher and tablets for each class, and the substitutes.
    principals = 2 + 2 * CLASSES + len(year.school.substitutes)
    assert measure(machine)["records", "principal"] == principals
    given = [str(each) for numbers in year.school.numbers.values() for each in numbers]
    assert max(int(each.rpartition("-")[2]) for each in given) < 2**53  # exact in JavaScript


def print_sizes(months):
    columns = {
        "snapshot": ("bytes", "snapshot"), "disk": ("bytes", "disk"),
        "in memory": ("items", "all"), "timers": ("records", "timer"),
        "alerts": ("records", "alert"), "tasks": ("records", "task"),
        "sessions": ("records", "session"), "principals": ("records", "principal"),
        "apps": ("records", "app_rate"), "gaps": ("records", "gap"),
    }  # fmt: skip
    print(f"seed {SEED}; the largest sizes of each month; snapshot and disk in bytes")
    print("month", *(f"{title:>10}" for title in columns))
    for number, month in enumerate(months, 1):
        print(f"{number:5}", *(f"{month[key]:10,}" for key in columns.values()))


@pytest.mark.uncounted
@pytest.mark.timeout(1_200)
async def test_a_school_year_leaves_nothing_behind(tmp_path, monkeypatch):
    year = Year(tmp_path, monkeypatch)
    with structlog.testing.capture_logs():
        await year.run()
    print_sizes(year.months)
    check_sizes_have_settled(year.months)
    check_limits_are_far(year)
    assert year.checked_leavers >= set(year.last_years_students) > set()
    assert not year.files_with(year.last_years_students)
