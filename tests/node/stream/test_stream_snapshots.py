"""Snapshots beside the stream: replicas without a disk begin with the newest one."""

import asyncio
from contextlib import suppress

import pytest

from gaia_grpc.config import StorageConfig
from gaia_grpc.errors import OutcomeUnknownError, StorageDamagedError, UnavailableError
from tests.support.local_cluster import count_tasks, enqueue, until
from tests.support.loop_errors import collect_loop_errors
from tests.support.memory_stream import Faults
from tests.support.patience import PATIENCE_S
from tests.support.stream_cell import StreamCell, running_cell
from tests.support.virtual_time import in_virtual_time

FEW = StorageConfig(snapshot_every_entries=10, snapshot_keep_entries=3)


async def write(cell: StreamCell, name: str, count: int) -> None:
    for _ in range(count):
        await cell.logs[name].propose(enqueue(0), timeout_s=PATIENCE_S)


@in_virtual_time
async def test_a_replica_begins_anywhere_and_reaches_the_same_state() -> None:
    """Each snapshot also tells which entries came already, as they may come again."""
    cell = StreamCell()
    cell.servers.drops_repetitions = False
    cell.servers.faults = Faults(lost=0.2, repeated=0.4, longest_delay_s=0.2)
    async with running_cell("n1", cell=cell):
        for _ in range(12):
            await write(cell, "n1", 2)
            await cell.logs["n1"].take_snapshot(timeout_s=PATIENCE_S)
            restored = await cell.start("n2")
            assert restored.status().restored_index > 0
            await write(cell, "n1", 1)
            await cell.agree()
            await cell.stop("n2")
        assert cell.servers.repetitions > 0
        assert await count_tasks(cell.logs["n1"]) == 36


@in_virtual_time
async def test_one_replica_takes_snapshots_by_the_limits_and_the_stream_gets_shorter() -> None:
    cell = StreamCell()
    cell.storage = FEW
    async with running_cell("n1", "n2", cell=cell):
        await write(cell, "n2", 15)
        await until(lambda: cell.servers.first > 1)
        [index] = cell.servers.snapshots
        assert index >= 10
        assert cell.servers.first == index - FEW.snapshot_keep_entries + 1
        await until(lambda: cell.logs["n2"].status().snapshot_index == index)
        assert cell.logs["n2"]._running().snapshots.latest is None
        await cell.stop("n1")  # the other one takes over
        await write(cell, "n2", 30)
        await until(lambda: max(cell.servers.snapshots) > index)


@in_virtual_time
async def test_a_replica_that_lags_behind_the_stream_takes_the_snapshot() -> None:
    cell = StreamCell()
    cell.storage = FEW
    async with running_cell("n1", "n2", cell=cell):
        cell.streams["n2"].delay_s = 5.0
        await write(cell, "n1", 40)
        await until(lambda: cell.servers.first > cell.logs["n2"].status().applied_index + 1)
        cell.streams["n2"].delay_s = 0.0
        await cell.agree()
        assert cell.logs["n2"].status().restored_index > 0
        await write(cell, "n2", 1)
        assert await count_tasks(cell.logs["n2"]) == 41


async def fall_behind(cell, name):
    """Returns once the stream has dropped entries that this replica lacks."""
    cell.streams[name].delay_s = 5.0
    await write(cell, "n1", 40)
    await until(lambda: cell.servers.first > cell.logs[name].status().applied_index + 1)
    cell.streams[name].delay_s = 0.0


@pytest.mark.parametrize("ends_late", [False, True])
@pytest.mark.parametrize("stage", ["copy", "upload"])
@in_virtual_time
async def test_a_replica_that_catches_up_during_its_own_snapshot_gives_that_up(
    monkeypatch: pytest.MonkeyPatch, stage: str, ends_late: bool
) -> None:
    """The replaced state is freed before the cancelled snapshot has ended."""

    async def hang(*_: object) -> None:
        is_hanging.set()
        try:
            await asyncio.Event().wait()
        finally:
            if ends_late:
                await until(lambda: lagging.status().restored_index > 0)
                await until(lambda: not lagging._running()._restorer._unused)

    errors, is_hanging, cell = collect_loop_errors(), asyncio.Event(), StreamCell()
    cell.storage = FEW
    async with running_cell("n1", "n2", cell=cell):
        lagging = cell.logs["n2"]
        if stage == "copy":
            monkeypatch.setattr(lagging._running().snapshots, "_copy", hang)
        else:
            monkeypatch.setattr(cell.streams["n2"], "store_snapshot", hang)
        taking = asyncio.create_task(lagging.take_snapshot(timeout_s=PATIENCE_S))
        await is_hanging.wait()
        monkeypatch.undo()
        await fall_behind(cell, "n2")
        with pytest.raises(UnavailableError, match="the state was replaced"):
            await taking
        await cell.agree()
        await write(cell, "n2", 1)
        summary = await lagging.take_snapshot(timeout_s=PATIENCE_S)
        assert summary.index > lagging.status().restored_index > 0
        assert await count_tasks(lagging) == 41
        assert (lagging.failed.done(), errors) == (False, [])


@in_virtual_time
async def test_an_upload_that_ignores_its_cancellation_does_not_replace_a_newer_snapshot(
    monkeypatch,
):
    """nats-py swallows a cancellation that arrives together with a response."""

    async def upload(*_):
        is_hanging.set()
        with suppress(asyncio.CancelledError):
            await asyncio.Event().wait()

    is_hanging, cell = asyncio.Event(), StreamCell()
    cell.storage = FEW
    async with running_cell("n1", "n2", cell=cell):
        lagging = cell.logs["n2"]
        monkeypatch.setattr(cell.streams["n2"], "store_snapshot", upload)
        taking = asyncio.create_task(lagging.take_snapshot(timeout_s=PATIENCE_S))
        await is_hanging.wait()
        monkeypatch.undo()
        await fall_behind(cell, "n2")
        assert (await taking).index == lagging.status().restored_index > 1


@in_virtual_time
async def test_a_damaged_or_missing_snapshot_stops_the_start() -> None:
    async with running_cell("n1") as cell:
        await write(cell, "n1", 5)
        await cell.logs["n1"].take_snapshot(timeout_s=PATIENCE_S)
        [(summary, content)] = cell.servers.snapshots.values()
        damaged = bytearray(content)
        damaged[len(damaged) // 2] ^= 1
        cell.servers.snapshots = {summary.index: (summary, bytes(damaged))}
        with pytest.raises(StorageDamagedError, match="fails its check"):
            await cell.start("n2")
        await cell.stop("n2")
        cell.servers.snapshots = {}
        await cell.streams["n1"].delete_before(3)
        with pytest.raises(StorageDamagedError, match="restore a backup into a new stream"):
            await cell.start("n2")


@in_virtual_time
async def test_a_replica_does_not_wait_for_its_entry_that_a_snapshot_has_replaced() -> None:
    """The servers drop each repetition of it, so it never comes back."""
    cell = StreamCell()
    cell.storage = FEW
    async with running_cell("n1", "n2", cell=cell):
        cell.streams["n2"].delay_s = 5.0
        unheard = asyncio.create_task(write(cell, "n2", 1))
        await write(cell, "n1", 10)
        await cell.logs["n1"].take_snapshot(timeout_s=PATIENCE_S)
        cell.streams["n2"].delay_s = 0.0
        with pytest.raises(OutcomeUnknownError, match="a snapshot"):
            await unheard
        await until(lambda: cell.logs["n2"].status().writable)
        await write(cell, "n2", 1)
        assert await count_tasks(cell.logs["n2"]) == 12


@in_virtual_time
async def test_a_replica_that_finds_a_hole_keeps_its_state_and_shares_no_snapshot() -> None:
    async with running_cell("n1", "n2") as cell:
        await write(cell, "n2", 2)
        cell.streams["n2"].delay_s = 1.0
        await write(cell, "n1", 3)
        await cell.streams["n1"].delete_before(cell.servers.last)
        await until(lambda: not cell.logs["n1"].status().writable)
        with pytest.raises(UnavailableError, match="the stream lacks entry"):
            await cell.logs["n2"].take_snapshot(timeout_s=PATIENCE_S)
        assert cell.servers.snapshots == {}
        assert await count_tasks(cell.logs["n2"]) == 2
