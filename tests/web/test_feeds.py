"""Feeds: what a reader gets, however slow it is."""

import asyncio
from collections.abc import Mapping
from types import SimpleNamespace
from typing import ClassVar

import pytest

from gaia_grpc.errors import NotFoundError, UnavailableError
from gaia_grpc.web import feeds as feeds_module
from gaia_grpc.web.feeds import LINGER_S, Feed, Feeds, Shape, repeat_sparingly
from tests.support.virtual_time import in_virtual_time


class Numbers(Feed):
    sections: ClassVar[Mapping[str, Shape]] = {
        "numbers": Shape.BY_KEY,
        "names": Shape.LIST,
        "newest": Shape.ONE,
    }

    async def run(self) -> None:
        await asyncio.Event().wait()


def test_a_slow_reader_gets_the_newest_of_each_record_once() -> None:
    feed = Numbers()
    feed.put("numbers", {"a": 1, "b": 1})
    feed.put("names", {"a": "ana"})
    feed.complete()
    message, version = feed.read(0)
    assert message == {
        "type": "snapshot",
        "numbers": {"a": 1, "b": 1},
        "names": ["ana"],
        "newest": None,
    }
    for number in (2, 3, 4):
        feed.put("numbers", {"a": number, "b": 1})
    feed.put("newest", {"": 4})
    assert feed.read(version)[0] == {"type": "changed", "numbers": {"a": 4}, "newest": 4}


def test_a_removed_record_makes_readers_forget_all() -> None:
    feed = Numbers()
    feed.put("numbers", {"a": 1, "b": 2})
    feed.complete()
    _, version = feed.read(0)
    feed.replace("numbers", {"b": 2})
    message, version = feed.read(version)
    assert (message["type"], message["numbers"]) == ("snapshot", {"b": 2})
    feed.put("numbers", {"c": 3})
    assert feed.read(version)[0] == {"type": "changed", "numbers": {"c": 3}}


async def test_readers_wait_for_all_sections_and_for_news() -> None:
    feed = Numbers()
    waiting = asyncio.create_task(feed.wait_newer(0))
    feed.put("numbers", {"a": 1})
    await asyncio.sleep(0)
    assert not waiting.done()
    feed.complete()
    await waiting
    _, version = feed.read(0)
    waiting = asyncio.create_task(feed.wait_newer(version))
    feed.put("numbers", {"a": 1})  # nothing new
    await asyncio.sleep(0)
    assert not waiting.done()
    feed.fail(NotFoundError("gone"))
    with pytest.raises(NotFoundError):
        await waiting


async def test_readers_of_one_subject_share_a_feed() -> None:
    feeds = Feeds()
    async with feeds.read("5b", Numbers) as first, feeds.read("5b", Numbers) as second:
        assert first is second
        async with feeds.read("6a", Numbers) as other:
            assert other is not first
    async with feeds.read("5b", Numbers) as again:  # a reload finds it still running
        assert again is first
    await feeds.close()
    async with feeds.read("5b", Numbers) as new:
        assert new is not first
    await feeds.close()


@in_virtual_time
async def test_a_feed_outlasts_each_reload_and_ends_after_its_last_reader():
    feeds, found = Feeds(), []
    for absent_s in (LINGER_S - 1, LINGER_S - 1, LINGER_S + 1, LINGER_S - 1, 0):
        async with feeds.read("5b", Numbers) as feed:
            found.append(feed)
            await asyncio.sleep(2 * LINGER_S)
        await asyncio.sleep(absent_s)
    assert [found.index(each) for each in found] == [0, 0, 0, 3, 3]
    await feeds.close()


class Refused(Numbers):
    async def run(self):
        raise NotFoundError("no such classroom")


@in_virtual_time
async def test_each_failed_feed_is_replaced_and_its_end_spares_its_successor():
    feeds = Feeds()
    for _ in range(2):
        async with feeds.read("5b", Refused) as failed:
            with pytest.raises(NotFoundError):
                await failed.wait_newer(0)
        async with feeds.read("5b", Numbers) as successor:
            assert successor is not failed
            await asyncio.sleep(LINGER_S + 1)
            async with feeds.read("5b", Numbers) as shared:
                assert shared is successor
        await asyncio.sleep(LINGER_S + 1)


@in_virtual_time
async def test_only_the_last_read_sets_the_pause_and_a_failed_one_is_repeated_soon(monkeypatch):
    now_s = asyncio.get_running_loop().time
    monkeypatch.setattr(feeds_module, "time", SimpleNamespace(monotonic=now_s))
    script = [(3, True), (0, True), (30, False), (30, True), (0, True), (30, False), (3, True)]
    ended_s, pauses_s = now_s(), []

    async def read():
        nonlocal ended_s
        pauses_s.append(round(now_s() - ended_s))
        length_s, succeeds = script.pop(0)
        await asyncio.sleep(length_s)
        ended_s = now_s()
        if not succeeds:
            raise UnavailableError("no quorum")

    with pytest.raises(IndexError):
        await repeat_sparingly(5, read)
    assert pauses_s == [0, 12, 5, 5, 60, 5, 5, 12]
