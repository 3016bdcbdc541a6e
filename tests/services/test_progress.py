"""All streams that follow the state report progress by one rule."""

import asyncio

import pytest
from gaia.alert.v1.alert_pb2 import SubscribeAlertsRequest
from gaia.metrics.v1.metrics_pb2 import WatchClassroomRequest
from gaia.session.v1.session_pb2 import WatchSessionsRequest
from gaia.task.v1.task_pb2 import WATCH_KIND_PROGRESS, WatchTasksRequest

from gaia_grpc.services.registry import METHODS, PublicServices
from tests.support.fake_node import FakeNode
from tests.support.local_cluster import enqueue
from tests.support.served_peer import peer_config
from tests.support.virtual_cluster import pass_time
from tests.support.virtual_time import VirtualLoop, in_virtual_time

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


async def watch_tasks(node, request, writes_at_s, length_s):
    """Returns the second of each message of progress, and the message."""
    now_s, found = asyncio.get_running_loop().time, []

    async def send(message):
        if message.kind == WATCH_KIND_PROGRESS:
            found.append((int(now_s() - begin_s + 0.01), message))

    stream = PublicServices(node, peer_config()).stream("/gaia.task.v1.TaskService/WatchTasks")
    begin_s, call = (
        now_s(),
        asyncio.create_task(stream(request.SerializeToString(), Caller(), send)),
    )
    for at_s in writes_at_s:
        await pass_time(begin_s + at_s - now_s())
        await node.propose(enqueue(0), timeout_s=1)
    await pass_time(begin_s + length_s - now_s())
    call.cancel()
    return found


@pytest.mark.parametrize(("task_type", "seconds"), [("t", [8, 13]), ("other", [5, 10])])
@in_virtual_time
async def test_only_a_change_that_a_watch_sends_postpones_its_progress(task_type, seconds):
    found = await watch_tasks(FakeNode(), WatchTasksRequest(task_type=task_type), [3], 14)
    assert [at_s for at_s, _ in found] == seconds
    _, last = found[-1]
    assert (last.applied_index, last.through_index, last.cluster_id) == (3, 3, "c-test")


@in_virtual_time
async def test_a_peer_that_is_behind_a_watch_reports_no_progress_until_it_has_caught_up():
    found = await watch_tasks(FakeNode(), WatchTasksRequest(after_index=4), [1, 7], 11)
    assert [(at_s, each.through_index) for at_s, each in found] == [(10, 4)]
