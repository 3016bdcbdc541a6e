"""A feed that has missed changes has the records of a new one, once it has read again."""

import asyncio
import json
from functools import partial
from types import SimpleNamespace
from unittest.mock import AsyncMock

import pytest

from gaia_grpc.client import Client, task_filter
from gaia_grpc.errors import NotFoundError
from gaia_grpc.web.feeds import Shape
from gaia_grpc.web.signin.names import Names
from gaia_grpc.web.topics import lessons
from gaia_grpc.web.topics.answers import AnswersFeed
from gaia_grpc.web.topics.classroom import ClassroomFeed
from gaia_grpc.web.topics.classrooms import ClassroomsFeed
from gaia_grpc.web.topics.failures import FailuresFeed
from gaia_grpc.web.topics.lessons import LessonFeed, TermFeed
from gaia_grpc.web.topics.own_classes import ClassNames
from gaia_grpc.web.topics.projector import ProjectorFeed, Screen
from gaia_grpc.web.topics.sets import SetFeed
from gaia_grpc.web.topics.student import StudentFeed
from gaia_grpc.web.topics.tasks import TaskFeed
from gaia_grpc.web.topics.waiting import WaitingFeed
from tests.support.fake_node import FakeNode
from tests.support.served_peer import eventually, serve_peer
from tests.web.sets.ice import SETTINGS, make_room
from tests.web.test_task_topics import fail

DAY_MS = 86_400_000


@pytest.fixture
async def school():
    async with serve_peer(FakeNode(SETTINGS)) as peer, Client.connect(peer.address) as client:
        yield SimpleNamespace(node=peer.node, client=client)


async def records_of(feed):
    """Runs a feed until it has read all sections. As after a break, its streams begin anew."""
    feed._ready = False
    running = asyncio.create_task(feed.run())
    try:
        await eventually(lambda: feed._ready or running.done())
        if running.done():
            running.result()
    finally:
        running.cancel()
        await asyncio.wait([running])
    found = feed.read(0)[0]
    # A list has its records in the order in which they first came.
    lists = [name for name, shape in feed.sections.items() if shape is Shape.LIST]
    return found | {name: sorted(found[name], key=json.dumps) for name in lists}


async def assert_follow(makers, change):
    feeds = {name: make() for name, make in makers.items()}
    before = {name: await records_of(feed) for name, feed in feeds.items()}
    await change()
    fresh = {name: await records_of(make()) for name, make in makers.items()}
    assert [name for name in feeds if before[name] == fresh[name]] == []
    for name, feed in feeds.items():
        assert await records_of(feed) == fresh[name], name


async def work(school, room, name):
    await room.hand_in(name, 1, "Ice")
    await room.hand_in(name, 4, f"the guess of {name}")
    who = {"student_id": room.ids[name], "teacher_id": "kim", "app_name": "gaia"}
    await school.client.alerts.intervene("help", **who)


def class_feeds(school, room):
    client, classroom_id = school.client, room.classroom_id
    clock = SimpleNamespace(now_ms=lambda: school.node.elapsed_ms, observe=lambda _: None)
    names = ClassNames(Names(), client, classroom_id)
    screen = Screen(classroom_id, room.set_id, frozenset(), "https://gaia.example")
    return {
        "answers": partial(AnswersFeed, client, classroom_id, room.question_ids[3], names),
        "classroom": partial(ClassroomFeed, client, classroom_id, clock, names),
        "lesson": partial(LessonFeed, client, classroom_id, school.node.elapsed_ms + 60_000, names),
        "projector": partial(ProjectorFeed, client, screen, clock, "key"),
        "set": partial(SetFeed, client, classroom_id, room.set_id, clock, names),
        "student": partial(StudentFeed, client, room.ids["Ben"]),
        "term": partial(TermFeed, client, classroom_id, "", names),
    }


@pytest.fixture
async def room(school):
    room = await make_room(school.client, "kim", ("Ana", "Ben", "Cem", "Dana"))
    await room.join("Ana", "Ben")
    for name in ("Ana", "Ben"):
        await work(school, room, name)
        await room.put_place(name, 2, writing=[4])
    return room


async def test_a_student_is_deleted_and_others_go_on(school, room):
    async def change():
        client = school.client
        await client.classrooms.delete_student_data(room.ids["Ben"])
        await client.own_classes.change(room.classroom_id, names={room.ids["Ana"]: "Anna"})
        await client.joining.close(room.classroom_id)
        await room.join("Cem")
        await work(school, room, "Cem")
        await room.put_place("Ana", 3)

    await assert_follow(class_feeds(school, room), change)


async def test_the_class_is_deleted(school, room):
    feeds = class_feeds(school, room)
    feeds["classrooms"] = partial(ClassroomsFeed, school.client, "kim", Names())

    async def change():
        await school.client.own_classes.delete(room.classroom_id)
        school.node.advance(1_000)

    await assert_follow(feeds, change)


async def test_the_next_lesson_is_deleted_with_its_students(school, room):
    client, make = school.client, class_feeds(school, room)["lesson"]
    for names in (("Cem", "Dana"), ("Ana", "Ben")):
        school.node.advance(DAY_MS)
        for name in names:
            await room.hand_in(name, 2, "It sinks")

    async def change():
        for name in ("Cem", "Dana"):
            await client.classrooms.delete_student_data(room.ids[name])

    await assert_follow({"lesson": make}, change)


async def test_the_next_lesson_is_found_although_more_follow_than_are_read(
    school, room, monkeypatch
):
    make, begins_ms = class_feeds(school, room)["lesson"], []
    for names, days in ((("Cem", "Dana"), 1), (("Ana", "Ben"), 8)):
        school.node.advance(days * DAY_MS)
        for name in names:
            await room.hand_in(name, 2, "It sinks")
        begins_ms.append(school.node.elapsed_ms)
    read_page = lessons._read_page
    monkeypatch.setattr(lessons, "MOST_ROWS", 1)
    monkeypatch.setattr(
        lessons, "_read_page", lambda client, **asked: read_page(client, **asked | {"page_size": 1})
    )
    later_ms = (await records_of(make()))["record"]["later_ms"]
    assert later_ms == pytest.approx(begins_ms[0], abs=60_000, rel=0)


async def test_tasks_are_deleted_and_others_fail_or_wait(school):
    client = school.client
    [failed] = await fail(client, "no disk")
    await client.tasks.enqueue("old")

    async def change():
        await client.tasks.cancel((await anext(client.tasks.list(task_type="old"))).task_id)
        await client.tasks.delete_all(task_filter(task_id=failed))
        await fail(client, "no rubric")
        await client.tasks.enqueue("new")

    feeds = {
        "failures": partial(FailuresFeed, client, "mark"),
        "task": partial(TaskFeed, client, failed),
        "waiting": partial(WaitingFeed, client),
    }
    await assert_follow(feeds, change)


async def test_a_task_that_was_missing_comes_back_as_by_a_restore(school, monkeypatch):
    [task_id] = await fail(school.client, "no disk")
    feed = TaskFeed(school.client, task_id)
    before = await records_of(feed)
    with monkeypatch.context() as patch:
        patch.setattr(school.client.tasks, "explain", AsyncMock(side_effect=NotFoundError("gone")))
        assert (await records_of(feed))["task"] is None
    assert await records_of(feed) == before
