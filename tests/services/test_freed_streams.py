"""A client's streams, waits and connection are freed at their end, even if they were frozen."""

from contextlib import suppress

import grpc
import pytest
from gaia.alert.v1 import alert_pb2
from gaia.answer.v1 import answer_pb2
from gaia.batch.v1 import batch_pb2
from gaia.cluster.v1 import cluster_pb2
from gaia.metrics.v1 import metrics_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2
from grpc_health.v1 import health_pb2

from gaia_grpc.errors import UnavailableError
from gaia_grpc.http2.choice import NGHTTP2, open_channel
from gaia_grpc.services.batches.stream import WATCH_TASKS
from tests.support.freezing import freeze, leaving_no_garbage
from tests.support.secure_peer import appoint
from tests.support.served_peer import eventually, serve_peer
from tests.support.streamed_calls import ENQUEUE, STREAM, enqueue, message_of

pytestmark = pytest.mark.slow

METRICS = "/gaia.metrics.v1.MetricsService/StreamMetrics"
CLAIM = "/gaia.task.v1.TaskService/ClaimTasks"
METADATA = (("authorization", "Bearer pat"),)
BATCH = metrics_pb2.MetricBatch(
    student_id="ann",
    app_name="math",
    source_id="tablet",
    source_epoch=1,
    sequence=1,
    metrics=[{"metric_type": "answers", "value": 1}],
)


class Device:
    """A connection with a call of each kind that lasts. grpcio's client has cycles of its own."""

    def __init__(self, peer, metadata=()):
        self.peer = peer
        self.channel = open_channel(NGHTTP2, peer.address, ())
        self.calls = []
        self.uploads = []
        self._metadata = metadata

    async def start(self, method, request):
        call = self.channel.stream_stream(method)(metadata=self._metadata)
        self.calls.append(call)
        await call.write(request.SerializeToString())
        if method in (STREAM, METRICS):
            self.uploads.append(call)
        else:
            await call.done_writing()
        return call

    async def ask(self, method, request):
        return await self.channel.unary_unary(method)(
            request.SerializeToString(), metadata=self._metadata
        )

    async def open(self):
        task = task_pb2.EnqueueTaskResponse.FromString(await self.ask(ENQUEUE, enqueue())).task
        register = session_pb2.RegisterSessionRequest(name="worker", max_concurrent_tasks=9)
        session = session_pb2.RegisterSessionResponse.FromString(
            await self.ask("/gaia.session.v1.SessionService/RegisterSession", register)
        ).session
        claim = task_pb2.ClaimTasksRequest(
            session_id=session.session_id, max_tasks=1, task_types=["rare"], wait={"seconds": 60}
        )
        calls = message_of(
            enqueue(), claim, task_pb2.WatchTasksRequest(), methods=[ENQUEUE, CLAIM, WATCH_TASKS]
        )
        for method, request in {
            STREAM: calls,
            METRICS: metrics_pb2.StreamMetricsRequest(batch=BATCH),
            WATCH_TASKS: task_pb2.WatchTasksRequest(),
            "/gaia.task.v1.TaskService/WatchOutput": task_pb2.WatchOutputRequest(
                task_id=task.task_id
            ),
            "/gaia.metrics.v1.MetricsService/WatchClassroom": metrics_pb2.WatchClassroomRequest(
                classroom_id="5b"
            ),
            "/gaia.alert.v1.AlertService/SubscribeAlerts": alert_pb2.SubscribeAlertsRequest(),
            "/gaia.answer.v1.AnswerService/WatchAnswers": answer_pb2.WatchAnswersRequest(
                classroom_id="5b"
            ),
            "/gaia.session.v1.SessionService/WatchSessions": session_pb2.WatchSessionsRequest(),
            "/gaia.cluster.v1.ClusterService/WatchStatus": cluster_pb2.WatchStatusRequest(),
            "/grpc.health.v1.Health/Watch": health_pb2.HealthCheckRequest(),
        }.items():
            assert await (await self.start(method, request)).read() is not grpc.aio.EOF
        await self.start(CLAIM, claim)
        await eventually(lambda: self.peer.port.calls.running == 2)

    async def stop_waiting(self):
        """A stream of calls ends only after its claim and its watch."""
        message = batch_pb2.StreamCallsRequest(cancelled_call_ids=[1, 2])
        await self.uploads[0].write(message.SerializeToString())

    def cancel(self):
        for call in self.calls:
            call.cancel()


async def until_the_end(call):
    with suppress(grpc.aio.AioRpcError):
        async for _ in call:
            pass
    return await call.code()


async def finish(device):
    """The streams of requests end normally. A watch has no such end."""
    await device.stop_waiting()
    for call in device.uploads:
        await call.done_writing()
        assert await until_the_end(call) is grpc.StatusCode.OK
    device.cancel()


async def send_garbage(device):
    await device.stop_waiting()
    for call in device.uploads:
        await call.write(b"\xff")
        assert await until_the_end(call) is grpc.StatusCode.INVALID_ARGUMENT
    device.cancel()


async def send_garbage_and_cancel(device):
    """The stream never raises its error, because it still owes responses."""
    await device.uploads[0].write(b"\xff")
    await device.ask(ENQUEUE, enqueue())
    await cancel(device)


async def get_an_error(device):
    """As at the loss of the quorum, or the end of a token."""
    await device.stop_waiting()
    for stream in device.peer.port.calls._drain.streams():
        stream.end(UnavailableError("it ends"))
    for call in device.calls[:-1]:
        assert await until_the_end(call) is grpc.StatusCode.UNAVAILABLE
    device.cancel()


async def cancel(device):
    device.cancel()
    await eventually(lambda: not device.peer.port.calls.is_busy)


async def vanish(device):
    for connection in list(device.channel.connections):
        connection.abort()


ENDINGS = [finish, send_garbage, send_garbage_and_cancel, get_an_error, cancel, vanish]


async def visit(peer, end, metadata=()):
    device = Device(peer, metadata)
    async with device.channel:
        await device.open()
        freeze()
        await end(device)
    await eventually(lambda: not peer.port.calls.is_busy)


@pytest.mark.parametrize("end", ENDINGS)
async def test_a_client_that_has_left_is_freed(peer, end):
    async with leaving_no_garbage():
        await visit(peer, end)


@pytest.mark.parametrize("end", ENDINGS)
async def test_a_client_of_a_secure_peer_is_freed(tmp_path, end):
    async with serve_peer(secure=True, data_dir=str(tmp_path)) as peer:
        await appoint(peer.node)
        async with leaving_no_garbage():
            await visit(peer, end, METADATA)
