"""When a failed snapshot transfer is repeated, and whether it counts as progress."""

import asyncio
from types import SimpleNamespace

from gaia_grpc.errors import StorageFullError
from gaia_grpc.raft.types import SnapshotMeta
from gaia_grpc.transport.snapshot_outbox import MAX_FRUITLESS_ATTEMPTS, SnapshotOutbox
from tests.support.virtual_time import in_virtual_time

META = SnapshotMeta(9, 1, b"")


async def nothing(*_):
    return b""


class Sender:
    def __init__(self):
        self.outbox = SnapshotOutbox("n2", self, self._carry)
        self._ended = asyncio.Event()

    async def open_snapshot(self, meta):
        return SimpleNamespace(meta=meta, size_bytes=99, sha256=b"", read=nothing, close=nothing)

    def on_snapshot_sent(self, *_):
        self._ended.set()

    async def _carry(self, _, snapshot):
        await snapshot.read(self._offset_bytes, 1)
        self._was_advancing = self.outbox.is_advancing
        if self._error:
            raise self._error

    async def attempt(self, offset_bytes, error):
        """Returns how long the attempt has waited, and whether it counted as advancing."""
        self._offset_bytes, self._error = offset_bytes, error
        loop = asyncio.get_running_loop()
        began_s = loop.time()
        self._ended.clear()
        self.outbox.request(1, META)
        await self._ended.wait()
        assert not self.outbox.is_advancing
        return round(loop.time() - began_s, 2), self._was_advancing


@in_virtual_time
async def test_offers_to_a_full_disk_back_off():
    sender = Sender()
    found = [await sender.attempt(0, StorageFullError("no space")) for _ in range(9)]
    assert [pause_s for pause_s, _ in found] == [0, 0.25, 0.5, 1, 2, 4, 8, 10, 10]
    assert not any(is_advancing for _, is_advancing in found[1:])
    assert await sender.attempt(5, None) == (10, True)
    assert await sender.attempt(0, None) == (0, True)


@in_virtual_time
async def test_attempts_that_get_no_further_stop_counting_as_progress():
    sender = Sender()
    for _ in range(1 + MAX_FRUITLESS_ATTEMPTS):
        assert await sender.attempt(5, TimeoutError()) == (0, True)
    assert await sender.attempt(5, TimeoutError()) == (0, False)
    assert await sender.attempt(6, TimeoutError()) == (0, True)
    assert await sender.attempt(0, TimeoutError()) == (0, True), "the receiver rereads its part"


@in_virtual_time
async def test_a_delivery_gives_the_next_snapshot_all_its_attempts():
    sender = Sender()
    for offset_bytes in (9, 5, 0):
        found = [await sender.attempt(offset_bytes, TimeoutError()) for _ in range(9)]
        advancing = sum(is_advancing for _, is_advancing in found)
        assert advancing == MAX_FRUITLESS_ATTEMPTS + bool(offset_bytes)
        await sender.attempt(offset_bytes, None)
