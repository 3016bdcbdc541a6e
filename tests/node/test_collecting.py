"""After a long full collection, the objects that it visited are left out of later ones."""

import asyncio
import gc
import sys
import threading
import weakref
from collections import deque
from collections.abc import Iterator
from types import SimpleNamespace

import pytest

from gaia_grpc.node import collecting
from gaia_grpc.node.collecting import LONG_NS, MAX_YOUNG, THRESHOLDS, ShortCollections
from gaia_grpc.node.snapshots.restoring import collector_paused
from tests.support.virtual_cluster import pass_time
from tests.support.virtual_time import in_virtual_time


class Clock:
    """Advances by `step_ns` each time it is read."""

    def __init__(self) -> None:
        self.now_ns = 0
        self.step_ns = 0

    def __call__(self) -> int:
        self.now_ns += self.step_ns
        return self.now_ns


@pytest.fixture(autouse=True)
def _small_heap() -> None:
    """Spares the full collections of a test the objects of the whole test run."""
    gc.collect()
    gc.freeze()


@pytest.fixture(name="clock")
def _clock() -> Clock:
    return Clock()


@pytest.fixture(name="collections")
def _collections(clock: Clock) -> Iterator[ShortCollections]:
    collections = ShortCollections(clock)
    collections.install()
    yield collections
    collections.remove()


def test_what_a_long_collection_left_is_kept_out_of_later_ones(
    collections: ShortCollections, clock: Clock
) -> None:
    before = gc.get_freeze_count()
    records = [[number] for number in range(10_000)]
    clock.step_ns = LONG_NS
    gc.collect()
    assert collections.frozen == 1
    assert gc.get_freeze_count() >= before + len(records)
    gc.collect(1)
    assert collections.frozen == 1, "only full collections count"


def test_the_objects_of_calls_in_flight_cause_no_collection(collections: ShortCollections) -> None:
    gc.collect()
    before = gc.get_stats()
    for _ in range(10):
        calls = [[[] for _ in range(50)] for _ in range(64)]
        calls.clear()
    assert gc.get_stats() == before


def test_python_collects_as_usual_after_the_removal() -> None:
    usual = gc.get_threshold()
    collections = ShortCollections()
    collections.install()
    collections.remove()
    assert gc.get_threshold() == usual != THRESHOLDS


def test_after_a_short_collection_all_goes_on(collections: ShortCollections, clock: Clock) -> None:
    before = gc.get_freeze_count()
    clock.step_ns = LONG_NS - 1
    gc.collect()
    assert collections.frozen == 0
    assert gc.get_freeze_count() <= before  # another thread may free a frozen object


async def test_a_table_that_drops_as_much_as_it_adds_leaves_few_young_objects(
    collections: ShortCollections, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def most_young() -> int:
        gc.collect()
        counts = []
        for _ in range(24):
            records.extend([number] for number in range(MAX_YOUNG // 8))
            await asyncio.sleep(0)
            counts.append(len(gc.get_objects(0)) + len(gc.get_objects(1)))
        return max(counts)

    records = deque(([number] for number in range(3 * MAX_YOUNG)), maxlen=3 * MAX_YOUNG)
    assert await most_young() > 2 * MAX_YOUNG, "Python alone does not collect them"
    monkeypatch.setattr(collecting, "WAKE_EVERY_S", 0)
    monkeypatch.setattr(collecting, "COUNT_AFTER_S", (0, 0))
    counting = asyncio.create_task(collections.run())
    try:
        assert await most_young() < 1.5 * MAX_YOUNG
    finally:
        counting.cancel()


@in_virtual_time
async def test_nothing_is_collected_during_the_load_of_a_snapshot(monkeypatch):
    collected = []
    monkeypatch.setattr(collecting, "COUNT_AFTER_S", (0, 0))
    monkeypatch.setattr(collecting, "count_young", lambda: 2 * MAX_YOUNG)
    monkeypatch.setattr(gc, "collect", lambda: collected.append(True))
    running = asyncio.create_task(ShortCollections().run())
    with collector_paused():
        await pass_time(1)
    assert not collected
    await pass_time(1)
    running.cancel()
    assert collected


def test_a_count_keeps_no_object_of_another_thread_alive():
    """The log's thread relies on its cursors being freed there, and at once."""

    def drop_objects():
        for _ in range(300):
            each = Clock()
            reference = weakref.ref(each)
            is_done.wait(1e-5)
            del each
            kept.append(reference() is not None)
        is_done.set()

    kept, is_done, usual_s = [], threading.Event(), sys.getswitchinterval()
    sys.setswitchinterval(1e-5)
    try:
        (thread := threading.Thread(target=drop_objects)).start()
        while not is_done.is_set():
            collecting.count_young()
        thread.join()
    finally:
        sys.setswitchinterval(usual_s)
    assert kept == [False] * 300


@pytest.mark.parametrize(
    ("young", "growth", "expected_s"),
    [
        (0, MAX_YOUNG, 0.5),
        (MAX_YOUNG // 2, MAX_YOUNG, 0.25),
        (MAX_YOUNG, 9, 0.1),
        (9, 9, 1),
        (9, -9, 1),
    ],
)
def test_young_objects_are_counted_when_they_should_reach_their_limit(young, growth, expected_s):
    assert collecting.time_to_next_count_s(young, growth, 0.5) == expected_s


@pytest.mark.parametrize(
    ("load", "objects_a_second", "max_counts"),
    [(0, 0, 1), (1, 0, 10), (1, 0.22 * MAX_YOUNG, 14), (1, 1.8 * MAX_YOUNG, 20)],
    ids=["idle", "no growth", "slow growth", "quick growth"],
)
@in_virtual_time
async def test_young_objects_are_counted_rarely_and_collected_soon_after_their_limit(
    monkeypatch, load, objects_a_second, max_counts
):
    now_s = asyncio.get_running_loop().time
    counted, collected_s = [], [now_s()]

    def count_young():
        counted.append(objects_a_second * (now_s() - collected_s[-1]))
        return counted[-1]

    monkeypatch.setattr(collecting, "count_young", count_young)
    monkeypatch.setattr(collecting, "time", SimpleNamespace(thread_time=lambda: load * now_s()))
    monkeypatch.setattr(gc, "collect", lambda: collected_s.append(now_s()))
    running = asyncio.create_task(ShortCollections().run())
    await pass_time(9.9)
    running.cancel()
    assert max_counts / 2 < len(counted) <= max_counts
    assert len(collected_s) - 1 == sum(each > MAX_YOUNG for each in counted)
    assert max(counted) < 1.2 * MAX_YOUNG


@pytest.mark.slow
def test_a_state_that_grows_never_makes_a_long_standstill(
    collections: ShortCollections, clock: Clock
) -> None:
    """The clock counts the objects that a collection visits: 100 ns each."""
    seen: list[int] = []

    def count(phase: str, info: dict[str, int]) -> None:
        if info["generation"] == 2 and phase == "start":
            seen.append(len(gc.get_objects()))
            clock.now_ns = 0
            clock.step_ns = seen[-1] * 100
        elif info["generation"] == 2:
            assert clock.step_ns == seen[-1] * 100

    gc.collect()
    gc.freeze()
    gc.collect()  # or the first full one would wait for a quarter of the frozen objects
    gc.callbacks.insert(0, count)
    try:
        records = [[number] for number in range(1_000_000)]
    finally:
        gc.callbacks.remove(count)
    assert len(records) == 1_000_000
    assert collections.frozen >= 2
    assert max(seen) < 500_000, "without it the last ones look at most of the million"
