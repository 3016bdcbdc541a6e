"""Deleted students leave the servers. `tests/e2e/test_jetstream.py` searches real files."""

import asyncio
from itertools import pairwise
from unittest.mock import AsyncMock, patch

import pytest
from gaia.command.v1 import command_pb2

from gaia_grpc.errors import OutcomeUnknownError, UnavailableError
from gaia_grpc.node.loop.large_commands import PIECE_BYTES
from gaia_grpc.node.snapshots import cleaning
from gaia_grpc.node.snapshots.taking import Snapshots
from gaia_grpc.node.stream import erasure
from gaia_grpc.node.stream.replica import Replica
from gaia_grpc.state.machine import StateMachine
from tests.support.local_cluster import until
from tests.support.memory_stream import MemoryStream
from tests.support.patience import PATIENCE_S
from tests.support.stream_cell import large, pieces_in, running_cell
from tests.support.virtual_time import in_virtual_time

BLOCK_BYTES = MemoryStream.block_size_bytes


async def delete(log, student_id="ada"):
    body = command_pb2.DeleteStudentData(student_id=student_id)
    command = command_pb2.Command(delete_student_data=body).SerializeToString()
    return (await log.propose(command, timeout_s=PATIENCE_S)).index


async def advance(seconds):
    """Moves the virtual clock."""
    loop = asyncio.get_running_loop()
    until_s = loop.time() + seconds
    await until(lambda: loop.time() >= until_s)


def sent_bytes(cell):
    return sum(stream.sent_bytes for stream in cell.streams.values())


@in_virtual_time
async def test_one_block_of_filler_follows_a_deletion_and_goes_with_it():
    async with running_cell("n1", "n2") as cell:
        await cell.logs["n1"].take_snapshot(timeout_s=PATIENCE_S)
        assert 0 not in cell.servers.snapshot_writes
        await delete(cell.logs["n1"])
        await advance(0.1)
        for log in (*cell.logs.values(), *cell.logs.values()):
            await log.take_snapshot(timeout_s=PATIENCE_S)
            assert BLOCK_BYTES <= sent_bytes(cell) < BLOCK_BYTES + 10_000
            assert sum(len(entry.data) for entry in cell.servers.entries) < 1_000
        assert cell.servers.snapshot_writes.count(0) == 2
        await cell.agree()


@in_virtual_time
async def test_deletions_share_an_erasure_that_nobody_asked_for(monkeypatch):
    monkeypatch.setattr(erasure, "DELAY_MS", 3_000)
    async with running_cell("n1") as cell:
        for student_id in ("ada", "ben"):
            index = await delete(cell.logs["n1"], student_id)
            await advance(1)
        await advance(1.5)
        assert cell.servers.first > index + 2
        await advance(7)
        assert cell.servers.snapshot_writes.count(0) == 1


@in_virtual_time
async def test_a_new_replica_ends_what_the_last_one_did_not(monkeypatch):
    monkeypatch.setattr(erasure, "DELAY_MS", 1_000)
    async with running_cell("n1") as cell:
        index = await delete(cell.logs["n1"])
        await cell.stop("n1")
        await cell.start("n2")
        await until(lambda: cell.servers.first > index + 2)


@in_virtual_time
async def test_without_room_for_filler_the_caller_is_told_and_a_backup_has_its_snapshot():
    async with running_cell("n1") as cell:
        log, cell.servers.has_room = cell.logs["n1"], False
        index = await delete(log)
        with pytest.raises(UnavailableError, match="still hold deleted data: no room"):
            await log.take_snapshot(timeout_s=PATIENCE_S)
        assert log.status().snapshot_index >= index == cell.servers.first - 1
        assert sent_bytes(cell) < 10_000
        cell.servers.has_room = True
        await log.take_snapshot(timeout_s=PATIENCE_S)


@in_virtual_time
async def test_an_erasure_on_old_servers_counts_as_failed_and_is_repeated_on_new_ones():
    async with running_cell("n1") as cell:
        log, stream = cell.logs["n1"], cell.streams["n1"]
        stream.erasure_obstacle = "too old"
        await log.take_snapshot(timeout_s=PATIENCE_S)
        index = await delete(log)
        with pytest.raises(UnavailableError, match="still hold deleted data: too old"):
            await log.take_snapshot(timeout_s=PATIENCE_S)
        assert cell.servers.first > index + 2
        stream.erasure_obstacle = ""
        await log.take_snapshot(timeout_s=PATIENCE_S)
        assert cell.servers.snapshot_writes.count(0) == 2


@in_virtual_time
async def test_failed_erasures_back_off_and_the_next_deletion_begins_with_the_usual_delay(
    monkeypatch,
):
    async def fill_snapshots(size_bytes):
        times_s.append(asyncio.get_running_loop().time())
        cell.servers.has_room = len(times_s) == 5
        assert log.times().erasure_failed == (len(times_s) > 2)
        await MemoryStream.fill_snapshots(stream, size_bytes)

    monkeypatch.setattr(erasure, "DELAY_MS", 250)
    monkeypatch.setattr(cleaning, "PAUSE_MS", 0)
    monkeypatch.setattr(erasure, "_MAX_DELAY_MS", 1_000)
    async with running_cell("n1") as cell:
        log, stream = cell.logs["n1"], cell.streams["n1"]
        stream.fill_snapshots = fill_snapshots
        for _ in range(2):
            times_s = [asyncio.get_running_loop().time()]
            await delete(log, "ada")
            await advance(0.2)
            index = await delete(log, "ben")  # it does not postpone the first
            await advance(4)
            pauses_s = [later - earlier for earlier, later in pairwise(times_s)]
            assert pauses_s == pytest.approx([0.25, 0.5, 1, 1], abs=0.1)
            assert cell.servers.first > index
            assert not log.times().erasure_failed


@in_virtual_time
async def test_filler_that_fills_the_log_is_deleted_again():
    async with running_cell("n1") as cell:
        log, servers, put = cell.logs["n1"], cell.servers, cell.servers.put

        def put_if_room(data, identity):
            if len(data) + sum(len(entry.data) for entry in servers.entries) < 2 * PIECE_BYTES:
                put(data, identity)

        servers.put = put_if_room
        await delete(log)
        with pytest.raises(UnavailableError, match="still hold deleted data"):
            await log.take_snapshot(timeout_s=60)
        await until(lambda: log.status().writable and not log._running().replica.sender)
        await log.take_snapshot(timeout_s=60)


@in_virtual_time
async def test_a_late_snapshot_from_before_the_deletion_is_replaced_and_fails_nobody():
    async with running_cell("n1") as cell:
        log, stream = cell.logs["n1"], cell.streams["n1"]
        store = stream.store_snapshot
        stream.store_snapshot = AsyncMock(side_effect=UnavailableError("an earlier fault"))
        with pytest.raises(UnavailableError, match="an earlier fault"):
            await log.take_snapshot(timeout_s=60)

        async def store_late(summary, path):
            await advance(1)
            await store(summary, path)

        stream.store_snapshot = store_late
        older = asyncio.create_task(log.take_snapshot(timeout_s=60))
        await advance(0.1)
        index = await delete(log)
        await log.take_snapshot(timeout_s=60)
        assert (await older).index >= index
        assert not [each for each in cell.servers.snapshot_writes if 0 < each < index]


@in_virtual_time
async def test_deletions_in_a_row_cause_few_gentle_erasures_which_take_turns(monkeypatch):
    begun, copy = {}, Snapshots._copy

    async def noted_copy(snapshots, encoder, writer):
        assert not snapshots._pacing.is_awaited
        begun.setdefault(snapshots, []).append(asyncio.get_running_loop().time())
        await copy(snapshots, encoder, writer)

    monkeypatch.setattr(Snapshots, "_copy", noted_copy)
    monkeypatch.setattr(erasure, "DELAY_MS", 2_000)
    monkeypatch.setattr(erasure, "ROUND_MS", 1_500)
    monkeypatch.setattr(cleaning, "PAUSE_MS", 1_000)
    async with running_cell("n1", "n2", "n3") as cell:
        for _ in range(30):
            index = await delete(cell.logs["n1"])
            await advance(0.2)
        await advance(5)
        assert all(log.status().snapshot_index > index for log in cell.logs.values())
    assert all(2 <= len(own) <= 4 for own in begun.values())
    times_s = sorted(each for own in begun.values() for each in own)
    assert min(later - earlier for earlier, later in pairwise(times_s)) > 0.3


@in_virtual_time
async def test_the_end_of_a_day_causes_an_erasure_for_which_no_backup_waits(monkeypatch):
    monkeypatch.setattr(erasure, "DELAY_MS", 1_000)
    async with running_cell("n1") as cell:
        index = cell.servers.last
        monkeypatch.setattr(StateMachine, "cleaning_index", index)
        await cell.logs["n1"].take_snapshot(timeout_s=PATIENCE_S)
        assert 0 not in cell.servers.snapshot_writes
        await advance(2)
        assert cell.servers.snapshot_writes.count(0) == 1


@in_virtual_time
async def test_the_pieces_of_a_replica_that_has_died_are_erased_too():
    async with running_cell("n1", "n2") as cell:
        log, cell.streams["n1"].delay_s = cell.logs["n2"], 0.5
        command = large(3 * PIECE_BYTES, b"pupil-zebra")
        call = asyncio.create_task(cell.logs["n1"].propose(command, timeout_s=60))
        await until(lambda: pieces_in(log) > 0)
        await cell.stop("n1")
        with pytest.raises(OutcomeUnknownError):
            await call
        await delete(log, "pupil-zebra")
        await log.take_snapshot(timeout_s=PATIENCE_S)
        [(_, content)] = cell.servers.snapshots.values()
        assert b"pupil-zebra" not in content


@in_virtual_time
async def test_an_erasure_hurries_only_while_somebody_waits_for_it(monkeypatch):
    hurried, copy = [], Snapshots._copy

    async def slow_copy(snapshots, encoder, writer):
        await advance(0.2)
        hurried.append(snapshots._pacing.is_awaited)
        await copy(snapshots, encoder, writer)

    monkeypatch.setattr(Snapshots, "_copy", slow_copy)
    monkeypatch.setattr(erasure, "DELAY_MS", 100)
    monkeypatch.setattr(erasure, "ROUND_MS", 1)
    monkeypatch.setattr(cleaning, "PAUSE_MS", 0)
    monkeypatch.setattr(cleaning, "SPACING", 0)
    async with running_cell("n1") as cell:
        log = cell.logs["n1"]
        await delete(log)
        await log.take_snapshot(timeout_s=60)
        await delete(log)
        await advance(0.6)
        await delete(log)
        await advance(0.2)  # the snapshot of this erasure has begun
        await log.take_snapshot(timeout_s=60)
    assert hurried == [True, False, True]


@in_virtual_time
async def test_a_replica_that_takes_no_writes_erases_nothing_and_then_waits_for_a_new_turn(
    monkeypatch,
):
    monkeypatch.setattr(erasure, "DELAY_MS", 1_000)
    monkeypatch.setattr(erasure, "ROUND_MS", 1)
    async with running_cell("n1") as cell:
        log = cell.logs["n1"]
        await delete(log)
        await advance(0.1)
        with patch.object(Replica, "writable", new=False):
            await advance(1.5)
        assert not log.times().erasure_failed
        await advance(0.5)
        assert 0 not in cell.servers.snapshot_writes
        await advance(1)
        assert 0 in cell.servers.snapshot_writes


@in_virtual_time
async def test_a_replica_that_takes_no_writes_says_why_it_cannot_erase(monkeypatch):
    async with running_cell("n1") as cell:
        log = cell.logs["n1"]
        await delete(log)
        monkeypatch.setattr(Replica, "writable", False)
        with pytest.raises(UnavailableError, match="deleted data: the peer takes no writes"):
            await log.take_snapshot(timeout_s=60)
        assert 0 not in cell.servers.snapshot_writes
