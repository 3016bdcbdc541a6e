"""The follower's side of Forward: many calls at once on one stream to one peer.

If a stream breaks, the calls that were sent on it may or may not have been applied. All others were
definitely not. To keep them apart, calls are sent only after the peer has accepted the stream (with
its initial metadata). So a refused connection leaves no doubt.

The stream to each member stays open without calls too. So a peer knows whether it could forward
before a client depends on it, and an election needs no new connection.
"""

import asyncio
from collections import deque
from dataclasses import dataclass

import grpc
from gaia.raft.v1 import raft_pb2 as pb
from gaia.raft.v1 import raft_pb2_grpc

from gaia_grpc.common import cycles
from gaia_grpc.errors import (
    GaiaError,
    IdentityRefusedError,
    InvalidArgumentError,
    OutcomeUnknownError,
    OverloadedError,
    UnavailableError,
)
from gaia_grpc.raft.types import NodeId
from gaia_grpc.transport.api import ForwardedCall, ForwardedOutcome, InboundHandler
from gaia_grpc.transport.links import ConnectTimeout, accepted, end_call, log, pause
from gaia_grpc.transport.options import TransportOptions
from gaia_grpc.transport.wire import hello_to_proto
from gaia_grpc.transport.wire_calls import call_to_proto, outcome_from_proto

type ForwardCall = grpc.aio.StreamStreamCall[pb.ForwardRequest, pb.ForwardResponse]

OVERLOAD_RETRY_MS = 50


@dataclass(slots=True)
class _Pending:
    call: ForwardedCall
    outcome: asyncio.Future[ForwardedOutcome]
    sent: bool = False


class ForwardStream:
    """One peer's stream. `run` is its task for the life of the transport."""

    def __init__(
        self,
        peer: NodeId,
        stub: raft_pb2_grpc.RaftServiceAsyncStub,
        inbound: InboundHandler,
        options: TransportOptions,
    ) -> None:
        self._peer = peer
        self._stub = stub
        self._inbound = inbound
        self._options = options
        self._connect_timeout = ConnectTimeout(options)
        self._pending: dict[int, _Pending] = {}
        self._unsent: deque[int] = deque()
        self._changed = asyncio.Event()
        self._next_id = 0
        self._broken = False
        self._closing = asyncio.Event()
        self._reason = "the peer can't be reached"
        self._stays_open = False
        self._now_s = asyncio.get_running_loop().time
        self.down_since_s: float | None = None
        """Since when a stream that should stay open is not, by the loop's clock."""

    @property
    def down_ms(self) -> int:
        return 0 if self.down_since_s is None else int(1000 * (self._now_s() - self.down_since_s))

    def keep_open(self, down_since_s: float | None = None) -> None:
        """`down_since_s` is that of the stream which this one replaces."""
        if not self._stays_open:
            self._stays_open = True
            self.down_since_s = down_since_s
            self._changed.set()

    def retry_now(self) -> None:
        self._changed.set()

    async def call(self, call: ForwardedCall, timeout_s: float) -> ForwardedOutcome:
        """See `PeerTransport.forward`; also raises `OverloadedError`."""
        if self._closing.is_set():
            raise UnavailableError("this peer is stopping")
        if len(self._pending) >= self._options.max_forwards_in_flight:
            raise OverloadedError(
                f"too many calls wait for {self._peer}", retry_after_ms=OVERLOAD_RETRY_MS
            )
        self._next_id += 1
        call_id = self._next_id
        pending = _Pending(call, asyncio.get_running_loop().create_future())
        self._pending[call_id] = pending
        self._unsent.append(call_id)
        self._changed.set()
        try:
            async with asyncio.timeout(timeout_s):
                return await pending.outcome
        except TimeoutError:
            raise self._lost(pending, "no answer in time") from None
        finally:
            self._pending.pop(call_id, None)
            del pending  # its error refers to this frame

    def _lost(self, pending: _Pending, why: str) -> GaiaError:
        if pending.sent and not pending.call.is_read:
            return OutcomeUnknownError(f"{self._peer}: {why}")
        return UnavailableError(f"{self._peer}: {why}")

    def close(self) -> None:
        """Ends `run`; waiting calls fail."""
        self._closing.set()
        self._changed.set()
        self._connect_timeout.expire()

    async def run(self) -> None:
        try:
            while True:
                while not (self._unsent or self._stays_open or self._closing.is_set()):
                    self._changed.clear()
                    await self._changed.wait()
                if self._closing.is_set():
                    return
                if self._stays_open and self.down_since_s is None:
                    self.down_since_s = self._now_s()
                await self._serve()
                if self._closing.is_set():
                    return
                self._fail_all()
                await self._pause()
        finally:
            self._closing.set()
            self._reason = "this peer is stopping"
            self._fail_all()

    async def _pause(self) -> None:
        """Pauses before the next attempt. Unless a call waits, the pause grows with the outage."""
        self._changed.clear()
        await pause(self._options.backoff_min_ms, self._closing)
        await pause(min(self.down_ms, self._options.backoff_max_ms), self._changed)

    async def _wait_for_calls(self) -> None:
        while not self._unsent and not self._closing.is_set() and not self._broken:
            self._changed.clear()
            await self._changed.wait()

    def _fail_all(self) -> None:
        self._unsent.clear()
        for pending in self._pending.values():
            if not pending.outcome.done():
                pending.outcome.set_exception(self._lost(pending, self._reason))
        self._broken = False

    async def _serve(self) -> None:
        self._broken = False
        self._reason = "the peer can't be reached"
        call: ForwardCall = self._stub.Forward()
        reader = asyncio.create_task(self._read(call), name=f"forward-answers-{self._peer}")
        try:
            async with self._connect_timeout.apply():
                hello = hello_to_proto(self._inbound.hello(self._peer))
                await call.write(pb.ForwardRequest(hello=hello))
                if not await accepted(call, self._peer, self._inbound):
                    await cycles.wait([reader])
                    return
            self.down_since_s = None
            while not self._broken and not self._closing.is_set():
                if frame := self._next_frame():
                    await call.write(pb.ForwardRequest(calls=frame))
                else:
                    await self._wait_for_calls()
        except IdentityRefusedError as error:
            self._reason = error.message
        except TimeoutError, grpc.RpcError, asyncio.InvalidStateError:
            # The call's status has the reason, and the reader notes it.
            pass
        finally:
            await end_call(call, reader)

    def _next_frame(self) -> list[pb.ForwardedCall]:
        frame: list[pb.ForwardedCall] = []
        size_bytes = 0
        while self._unsent and len(frame) < self._options.max_frame_calls:
            pending = self._pending.get(self._unsent[0])
            if pending is not None:
                size_bytes += len(pending.call.command or b"")
                if frame and size_bytes > self._options.max_frame_size_bytes:
                    break
                pending.sent = True
                frame.append(call_to_proto(self._unsent[0], pending.call))
            self._unsent.popleft()
        return frame

    async def _read(self, call: ForwardCall) -> None:
        try:
            while True:
                message = await call.read()
                if not isinstance(message, pb.ForwardResponse):
                    self._reason = "the peer ended the stream"
                    return
                for outcome in message.outcomes:
                    pending = self._pending.get(outcome.call_id)
                    if pending is not None and not pending.outcome.done():
                        pending.outcome.set_result(outcome_from_proto(outcome))
        except grpc.aio.AioRpcError as error:
            if error.code() is grpc.StatusCode.FAILED_PRECONDITION:
                self._reason = f"the peer refuses us: {error.details()}"
                if self._pending:
                    log.warning("peer refuses our calls", peer=self._peer, reason=error.details())
        except InvalidArgumentError as error:
            log.warning("forward stream broken", peer=self._peer, error=error.message)
        finally:
            self._broken = True
            self._changed.set()
