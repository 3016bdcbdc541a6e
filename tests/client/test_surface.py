"""The public names, and a stub for every public RPC."""

import pytest
from gaia.access.v1 import access_pb2
from gaia.alert.v1 import alert_pb2
from gaia.answer.v1 import answer_pb2
from gaia.classroom.v1 import classroom_pb2
from gaia.cluster.v1 import cluster_pb2
from gaia.lesson.v1 import lesson_pb2
from gaia.lock.v1 import lock_pb2
from gaia.metrics.v1 import metrics_pb2
from gaia.school.v1 import school_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2
from google.protobuf.descriptor import FileDescriptor

import gaia_grpc.client as sdk
from gaia_grpc.client.peer import Peer


def test_the_public_names_are_pinned() -> None:
    assert sorted(sdk.__all__) == [
        "AlertListener",
        "AlertsApi",
        "AnswerView",
        "AnswersApi",
        "BYTES",
        "BlockingClient",
        "BlockingJob",
        "BudgetsApi",
        "ClassroomsApi",
        "Client",
        "ClusterApi",
        "Codec",
        "ComprehensionApp",
        "Connection",
        "Fail",
        "HandIn",
        "HeldLock",
        "JSON",
        "Job",
        "JoiningApi",
        "LINEARIZABLE",
        "LOCAL",
        "LessonsApi",
        "LimitsApi",
        "LocksApi",
        "MathApp",
        "MetricsApi",
        "MetricsBuffer",
        "MetricsCounters",
        "OutputChunk",
        "OutputStream",
        "OwnClassesApi",
        "Pause",
        "Peer",
        "PermanentTaskError",
        "PianoApp",
        "QuestionsApi",
        "ReadingApp",
        "Release",
        "Retry",
        "SchedulesApi",
        "SchoolsApi",
        "SessionsApi",
        "SetView",
        "SetsApi",
        "Spool",
        "StateWatch",
        "TaskRef",
        "TasksApi",
        "TypingApp",
        "Usage",
        "Worker",
        "WorkerCounters",
        "connect_blocking",
        "current_job",
        "new_task",
        "task_filter",
    ]
    assert all(hasattr(sdk, name) for name in sdk.__all__)


@pytest.mark.parametrize(
    ("area", "contract"),
    [
        ("access", access_pb2.DESCRIPTOR),
        ("alerts", alert_pb2.DESCRIPTOR),
        ("answers", answer_pb2.DESCRIPTOR),
        ("classrooms", classroom_pb2.DESCRIPTOR),
        ("cluster", cluster_pb2.DESCRIPTOR),
        ("locks", lock_pb2.DESCRIPTOR),
        ("metrics", metrics_pb2.DESCRIPTOR),
        ("lessons", lesson_pb2.DESCRIPTOR),
        ("schools", school_pb2.DESCRIPTOR),
        ("sessions", session_pb2.DESCRIPTOR),
        ("tasks", task_pb2.DESCRIPTOR),
    ],
)
async def test_every_rpc_has_a_stub_on_the_peer(area: str, contract: FileDescriptor) -> None:
    peer = Peer("127.0.0.1:1")
    [service] = contract.services_by_name.values()
    stub = getattr(peer, area)
    assert [method.name for method in service.methods if not hasattr(stub, method.name)] == []
    await peer.channel.close()
