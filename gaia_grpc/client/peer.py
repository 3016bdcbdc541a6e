"""One lasting channel for each peer, with the stubs of every service."""

from __future__ import annotations

from functools import cached_property
from typing import TYPE_CHECKING, Any

import grpc
from gaia.access.v1.access_pb2_grpc import AccessServiceStub
from gaia.alert.v1.alert_pb2_grpc import AlertServiceStub
from gaia.answer.v1.answer_pb2_grpc import AnswerServiceStub
from gaia.batch.v1.batch_pb2_grpc import BatchServiceStub
from gaia.classroom.v1.classroom_pb2_grpc import ClassroomServiceStub
from gaia.cluster.v1.cluster_pb2_grpc import ClusterServiceStub
from gaia.join.v1.join_pb2_grpc import JoinServiceStub
from gaia.lesson.v1.lesson_pb2_grpc import LessonServiceStub
from gaia.lock.v1.lock_pb2_grpc import LockServiceStub
from gaia.metrics.v1.metrics_pb2_grpc import MetricsServiceStub
from gaia.session.v1.session_pb2_grpc import SessionServiceStub
from gaia.task.v1.task_pb2_grpc import TaskServiceStub

from gaia_grpc.client.calls.groups import CallGroups
from gaia_grpc.common.channels import CONNECT_OPTIONS
from gaia_grpc.common.credentials import Credentials
from gaia_grpc.http2.choice import GRPCIO, open_channel
from gaia_grpc.http2.tls import ClientTls

if TYPE_CHECKING:  # the asyncio views of the stubs exist only as types
    from gaia.access.v1.access_pb2_grpc import AccessServiceAsyncStub
    from gaia.alert.v1.alert_pb2_grpc import AlertServiceAsyncStub
    from gaia.answer.v1.answer_pb2_grpc import AnswerServiceAsyncStub
    from gaia.batch.v1.batch_pb2_grpc import BatchServiceAsyncStub
    from gaia.classroom.v1.classroom_pb2_grpc import ClassroomServiceAsyncStub
    from gaia.cluster.v1.cluster_pb2_grpc import ClusterServiceAsyncStub
    from gaia.join.v1.join_pb2_grpc import JoinServiceAsyncStub
    from gaia.lesson.v1.lesson_pb2_grpc import LessonServiceAsyncStub
    from gaia.lock.v1.lock_pb2_grpc import LockServiceAsyncStub
    from gaia.metrics.v1.metrics_pb2_grpc import MetricsServiceAsyncStub
    from gaia.school.v1.school_pb2_grpc import SchoolServiceAsyncStub
    from gaia.session.v1.session_pb2_grpc import SessionServiceAsyncStub
    from gaia.task.v1.task_pb2_grpc import TaskServiceAsyncStub

MAX_MESSAGE_SIZE_BYTES = 64 << 20

CHANNEL_OPTIONS: tuple[tuple[str, int], ...] = (
    *CONNECT_OPTIONS,
    ("grpc.max_receive_message_length", MAX_MESSAGE_SIZE_BYTES),
    ("grpc.max_send_message_length", MAX_MESSAGE_SIZE_BYTES),
)


class Peer:
    """One peer: its address, its channel and the raw stubs."""

    def __init__(
        self, address: str, credentials: Credentials | None = None, transport: str = GRPCIO
    ) -> None:
        """With `credentials` every call uses TLS, and those of the stubs have the token."""
        self.address = address
        self.failed_at = float("-inf")
        """Loop time of the last attempt that the peer itself did not answer."""
        self.cluster_id = ""
        """The cluster that the peer named on its present connection; empty if it was not asked."""
        calls: grpc.aio.Channel
        if credentials is None:
            self.channel = calls = open_channel(transport, address, CHANNEL_OPTIONS)
        else:
            tls = ClientTls(credentials.ca, credentials.server_name)
            self.channel = open_channel(transport, address, CHANNEL_OPTIONS, tls)
            calls = credentials.sign(self.channel)
        self.access: AccessServiceAsyncStub = AccessServiceStub(calls)
        self.alerts: AlertServiceAsyncStub = AlertServiceStub(calls)
        self.classrooms: ClassroomServiceAsyncStub = ClassroomServiceStub(calls)
        self.lessons: LessonServiceAsyncStub = LessonServiceStub(calls)
        self.cluster: ClusterServiceAsyncStub = ClusterServiceStub(calls)
        self.locks: LockServiceAsyncStub = LockServiceStub(calls)
        self.metrics: MetricsServiceAsyncStub = MetricsServiceStub(calls)
        self.sessions: SessionServiceAsyncStub = SessionServiceStub(calls)
        self.tasks: TaskServiceAsyncStub = TaskServiceStub(calls)
        self.batches: BatchServiceAsyncStub = BatchServiceStub(calls)
        self._calls = calls

    def signed(self, metadata: tuple[tuple[str, str], ...]) -> tuple[tuple[str, str], ...]:
        """Returns the metadata that a call gets now, with the token."""
        calls: Any = self._calls
        return metadata if calls is self.channel else tuple(calls.with_token(metadata))

    @cached_property
    def groups(self) -> CallGroups:
        """Deprecated: call the stubs directly."""
        return CallGroups(self.batches)

    @cached_property
    def answers(self) -> AnswerServiceAsyncStub:
        """Made on first use, since most programs make none of its calls."""
        return AnswerServiceStub(self._calls)

    @cached_property
    def joining(self) -> JoinServiceAsyncStub:
        """Made on first use, since most programs make none of its calls."""
        return JoinServiceStub(self._calls)

    @cached_property
    def schools(self) -> SchoolServiceAsyncStub:
        """Made on first use, since most programs need not load its contract."""
        from gaia.school.v1.school_pb2_grpc import SchoolServiceStub

        return SchoolServiceStub(self._calls)
