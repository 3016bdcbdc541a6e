"""An error's reason and its time to wait come as plain text, on each way that a call can end."""

import grpc
import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.errors import OverloadedError
from tests.support.secure_peer import serve_school
from tests.support.served_peer import TIMEOUT_S, serve_peer

pytestmark = pytest.mark.slow

REQUESTS = {
    "EnqueueTask": task_pb2.EnqueueTaskRequest(task_type="grade").SerializeToString(),  # flat path
    "GetQueueStats": b"",
    "WatchTasks": b"",
}


def start(peer, name, request):
    path = f"/gaia.task.v1.TaskService/{name}"
    return peer.channel.unary_stream(path)(request, timeout=TIMEOUT_S)


async def ending(call):
    with pytest.raises(grpc.aio.AioRpcError) as caught:
        _ = [await call.read() for _ in range(100)]
    trailers = caught.value.trailing_metadata()
    return trailers["gaia-reason"], trailers.get("gaia-retry-after-ms")


@pytest.mark.parametrize("name", REQUESTS)
async def test_errors_in_and_before_a_handler(name):
    async with serve_peer() as peer:
        assert await ending(start(peer, name, b"\xff")) == ("MALFORMED_PROTOBUF", None)
        peer.node.broken = OverloadedError("busy", retry_after_ms=1_234)
        assert await ending(start(peer, name, REQUESTS[name])) == ("OVERLOADED", "1234")
        peer.node.broken = None
        peer.port.services.drain.begin()
        assert await ending(start(peer, name, REQUESTS[name])) == ("DRAINING", "50")


async def test_a_stream_that_has_begun_an_unknown_method_and_a_success():
    async with serve_peer() as peer:
        assert await ending(start(peer, "Other", b"")) == ("UNIMPLEMENTED", None)
        done = peer.tasks.GetQueueStats(task_pb2.GetQueueStatsRequest(), timeout=TIMEOUT_S)
        assert [key for key, _ in await done.trailing_metadata()] == ["gaia-leader"]
        stream = start(peer, "WatchTasks", b"")
        await stream.read()
        peer.port.services.drain.begin()
        assert await ending(stream) == ("DRAINING", "50")


async def test_a_caller_without_a_token(tmp_path):
    async with serve_school(data_dir=str(tmp_path)) as peer:
        for name, request in REQUESTS.items():
            assert await ending(start(peer, name, request)) == ("UNAUTHENTICATED", None)
