"""Performs all calls: deadlines, redirects to the leader, retries, translation of errors.

A call may take `timeout` in total (30 s, at most 5 minutes), and its first attempt 5 s of that. The
SDK sets a `request_id` in every mutation that has none and keeps it over all attempts. So a
repeated attempt returns the first outcome instead of doing the work again. If time runs out after
an attempt that may have been applied, the call raises `OutcomeUnknownError`.
"""

from __future__ import annotations

import asyncio
import copy
import os
import random
import sys
import uuid
from collections.abc import Callable, Coroutine, Iterable
from typing import Any, Generic, TypeVar

import grpc
from gaia.cluster.v1 import cluster_pb2
from google.protobuf.message import Message

from gaia_grpc.client._hedging import hedged
from gaia_grpc.client.calls._arguments import Seconds, to_seconds
from gaia_grpc.client.calls._carrier import METHODS, TRACING, WITH_REQUEST_ID, Carrier, may_wait
from gaia_grpc.client.calls._series import OWN_ID
from gaia_grpc.client.calls._stream import CallStream
from gaia_grpc.client.channels import PeerSet
from gaia_grpc.client.peer import Peer
from gaia_grpc.client.process.home import Loop, require_loop
from gaia_grpc.client.retry import (
    DEFAULT_ATTEMPT_TIMEOUT_S,
    DEFAULT_TIMEOUT_S,
    MAX_TIMEOUT_S,
    Attempts,
    Next,
)
from gaia_grpc.client.rpc_errors import leader_hint, to_gaia_error
from gaia_grpc.client.silence import SilenceWatch, may_be_large
from gaia_grpc.common.addresses import parse_targets
from gaia_grpc.common.credentials import HEADER, Credentials
from gaia_grpc.errors import ConfigError, GaiaError, OutcomeUnknownError, UnavailableError
from gaia_grpc.http2.choice import GRPCIO, choose_transport

Request = TypeVar("Request", bound=Message)
Response = TypeVar("Response", bound=Message)
UnaryMethod = Callable[[Peer], grpc.aio.UnaryUnaryMultiCallable[Request, Response]]

CLIENT_KEY = "gaia-client"
SCHOOL_KEY = "gaia-school"
DISCOVER_VARIABLE = "GAIA_DISCOVER_PEERS"
REQUEST_ID = "request_id"
MIN_ATTEMPT_S = 0.005
MIN_RETRY_S = 0.25
"""With less time than this left, a call is not repeated. A peer reserves 100 ms for its answer, so
the attempt would only turn "definitely not applied" into an unknown outcome."""
LEADER_WAIT_S = 0.3
"""A new client waits this long for the leader; meanwhile and after that, other peers forward."""
CHORES_S = 1.0
READ_PREFIXES = ("Get", "List", "Score", "Explain", "Export", "Find", "LookUp", "Watch")


class Way(Generic[Request]):
    """Where a request goes, and in which form. Without a school there is only one cluster."""

    def __init__(self, connection: Connection, request: Request) -> None:
        self.connection = connection
        self.request = request

    def arrived(self, answer: Message) -> None:
        """Makes an answer ready for the caller."""

    def leads_on(self, failure: GaiaError) -> bool:
        """Notes a failure; returns whether it is a refusal after which another way may work."""
        return False


class Connection:
    """Channels to all peers, and `call`, which every API uses."""

    def __init__(
        self,
        targets: str | Iterable[str],
        *,
        client_id: str | None = None,
        timeout: Seconds = DEFAULT_TIMEOUT_S,
        attempt_timeout: Seconds = DEFAULT_ATTEMPT_TIMEOUT_S,
        draw: Callable[[], float] = random.random,
        credentials: Credentials | None = None,
        transport: str | None = None,
        discover_peers: bool | None = None,
    ) -> None:
        """Does no I/O; channels connect on first use. Times are in seconds."""
        self.client_id = client_id or f"client-{uuid.uuid4().hex}"
        self.timeout = to_seconds(timeout)
        self.attempt_timeout = to_seconds(attempt_timeout)
        self.draw = draw
        self.seeds = parse_targets(targets)
        self.discover_peers = _discovers() if discover_peers is None else discover_peers
        # OpenTelemetry sees only grpcio's calls, and the variable may be meant for other programs.
        is_traced = transport is None and TRACING in sys.modules
        self.transport = GRPCIO if is_traced else choose_transport(transport)
        gevent = sys.modules.get("gevent.monkey")
        if self.transport == GRPCIO and gevent and gevent.is_module_patched("threading"):
            raise ConfigError(
                "grpcio hangs under gevent's patched threads: install the extra `nghttp2`, and "
                'connect with transport="nghttp2"'
            )
        self._credentials = credentials
        self.metadata: tuple[tuple[str, str], ...] = ((CLIENT_KEY, self.client_id),)
        self._peers: PeerSet | None = None
        self._loop: Loop | None = None
        self._is_closing = False
        self._closed = False
        self._owner: Connection | None = None
        """The connection whose channels this one uses."""
        self._carrier = Carrier()
        self._share = random.random()
        """Chooses the peer that gets the metrics for which nobody waits."""
        self._chores: dict[asyncio.Task[None], str] = {}

    @property
    def peers(self) -> PeerSet:
        """The known peers. The first use opens their channels, which bind to the running loop."""
        self.require_open()
        if self._peers is None:
            self._peers = PeerSet(
                self.seeds, self._credentials, self.transport, discover=self.discover_peers
            )
        return self._peers

    def with_token(self, token: str) -> Connection:
        """Returns a connection over the same channels whose calls have another token.

        A program that serves several people calls for each with their own token. Close only the
        first connection.
        """
        others = [each for each in self.metadata if each[0] != HEADER]
        return self.with_metadata((*others, (HEADER, f"Bearer {token}")))

    def with_metadata(self, metadata: tuple[tuple[str, str], ...]) -> Connection:
        """Returns a connection over the same channels whose calls have other headers."""
        self._peers = self.peers
        twin = copy.copy(self)
        twin.metadata, twin._owner = metadata, self._owner or self
        return twin

    def staying(self) -> Connection:
        """Returns a connection that stays in the present cell, also if its school moves."""
        return self

    def hurry(self) -> None:
        """Ends the wait of metrics that were sent with `may_wait`."""
        self._carrier.hurry()

    def start_chore(self, work: Coroutine[Any, Any, None], subject: str = "") -> None:
        """Runs work that no caller waits for. `close` gives it a moment to end."""
        if (self._owner or self)._is_closing:
            work.close()  # closing has cancelled a call, and nothing can be sent any more
            return
        task = asyncio.get_running_loop().create_task(work)
        self._chores[task] = subject
        task.add_done_callback(self._chores.pop)

    async def _after_chores(self, subject: str, timeout: Seconds | None) -> float:
        """Waits for the chores that may hold `subject`; returns what is left of a call's time."""
        left_s = self.timeout if timeout is None else to_seconds(timeout)
        if chores := [task for task, each in self._chores.items() if each == subject]:
            now_s = asyncio.get_running_loop().time
            until_s = now_s() + left_s
            if (await asyncio.wait(chores, timeout=left_s))[1]:
                raise UnavailableError(f"no peer has answered an earlier call for the {subject}")
            left_s = until_s - now_s()
        return left_s

    async def _end_chores(self) -> None:
        if self._chores:
            await asyncio.wait(self._chores, timeout=CHORES_S)
        self._is_closing = True
        for chore in self._chores:
            chore.cancel()
        if self._chores:
            await asyncio.wait(self._chores)

    async def way(self, request: Request) -> Way[Request]:
        """Returns where to open a stream."""
        return Way(self, request)

    @property
    def addresses(self) -> tuple[str, ...]:
        """Client addresses of all known peers. Any thread may ask."""
        return self.seeds if self._peers is None else self._peers.addresses

    def require_open(self) -> None:
        """Raises an error if the client is closed, or is used in another process or loop."""
        if (self._owner or self)._closed:
            raise UnavailableError("the client is closed")
        self._loop = require_loop(self._loop)

    async def discover(self, timeout: float) -> cluster_pb2.GetStatusResponse:
        """Asks all given addresses at once for the peers; returns the first answer.

        Raises:
            UnavailableError: no peer answered within `timeout` seconds.
        """
        loop = asyncio.get_running_loop()
        deadline = loop.time() + timeout
        failures: dict[str, str] = {}
        while (left := deadline - loop.time()) > 0:
            status = await self._first_status(left, failures)
            if status is not None:
                if status.leader_address:
                    check = self.peers.suggest(status.leader_address, loop.time())
                    if check is not None:
                        await asyncio.wait({check}, timeout=LEADER_WAIT_S)
                return status
            await asyncio.sleep(min(0.1, max(deadline - loop.time(), 0)))
        seen = "; ".join(f"{address}: {text}" for address, text in sorted(failures.items()))
        raise UnavailableError(f"no peer answered within {timeout:g} s ({seen})")

    async def _first_status(
        self, timeout: float, failures: dict[str, str]
    ) -> cluster_pb2.GetStatusResponse | None:
        """Returns the first answer, or None if all addresses failed."""
        asks = [
            asyncio.create_task(self._ask_status(self.peers.get(seed), timeout, failures))
            for seed in self.seeds
        ]
        try:
            for answer in asyncio.as_completed(asks):
                status = await answer
                if status is not None:
                    return status
            return None
        finally:
            for ask in asks:
                ask.cancel()
            await asyncio.wait(asks)

    async def _ask_status(
        self, peer: Peer, timeout: float, failures: dict[str, str]
    ) -> cluster_pb2.GetStatusResponse | None:
        async def ask(left_s: float) -> cluster_pb2.GetStatusResponse:
            request = cluster_pb2.GetStatusRequest()
            return await peer.cluster.GetStatus(request, timeout=left_s, metadata=self.metadata)

        try:
            status = await hedged(ask, min(timeout, self.attempt_timeout))
        except grpc.aio.AioRpcError as error:
            failures[peer.address] = to_gaia_error(error).message
            return None
        self.peers.learn([(peer, status)])
        return status

    async def call(
        self,
        method: UnaryMethod[Request, Response],
        request: Request,
        *,
        timeout: Seconds | None = None,
        attempt_timeout: Seconds | None = None,
        before_attempt: Callable[[Request], None] | None = None,
    ) -> Response:
        """Performs one unary call at any peer that can answer it.

        Args:
            method: chooses the stub's method, as in `lambda peer: peer.tasks.GetTask`.
            request: the message; the call sets a missing `request_id` in it.
            timeout: seconds for the whole call; at most 300.
            attempt_timeout: seconds for an attempt; more after one that took too long.
            before_attempt: changes the request before each attempt, such as its time.

        Raises:
            DomainError: the cluster rejected the request.
            UnavailableError, OverloadedError: the request was not applied.
            OutcomeUnknownError: it may have been applied; repeat it with the same request_id.
        """
        total = min(self.timeout if timeout is None else to_seconds(timeout), MAX_TIMEOUT_S)
        each = self.attempt_timeout if attempt_timeout is None else to_seconds(attempt_timeout)
        given_up: list[grpc.aio.Call] = []
        try:
            return await self._perform(method, request, total, each, before_attempt, given_up)
        finally:
            for attempt in given_up:
                attempt.cancel()

    async def _perform(
        self,
        method: UnaryMethod[Request, Response],
        request: Request,
        total: float,
        each: float,
        before_attempt: Callable[[Request], None] | None,
        given_up: list[grpc.aio.Call],
    ) -> Response:
        """Makes one attempt after the other; adds those at silent peers to `given_up`."""
        peers = self.peers
        loop = self._loop or asyncio.get_running_loop()  # which costs a system call
        deadline, left = loop.time() + total, total
        attempts: Attempts | None = None
        while True:
            peer = first = peers.preferred
            if attempts is None and may_wait(request):
                peer = peers.spread(self._share, loop.time())
            # After an unknown outcome a call goes alone, with more patience for each next peer.
            stream = None
            if attempts is None or not attempts.outcome_unknown:
                stream = self._carrier.find(peers, peer, request, self.metadata)
            failure: GaiaError
            cause: Exception
            try:
                if stream is not None:
                    left = each if each <= left else min(each, max(left, MIN_ATTEMPT_S))
                    response: Response = await self._stream(stream, request, left, before_attempt)
                    hint = stream.leader_address
                else:
                    _prepare_alone(request, before_attempt)
                    await peers.require(peer)
                    left = max(deadline - loop.time(), MIN_ATTEMPT_S)
                    rpc = method(peer)(request, timeout=min(each, left), metadata=self.metadata)
                    response = await self._answer(peer, rpc, request, given_up)
                    hint = leader_hint(await rpc.trailing_metadata())
                if hint and hint != peers.preferred.address:
                    self.peers.suggest(hint, loop.time())
                return response
            except grpc.aio.AioRpcError as error:
                failure, cause = to_gaia_error(error), error
                hint = leader_hint(error.trailing_metadata())
            except (OutcomeUnknownError, UnavailableError) as silent:
                failure, cause, hint = silent, silent, ""
            if isinstance(failure, OutcomeUnknownError):
                # Otherwise a call that needs more than one attempt's time would never end well.
                each *= 4 if may_be_large(request) else 2
            attempts = attempts or Attempts(self.draw)
            if (step := attempts.after(failure)) is Next.RAISE:
                raise _with_request_id(failure, request) from cause
            if peer is not first and step is not Next.SAME_PEER:
                peer.failed_at = loop.time()
            elif not await self._pause(peer, step, attempts, hint, deadline - _least_s(total)):
                raise _out_of_time(attempts, request, total) from cause
            # Only for a retry, since it also ends the stream's other calls.
            if stream is not None and step is not Next.SAME_PEER and peers.is_shared(peer.address):
                stream.restart()
            peers, left = self.peers, deadline - loop.time()

    async def _stream(
        self,
        stream: CallStream,
        request: Any,
        timeout_s: float,
        before_attempt: Callable[[Any], None] | None,
    ) -> Any:
        """Makes one attempt on a stream. It has a number if it is the first with the SDK's id."""
        series, number, answered = None, 0, False
        method, response = METHODS[type(request)]
        if type(request) in WITH_REQUEST_ID:
            if request.request_id == OWN_ID:
                series = self._carrier.series_of(stream)
                number = series.open()
                request.request_id = f"{series.name}.{number}"
            else:
                assign_request_id(request)
        try:
            if before_attempt is not None:
                before_attempt(request)
            data = request.SerializeToString()
            data = await stream.start(method, data, timeout_s, series, number, may_wait(request))
            answered = True
        finally:
            if series is not None:
                series.close(number, answered=answered)
        return response.FromString(data)

    async def _answer(
        self,
        peer: Peer,
        rpc: grpc.aio.UnaryUnaryCall[Request, Response],
        request: Request,
        given_up: list[grpc.aio.Call],
    ) -> Response:
        """Returns the peer's answer; raises `OutcomeUnknownError` if the peer has fallen silent."""
        peer.calls += 1
        try:
            async with SilenceWatch(self.peers, peer, rpc, request, len(given_up)) as watch:
                if await watch.answered():
                    return await rpc
        except asyncio.CancelledError:
            rpc.cancel()
            raise
        finally:
            peer.calls -= 1
        given_up.append(rpc)
        raise OutcomeUnknownError(f"{peer.address} has stopped responding")

    async def _pause(
        self, peer: Peer, step: Next, attempts: Attempts, hint: str, until_s: float
    ) -> bool:
        """Chooses the next peer, and waits; returns False if no attempt could begin in time."""
        now = asyncio.get_running_loop().time()
        fresh = False
        if step in (Next.OTHER_PEER, Next.SILENT_PEER):
            fresh = self.peers.pass_over(peer, now, silent=step is Next.SILENT_PEER)
        elif step is Next.REDIRECT and not hint:
            self.peers.pass_over(peer, now, silent=False)
        if hint and hint != peer.address:
            # A peer that redirects does not forward, so the leader has to be asked itself.
            (self.peers.follow if step is Next.REDIRECT else self.peers.suggest)(hint, now)
        pause_s = attempts.pause_s(step, fresh_peer=fresh)
        if now + pause_s >= until_s:
            return False
        await asyncio.sleep(pause_s)
        await self.peers.renewed(self.peers.preferred.address, until_s - now - pause_s)
        return True

    async def close(self) -> None:
        """Closes all channels; idempotent."""
        await self._end_chores()
        if not self._closed and self._peers is not None:
            await self._carrier.close()
            await self._peers.close()
        self._closed = True


def _least_s(total_s: float) -> float:
    return min(MIN_RETRY_S, total_s / 4)


def _discovers() -> bool:
    value = os.environ.get(DISCOVER_VARIABLE, "").strip().lower()
    if value not in ("", "1", "true", "yes", "on", "0", "false", "no", "off"):
        raise ConfigError(f"{DISCOVER_VARIABLE} must be true or false, not {value!r}")
    return value not in ("0", "false", "no", "off")


def _prepare_alone(request: Any, before_attempt: Callable[[Any], None] | None) -> None:
    assign_request_id(request)
    if before_attempt is not None:
        before_attempt(request)
    if may_wait(request):
        request.may_wait = False  # only a stream can end that wait


def _with_request_id(failure: GaiaError, request: Message) -> GaiaError:
    if isinstance(failure, OutcomeUnknownError) and (request_id := assign_request_id(request)):
        failure.metadata = {**failure.metadata, REQUEST_ID: request_id}
    return failure


def _out_of_time(attempts: Attempts, request: Message, timeout_s: float) -> GaiaError:
    request_id = assign_request_id(request)
    return attempts.final_error(read=is_read(request), timeout_s=timeout_s, request_id=request_id)


def assign_request_id(request: Message) -> str:
    """Sets a new `request_id` if that field exists and is empty; returns the id."""
    if REQUEST_ID not in request.DESCRIPTOR.fields_by_name:
        return ""
    current: str = getattr(request, REQUEST_ID)
    if not current or current == OWN_ID:
        current = uuid.uuid4().hex
        setattr(request, REQUEST_ID, current)
    return current


def is_read(request: Message) -> bool:
    """Returns whether the request changes nothing."""
    return request.DESCRIPTOR.name.startswith(READ_PREFIXES)
