"""A gRPC server that accepts many new calls at once.

`grpc.aio` asks its core for one call, gets it through another thread, and only then asks for the
next. A busy peer runs a round of the log in between. So calls share no rounds, and queue where no
limit sees them, until their clients give up and call again.

grpcio has no option for this, so two private methods of it are overridden. With an untested
version, the server works the usual way.
"""

from __future__ import annotations

import asyncio
import functools
import sys
import threading
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Self

import grpc

from gaia_grpc.common import grpcio_versions

CALLS_AHEAD = 64
"""So many calls are requested before they come."""

_creating = threading.Lock()


class _Arrived(asyncio.Future[object]):
    """A future that is done, and for which `asyncio.wait` returns in the same round."""

    def add_done_callback(self, callback: Callable[[Self], object], /, **_: Any) -> None:
        callback(self)


class _AcceptingAhead:
    """A mixin for grpcio's `AioServer`."""

    def __init__(self, *arguments: Any, **options: Any) -> None:
        super().__init__(*arguments, **options)
        self._requests: set[asyncio.Task[None]] = set()
        self._arrived: asyncio.Queue[object | None] = asyncio.Queue()
        """Calls in the order in which they came. None ends the requests ahead."""
        self._is_ahead = True

    async def _request_call(self, *unknown: object) -> object:
        usual: Any = super()
        if self._is_ahead and not unknown:
            self._request_more()
            if (call := await self._arrived.get()) is not None:
                return call
        return await usual._request_call(*unknown)

    def _make_request_call_future(self, *method: object) -> object:
        """Newer versions wait for a task for each call, which takes three rounds of the loop."""
        usual: Any = super()
        if method != (None,) or not self._is_ahead or self._arrived.empty():
            return usual._make_request_call_future(*method)
        arrived = _Arrived()
        arrived.set_result(self._arrived.get_nowait())
        self._request_more()
        return arrived

    def _request_more(self) -> None:
        while len(self._requests) + self._arrived.qsize() < CALLS_AHEAD:
            request = asyncio.create_task(self._request_ahead())
            self._requests.add(request)
            request.add_done_callback(self._requests.discard)

    async def _request_ahead(self) -> None:
        usual: Any = super()
        try:
            call = await usual._request_call() if self._is_ahead else None
        except Exception:  # the server stops, which grpcio learns from its own request
            call = None
        if self._is_ahead:
            self._arrived.put_nowait(call)

    async def shutdown(self, grace: float | None) -> None:
        # The core ends open requests with an error. It cancels a call that nothing refers to.
        self._is_ahead = False
        while not self._arrived.empty():
            self._arrived.get_nowait()
        self._arrived.put_nowait(None)
        usual: Any = super()
        await usual.shutdown(grace)


def create_server(
    interceptor: grpc.aio.ServerInterceptor, options: Sequence[tuple[str, int]]
) -> grpc.aio.Server:
    """Returns a server that is used like one of `grpc.aio.server`."""
    create = functools.partial(grpc.aio.server, interceptors=(interceptor,), options=options)
    if not grpcio_versions.is_tested():
        return create()
    core: Any = sys.modules.get("grpc._cython.cygrpc")
    with _creating:
        usual: Any = getattr(core, "AioServer", None)
        if not hasattr(usual, "_request_call"):
            return create()
        core.AioServer = type("AioServer", (_AcceptingAhead, usual), {})
        try:
            server = create()
        finally:
            core.AioServer = usual

    def add_as_generic(service: str, handlers: Mapping[str, Any]) -> None:
        generic = grpc.method_handlers_generic_handler(service, dict(handlers))
        server.add_generic_rpc_handlers((generic,))

    # Each registered method has a request of its own, and grpcio visits them all for every call.
    vars(server)["add_registered_method_handlers"] = add_as_generic
    return server
