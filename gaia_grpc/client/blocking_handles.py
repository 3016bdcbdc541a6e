"""Buffers, listeners, watches and locks of the blocking SDK."""

from collections.abc import Callable, Iterator
from types import TracebackType
from typing import Any, Concatenate, Self

from gaia.alert.v1 import alert_pb2
from gaia.lock.v1 import lock_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.client._tasks._output_reader import OutputChunk, OutputStream
from gaia_grpc.client.alerts import AlertListener
from gaia_grpc.client.buffer import MetricsBuffer
from gaia_grpc.client.calls._arguments import Seconds
from gaia_grpc.client.codecs import BYTES, Codec
from gaia_grpc.client.counters import MetricsCounters
from gaia_grpc.client.locks import HeldLock
from gaia_grpc.client.portal import Closing, Facade, Items, blocking, direct, plain, wrapped
from gaia_grpc.client.process.home import is_forked
from gaia_grpc.client.watches import StateWatch
from gaia_grpc.errors import GaiaError


class BlockingBuffer(Closing[MetricsBuffer]):
    """See `MetricsBuffer`. Any thread may call `record`; it does not wait for the loop."""

    record = direct(MetricsBuffer.record)
    answer = direct(MetricsBuffer.answer)
    tick = direct(MetricsBuffer.tick)
    seal = direct(MetricsBuffer.seal)
    now_ms = direct(MetricsBuffer.now_ms)
    flush = blocking(MetricsBuffer.flush)

    @property
    def counters(self) -> MetricsCounters:
        """A copy of the counts, which add up."""
        return self._inner.counters

    @property
    def buffered(self) -> int:
        """Number of metrics that are in no sealed batch yet."""
        return self._inner.buffered

    @property
    def last_refusal(self) -> str:
        """Why the cluster rejected the latest batch or metric; empty if it rejected none."""
        return self._inner.last_refusal

    def close(self, timeout: Seconds | None = None) -> None:
        """See `MetricsBuffer.close`."""
        self._portal.run(self._inner.close(timeout))


class BlockingListener(Closing[AlertListener]):
    """See `AlertListener`. `with` waits for the first answer."""

    open = blocking(AlertListener.open)
    next = blocking(AlertListener.next)
    close = blocking(AlertListener.close)

    @property
    def cursor(self) -> int | None:
        """The caller has all matching events up to this sequence; None before the first answer."""
        return self._inner.cursor

    @property
    def cluster_id(self) -> str:
        """The cluster that the cursor belongs to; empty before the first answer."""
        return self._inner.cluster_id

    @property
    def reconnects(self) -> int:
        """How often the stream had to be opened again."""
        return self._inner.reconnects

    @property
    def interrupted(self) -> bool:
        """Whether the connection is lost at this moment. The SDK reconnects by itself."""
        return self._inner.interrupted

    @property
    def address(self) -> str | None:
        """The peer that serves the stream."""
        return self._inner.address

    def __enter__(self) -> Self:
        self.open()
        return self

    def __iter__(self) -> Iterator[alert_pb2.AlertEvent]:
        while (event := self._portal.run(anext_or_none(self._inner))) is not None:
            yield event


async def anext_or_none(listener: AlertListener) -> alert_pb2.AlertEvent | None:
    """Returns the next event, or None if the listener is closed."""
    return await anext(listener, None)


class BlockingWatch[Change: task_pb2.WatchTasksResponse | session_pb2.WatchSessionsResponse](
    Items[Change]
):
    """See `StateWatch`. Made by `client.tasks.watch(...)` and `client.sessions.watch(...)`."""

    _inner: StateWatch[Any, Change]

    def next(self, timeout: Seconds | None = None) -> Change | None:
        """Returns the next message, or None if none arrived within `timeout` seconds."""
        return self._portal.run(self._inner.next(timeout))

    @property
    def through_index(self) -> int:
        """The caller has all changes up to this log entry; 0 before COMPLETE."""
        return self._inner.through_index

    @property
    def reconnects(self) -> int:
        """How often the stream had to be opened again."""
        return self._inner.reconnects

    @property
    def interrupted(self) -> bool:
        """Whether the connection is lost at this moment. The SDK reconnects by itself."""
        return self._inner.interrupted

    @property
    def address(self) -> str | None:
        """The peer that serves the stream."""
        return self._inner.address


def watching[**P, Change: "task_pb2.WatchTasksResponse | session_pb2.WatchSessionsResponse"](
    method: Callable[Concatenate[Any, P], StateWatch[Any, Change]],
) -> Callable[Concatenate[Facade[Any], P], BlockingWatch[Change]]:
    """Returns the same watch as an iterator that blocks until each message; close it."""
    return wrapped(method, BlockingWatch[Change])


class BlockingOutput(Items[OutputChunk]):
    """See `OutputStream`. Made by `client.tasks.output(...)`."""

    _inner: OutputStream

    def next(self, timeout: Seconds | None = None) -> OutputChunk | None:
        """See `OutputStream.next`."""
        return self._portal.run(self._inner.next(timeout))

    def result(self, *, codec: Codec[Any] = BYTES) -> Any:
        """See `OutputStream.result`."""
        return self._portal.run(self._inner.result(codec=codec))

    @property
    def task(self) -> task_pb2.Task | None:
        """The task with its result; None until the last chunk has been read."""
        return self._inner.task


class BlockingLock(Facade[HeldLock]):
    """See `HeldLock`; `lost` is a plain bool."""

    check = plain(HeldLock.check)

    @property
    def name(self) -> str:
        """Name of the lock."""
        return self._inner.name

    @property
    def owner(self) -> str:
        """Name of the owner, for people."""
        return self._inner.owner

    @property
    def lock(self) -> lock_pb2.Lock:
        """The lock as last acquired or renewed; raises `FailedPreconditionError` before that."""
        return self._inner.lock

    @property
    def token(self) -> int:
        """The fencing token. Send it with each write, so that the store can reject an older one."""
        return self._inner.token

    @property
    def lost(self) -> bool:
        """Whether the lock was lost, or may have been."""
        return self._inner.lost.is_set()

    @property
    def last_error(self) -> GaiaError | None:
        """The latest error of a renewal or of the release."""
        return self._inner.last_error

    @property
    def lease_left(self) -> float:
        """Seconds for which the lock is certainly held, unless this process is paused."""
        return self._portal.call(lambda: self._inner.lease_left)

    def __enter__(self) -> Self:
        self._portal.run(self._inner.__aenter__())
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if not is_forked():  # it is still the parent's
            self._portal.run(self._inner.__aexit__(kind, error, trace))
