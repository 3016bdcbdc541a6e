"""The retry loop of all calls and watches."""

import asyncio
import math
from abc import ABC, abstractmethod
from collections.abc import Callable
from typing import Any, Protocol

import grpc

from gaia_grpc.client._failover._link import MIN_PATIENCE_S, Link, Metadata
from gaia_grpc.client._failover._stream import Attempt, CallStream
from gaia_grpc.client._failover._supervisor import Supervisor
from gaia_grpc.client.retry import Attempts, Next
from gaia_grpc.client.rpc_errors import UNREACHABLE, leader_hint, to_gaia_error
from gaia_grpc.common.credentials import HEADER, Credentials, reload_token
from gaia_grpc.errors import GaiaError, OutcomeUnknownError, UnauthenticatedError, UnavailableError


class Caller(Protocol):
    """What an operation needs of its `Connection`."""

    metadata: Metadata
    advice: str
    draw: Callable[[], float]
    _credentials: Credentials | None

    def require_open(self) -> None: ...


class Operation(ABC):
    caller: Caller
    supervisor: Supervisor
    link: Link | None = None
    """That of the last attempt."""
    address: str | None = None
    """Where the supervisor has sent the operation after a failure."""
    deadline_s = math.inf
    patience_s = MIN_PATIENCE_S
    caught: tuple[type[GaiaError], ...] = (OutcomeUnknownError, UnavailableError)
    _moved_to = ""
    _retried_header: tuple[str, str] | None = None

    @abstractmethod
    async def attempt(self) -> Any:
        """Sets `link`, and tries once."""

    @abstractmethod
    def after_failure(self, failure: GaiaError, step: Next) -> Next:
        """Prepares the next attempt; may change the step."""

    @abstractmethod
    def final_error(self, attempts: Attempts, pause_s: float) -> GaiaError | None:
        """Returns an error if no time is left for a retry after this pause."""

    async def run(self) -> Any:
        attempts = None
        while True:
            cause: Exception | None
            try:
                return await self.attempt()
            except grpc.aio.AioRpcError as error:
                failure, cause = to_gaia_error(error), error
                leader = leader_hint(error.trailing_metadata())
            except self.caught as error:
                failure, cause, leader = error, None, ""
            attempts = attempts or Attempts(self.caller.draw)
            step = attempts.after(failure)
            if isinstance(failure, UnauthenticatedError) and self._has_new_token():
                step = Next.SAME_PEER
            if (step := self.after_failure(failure, step)) is Next.RAISE:
                raise failure from cause
            pause_s = attempts.pause_s(step, fresh_peer=self._report(step, leader))
            if (final := self.final_error(attempts, pause_s)) is not None:
                raise final from cause or failure
            await self.pause(pause_s, failure)
            self.caller.require_open()

    async def pause(self, pause_s: float, failure: GaiaError) -> None:
        """Waits before the next attempt."""
        await asyncio.sleep(pause_s)

    def _has_new_token(self) -> bool:
        """Returns whether the credentials file has a token that the operation has yet to try."""
        credentials, link = self.caller._credentials, self.link
        if credentials is None or link is None or HEADER in dict(self.caller.metadata):
            return False
        header = reload_token(credentials)
        # A link without a stream does not know which token its calls had.
        if header in (None, self._retried_header, *(link.metadata or ())):
            return False
        self._retried_header = header
        return True

    def _report(self, step: Next, leader: str) -> bool:
        """Tells the supervisor of a failure; returns whether the next peer seems to work."""
        link, is_fresh = self.link, False
        if self._moved_to:
            self.address, self._moved_to, is_fresh = self._moved_to, "", True
        elif link is not None:
            if step is not Next.SAME_PEER:
                self.address, is_fresh = self.supervisor.note_failure(link, step)
            if leader != link.peer.address:
                self.supervisor.note_leader(link, leader, redirects=step is Next.REDIRECT)
        return is_fresh

    def begin(self, timeout_s: float) -> Attempt:
        loop = self.supervisor.loop
        now_s = loop.time()
        if (ends_s := now_s + timeout_s) > self.deadline_s:
            ends_s = self.deadline_s
        return Attempt(loop.create_future(), now_s, self.patience_s, ends_s, self.deadline_s)

    async def wait(self, link: Link, attempt: Attempt, rpc: Any = None) -> Any:
        """Waits for the result, or the end of `rpc`. Raises if the attempt expires or is moved."""
        result = attempt.result
        if rpc is not None:
            attempt.is_sent = True
            rpc.add_done_callback(lambda _: None if result.done() else result.set_result(None))
        link.add(attempt)
        try:
            return await result
        finally:
            del link.attempts[attempt]
            self._moved_to = attempt.moved_to

    async def open_stream(self, link: Link, timeout_s: float, *, waits: bool) -> CallStream | None:
        """Returns the link's open stream; None if the attempt should be a plain RPC.

        An attempt that `waits` fails if the stream was just lost, and its retry gets a new one. As
        a plain RPC it would hold one of a proxy's few connections for its whole wait.
        """
        if not (link.is_open or link.is_refused):
            link.open()
            await self.wait(link, self.begin(timeout_s))
        if link.is_open:
            # gRPC knows of a lost connection before this loop does. A call that was never sent
            # must not end with an unknown outcome.
            if link.peer.channel.get_state() is grpc.ChannelConnectivity.READY:
                return link.stream
            self.supervisor.retire(link)
        if waits and not link.is_refused:
            text = f"the call was not sent: the connection to {link.peer.address} was lost"
            raise UnavailableError(text, reason=UNREACHABLE)
        return None
