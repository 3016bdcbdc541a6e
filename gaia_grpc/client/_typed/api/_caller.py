"""One client for all threads and event loops of a program. It connects at its first call."""

import asyncio
import threading
from collections.abc import Awaitable, Callable, Sequence
from functools import partial
from typing import ClassVar, Protocol
from weakref import WeakKeyDictionary

from gaia_grpc.client._typed.stand_ins._local import LocalClaim
from gaia_grpc.client.client import Client, _Destination, _redirect
from gaia_grpc.client.jobs import current, held_claim_of
from gaia_grpc.client.process._gevent import running_loop
from gaia_grpc.client.process._loop_thread import LoopCalls, LoopThread, close_and_stop
from gaia_grpc.client.process.home import is_forked, require_process
from gaia_grpc.errors import FailedPreconditionError

NO_CLUSTER = "`local` calls no cluster: use map, or a mock. For a replay, call it in a step"


class EnqueueWatcher(Protocol):
    """The part of the pytest plugin that knows each test's tasks. A key may be empty."""

    def before_enqueue(self, addresses: Sequence[str], key: str) -> None: ...
    def after_enqueue(self, addresses: Sequence[str], key: str, task_id: str) -> None: ...


class Caller:
    connected: ClassVar[WeakKeyDictionary[Caller, None]] = WeakKeyDictionary()
    """Those with a connection of their own, which the pytest plugin closes between tests."""
    redirect: ClassVar[Callable[[Caller, _Destination], _Destination] | None] = None
    """The plugin's choice of the cluster for each new connection."""
    before_call: ClassVar[Callable[[Caller], None] | None] = None
    """Lets the plugin close a connection to a cluster that is no longer the test's."""
    enqueue_watcher: ClassVar[EnqueueWatcher | None] = None

    def __init__(self, connect: Callable[[], Client]) -> None:
        self._connect = connect
        self._own: tuple[Client, LoopThread] | None = None
        self._shared: tuple[Client, LoopCalls] | None = None
        self._lock = threading.Lock()
        """Never held during a wait: if it predates gevent's patches, it blocks all greenlets."""

    def new_client(self) -> Client:
        """Returns a client with the app's options. Does no I/O."""
        with _redirect.set(None if Caller.redirect is None else partial(Caller.redirect, self)):
            return self._connect()

    def share(self, client: Client) -> None:
        """Uses a worker's client, on the running loop, for as long as both are open."""
        self._shared = client, LoopCalls(asyncio.get_running_loop())

    def _home(self) -> tuple[Client, LoopCalls]:
        require_process()
        if (job := current.get(None)) is not None and isinstance(held_claim_of(job), LocalClaim):
            raise FailedPreconditionError(NO_CLUSTER)
        if (shared := self._open_shared()) is not None:
            return shared
        if Caller.before_call is not None:
            Caller.before_call(self)
        return self._running() or self._start()

    def before_enqueue(self, key: str) -> None:
        if Caller.enqueue_watcher is not None:
            Caller.enqueue_watcher.before_enqueue(self._home()[0].connection.addresses, key)

    def after_enqueue(self, key: str, task_id: str) -> None:
        if Caller.enqueue_watcher is not None and (home := self._open_shared() or self._running()):
            Caller.enqueue_watcher.after_enqueue(home[0].connection.addresses, key, task_id)

    def _open_shared(self) -> tuple[Client, LoopCalls] | None:
        if self._shared is None:
            return None
        client, calls = self._shared
        return None if client.connection._closed or calls.loop.is_closed() else self._shared

    def _running(self) -> tuple[Client, LoopThread] | None:
        own = self._own
        return None if own is None or own[1].is_stopped else own

    def _start(self) -> tuple[Client, LoopThread]:
        client, thread = self.new_client(), LoopThread()
        with self._lock:
            own = self._own = self._running() or (client, thread)
            Caller.connected[self] = None
        if own[1] is not thread:  # a concurrent call was faster
            thread.stop()
        return own

    async def call[T](self, call: Callable[[Client], Awaitable[T]]) -> T:
        client, calls = self._home()
        return await calls.run_async(_run(call, client))

    def call_blocking[T](self, call: Callable[[Client], Awaitable[T]]) -> T:
        client, calls = self._home()
        if running_loop() is calls.loop:
            raise FailedPreconditionError("a blocking call would stop the worker: use await")
        return calls.run(_run(call, client))

    def close(self) -> None:
        if is_forked():  # it is still the parent's
            return
        with self._lock:
            own, self._own = self._own, None
            Caller.connected.pop(self, None)
        if own is not None:
            client, thread = own
            close_and_stop(thread, client.close)


async def _run[T](call: Callable[[Client], Awaitable[T]], client: Client) -> T:
    return await call(client)
