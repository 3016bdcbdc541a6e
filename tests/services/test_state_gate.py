"""A peer that has not loaded its state gives no final response."""

import grpc
from grpc_health.v1 import health_pb2, health_pb2_grpc

from gaia_grpc.services.registry import METHODS
from tests.support.served_peer import TIMEOUT_S, serve_peer

WITHOUT_STATE = {
    "GetStatus", "WatchStatus", "ListLogEntries", "TransferLeadership", "AddPeer", "RedirectPeer",
    "RemovePeer", "JoinPeer",
}  # fmt: skip
ENQUEUE = "/gaia.task.v1.TaskService/EnqueueTask"


async def code_of(peer, path, **fields):
    request = METHODS[path].request(**fields).SerializeToString()
    call = peer.channel.unary_stream(path)(request, timeout=TIMEOUT_S)
    try:
        await call.read()
    except grpc.aio.AioRpcError as error:
        return error.code()
    call.cancel()
    return grpc.StatusCode.OK


async def test_only_calls_about_the_peer_and_its_members_pass():
    async with serve_peer(secure=True) as peer:
        peer.node.set_status(has_state=False, writable=False)
        passed = {
            method.descriptor.name
            for path, method in METHODS.items()
            if await code_of(peer, path) is not grpc.StatusCode.UNAVAILABLE
        }
        health = await health_pb2_grpc.HealthStub(peer.channel).Check(
            health_pb2.HealthCheckRequest()
        )
    assert passed == WITHOUT_STATE
    assert health.status == health_pb2.HealthCheckResponse.NOT_SERVING


async def test_small_calls_pass_only_once_the_state_is_loaded():
    async with serve_peer() as peer:
        peer.node.set_status(has_state=False)
        assert await code_of(peer, ENQUEUE, task_type="essay") is grpc.StatusCode.UNAVAILABLE
        peer.node.set_status(has_state=True)
        assert await code_of(peer, ENQUEUE, task_type="essay") is grpc.StatusCode.OK
