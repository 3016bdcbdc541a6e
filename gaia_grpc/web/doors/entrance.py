"""The common part of all doors: finds the caller, and publishes its metrics.

In a secure cluster each call has the caller's own token, so the cluster decides and audits. What is
remembered here about a token only keeps strangers from having their bodies read. An open cluster
knows no callers, so there the tokens of the secret file decide.
"""

import asyncio
import base64
import time
from collections import OrderedDict
from collections.abc import Awaitable, Callable, Iterable
from dataclasses import dataclass
from functools import partial
from typing import Any, Final

from gaia.access.v1 import access_pb2
from gaia.common.v1 import common_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.client.connection import CLIENT_KEY, SCHOOL_KEY, Connection
from gaia_grpc.client.peer import Peer
from gaia_grpc.common.batch_times import add_wait
from gaia_grpc.common.credentials import HEADER
from gaia_grpc.common.ids import check_plain_ids
from gaia_grpc.errors import (
    GaiaError,
    InvalidArgumentError,
    PermissionDeniedError,
    UnauthenticatedError,
    UnavailableError,
)
from gaia_grpc.web import room
from gaia_grpc.web.access import APP, OPERATOR, Tokens
from gaia_grpc.web.doors import passes, permits
from gaia_grpc.web.doors.arrivals import COUNTED, DUPLICATE, UNKNOWN_APP, Arrivals
from gaia_grpc.web.doors.exchange import Exchange
from gaia_grpc.web.doors.holders import HolderCall, Holders
from gaia_grpc.web.doors.holds import Holds
from gaia_grpc.web.doors.pacing import TURN_HEADER, Pacing
from gaia_grpc.web.doors.pass_metrics import PassBatches
from gaia_grpc.web.doors.passes import Pass, Seal

CALL_TIMEOUT_S: Final = 10.0
KEPT_CALLERS: Final = 20_000
KEPT_HEADER_CHARACTERS: Final = 1_024
MAX_CREDENTIAL_CHARACTERS: Final = 4_096
MAX_PASS_BODY_BYTES: Final = 1 << 20
MAX_BATCHES: Final = 10_000
"""More than any peer takes in a call. Each costs time here before a peer can refuse it."""
_OPEN_ROLES: Final = {OPERATOR: access_pb2.ROLE_OPERATOR, APP: access_pb2.ROLE_APP}
_OUTCOMES: Final = {
    metrics_pb2.BATCH_STATUS_ACCEPTED: COUNTED,
    metrics_pb2.BATCH_STATUS_DUPLICATE: DUPLICATE,
}


@dataclass(frozen=True, slots=True)
class Caller:
    """Whoever sent a request."""

    connection: Connection
    """Calls with the caller's rights."""
    token: str
    is_limited: bool = False
    """Whether the door must refuse all but an app's calls, since the cluster would not."""
    user: str = ""
    """The user name of Basic authentication."""
    pass_: Pass | None = None
    call: HolderCall | None = None
    """The present call, if it has a pass."""

    def __repr__(self) -> str:
        return "Caller()"


class Entrance:
    """See the module."""

    def __init__(
        self,
        connection: Connection,
        tokens: Tokens | None,
        pass_key: str,
        other_cell: Callable[[str], Awaitable[Connection]] | None = None,
        max_delay_ms: Callable[[], int] = lambda: 0,
    ) -> None:
        """Without `tokens` the cluster is secure. `other_cell` finds a cell by its name."""
        self._connection = connection
        self._other_cell = other_cell
        self._tokens = tokens
        self._callers: OrderedDict[tuple[str, str, str], Caller] = OrderedDict()
        self._holders = Holders()
        self.holds = Holds()
        self.pacing = Pacing(max_delay_ms)
        self.seal = Seal(pass_key)
        self.arrivals = Arrivals()
        self.attend: Callable[[Caller, Exchange, Awaitable[Any]], Awaitable[Any]] | None = None
        """Wraps each wait of the students' page for its work; cancelled if the page leaves."""
        self.closing = asyncio.Event()
        """Set when the process stops, and all streams must end."""

    # --- who calls

    async def admit(self, exchange: Exchange, call: str, *, metrics: bool = False) -> Caller:
        """Returns who sends a request, by a token or pass as Bearer or as password of Basic.

        `call` is the path of the RPC or the door. With `metrics` the request brings some, so its
        refusal is counted in `arrivals`. A pass may have to wait here for its limits.

        Raises:
            UnauthenticatedError: the credential is missing, unknown, changed or ended.
            ResourceExhaustedError: the holder of the pass sends too much.
            PermissionDeniedError: a pass may not make this call, or a token comes from the room.
            FailedPreconditionError: the hold of the pass has ended.
            UnavailableError: no peer says whether it has.
        """
        key = exchange.header(HEADER), exchange.header(SCHOOL_KEY), exchange.header(CLIENT_KEY)
        caller = self._callers.get(key)
        try:
            if room.is_outside() and not _credential(key[0])[1].startswith(passes.PREFIX):
                raise room.only_here()
            if caller is None:
                caller = await self._identify(*key)
                self._remember(key, caller)
            if caller.pass_ is not None:
                if time.time() >= caller.pass_.end_s:
                    raise UnauthenticatedError("the pass has ended", reason="PASS_EXPIRED")
                shows_key = call in permits.SHOW_THE_KEY
                check = partial(
                    self.holds.check, caller.connection, caller.pass_, shows_key=shows_key
                )
                # First, so that a freed device uses nothing of the next holder's limits.
                await check()
                own = HolderCall(self._holders, caller.pass_.holder, large=not exchange.is_short)
                exchange.on_bytes, exchange.on_release = own.count_body, own.end
                exchange.most_bytes = MAX_PASS_BODY_BYTES
                await own.begin(metrics=metrics)
                permits.check_call(caller.pass_, call)
                await check()  # it may have waited
                if any(key[1:]):
                    say_ignored(exchange, filter(exchange.header, permits.IGNORED_HEADERS))
                return Caller(
                    caller.connection, caller.token, False, caller.user, caller.pass_, own
                )
        except GaiaError as error:
            if metrics:
                self.note_refusal(caller, error)
            raise
        return caller

    def _remember(self, key: tuple[str, str, str], caller: Caller) -> None:
        if sum(map(len, key)) <= KEPT_HEADER_CHARACTERS:
            self._callers[key] = caller
            if len(self._callers) > KEPT_CALLERS:
                self._callers.popitem(last=False)

    async def _identify(self, authorization: str, school_id: str, client_id: str) -> Caller:
        user, token = _credential(authorization)
        found = self.seal.open(token) if token.startswith(passes.PREFIX) else None
        if found is not None:
            # A page chooses no header, so all passes of an app share one way to the peers.
            token, school_id, client_id = found.token, found.school_id, ""
        check_plain_ids(**{SCHOOL_KEY: school_id, CLIENT_KEY: client_id})
        named = ((SCHOOL_KEY, school_id), (CLIENT_KEY, client_id))
        connection = self._connection
        if found is not None and found.cell and self._other_cell is not None:
            connection = await self._other_cell(found.cell)
        connection = connection.with_metadata(tuple(each for each in named if each[1]))
        if self._tokens is not None:
            is_own = found is not None and not found.token
            is_app = is_own or _open_principal(self._tokens, token).role == access_pb2.ROLE_APP
            return Caller(connection, token, is_app, user, found)
        if found is None or found.token:
            connection = connection.with_token(token)
        caller = Caller(connection, token, False, user, found)
        if found is None:
            await self.principal(caller, common_pb2.CONSISTENCY_LOCAL)
        return caller

    async def principal(
        self, caller: Caller, consistency: common_pb2.Consistency.ValueType
    ) -> access_pb2.Principal:
        """Returns whose token the caller has. Raises `UnauthenticatedError`, `UnavailableError`."""
        if self._tokens is not None:
            return _open_principal(self._tokens, caller.token)
        request = access_pb2.GetPrincipalRequest(consistency=consistency)
        try:
            answer = await caller.connection.call(
                lambda peer: peer.access.GetPrincipal, request, timeout=CALL_TIMEOUT_S
            )
        except UnavailableError as error:
            # Its text has the peers' addresses, and the caller may be a stranger.
            text = "no peer says whose token it is"
            raise UnavailableError(text, reason=error.instance_reason) from None
        return answer.principal

    # --- metrics

    async def publish(
        self,
        exchange: Exchange,
        caller: Caller,
        request: metrics_pb2.PublishMetricsRequest,
        timeout_s: float = CALL_TIMEOUT_S,
        *,
        may_wait: bool = True,
    ) -> metrics_pb2.PublishMetricsResponse:
        """Publishes batches as the caller, and counts their outcomes in `arrivals`.

        It changes the request: a pass makes it its own, and each live `sent_at_ms` moves on by the
        time that the batch waits here. With `may_wait`, later urgent calls may overtake a pass's
        ordinary metrics. Raises what `PublishMetrics` does, and `NOT_YOUR_PASS`.
        """
        batches = request.batches
        if len(batches) > MAX_BATCHES:
            raise InvalidArgumentError(f"batches has {len(batches):,} items, which is too many")
        try:
            if caller.pass_ is None or caller.call is None:
                answer = await _send(caller, request, timeout_s)
            else:
                bind = partial(PassBatches, caller.pass_, request, may_wait=may_wait)
                own = bind() if caller.call.is_tiny else await caller.call.parse(bind)
                say_ignored(exchange, own.ignored)
                answer = await own.publish(caller.call, partial(_send, caller), timeout_s)
                if turn := self.pacing.next_turn(
                    caller.pass_.classroom_id, caller.pass_.student_id
                ):
                    exchange.add_header(TURN_HEADER, turn)
        except GaiaError as error:
            if caller.pass_ is not None:
                self.note_refusal(caller, error, len(batches))
            else:
                for batch in batches:
                    self.arrivals.note(batch.app_name, error.instance_reason.lower())
            raise
        for batch, result in zip(batches, answer.results, strict=False):
            outcome = _OUTCOMES.get(result.status) or result.reason.lower()
            self.arrivals.note(batch.app_name, outcome)
            if result.rejected and outcome == COUNTED:
                self.arrivals.note(batch.app_name, result.rejected[0].reason.lower())
        return answer

    def note_refusal(self, caller: Caller | None, error: GaiaError, count: int = 1) -> None:
        """Counts a refused request under the app of its pass, or its user name."""
        app_name = UNKNOWN_APP
        if caller is not None:
            app_name = caller.user if caller.pass_ is None else caller.pass_.app_name
        self.arrivals.note(app_name, error.instance_reason.lower(), max(count, 1))


class Attempts:
    """Counts the repetitions of a call for its holder, and keeps the age of metrics right."""

    __slots__ = ("_call", "_is_repeated", "_since_s")

    def __init__(self, call: HolderCall | None) -> None:
        self._call = call
        self._is_repeated = False
        self._since_s = time.monotonic() if call is None else call.since_s

    def count(self, request: object) -> None:
        """Runs before each attempt."""
        if self._is_repeated and self._call is not None:
            self._call.count_attempt()
        self._is_repeated = True

    def count_and_add_wait(self, request: metrics_pb2.PublishMetricsRequest) -> None:
        """Runs before each attempt to publish."""
        self.count(request)
        waited_ms = int((time.monotonic() - self._since_s) * 1000)
        if waited_ms:
            self._since_s += waited_ms / 1000
            for batch in request.batches:
                add_wait(batch, waited_ms)


def say_ignored(exchange: Exchange, names: Iterable[str]) -> None:
    """Tells the sender which fields or headers had no effect, because they came with a pass."""
    if text := ", ".join(sorted(names)):
        exchange.add_header(permits.IGNORED_HEADER, text)


def _send(
    caller: Caller, request: metrics_pb2.PublishMetricsRequest, timeout_s: float
) -> Awaitable[metrics_pb2.PublishMetricsResponse]:
    before = Attempts(caller.call).count_and_add_wait
    return caller.connection.call(
        _publish_metrics, request, timeout=timeout_s, before_attempt=before
    )


def _publish_metrics(peer: Peer) -> Any:
    return peer.metrics.PublishMetrics


def _credential(authorization: str) -> tuple[str, str]:
    """Returns the user name and the token or pass, which is never empty."""
    scheme, _, token = authorization.partition(" ")
    user, token = "", token.strip()
    if scheme.lower() == "basic":
        try:
            user, _, token = base64.b64decode(token).decode().rpartition(":")
        except ValueError:
            token = ""
    elif scheme.lower() != "bearer":
        token = ""
    plain = token.isascii() and token.isprintable()
    if not token or not plain or len(authorization) > MAX_CREDENTIAL_CHARACTERS:
        raise UnauthenticatedError(
            "send a token or a pass: as 'Authorization: Bearer TOKEN', or as password of Basic"
        )
    # A user name is shown as the name of an app, and some put the token into both fields.
    return "" if user == token else user, token


def _open_principal(tokens: Tokens, token: str) -> access_pb2.Principal:
    role = tokens.role_of(token)
    if not role:
        raise UnauthenticatedError("the token is not in the --secret-file of this web process")
    if role not in _OPEN_ROLES:
        raise PermissionDeniedError("the teachers' token opens only the pages", reason="ROLE")
    return access_pb2.Principal(principal_id=role, role=_OPEN_ROLES[role], all_classrooms=True)
