"""SessionService and ClusterService: typed calls.

Each method returns the response message of its RPC. If a method lacks an argument that the RPC has,
use `Client.call` with the request message.
"""

import asyncio
import contextlib
from collections.abc import AsyncGenerator, AsyncIterator, Mapping

from gaia.cluster.v1 import cluster_pb2
from gaia.common.v1 import common_pb2
from gaia.session.v1 import session_pb2
from google.protobuf.duration_pb2 import Duration
from google.protobuf.message import Message

from gaia_grpc.client._failover._single_peers import call_peer, find_behind_balancers
from gaia_grpc.client._tasks._usage import Usage, optional_usage
from gaia_grpc.client.calls._api import Api
from gaia_grpc.client.calls._arguments import Seconds, checked_api, to_seconds
from gaia_grpc.client.calls._responses import offer_id
from gaia_grpc.client.connection import UnaryMethod
from gaia_grpc.client.peer import Peer
from gaia_grpc.client.streams import silence_after, watch
from gaia_grpc.client.watches import DEFAULT_INTERVAL_S, SessionWatch, watch_sessions
from gaia_grpc.errors import GaiaError, InvalidArgumentError, UnavailableError

type Consistency = common_pb2.Consistency.ValueType
LINEARIZABLE = common_pb2.CONSISTENCY_LINEARIZABLE
LOCAL = common_pb2.CONSISTENCY_LOCAL

offer_id("session", session_pb2.RegisterSessionResponse, session_pb2.GetSessionResponse)


def duration(seconds: Seconds) -> Duration:
    """Returns seconds as a protobuf Duration, rounded to milliseconds.

    Raises:
        InvalidArgumentError: `seconds` is not a number, or too large.
    """
    value, number = Duration(), to_seconds(seconds)
    try:
        value.FromMilliseconds(round(number * 1000))
    except (TypeError, ValueError, OverflowError) as error:
        raise InvalidArgumentError(f"{seconds!r} is not a finite number of seconds") from error
    return value


def session_labels(labels: Mapping[str, str] | None) -> list[session_pb2.Label]:
    """Returns labels for a request, sorted by key."""
    return [
        session_pb2.Label(key=key, value=value) for key, value in sorted((labels or {}).items())
    ]


@checked_api
class SessionsApi(Api):
    """Calls of SessionService: workers that are registered with the cluster."""

    async def register(
        self,
        name: str,
        *,
        specialty: str = "",
        max_concurrent_tasks: int = 1,
        tier: session_pb2.Tier.ValueType = session_pb2.TIER_WORKER,
        provider: str = "",
        labels: Mapping[str, str] | None = None,
        limit: str = "",
        estimate: Usage | None = None,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> session_pb2.RegisterSessionResponse:
        """Registers a session; raises `AlreadyExistsError` if a live session has the name."""
        request = session_pb2.RegisterSessionRequest(
            name=name,
            specialty=specialty,
            max_concurrent_tasks=max_concurrent_tasks,
            tier=tier,
            provider=provider,
            request_id=request_id,
            labels=session_labels(labels),
            limit=limit,
            estimate=optional_usage("estimate", estimate),
        )
        timeout = await self._connection._after_chores(f"session {name}", timeout)
        try:
            return await self._call(lambda peer: peer.sessions.RegisterSession, request, timeout)
        except asyncio.CancelledError:
            if request.request_id != request_id:  # the caller does not know the id
                self._connection.start_chore(self._give_back(request), f"session {name}")
            raise

    async def _give_back(self, request: session_pb2.RegisterSessionRequest) -> None:
        with contextlib.suppress(GaiaError):  # the name is free once the session has failed
            answer = await self._connection.call(
                lambda peer: peer.sessions.RegisterSession, request
            )
            await self.deregister(answer.session.session_id, incarnation=answer.session.incarnation)

    async def heartbeat(
        self, session_id: str, *, incarnation: int = 0, timeout: Seconds | None = None
    ) -> session_pb2.HeartbeatResponse:
        """Keeps a session alive. After `FailedPreconditionError`, register it again."""
        request = session_pb2.HeartbeatRequest(session_id=session_id, incarnation=incarnation)
        return await self._call(lambda peer: peer.sessions.Heartbeat, request, timeout)

    async def deregister(
        self,
        session_id: str,
        *,
        incarnation: int = 0,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> session_pb2.DeregisterSessionResponse:
        """Removes a session. Its tasks go back to the queue, and the attempts do not count."""
        request = session_pb2.DeregisterSessionRequest(
            session_id=session_id, incarnation=incarnation, request_id=request_id
        )
        return await self._call(lambda peer: peer.sessions.DeregisterSession, request, timeout)

    async def get(
        self,
        session_id: str,
        *,
        consistency: Consistency = LINEARIZABLE,
        timeout: Seconds | None = None,
    ) -> session_pb2.GetSessionResponse:
        """Reads one session."""
        request = session_pb2.GetSessionRequest(session_id=session_id, consistency=consistency)
        return await self._call(lambda peer: peer.sessions.GetSession, request, timeout)

    def list(
        self,
        *,
        health: session_pb2.Health.ValueType = session_pb2.HEALTH_UNSPECIFIED,
        tier: session_pb2.Tier.ValueType = session_pb2.TIER_UNSPECIFIED,
        provider: str = "",
        specialty: str = "",
        labels: Mapping[str, str] | None = None,
        page_size: int = 1_000,
        consistency: Consistency = LINEARIZABLE,
    ) -> AsyncIterator[session_pb2.Session]:
        """Yields all matching sessions, in the order of their ids.

        A session matches if it has all `labels`; an empty value stands for any value.
        """
        request = session_pb2.ListSessionsRequest(
            health=health,
            tier=tier,
            provider=provider,
            specialty=specialty,
            labels=session_labels(labels),
            page_size=page_size,
            consistency=consistency,
        )
        return self._pages(lambda peer: peer.sessions.ListSessions, request, "sessions")

    async def score(
        self,
        affinity: str = "",
        *,
        page_size: int = 100,
        consistency: Consistency = LINEARIZABLE,
        timeout: Seconds | None = None,
    ) -> session_pb2.ScoreSessionsResponse:
        """Returns how well each session fits an affinity, the best first."""
        request = session_pb2.ScoreSessionsRequest(
            affinity=affinity, page_size=page_size, consistency=consistency
        )
        return await self._call(lambda peer: peer.sessions.ScoreSessions, request, timeout)

    def watch(
        self,
        *,
        tier: session_pb2.Tier.ValueType = session_pb2.TIER_UNSPECIFIED,
        provider: str = "",
        health: session_pb2.Health.ValueType = session_pb2.HEALTH_UNSPECIFIED,
        specialty: str = "",
        labels: Mapping[str, str] | None = None,
        interval: Seconds = DEFAULT_INTERVAL_S,
        address: str | None = None,
        timeout: Seconds | None = None,
    ) -> SessionWatch:
        """Returns a watch: all matching sessions, then each change; see `StateWatch`."""
        request = session_pb2.WatchSessionsRequest(
            tier=tier,
            provider=provider,
            health=health,
            specialty=specialty,
            labels=session_labels(labels),
        )
        return watch_sessions(
            self._connection, request, interval=interval, address=address, timeout=timeout
        )


@checked_api
class ClusterApi(Api):
    """Calls of ClusterService: status, log and settings."""

    async def status(
        self, *, address: str | None = None, at_index: int = 0, timeout: Seconds | None = None
    ) -> cluster_pb2.GetStatusResponse:
        """Returns the status of the peer at `address`, or of any peer that answers."""
        request = cluster_pb2.GetStatusRequest(at_index=at_index)
        if address is None:
            return await self._call(lambda peer: peer.cluster.GetStatus, request, timeout)
        return await self.call_peer(address, lambda peer: peer.cluster.GetStatus, request, timeout)

    async def call_peer[Request: Message, Response: Message](
        self,
        address: str,
        method: UnaryMethod[Request, Response],
        request: Request,
        timeout: Seconds | None = None,
    ) -> Response:
        """Calls only the peer at `address`, which is a key of `statuses`.

        Behind a load balancer the call is repeated until it reaches that peer, so it must be safe
        to repeat.
        """
        timeout_s = to_seconds(timeout) or self._connection.attempt_timeout
        return await call_peer(self._connection, address, method, request, timeout_s)

    async def statuses(
        self, *, at_index: int = 0, timeout: Seconds = 2.0
    ) -> dict[str, cluster_pb2.GetStatusResponse | Exception]:
        """Returns the status, or the error, of every peer by its client address.

        Peers that an answer names are asked too. So one known address is enough. A peer that only
        a load balancer leads to has the key `HOST:PORT/NODE`.
        """
        peers = self._connection.peers
        found: dict[str, cluster_pb2.GetStatusResponse | Exception] = {}
        while asked := [address for address in peers.addresses if address not in found]:
            answers = await asyncio.gather(
                *(
                    self.status(address=address, at_index=at_index, timeout=timeout)
                    for address in asked
                ),
                return_exceptions=True,
            )
            told: list[tuple[Peer, cluster_pb2.GetStatusResponse]] = []
            for address, answer in zip(asked, answers, strict=True):
                if isinstance(answer, Exception):
                    found[address] = answer
                elif isinstance(answer, BaseException):
                    raise answer
                else:
                    told.append((peers.get(address), answer))
            peers.learn(told)
            for peer, status in told:
                found[peer.address] = (
                    status
                    if peers.is_ours(peer, status)
                    else UnavailableError(f"{peer.address} is part of another cluster")
                )
        found = await find_behind_balancers(peers, found, to_seconds(timeout))
        for target, each in found.items():
            if at_index and "/" in target and not isinstance(each, Exception):
                try:
                    found[target] = await self.status(address=target, at_index=at_index)
                except GaiaError as error:
                    found[target] = error
        return found

    def watch_status(
        self, *, interval: Seconds = 5.0, address: str | None = None
    ) -> AsyncGenerator[cluster_pb2.WatchStatusResponse]:
        """Yields the status when role, term or leader change, and every `interval` seconds."""
        interval = to_seconds(interval)
        return watch(
            self._connection,
            lambda peer: peer.cluster.WatchStatus,
            cluster_pb2.WatchStatusRequest(interval_ms=round(interval * 1000)),
            silence=silence_after(interval),
            address=address,
        )

    async def log_entries(
        self, *, address: str, start_index: int = 0, page_size: int = 10_000
    ) -> list[cluster_pb2.LogEntry]:
        """Returns all committed log entries of the peer at `address`, without their content."""
        request = cluster_pb2.ListLogEntriesRequest(start_index=start_index, page_size=page_size)
        entries: list[cluster_pb2.LogEntry] = []
        while True:
            page = await self.call_peer(address, lambda peer: peer.cluster.ListLogEntries, request)
            entries += page.entries
            if not page.next_page_token:
                return entries
            request.page_token = page.next_page_token

    async def settings(
        self, *, consistency: Consistency = LINEARIZABLE, timeout: Seconds | None = None
    ) -> cluster_pb2.GetSettingsResponse:
        """Reads the replicated settings."""
        request = cluster_pb2.GetSettingsRequest(consistency=consistency)
        return await self._call(lambda peer: peer.cluster.GetSettings, request, timeout)

    async def update_settings(
        self,
        changes: Mapping[str, str],
        *,
        expected_version: int | None = None,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> cluster_pb2.UpdateSettingsResponse:
        """Changes all given settings, or none: `{"task.retry_base": "200ms"}`."""
        request = cluster_pb2.UpdateSettingsRequest(
            changes=[
                cluster_pb2.SettingChange(name=name, value=value)
                for name, value in sorted(changes.items())
            ],
            expected_version=expected_version,
            request_id=request_id,
        )
        return await self._call(lambda peer: peer.cluster.UpdateSettings, request, timeout)

    async def confirm_skips(
        self, *, request_id: str = "", timeout: Seconds | None = None
    ) -> cluster_pb2.ConfirmSkipsResponse:
        """Says that the peers' clocks are right, as `gaia clock confirm` does."""
        request = cluster_pb2.ConfirmSkipsRequest(request_id=request_id)
        return await self._call(lambda peer: peer.cluster.ConfirmSkips, request, timeout)

    async def take_back_skips(
        self, *, since_ms: int = 0, request_id: str = "", timeout: Seconds | None = None
    ) -> cluster_pb2.TakeBackSkipsResponse:
        """Sets log time that is ahead back to the peers' clocks, as `gaia clock take-back` does."""
        request = cluster_pb2.TakeBackSkipsRequest(since_ms=since_ms, request_id=request_id)
        return await self._call(lambda peer: peer.cluster.TakeBackSkips, request, timeout)
