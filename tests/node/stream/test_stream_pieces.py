"""Large commands on a stream: they go in pieces, and a slow line carries each byte once."""

import asyncio
from collections import defaultdict
from random import Random

import pytest
from gaia.command.v1 import command_pb2

from gaia_grpc.errors import OutcomeUnknownError
from gaia_grpc.node.loop.large_commands import PIECE_BYTES
from gaia_grpc.node.stream import pieces
from tests.support.local_cluster import count_tasks, enqueue, until
from tests.support.memory_stream import Faults, StreamServers
from tests.support.patience import PATIENCE_S
from tests.support.stream_cell import StreamCell, large, pieces_in, running_cell
from tests.support.virtual_time import in_virtual_time


@in_virtual_time
async def test_on_a_slow_line_small_writes_pass_a_large_one_and_nothing_is_sent_twice():
    async with running_cell("n1") as cell:
        log, stream, loop = cell.logs["n1"], cell.streams["n1"], asyncio.get_running_loop()
        stream.bytes_per_s = PIECE_BYTES / 0.5  # a piece takes ten times `resend_ms`
        command = large(8 * PIECE_BYTES)
        call = asyncio.create_task(log.propose(command, timeout_s=PATIENCE_S))
        small = 0
        while not call.done():
            began_s = loop.time()
            await log.propose(enqueue(0), timeout_s=PATIENCE_S)
            assert loop.time() - began_s < 0.6
            small += 1
        await call
        assert stream.sent_bytes < len(command) + PIECE_BYTES // 2
        assert await count_tasks(log) == 4 + small


@in_virtual_time
async def test_a_large_entry_that_does_not_come_back_is_repeated_less_and_less_often():
    async with running_cell("n1") as cell:
        cell.servers.faults = Faults(lost=1.0)
        with pytest.raises(OutcomeUnknownError):
            await cell.logs["n1"].propose(large(100_000), timeout_s=2.0)  # 40 times `resend_ms`
        assert 4 <= cell.streams["n1"].sent_bytes // 100_000 <= 8
        cell.servers.faults = Faults()
        await until(lambda: cell.logs["n1"].status().writable and not _sender(cell))
        assert await count_tasks(cell.logs["n1"]) == 4


def _sender(cell):
    return cell.logs["n1"]._running().replica.sender


@pytest.mark.parametrize("seed", range(5))
@in_virtual_time
async def test_large_commands_of_several_replicas_are_applied_whole_and_once(seed):
    faults = Faults(lost=0.2, repeated=0.03, longest_delay_s=0.02)
    cell = StreamCell(StreamServers(Random(seed), faults, drops_repetitions=False))
    async with running_cell("n1", "n2", cell=cell):
        for stream in cell.streams.values():
            stream.max_entry_size_bytes = 20_000
        marks = (b"a", b"b", b"c", b"d")
        calls = [
            cell.logs[name].propose(large(60_000, mark), timeout_s=600)
            for name, mark in zip(("n1", "n1", "n2", "n2"), marks, strict=True)
        ]
        await asyncio.gather(*calls)
        await cell.agree()
        assert await count_tasks(cell.logs["n2"]) == 16
        assert pieces_in(cell.logs["n2"]) == 0
        marks_by_number = defaultdict(set)
        for entry in cell.servers.entries:
            piece = command_pb2.Command.FromString(entry.data).add_piece
            if len(piece.data) > 10_000:
                marks_by_number[piece.number].add(piece.data[5_000])
        assert {len(each) for each in marks_by_number.values()} == {1}


@in_virtual_time
async def test_a_command_whose_pieces_were_dropped_begins_again():
    async with running_cell("n1") as cell:
        log = cell.logs["n1"]
        cell.streams["n1"].delay_s = 0.01
        call = asyncio.create_task(log.propose(large(9 * PIECE_BYTES), timeout_s=PATIENCE_S))
        await until(lambda: pieces_in(log) > 0)
        cell.servers.put(b"skipped", "of a stranger")
        await call
        assert await count_tasks(log) == 4


@in_virtual_time
async def test_the_pieces_of_a_replica_that_has_died_are_dropped(monkeypatch):
    monkeypatch.setattr(pieces, "MAX_AGE_ENTRIES", 20)
    async with running_cell("n1", "n2") as cell:
        log = cell.logs["n2"]
        cell.streams["n1"].delay_s = 0.5
        call = asyncio.create_task(cell.logs["n1"].propose(large(3 * PIECE_BYTES), timeout_s=60))
        await until(lambda: pieces_in(log) > 0)
        await cell.stop("n1")
        with pytest.raises(OutcomeUnknownError):
            await call
        for _ in range(20):
            await log.propose(enqueue(0), timeout_s=PATIENCE_S)
        assert pieces_in(log) > 0
        await log.propose(large(PIECE_BYTES), timeout_s=PATIENCE_S)
        assert (pieces_in(log), await count_tasks(log)) == (0, 24)
