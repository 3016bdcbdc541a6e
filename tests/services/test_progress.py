"""All streams that follow the state report progress by one rule."""

import asyncio

import pytest
from gaia.alert.v1.alert_pb2 import SubscribeAlertsRequest
from gaia.metrics.v1.metrics_pb2 import WatchClassroomRequest
from gaia.session.v1.session_pb2 import WatchSessionsRequest
from gaia.task.v1.task_pb2 import WatchTasksRequest

from gaia_grpc.services.registry import METHODS, PublicServices
from tests.support.fake_node import FakeNode
from tests.support.served_peer import peer_config
from tests.support.virtual_time import VirtualLoop

REQUESTS = (
    SubscribeAlertsRequest(after_sequence=0),
    WatchClassroomRequest(classroom_id="5b"),
    WatchSessionsRequest(),
    WatchTasksRequest(),
)


class Caller:
    def invocation_metadata(self):
        return ()

    def time_remaining(self):
        return None


@pytest.mark.parametrize("asked", REQUESTS, ids=lambda each: type(each).__name__)
def test_progress_comes_every_five_seconds_but_not_without_a_quorum(asked):
    [path] = [path for path, each in METHODS.items() if each.request is type(asked)]
    seconds = []

    async def follow():
        node, now_s = FakeNode(), asyncio.get_running_loop().time
        stream, begin_s = PublicServices(node, peer_config()).stream(path), now_s()

        async def send(_):
            seconds.append(int(now_s() - begin_s + 0.01))

        async with asyncio.TaskGroup() as group:
            call = group.create_task(stream(asked.SerializeToString(), Caller(), send))
            for writable, length_s in ((True, 12), (False, 20.2), (True, 2)):
                node.set_status(writable=writable)
                await asyncio.wait([call], timeout=length_s)
            call.cancel()

    with asyncio.Runner(loop_factory=VirtualLoop) as runner:
        runner.run(follow())
    assert seconds == [0, 5, 10, 32]
