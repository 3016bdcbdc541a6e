"""The server interceptor: limits, timeouts and errors for the calls of every service.

It wraps all four kinds of handlers and

* finds out who calls, in a secure cluster (access/guard.py);
* answers malformed or too large requests with INVALID_ARGUMENT, and parses large ones in turn
  (reading.py);
* maps errors by `error_table`, and replaces the text of a bug by an error id;
* sends the leader's client address in the trailer `gaia-leader`, on success and on errors;
* limits calls and streams separately, so that many watchers can't block calls;
* answers before the client's deadline, even if a service hangs;
* ends a stream whose client does not read, and all streams when the peer stops. The error holds the
  cursor to go on from.
"""

from __future__ import annotations

import asyncio
import time
import uuid
from collections.abc import Awaitable, Callable, Iterator, Mapping
from contextlib import aclosing, contextmanager
from typing import Any, TypeAlias

import grpc
import structlog

from gaia_grpc import errors
from gaia_grpc.config import ConsensusConfig, LimitsConfig
from gaia_grpc.services.access.caller import Caller, note_school, take_school
from gaia_grpc.services.access.guard import Guard
from gaia_grpc.services.port.call_counts import CallCounts
from gaia_grpc.services.port.cursors import cursor_after, draining_error, with_cursor
from gaia_grpc.services.port.deadlines import Context, handler_timeout_s
from gaia_grpc.services.port.drain import Drain, OpenStream
from gaia_grpc.services.port.error_table import (
    STATUS_DETAILS_KEY,
    WireError,
    find_row,
    internal_error,
    to_wire,
)
from gaia_grpc.services.port.reading import ParsingQueue, Unparsed, checked, deferring, tolerant
from gaia_grpc.services.port.refusal_log import RefusalLog

LEADER_KEY = "gaia-leader"
OVERLOAD_RETRY_MS = 200
ABORT_TIMEOUT_S = 1.0
"""Longest wait for sending a status, which queues behind messages that a client does not read."""

Behavior = Callable[[Any, Context], Any]
Handler: TypeAlias = "grpc.RpcMethodHandler[Any, Any]"

OK, CANCELLED = grpc.StatusCode.OK.name, grpc.StatusCode.CANCELLED.name

_LEVELS: Mapping[grpc.StatusCode, str] = {
    grpc.StatusCode.INTERNAL: "error",
    grpc.StatusCode.UNAVAILABLE: "warning",
    grpc.StatusCode.UNKNOWN: "warning",
    grpc.StatusCode.RESOURCE_EXHAUSTED: "warning",
}
_OFTEN = frozenset(
    {
        grpc.StatusCode.RESOURCE_EXHAUSTED,
        grpc.StatusCode.UNAVAILABLE,
        grpc.StatusCode.UNAUTHENTICATED,
        grpc.StatusCode.PERMISSION_DENIED,
    }
)
"""Codes that a client in a loop may get thousands of times a second."""


class CallInterceptor(grpc.aio.ServerInterceptor):
    """See the module. `calls` and `streams` count the running ones."""

    def __init__(
        self,
        *,
        leader_address: Callable[[], str],
        drain: Drain,
        limits: LimitsConfig,
        consensus: ConsensusConfig,
        bypass_prefix: str = "",
        guard: Guard | None = None,
        explain: Callable[[Exception], Awaitable[None]] | None = None,
    ) -> None:
        """Methods whose full name begins with `bypass_prefix` are left unwrapped.

        `guard` wants a credential for every call; without one the peer is open. `explain` adds
        metadata to the errors of services.
        """
        self.calls = 0
        self.streams = 0
        self.ended = CallCounts()
        self.idle = asyncio.Event()
        """Set once a drain has begun and no call or stream is running."""
        self._leader_address = leader_address
        self._drain = drain
        self._limits = limits
        self._consensus = consensus
        self._bypass_prefix = bypass_prefix
        self._guard = guard
        self._explain = explain
        self._wrapped: dict[str, Handler] = {}
        self._refusals = RefusalLog()
        self._parsing = ParsingQueue()
        self._log: structlog.typing.FilteringBoundLogger = structlog.get_logger("services").bind()

    async def intercept_service(
        self,
        continuation: Callable[[grpc.HandlerCallDetails], Awaitable[Handler | None]],
        handler_call_details: grpc.HandlerCallDetails,
    ) -> Handler:
        """Returns the wrapped handler of the method, and keeps it for later calls."""
        # Read here, since gRPC has the metadata at hand. To ask the context would cost 3 us a call.
        note_school(handler_call_details.invocation_metadata or ())
        method = handler_call_details.method
        known = self._wrapped.get(method)
        if known is not None:
            return known
        handler = await continuation(handler_call_details)
        if handler is None:
            # Not kept, or a client could fill the memory with invented names.
            return grpc.stream_stream_rpc_method_handler(self._unknown_method(method))
        if not self._bypass_prefix or not method.startswith(self._bypass_prefix):
            handler = self.wrap(method, handler, in_order=False)
        self._wrapped[method] = handler
        return handler

    # --- wrapping ----------------------------------------------------------------------------

    def wrap(self, method: str, handler: Handler, *, in_order: bool = True) -> Handler:
        """Returns the handler with limits, timeouts and errors around it.

        Without `in_order`, small calls may overtake large ones.
        """
        parse = tolerant(handler.request_deserializer, self._limits.max_message_size_bytes)
        serialize = handler.response_serializer
        if handler.response_streaming:
            behavior = handler.stream_stream if handler.request_streaming else handler.unary_stream
            serve = self._streaming(method, behavior)
            if handler.request_streaming:
                return grpc.stream_stream_rpc_method_handler(serve, parse, serialize)
            return grpc.unary_stream_rpc_method_handler(serve, parse, serialize)
        behavior = handler.stream_unary if handler.request_streaming else handler.unary_unary
        serve = self._unary(method, behavior)
        if handler.request_streaming:
            return grpc.stream_unary_rpc_method_handler(serve, parse, serialize)
        if parse is not None and not in_order:
            parse = deferring(parse)
        return grpc.unary_unary_rpc_method_handler(serve, parse, serialize)

    def _unary(self, method: str, behavior: Any) -> Behavior:
        """Wraps a handler with one answer. Health checks are answered under any load."""
        limited = not method.startswith("/grpc.")
        consensus, guard = self._consensus, self._guard
        ended = self.ended[method].ended

        async def serve(request: Any, context: Context) -> Any:
            started_s = time.monotonic()
            try:
                if limited:
                    self._admit_call()
                self.calls += 1
                try:
                    async with asyncio.timeout(handler_timeout_s(context, consensus)) as scope:
                        if guard is not None:
                            await guard.admit(method, context)
                        if isinstance(request, Unparsed):
                            request = await self._parsing.parse(request)
                        take_school(method)
                        response = await behavior(checked(request), context)
                except TimeoutError as error:
                    if not scope.expired():
                        raise
                    raise _too_late(request) from error
                finally:
                    self.calls -= 1
                    self._note_idle()
            except grpc.aio.AbortError:
                raise
            except asyncio.CancelledError:
                ended(CANCELLED, started_s)
                raise
            except Exception as error:
                await self._abort(method, context, error, started_s, request)
            if guard is not None:
                guard.answered(method, request, context, getattr(response, "applied_index", 0))
            context.set_trailing_metadata(((LEADER_KEY, self._leader_address()),))
            ended(OK, started_s)
            self._log.debug("call", method=method, duration_ms=_since_ms(started_s))
            return response

        return serve

    def _streaming(self, method: str, behavior: Any) -> Behavior:
        """Wraps a handler with many answers.

        It writes them to the context, since a generator can't measure how long a write takes.
        """

        async def serve(request: Any, context: Context) -> None:
            started_s = time.monotonic()
            sent: list[Any] = [None]
            stream: OpenStream | None = None
            try:
                caller = await self._caller(method, request, context)
                take_school(method)
                with self._admit_stream(), self._drain.stream(caller) as stream:
                    await self._pump(behavior(checked(request), context), context, stream, sent)
            except grpc.aio.AbortError:
                raise
            except asyncio.CancelledError:
                task = asyncio.current_task()
                lost = None if stream is None else stream.error
                if task is None or not (self._drain.started or lost):
                    self.ended[method].ended(CANCELLED, started_s)
                    raise
                task.uncancel()
                error = with_cursor(lost, sent[0]) if lost else draining_error(sent[0])
                await self._abort(method, context, error, started_s)
            except errors.UnauthenticatedError as error:
                await self._abort(method, context, with_cursor(error, sent[0]), started_s)
            except Exception as error:
                await self._abort(method, context, error, started_s)
            context.set_trailing_metadata(((LEADER_KEY, self._leader_address()),))
            self.ended[method].ended(OK, started_s)
            self._log.debug("stream", method=method, duration_ms=_since_ms(started_s))

        return serve

    async def _pump(
        self, answers: Any, context: Context, stream: OpenStream, sent: list[Any]
    ) -> None:
        """Writes the answers of a service; `sent[0]` is the last message that was written."""
        if not hasattr(answers, "__aiter__"):
            await answers  # the handler writes to the context itself
            return
        write_timeout_s = self._limits.subscriber_write_timeout_ms / 1000
        async with aclosing(answers):
            async for answer in answers:
                stream.writing = True
                try:
                    if sent[0] is None:
                        # Headers go first, since flow control can't delay them. If they went with
                        # a first message that stalls, the stream could not be closed; see `drain`.
                        await context.send_initial_metadata(())
                    async with asyncio.timeout(write_timeout_s):
                        await context.write(answer)
                except TimeoutError as error:
                    raise errors.ResourceExhaustedError(
                        "the client does not read its stream; continue after the last message",
                        metadata=cursor_after(sent[0]),
                        reason="SUBSCRIBER_TOO_SLOW",
                    ) from error
                finally:
                    stream.writing = False
                sent[0] = answer
                if stream.error is not None:
                    raise stream.error
                if self._drain.started:
                    raise draining_error(answer)

    async def _caller(self, method: str, request: Any, context: Context) -> Caller | None:
        """Returns who opens a stream; None in an open cluster."""
        if self._guard is None:
            return None
        caller = await self._guard.admit(method, context)
        self._guard.answered(method, request, context)
        return caller

    def _unknown_method(self, method: str) -> Behavior:
        async def serve(request: Any, context: Context) -> None:
            error: errors.GaiaError = errors.UnimplementedError(f"no such method: {method[:200]}")
            try:
                if self._guard is not None:
                    await self._guard.identify(context)
            except errors.GaiaError as denied:
                error = denied
            await self._abort("unknown", context, error, time.monotonic())

        return serve

    def _note_idle(self) -> None:
        if self._drain.started and not self.calls and not self.streams:
            self.idle.set()

    # --- limits ------------------------------------------------------------------------------

    def _admit_call(self) -> None:
        """Raises if no further call with one answer may start."""
        if self._drain.started:
            raise errors.DrainingError("the peer is stopping; call another one")
        if self.calls >= self._limits.max_concurrent_calls:
            raise errors.OverloadedError(
                f"{self._limits.max_concurrent_calls} calls are in flight at this peer",
                retry_after_ms=OVERLOAD_RETRY_MS,
            )

    @contextmanager
    def _admit_stream(self) -> Iterator[None]:
        if self._drain.started:
            raise errors.DrainingError("the peer is stopping; call another one")
        if self.streams >= self._limits.max_concurrent_streams:
            raise errors.OverloadedError(
                f"{self._limits.max_concurrent_streams} streams are open at this peer",
                retry_after_ms=OVERLOAD_RETRY_MS,
            )
        self.streams += 1
        try:
            yield
        finally:
            self.streams -= 1
            self._note_idle()

    # --- errors ------------------------------------------------------------------------------

    async def _abort(
        self,
        method: str,
        context: Context,
        error: Exception,
        started_s: float,
        request: object = None,
    ) -> None:
        """Ends the call with the status for the error; always raises."""
        if self._explain is not None:
            await self._explain(error)
        leader = self._leader_address()
        wire = self._describe(method, context, error, started_s, leader, request)
        self.ended[method].ended(wire.code.name, started_s)
        if self._guard is not None:
            if isinstance(request, Unparsed):  # the audit names what the call was about
                request = request.parse()
            self._guard.failed(method, request, context, wire.code, wire.reason)
        trailers = ((STATUS_DETAILS_KEY, wire.details), (LEADER_KEY, leader))
        try:
            async with asyncio.timeout(ABORT_TIMEOUT_S):
                await context.abort(wire.code, wire.message, trailers)
        except TimeoutError:
            # The status is on its way. grpcio accepts only its own AbortError as the end of a call.
            raise asyncio.CancelledError from error

    def _describe(
        self,
        method: str,
        context: Context,
        error: Exception,
        started_s: float,
        leader: str,
        request: object,
    ) -> WireError:
        """Returns the error for the client, and logs it in one line."""
        row = find_row(error, request)
        fields = {"method": method, "peer": context.peer(), "duration_ms": _since_ms(started_s)}
        if row is None or not isinstance(error, errors.GaiaError):
            error_id = uuid.uuid4().hex[:12]
            self._log.error("call failed", error_id=error_id, **fields, exc_info=error)
            return internal_error(error_id)
        wire = to_wire(error, row, leader)
        # A peer that stops ends every stream with this error, so it is not worth a line each.
        name = (
            "debug" if isinstance(error, errors.DrainingError) else _LEVELS.get(wire.code, "info")
        )
        if wire.code in _OFTEN:
            not_logged = self._refusals.take(method, wire.reason)
            if not_logged is None:
                return wire
            fields["not_logged"] = not_logged
        level = getattr(self._log, name)
        level("call failed", code=wire.code.name, reason=wire.reason, error=wire.message, **fields)
        return wire


def _too_late(request: object) -> errors.GaiaError:
    if isinstance(request, Unparsed):
        return errors.OverloadedError(
            "too many large requests are waiting at this peer", retry_after_ms=OVERLOAD_RETRY_MS
        )
    return errors.OutcomeUnknownError("no answer in time; repeat the call with the same request_id")


def _since_ms(started_s: float) -> float:
    return round((time.monotonic() - started_s) * 1000, 1)
