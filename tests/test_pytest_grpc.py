"""The fixtures of pytest-grpc reach a real peer, as TESTING.md shows."""

import grpc
import pytest
from gaia.session.v1 import session_pb2, session_pb2_grpc
from gaia.task.v1 import task_pb2, task_pb2_grpc

from tests.support.pages import ROOT, examples
from tests.support.patience import PATIENCE_S

pytestmark = pytest.mark.e2e


@pytest.fixture(scope="module")
def grpc_stub_cls() -> type[task_pb2_grpc.TaskServiceStub]:
    return task_pb2_grpc.TaskServiceStub


def test_a_task_goes_through_its_life(
    grpc_stub: task_pb2_grpc.TaskServiceStub, grpc_channel: grpc.Channel
) -> None:
    sessions = session_pb2_grpc.SessionServiceStub(grpc_channel)
    registration = session_pb2.RegisterSessionRequest(name="grader", max_concurrent_tasks=1)
    session = sessions.RegisterSession(registration, timeout=PATIENCE_S).session
    new = task_pb2.EnqueueTaskRequest(task_type="grade", payload=b"essay")
    task = grpc_stub.EnqueueTask(new, timeout=PATIENCE_S).task
    claim = task_pb2.ClaimTasksRequest(session_id=session.session_id, task_types=["grade"])
    (claimed,) = grpc_stub.ClaimTasks(claim, timeout=PATIENCE_S).tasks
    assert (claimed.task_id, claimed.payload) == (task.task_id, b"essay")
    completion = task_pb2.CompleteTaskRequest(
        task_id=task.task_id,
        claim_token=claimed.claim_token,
        session_id=session.session_id,
        result=b"A",
    )
    grpc_stub.CompleteTask(completion, timeout=PATIENCE_S)
    found = grpc_stub.GetTask(
        task_pb2.GetTaskRequest(task_id=task.task_id), timeout=PATIENCE_S
    ).task
    assert (found.state, found.result) == (task_pb2.TASK_STATE_COMPLETED, b"A")


def test_an_error_has_its_code(grpc_stub: task_pb2_grpc.TaskServiceStub) -> None:
    with pytest.raises(grpc.RpcError) as caught:
        grpc_stub.GetTask(task_pb2.GetTaskRequest(task_id="unknown"), timeout=PATIENCE_S)
    assert isinstance(caught.value, grpc.Call)
    assert caught.value.code() is grpc.StatusCode.NOT_FOUND


def test_a_stream_comes_through(grpc_stub: task_pb2_grpc.TaskServiceStub) -> None:
    watch = grpc_stub.WatchTasks(
        task_pb2.WatchTasksRequest(task_type="nothing-of-it"), timeout=PATIENCE_S
    )
    assert next(watch).kind == task_pb2.WATCH_KIND_COMPLETE
    watch.cancel()


def test_the_example_of_the_manual(grpc_stub):
    [example] = examples((ROOT / "TESTING.md").read_text(encoding="utf-8"))
    names = {}
    exec(example.code, names)
    names["test_a_task_is_stored"](grpc_stub)


def test_a_write_names_the_leader_and_is_on_each_peer(grpc_stub, grpc_server):
    new = task_pb2.EnqueueTaskRequest(task_type="replicated")
    response, call = grpc_stub.EnqueueTask.with_call(new, timeout=PATIENCE_S)
    assert dict(call.trailing_metadata())["gaia-leader"] in grpc_server.addresses
    wanted = task_pb2.GetTaskRequest(task_id=response.task.task_id)
    for address in grpc_server.addresses:
        with grpc.insecure_channel(address) as channel:
            found = task_pb2_grpc.TaskServiceStub(channel).GetTask(wanted, timeout=PATIENCE_S)
        assert found.task.task_type == "replicated"
