"""How the places of pages reach the cluster. The test moves the time, and begins each report."""

import asyncio
import json
import time
from contextlib import asynccontextmanager

import pytest
from structlog.testing import capture_logs

from gaia_grpc import errors
from gaia_grpc.client.connection import Connection
from gaia_grpc.web.doors.passes import Pass
from gaia_grpc.web.join import reporter
from gaia_grpc.web.join.places import KEPT_TABS, Student, Told
from tests.web.join.room import Device, open_room
from tests.web.join.test_door import TOKENS, serve_door
from tests.web.lesson import until


class Lesson:
    def __init__(self, door, room):
        self.door, self.room, self.now_s = door, room, 0.0
        self.sizes, self.failure = [], None
        door.site.places.now_s = lambda: self.now_s

    def reporters(self):
        return [each for each, _ in self.door.site.places._running.values()]

    def students(self):
        return [each for at in self.reporters() for each in at.students.values()]

    async def after(self, seconds):
        """Returns the number of places in each call of that time."""
        self.sizes = []
        for _ in range(seconds):
            self.now_s += 1
            for each in self.reporters():
                await each.report(self.now_s)
        return self.sizes

    def join(self, name):
        return Device(self.door.http).join(self.room.code, name)

    def place(self, number, *writing, **more):
        ids = ["", *self.room.set.question_ids]
        return {"questionId": ids[number], "writing": [ids[each] for each in writing], **more}

    async def move(self, device, *place, **more):
        assert await device.post("/join/place", **self.place(*place, **more)) == {}

    @asynccontextmanager
    async def page(self, device, number=None, **more):
        """A tab that waits for work, until it is closed."""

        def waits():
            return sum(tab.waits for each in self.students() for tab in each.tabs.values())

        async def is_there():
            return waits() > before

        async def has_left():
            return waits() <= before

        before, tab = waits(), Device(device.http, **device.headers)
        if number is not None:
            tab.headers["Gaia-Place"] = json.dumps(self.place(number, **more))
        call = asyncio.create_task(tab.work(knownVersion=(await tab.work())["version"], wait="60s"))
        await until(is_there)
        yield call
        call.cancel()
        await until(has_left)


@pytest.fixture
async def lesson(monkeypatch):
    async def counted(connection, stub, request, **options):
        if request.DESCRIPTOR.name == "ReportPlacesRequest":
            lesson.sizes.append(len(request.places))
            if lesson.failure:
                raise lesson.failure
        return await call(connection, stub, request, **options)

    call = Connection.call
    monkeypatch.setattr(reporter, "INTERVAL_S", 3_600)
    monkeypatch.setattr(reporter, "ASK_TIMEOUT_S", 60)
    monkeypatch.setattr(Connection, "call", counted)
    async with serve_door() as door:
        lesson = Lesson(door, await open_room(door.client))
        yield lesson


async def test_a_second_of_changes_is_one_call_and_sitting_still_only_renews_the_lease(lesson):
    ben, carla = await lesson.join("Ben"), await lesson.join("Carla")
    async with lesson.page(ben, 1), lesson.page(carla):  # an older page names no place
        await lesson.move(ben, 2)
        await lesson.move(ben, 3, 2)
        assert await lesson.after(20) == [2, 0]
        await lesson.room.until_places(Ben="at 3 writing 2", Carla="at 0")
        await lesson.move(ben, 3, 2)
        assert await lesson.after(19) == [0]
        assert await lesson.after(1) == [1]
        await lesson.room.until_places(Ben="at 3 writing 2", Carla="offline")


async def test_she_is_offline_5_s_after_her_last_tab_and_a_reload_changes_nothing(lesson):
    ben = await lesson.join("Ben")
    async with lesson.page(ben, 1, tab="first"):
        assert await lesson.after(1) == [1]
    assert await lesson.after(4) == []
    async with lesson.page(ben, 1, tab="reloaded"):
        assert await lesson.after(2) == []
        async with lesson.page(ben, 2, tab="second"):
            await lesson.move(ben, 1, tab="reloaded")  # no move
            await lesson.after(1)
            await lesson.room.until_places(Ben="at 2")
        await lesson.after(5)
        await lesson.room.until_places(Ben="at 1")
    assert await lesson.after(5) == [1]
    await lesson.room.until_places(Ben="offline")
    assert (await lesson.after(60), lesson.students()) == ([], [])


async def test_places_come_back_after_the_lease_and_after_an_outage(lesson):
    ben = await lesson.join("Ben")
    async with lesson.page(ben, 1):
        await lesson.after(1)
        lesson.door.node.advance(46_000)
        await lesson.room.until_places(Ben="offline")
        assert await lesson.after(16) == [0, 1]
        await lesson.room.until_places(Ben="at 1")
        await lesson.move(ben, 2)
        lesson.failure = errors.UnavailableError("no quorum")
        await lesson.after(1)
        lesson.failure = None
        await lesson.after(1)
        await lesson.room.until_places(Ben="at 2")


async def test_a_cluster_that_takes_no_places_is_seldom_asked_and_warned_of_once(lesson):
    ben = await lesson.join("Ben")
    async with lesson.page(ben, 1):
        for number in (2, 3):
            lesson.failure = errors.UnimplementedError("a proxy")
            await lesson.move(ben, number)
            with capture_logs() as logs:
                assert await lesson.after(30) == [1, 1]
            assert [each["event"] for each in logs].count("no_places") == 1
            lesson.failure = None
            await lesson.after(1)
            await lesson.room.until_places(Ben=f"at {number}")


async def test_a_freed_name_is_never_reported_again(lesson):
    async with lesson.page(await lesson.join("Ben"), 1) as call:
        await lesson.after(1)
        await lesson.door.client.joining.free(lesson.room.id, everybody=True)
        assert await call == "NAME_FREED"
    assert await lesson.after(60) == []


async def test_passes_of_an_lms_have_places_within_the_bounds(lesson, monkeypatch):
    monkeypatch.setattr(reporter, "KEPT_STUDENTS", 3)
    monkeypatch.setattr(reporter, "PLACES_A_CALL", 2)
    room, seal = lesson.room, lesson.door.site.entrance.seal
    for name in ("Carla", "a-stranger", "Ben Okafor", "Anna Berg"):
        ids = room.students.get(name, name), room.id, "gaia"
        given = seal.close(Pass(seal.holder("", *ids), "", *ids, "", int(time.time()) + 600))
        await lesson.move(Device(lesson.door.http, Authorization=f"Bearer {given}"), 2)
    assert await lesson.after(1) == [2, 1]
    await room.until_places(Carla="at 2", Ben="at 2")


async def test_only_a_pass_of_the_page_tells_a_place_and_a_bad_one_is_refused(lesson):
    http, ben = lesson.door.http, await lesson.join("Ben")
    app = Device(http, Authorization=f"Bearer {TOKENS.app}")
    given = await app.post("/passes", studentId="ben", classroomId=lesson.room.id, appName="math")
    callers = Device(http), app, Device(http, Authorization=f"Bearer {given['pass']}")
    assert [await at.post("/join/place") for at in callers] == ["UNAUTHENTICATED", "ROLE", "ROLE"]
    for bad in ({"questionId": "a b"}, {"writing": "q"}, {"writing": [""]}, {"writing": [[]]}):
        assert await ben.post("/join/place", **bad) == "INVALID_ARGUMENT"
    assert await ben.post("/join/place", tab="t" * 5_000) == "TOO_LARGE"
    assert await lesson.after(1) == []


def test_a_late_message_moves_nobody_back_and_one_to_another_process_is_noticed():
    student, sent = Student(), []
    for serial, question in ((1, "a"), (2, "b"), (1, "a"), (4, "b"), (5, "b"), (6, "b")):
        student.hear(Told(question, (), "tab", serial), "key", 0)
        if news := student.news():
            student.reported = news
            sent.append(serial)
    assert sent == [1, 2, 4, 5]


def test_a_student_has_few_tabs_and_none_of_an_earlier_hold():
    student = Student()
    for number in range(10):
        student.hear(Told(tab=str(number)), "old", 0)
    assert len(student.tabs) == KEPT_TABS
    student.hear(Told(tab="next"), "new", 0)
    assert list(student.tabs) == ["next"]


def test_the_end_of_a_hold_has_the_place_of_a_tab_without_one_reported_again():
    student = Student()
    student.hear(Told("a", tab="by a code"), "key", 0)
    student.hear(Told("b", tab="from an LMS"), "", 0)
    place = student.reported = student.news()
    student.end_hold("key")
    assert (student.news(), place.question_id) == (place, "b")
