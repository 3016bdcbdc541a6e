"""A snapshot that did not fit is repeated as soon as there is space for one."""

from gaia_grpc.node import resources
from gaia_grpc.node.api import Resources
from gaia_grpc.node.snapshots import taking
from tests.node.test_disk_reports import fail_a_snapshot
from tests.support.virtual_cluster import time_until, virtual_cluster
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
