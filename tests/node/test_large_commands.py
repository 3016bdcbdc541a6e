"""Large commands go through the log in pieces: others pass them, and each is applied once."""

from __future__ import annotations

import asyncio
from dataclasses import replace
from pathlib import Path
from random import Random

import pytest
from gaia.command.v1 import command_pb2

from gaia_grpc.config import StorageConfig
from gaia_grpc.node.driver import NodeDriver
from gaia_grpc.node.loop.large_commands import MAX_PIECES_UNDER_WAY, PIECE_BYTES
from tests.support.local_cluster import (
    FAST,
    LocalCluster,
    count_tasks,
    engine_of,
    enqueue,
    result_of,
    running,
    until,
)
from tests.support.patience import PATIENCE_S

TASKS = 100


def large(pieces: int, request_id: str = "large") -> bytes:
    """Returns a command with many tasks that needs so many pieces."""
    payload = b"x" * ((pieces - 1) * PIECE_BYTES // TASKS)
    return command_pb2.Command(
        request_id=request_id,
        request_digest=b"same",
        enqueue_tasks=command_pb2.EnqueueTasks(
            tasks=[command_pb2.TaskSpec(task_type="t", payload=payload)] * TASKS
        ),
    ).SerializeToString()


def pieces_in(driver: NodeDriver) -> int:
    """Returns how many pieces the state of a peer holds."""
    return sum(map(len, engine_of(driver).applier.machine._pieces._pieces.values()))


@pytest.mark.slow
async def test_a_small_command_passes_a_large_one(tmp_path: Path) -> None:
    async with running(LocalCluster(tmp_path)) as cluster:
        engine = engine_of(cluster.drivers[await cluster.leader()])
        first, second = engine.propose(large(40, "a")), engine.propose(large(40, "b"))
        await until(lambda: first.admitted and second.admitted)
        small = await engine.propose(enqueue(0)).future
        assert not first.future.done()
        both = await asyncio.gather(first.future, second.future)
        assert small.index < min(applied.index for applied in both)
        apart = abs(both[0].index - both[1].index)
        assert apart <= 2 * MAX_PIECES_UNDER_WAY, "they take turns"
        await cluster.agree()
        for driver in cluster.drivers.values():
            assert await count_tasks(driver) == 2 * TASKS + 1


@pytest.mark.slow
@pytest.mark.uncounted
@pytest.mark.parametrize("seed", range(6))
async def test_a_leader_that_dies_between_pieces_leaves_nothing_behind(
    tmp_path: Path, seed: int
) -> None:
    """Meanwhile snapshots are taken, and a follower returns that has missed the first pieces."""
    draw = Random(seed)
    cluster = LocalCluster(tmp_path)
    cluster.storage = StorageConfig(
        snapshot_every_entries=draw.randint(5, 40), snapshot_keep_entries=draw.randint(1, 10)
    )
    async with running(cluster):
        leader = await cluster.leader()
        await cluster.agree()
        caller, late = draw.sample([name for name in cluster.names if name != leader], 2)
        await cluster.crash(late)
        calling = asyncio.create_task(
            cluster.drivers[caller].propose(large(60), timeout_s=PATIENCE_S)
        )
        dies_at = draw.randint(1, 40)
        await until(lambda: pieces_in(cluster.drivers[caller]) >= dies_at)
        await cluster.start(late)
        assert not calling.done()
        await cluster.crash(leader)
        applied = await calling
        assert len(result_of(applied).tasks.tasks) == TASKS
        await cluster.start(leader)
        again = await cluster.drivers[late].propose(large(60), timeout_s=PATIENCE_S)
        assert result_of(again).repeated_from_index == applied.index
        await cluster.agree()
        for driver in cluster.drivers.values():
            assert await count_tasks(driver) == TASKS
            assert pieces_in(driver) == 0


@pytest.mark.slow
async def test_a_large_command_is_finished_although_its_caller_is_gone(tmp_path: Path) -> None:
    async with running(LocalCluster(tmp_path)) as cluster:
        driver = cluster.drivers[await cluster.leader()]
        proposal = engine_of(driver).propose(large(40))
        await until(lambda: proposal.admitted)
        proposal.future.cancel()
        async with asyncio.timeout(PATIENCE_S):
            while not await count_tasks(driver):  # noqa: ASYNC110  # nobody waits for its end
                await asyncio.sleep(0.005)
        again = await driver.propose(large(40), timeout_s=PATIENCE_S)
        assert result_of(again).repeated_from_index > 0
        assert await count_tasks(driver) == TASKS


async def test_a_large_command_stays_whole_while_a_member_knows_no_pieces(tmp_path: Path) -> None:
    cluster = LocalCluster(tmp_path)
    cluster.consensus = replace(FAST, max_feature_level=4)
    async with running(cluster):
        driver = cluster.drivers[await cluster.leader()]
        first = await driver.propose(enqueue(0), timeout_s=PATIENCE_S)
        applied = await driver.propose(large(20), timeout_s=PATIENCE_S)
        assert applied.index == first.index + 1
        await cluster.agree()
