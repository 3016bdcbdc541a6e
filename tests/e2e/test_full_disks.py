"""Real file systems fill up, one after the other."""

import asyncio
import os
import time
from contextlib import suppress
from itertools import cycle

import pytest
from gaia.cluster.v1.cluster_pb2 import GetStatusResponse

from gaia_grpc.cli.main import main
from gaia_grpc.cli.status_view import own_problem, who_writes
from gaia_grpc.client import Client
from gaia_grpc.errors import OutcomeUnknownError, ResourceExhaustedError, UnavailableError
from gaia_grpc.testing.injured import InjuredCluster
from tests.support.patience import PATIENCE_S
from tests.support.real_disks import small_disk_missing

pytestmark = pytest.mark.e2e

DISKS = dict.fromkeys(("n1", "n2", "n3"), 32 << 20)
LEASE_S = 6


def writers(cluster):
    return [name for name, status in cluster.statuses().items() if status.writable]


async def until(cluster, condition, what):
    await asyncio.to_thread(cluster.wait_until, condition, what, PATIENCE_S)


def test_the_status_names_full_disks():
    full = GetStatusResponse(node_id="n1", disk_full=True, out_of_space=True)
    assert "the disk of n1 is full" in own_problem(full)
    assert "too many disks are full" in who_writes([full])


@pytest.mark.long
async def test_one_full_disk_stops_nothing_and_three_expire_nothing(capsys):
    if why := small_disk_missing():
        pytest.skip(why)
    async with InjuredCluster(3, small_disks=DISKS) as cluster, cluster.client() as client:
        first = cluster.leader()
        cluster.disks[first].fill()
        while first in writers(cluster):
            await client.tasks.enqueue("essay", os.urandom(100_000))
        await until(cluster, lambda: cluster.leader() != first, "another peer leads")
        lock = (await client.locks.acquire("grades", owner="a", lease=LEASE_S)).lock

        for name in DISKS.keys() - {first}:
            cluster.disks[name].fill()
        async with asyncio.timeout(PATIENCE_S):
            while writers(cluster):
                with suppress(OutcomeUnknownError, ResourceExhaustedError, UnavailableError):
                    await client.locks.renew(lock, lease=LEASE_S, timeout=1)
                    await client.tasks.enqueue("essay", os.urandom(100_000), timeout=1)
        lease_end_s, addresses = time.monotonic() + LEASE_S, cycle(cluster.addresses)
        while time.monotonic() < lease_end_s:
            async with Client.connect([next(addresses)], discover_peers=False) as single:
                with pytest.raises(ResourceExhaustedError, match="disk is full") as refused:
                    await single.tasks.enqueue("essay", timeout=LEASE_S / 2)
            assert refused.value.instance_reason == "STORAGE_FULL"
        assert (await client.locks.get("grades")).lock.fencing_token == lock.fencing_token
        for command in ("status", "doctor"):
            assert await asyncio.to_thread(main, [command, "--cluster", cluster.addresses[0]]) == 1
            shown = capsys.readouterr().out
            assert f"the disk of {first} is full" in shown
            assert "no leader" not in shown

        for disk in cluster.disks.values():
            disk.free()
        await until(cluster, lambda: len(writers(cluster)) == len(DISKS), "all peers write")
        assert (await client.locks.renew(lock)).lock.fencing_token == lock.fencing_token
