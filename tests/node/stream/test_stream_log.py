"""The log of a replica over an external stream: writes, reads, and servers that don't answer."""

import asyncio

import pytest

from gaia_grpc.config import LimitsConfig, StreamConfig
from gaia_grpc.errors import InvalidArgumentError, OutcomeUnknownError, UnavailableError
from gaia_grpc.node.api import ReadConsistency, RoleName
from tests.support.local_cluster import change_setting, count_tasks, enqueue, read_setting, until
from tests.support.memory_stream import Faults
from tests.support.patience import PATIENCE_S
from tests.support.stream_cell import machine_of, running_cell
from tests.support.virtual_time import in_virtual_time

SETTING = "session.failed_after"


@in_virtual_time
async def test_every_replica_takes_writes_and_reads_those_of_the_others() -> None:
    async with running_cell("n1", "n2") as cell:
        for number, (writer, reader) in enumerate((("n1", "n2"), ("n2", "n1"))):
            value = f"{40 + number}s"
            command = change_setting(SETTING, value, f"r{number}")
            await cell.logs[writer].propose(command, timeout_s=PATIENCE_S)
            assert await read_setting(cell.logs[reader], SETTING) == value
        await cell.agree()
        for name, log in cell.logs.items():
            status = log.status()
            assert (status.role, status.leader_id, status.writable) == (
                RoleName.REPLICA,
                name,
                True,
            )
            assert (status.cell_id, status.engine) == ("north", "jetstream")


@in_virtual_time
async def test_a_read_does_not_share_a_round_that_began_before_it() -> None:
    """A write that was acknowledged in between would be missing."""
    async with running_cell("n1", "n2") as cell:
        cell.streams["n2"].delay_s = 1.0  # what it hears comes late
        earlier = asyncio.create_task(read_setting(cell.logs["n2"], SETTING))
        await until(lambda: len(cell.logs["n2"]._running().replica.sender) > 0)
        await cell.logs["n1"].propose(change_setting(SETTING, "41s", "r"), timeout_s=PATIENCE_S)
        assert not earlier.done()
        assert await read_setting(cell.logs["n2"], SETTING) == "41s"


@in_virtual_time
async def test_a_lost_entry_is_sent_again_and_one_that_passed_twice_counts_once() -> None:
    async with running_cell("n1") as cell:
        cell.servers.drops_repetitions = False
        cell.servers.faults = Faults(lost=0.4, repeated=0.4)
        for _ in range(50):
            await cell.logs["n1"].propose(enqueue(0), timeout_s=PATIENCE_S)
        assert cell.servers.repetitions > 10
        assert await count_tasks(cell.logs["n1"]) == 50


@in_virtual_time
async def test_a_call_without_an_answer_says_whether_it_may_have_been_applied() -> None:
    async with running_cell("n1") as cell:
        log = cell.logs["n1"]
        cell.servers.faults = Faults(lost=1.0)
        with pytest.raises(OutcomeUnknownError):
            await log.propose(enqueue(0), timeout_s=1.0)
        cell.servers.faults = Faults()
        await until(lambda: not log._running().replica.sender)
        assert await count_tasks(log) == 1
        cell.streams["n1"].is_cut = True
        with pytest.raises(UnavailableError):
            await log.propose(enqueue(0), timeout_s=PATIENCE_S)
        cell.streams["n1"].is_cut = False
        await until(lambda: log.status().writable)
        await log.propose(enqueue(0), timeout_s=PATIENCE_S)
        assert await count_tasks(log) == 2


@in_virtual_time
async def test_without_servers_only_local_reads_go_on_and_work_time_stands_still() -> None:
    async with running_cell("n1", "n2") as cell:
        log, loop = cell.logs["n1"], asyncio.get_running_loop()
        before_ms = log.status().elapsed_ms
        cell.servers.is_up = False
        await until(lambda: not log.status().writable)
        for call in (
            log.propose(enqueue(0), timeout_s=PATIENCE_S),
            read_setting(log, SETTING),
        ):
            with pytest.raises(UnavailableError, match="do not answer"):
                await call
        assert await read_setting(log, SETTING, consistency=ReadConsistency.LOCAL) == "30s"
        back_s = loop.time() + 40
        await until(lambda: loop.time() >= back_s, timeout_s=100)
        assert not log.status().writable
        cell.servers.is_up = True
        await until(lambda: all(each.status().writable for each in cell.logs.values()))
        await log.propose(enqueue(0), timeout_s=PATIENCE_S)
        paused_ms = machine_of(log).calendar.paused_ms
        assert paused_ms > 35_000
        after_ms = log.status().elapsed_ms - paused_ms
        assert after_ms - before_ms < StreamConfig().ahead_ms + StreamConfig().stalled_ms


@in_virtual_time
async def test_a_command_beyond_the_limit_is_refused() -> None:
    async with running_cell("n1") as cell:
        large = enqueue(0) + bytes(2 * LimitsConfig().max_message_size_bytes)
        with pytest.raises(InvalidArgumentError, match="exceeds") as refused:
            await cell.logs["n1"].propose(large, timeout_s=PATIENCE_S)
        assert refused.value.instance_reason == "COMMAND_TOO_LARGE"
