"""What pages are told about the cluster during each of several outages. The clock is simulated."""

import asyncio
from types import SimpleNamespace

from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.errors import UnavailableError
from gaia_grpc.web import pulse as pulse_module
from gaia_grpc.web.pulse import LEAVE_AFTER_S, SILENCE_S, Pulse
from tests.support.virtual_time import in_virtual_time


class Cluster:
    def __init__(self):
        self.connection, self.cluster = SimpleNamespace(addresses=["a", "b", "c"]), self
        self.is_down, self.cut_off, self.watched = False, set(), []

    async def watch_status(self, interval, address):
        self.watched.append(address := address or "a")
        while not self.is_down:
            status = cluster_pb2.GetStatusResponse(writable=address not in self.cut_off)
            yield cluster_pb2.WatchStatusResponse(status=status)
            await asyncio.sleep(interval)
        raise UnavailableError("no peer answers")


@in_virtual_time
async def test_each_outage_is_shown_and_each_peer_that_is_cut_off_is_left(monkeypatch):
    clock = SimpleNamespace(monotonic=asyncio.get_running_loop().time)
    monkeypatch.setattr(pulse_module, "time", clock)
    cluster = Cluster()
    pulse = Pulse(cluster)
    running = asyncio.create_task(pulse.run())

    async def after(seconds):
        await asyncio.sleep(seconds)
        return pulse.state()["live"], pulse.state()["writable"], cluster.watched[-1]

    for address, following in ("ab", "bc", "ca"):
        assert await after(60.5) == (True, True, address)
        cluster.cut_off = {address}  # as in an election
        assert await after(1) == (True, False, address)
        cluster.cut_off = set()
        assert await after(10) == (True, True, address)
        cluster.is_down = True
        assert await after(SILENCE_S) == (False, False, address)
        cluster.is_down = False
        assert await after(10) == (True, True, address)
        cluster.cut_off = {address}
        assert await after(LEAVE_AFTER_S + 1) == (True, True, following)
    running.cancel()
