"""Addresses that peers name are used only while they lead to the cluster of the given ones."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Any

import grpc
import pytest
from gaia.cluster.v1 import cluster_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.client import Client
from gaia_grpc.errors import UnavailableError
from tests.client.conftest import Connect
from tests.client.fake_peer import Context, FakePeer, refuse
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import eventually

Peers = tuple[FakePeer, FakePeer]
Request = task_pb2.EnqueueTaskRequest
Response = task_pb2.EnqueueTaskResponse


async def accept(request: Request, context: Context) -> Response:
    return Response()


def forwards(leader: FakePeer) -> Callable[[Request, Context], Awaitable[Response]]:
    """Returns the answer of a follower, which names the leader."""

    async def forward(request: Request, context: Context) -> Response:
        context.set_trailing_metadata((("gaia-leader", leader.address),))
        return Response()

    return forward


@pytest.fixture
def given(peers: Peers) -> FakePeer:
    """The given peer. It names the other one as the leader."""
    follower, leader = peers
    follower.status.leader_address = leader.address
    follower.answers["EnqueueTask"] = forwards(leader)
    leader.answers["EnqueueTask"] = accept
    return follower


async def enqueue_until(client: Client, condition: Callable[[], bool]) -> None:
    """Repeats calls, which may change their peer in the background."""
    async with asyncio.timeout(PATIENCE_S):
        while not condition():
            await client.tasks.enqueue("grade")


async def until_checked(client: Client, peer: FakePeer, count: int) -> None:
    """Repeats calls until a peer was asked `count` times for its cluster, then makes some more."""
    await enqueue_until(client, lambda: len(peer.of("GetStatus")) >= count)
    for _ in range(10):
        await client.tasks.enqueue("grade")


async def test_a_stranger_at_the_leaders_address_gets_no_call(
    peers: Peers, given: FakePeer, connect: Connect
) -> None:
    _, stranger = peers
    stranger.status.cluster_id = "laptop"
    client = await connect(given)
    await until_checked(client, stranger, 1)
    assert not stranger.of("EnqueueTask")


async def test_the_cluster_is_compared_again_after_each_new_connection(
    peers: Peers, given: FakePeer, connect: Connect
) -> None:
    """The leader ends, and another cluster gets its port."""
    _, leader = peers
    client = await connect(given)
    await enqueue_until(client, lambda: len(leader.of("EnqueueTask")) == 3)
    await leader.stop()
    stranger = FakePeer()
    stranger.status.cluster_id = "laptop"
    stranger.answers["EnqueueTask"] = accept
    await stranger.start(leader.address)
    try:
        await until_checked(client, stranger, 1)
        assert not stranger.of("EnqueueTask")
    finally:
        await stranger.stop()


async def test_a_restored_cluster_has_a_new_id_and_its_leader_is_found(
    peers: Peers, given: FakePeer, connect: Connect
) -> None:
    _, leader = peers
    client = await connect(given)
    for peer in peers:
        await peer.stop()
        peer.status.cluster_id = "restored"
        peer.requests.clear()
        await peer.start(peer.address)
    await enqueue_until(client, lambda: bool(leader.of("EnqueueTask")))


async def test_without_the_given_peer_the_others_are_enough(
    peers: Peers, given: FakePeer, connect: Connect
) -> None:
    _, other = peers
    given.status.leader_address = ""
    client = await connect(given)
    await given.stop()
    await client.tasks.enqueue("grade")
    assert len(other.of("EnqueueTask")) == 1


async def test_a_stranger_is_no_reason_to_give_up_a_slow_call(
    peers: Peers, given: FakePeer, connect: Connect
) -> None:
    """A peer without a leader may hold a call. Another cluster that accepts writes is no help."""
    _, stranger = peers
    stranger.status.cluster_id = "laptop"
    stranger.status.writable = True
    client = await connect(given)

    async def answer_after_a_look(request: Request, context: Context) -> Response:
        seen = len(stranger.of("GetStatus"))
        await eventually(lambda: len(stranger.of("GetStatus")) >= seen + 2)
        return Response()

    given.answers["EnqueueTask"] = answer_after_a_look
    await client.tasks.enqueue("grade", timeout=PATIENCE_S)
    assert len(given.of("EnqueueTask")) == 1
    assert not stranger.of("EnqueueTask")


async def test_a_stream_does_not_go_on_at_a_stranger(
    peers: Peers, given: FakePeer, connect: Connect
) -> None:
    _, stranger = peers
    stranger.status.cluster_id = "laptop"
    streams = 0

    async def watch(request: Any, context: Context) -> AsyncIterator[Any]:
        nonlocal streams
        streams += 1
        yield cluster_pb2.WatchStatusResponse(status=given.status)
        if streams == 1:
            await refuse(context, grpc.StatusCode.UNAVAILABLE, "DRAINING")
        await asyncio.Event().wait()

    given.streams["WatchStatus"] = stranger.streams["WatchStatus"] = watch
    client = await connect(given)
    updates = client.cluster.watch_status(interval=PATIENCE_S)
    async with asyncio.timeout(PATIENCE_S):
        for _ in range(2):
            await anext(updates)
    await updates.aclose()
    assert not stranger.of("WatchStatus")


async def test_the_status_of_all_peers_needs_one_address(
    peers: Peers, given: FakePeer, connect: Connect
) -> None:
    """Without `connect_timeout`, the client knows only what it was given."""
    _, other = peers
    client = await connect(given, connect_timeout=0)
    found = await client.cluster.statuses()
    assert found == {given.address: given.status, other.address: other.status}
    other.status.cluster_id = "laptop"
    found = await client.cluster.statuses()
    assert isinstance(found[other.address], UnavailableError)
