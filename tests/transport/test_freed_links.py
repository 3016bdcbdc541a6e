"""Links between peers and their streams are freed at their end, even if they were frozen."""

import asyncio
from contextlib import suppress

import pytest

from gaia_grpc.errors import GaiaError, StorageFullError
from gaia_grpc.raft.messages import AppendResponse, Envelope, SnapshotRequest
from gaia_grpc.raft.types import NodeId, Term
from gaia_grpc.transport.api import ForwardedCall
from tests.support.certificates import Authority
from tests.support.freezing import freeze, leaving_no_garbage
from tests.support.served_peer import eventually
from tests.transport.peers import WAIT_S, options_with
from tests.transport.snapshots import META

pytestmark = pytest.mark.slow

A, B = NodeId("a"), NodeId("b")


async def retire_link(a, b):
    a.transport.set_peers({A: a.address})
    await eventually(lambda: not a.transport._retiring and not b.transport._servicer._streams)


async def open_link(a, b):
    """Uses each stream of a new link. Returns a forwarded call that is still running."""
    a.transport.set_peers(a.addresses)
    a.append("b", data=b"entry")
    await a.recorder.until(lambda: a.recorder.payloads(AppendResponse))
    large = bytes(a.options.max_shared_call_size_bytes + 1)
    await a.transport.forward(B, ForwardedCall(large, 10_000), WAIT_S)
    b.recorder.on_call = lambda call: asyncio.Event().wait()

    async def forward():
        with suppress(GaiaError):
            await a.transport.forward(B, ForwardedCall(b"small", 600_000), WAIT_S)

    forwarding = asyncio.create_task(forward())
    await b.recorder.until(lambda: len(b.recorder.calls) == 2)
    return forwarding


async def close(a, b):
    await retire_link(a, b)


async def refuse(a, b):
    b.recorder.refused.append(a.recorder.peer_uuid)
    b.transport.set_peers({B: b.address})
    await a.recorder.until(lambda: a.recorder.broken)


async def send_a_bad_frame(a, b):
    a.append("b", term=-1)
    await a.recorder.until(lambda: a.recorder.broken)


async def crash(a, b):
    await b.cut_off()
    await a.recorder.until(lambda: a.recorder.broken)


async def cancel(a, b):
    await a.transport._links[B].streams.close()


@pytest.mark.parametrize("is_secure", [False, pytest.param(True, marks=pytest.mark.long)])
@pytest.mark.parametrize("end", [close, refuse, send_a_bad_frame, crash, cancel])
async def test_a_link_that_has_ended_is_freed(cluster, tmp_path, end, is_secure):
    a, b = await cluster(2, tls=Authority(tmp_path / "ca").credentials if is_secure else None)
    await retire_link(a, b)
    async with leaving_no_garbage():
        forwarding = await open_link(a, b)
        freeze()
        await end(a, b)
        await retire_link(a, b)
        await forwarding
        del forwarding


async def test_a_link_to_a_peer_that_is_down_is_freed(cluster):
    a, b = await cluster(2)
    await retire_link(a, b)
    await b.cut_off()
    async with leaving_no_garbage():
        a.transport.set_peers(a.addresses)
        a.append("b")
        await a.recorder.until(lambda: a.recorder.broken)
        freeze()
        await retire_link(a, b)


@pytest.mark.parametrize("end", ["delivery", "full disk", "cancellation", "crash"])
async def test_a_transfer_of_a_snapshot_is_freed(cluster, end):
    # The cancellation comes in the pause after a chunk, when the sender does not await its call.
    slow = options_with(snapshot_rate_size_bytes_per_s=1)
    a, b = await cluster(2, slow if end == "cancellation" else None)
    has_begun, may_go_on = asyncio.Event(), asyncio.Event()

    async def before_append(sink, data):
        has_begun.set()
        await may_go_on.wait()
        if end == "full disk":
            raise StorageFullError("the disk is full")

    a.recorder.content, b.recorder.before_append = bytes(100), before_append
    async with leaving_no_garbage():
        a.transport.send(Envelope(A, B, Term(2), SnapshotRequest(META)))
        await asyncio.wait_for(has_begun.wait(), WAIT_S)
        freeze()
        if end == "cancellation":
            a.transport.cancel_snapshots()
        elif end == "crash":
            await b.cut_off()
        if end in ("cancellation", "crash"):
            await a.recorder.until(lambda: a.recorder.reports)
        may_go_on.set()
        await a.recorder.until(lambda: a.recorder.reports)
        await eventually(lambda: b.recorder.at_rest and not b.transport._servicer._streams)
    assert a.recorder.reports == [(B, META, end == "delivery")]
