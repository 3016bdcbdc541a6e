"""A command that loses its leader is freed at its end, even if it was frozen."""

import asyncio

import pytest

from tests.node.test_large_commands import large
from tests.support.freezing import freeze, leaving_no_garbage
from tests.support.local_cluster import enqueue
from tests.support.memory_transport import MemoryTransport
from tests.support.virtual_cluster import TICK_S, pass_time, virtual_cluster
from tests.support.virtual_time import in_virtual_time


@in_virtual_time
async def test_a_command_that_goes_on_to_the_next_leader_is_freed(tmp_path, monkeypatch):
    forward, leaders = MemoryTransport.forward, []

    def freeze_and_forward(transport, leader, *others):
        leaders.append(leader)
        freeze()
        return forward(transport, leader, *others)

    monkeypatch.setattr(MemoryTransport, "forward", freeze_and_forward)
    async with virtual_cluster(tmp_path) as cluster, leaving_no_garbage():
        cluster.isolate("n1")
        outcome = cluster.drivers["n1"].begin(enqueue(0), timeout_s=5)
        await pass_time(2)
        cluster.network.heal()
        await outcome
        assert leaders
        del outcome


@pytest.mark.parametrize("pieces", [2, 20], ids=["all pieces sent", "some wait"])
@in_virtual_time
async def test_large_commands_that_go_on_to_the_next_leader_are_freed(tmp_path, pieces):
    async with virtual_cluster(tmp_path) as cluster, leaving_no_garbage():
        cluster.isolate("n1")
        outcomes = [cluster.drivers["n1"].begin(large(pieces, at), timeout_s=9) for at in "ab"]
        await pass_time(TICK_S)
        freeze()
        await pass_time(2)
        cluster.network.heal()
        await asyncio.gather(*outcomes)
        del outcomes


@in_virtual_time
async def test_a_forwarded_command_whose_caller_leaves_is_freed(tmp_path, monkeypatch):
    monkeypatch.setattr(MemoryTransport, "forward", lambda *_: asyncio.Future())
    async with virtual_cluster(tmp_path) as cluster, leaving_no_garbage():
        outcome = cluster.drivers["n2"].begin(enqueue(0), timeout_s=5)
        await pass_time(TICK_S)
        freeze()
        assert outcome.cancel()
        del outcome
