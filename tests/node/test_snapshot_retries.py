"""A snapshot that did not fit is repeated once there is space for one, or ever more rarely."""

import asyncio
from dataclasses import replace
from itertools import pairwise
from unittest.mock import patch

import pytest

from gaia_grpc.errors import StorageFullError
from gaia_grpc.node import resources
from gaia_grpc.node.api import Resources
from gaia_grpc.node.snapshots import taking
from tests.node.test_disk_reports import Writer, fail_a_snapshot
from tests.support.virtual_cluster import pass_time, time_until, virtual_cluster
from tests.support.virtual_time import in_virtual_time


@in_virtual_time
async def test_several_failures_do_not_add_to_the_space_that_is_needed(tmp_path, monkeypatch):
    monkeypatch.setattr(taking, "_FULL_PAUSE_MS", 200)
    monkeypatch.setattr(resources, "_MEASURE_EVERY_MS", 100)
    free_bytes = 0
    monkeypatch.setattr(resources, "measure", lambda _: Resources(0, free_bytes, 0))
    async with virtual_cluster(tmp_path, 1) as cluster:
        peer = cluster.drivers["n1"]
        first = await peer.take_snapshot(timeout_s=5)
        await cluster.write()
        for _ in range(4):
            await fail_a_snapshot(peer)
        free_bytes = 2 * first.size_bytes
        await time_until(lambda: not peer.status().own_snapshot_does_not_fit)
        assert peer.status().snapshot_index > first.index


@pytest.mark.parametrize("relief", ["free space", "a snapshot on request"])
@in_virtual_time
async def test_a_snapshot_that_keeps_failing_is_retried_ever_more_rarely(
    tmp_path, monkeypatch, relief
):
    def exceed_quota(*_):
        times_s.append(asyncio.get_running_loop().time())
        raise StorageFullError("the quota is exceeded")

    monkeypatch.setattr(taking, "_FULL_PAUSE_MS", 200)
    monkeypatch.setattr(taking, "_MAX_PAUSE_FACTOR", 8)
    monkeypatch.setattr(resources, "_MEASURE_EVERY_MS", 100)
    free_bytes, times_s = 1 << 30, []
    monkeypatch.setattr(resources, "measure", lambda _: Resources(0, free_bytes, 0))
    async with virtual_cluster(tmp_path, 1) as cluster:
        peer = cluster.drivers["n1"]
        await fail_a_snapshot(peer)
        with patch.object(Writer, "write", exceed_quota):
            await pass_time(5)
        pauses_s = [later - earlier for earlier, later in pairwise(times_s)]
        assert pauses_s == pytest.approx([0.4, 0.8, 1.6, 1.6], abs=0.1)

        if relief == "free space":
            free_bytes = 0
            await pass_time(0.2)
            free_bytes = 1 << 30
        else:
            await peer.take_snapshot(timeout_s=5)
            snapshots = peer.inbound.running().snapshots
            snapshots._config = replace(snapshots._config, snapshot_every_entries=1)
        await cluster.write()
        index = peer.status().snapshot_index
        await pass_time(0.5)
        assert peer.status().snapshot_index > index
