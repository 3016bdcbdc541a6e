"""Collects heartbeats for a moment and logs them in one entry.

Otherwise ten thousand sessions would cost a thousand entries a second. Callers get their answer
after the commit, so a failover loses no acknowledged heartbeat.
"""

import asyncio
from functools import partial

from gaia.command.v1 import command_pb2
from gaia.session.v1 import session_pb2

from gaia_grpc.common import cycles
from gaia_grpc.common.expiries import Expiries
from gaia_grpc.config import PeerConfig
from gaia_grpc.errors import DrainingError, OutcomeUnknownError, OverloadedError
from gaia_grpc.node.api import ReplicatedLog
from gaia_grpc.services.access.caller import Origin, origin
from gaia_grpc.services.ingress import propose
from gaia_grpc.services.open_call import OpenCall
from gaia_grpc.services.port.error_table import refusal_error

OVERLOAD_RETRY_MS = 200
MAX_BATCHES_UNDER_WAY = 4


_Key = tuple[str, int, Origin]
"""(session_id, incarnation, origin)"""
_Waiting = dict[_Key, dict[OpenCall, None]]
"""Callers with the same heartbeat share it."""


class HeartbeatCollector:
    """Callers come by `add`; a batch is proposed when it is full or its time is over.

    Without a leader at most MAX_BATCHES_UNDER_WAY batches wait, and new heartbeats join the next
    one. So all heartbeats of a failover take a handful of entries.
    """

    def __init__(self, log: ReplicatedLog, config: PeerConfig) -> None:
        self._log = log
        self._collect_s = config.limits.heartbeat_collect_ms / 1000
        self._most = config.limits.max_batch_items
        self._most_waiting = config.limits.max_concurrent_calls
        self._timeout_s = config.consensus.default_timeout_ms / 1000
        self._waiting: _Waiting = {}
        self._due = False
        """The waiting heartbeats may be sent as soon as another batch may start."""
        self._timer: asyncio.TimerHandle | None = None
        self._batches: set[asyncio.Task[None]] = set()
        self._expiries = Expiries()
        self._closed = False

    def add(self, call: OpenCall, timeout_s: float) -> None:
        """Ends a checked call once its heartbeat is committed; raises if it can't wait."""
        if self._closed:
            raise DrainingError("the peer is stopping; call another one")
        key = (call.request.session_id, call.request.incarnation, origin())
        if key not in self._waiting and len(self._waiting) >= self._most_waiting:
            raise OverloadedError(
                "too many heartbeats wait at this peer", retry_after_ms=OVERLOAD_RETRY_MS
            )
        calls = self._waiting.setdefault(key, {})
        calls[call] = None
        call.on_leave = partial(self._forget, calls, call)
        self._expiries.add(call, timeout_s, partial(self._expire, calls, call))
        if len(self._waiting) >= self._most:
            self._flush()
        elif self._timer is None and not self._due:
            self._timer = asyncio.get_running_loop().call_later(self._collect_s, self._flush)

    def _forget(self, calls: dict[OpenCall, None], call: OpenCall) -> None:
        calls.pop(call, None)
        self._expiries.remove(call)

    def _expire(self, calls: dict[OpenCall, None], call: OpenCall) -> None:
        self._forget(calls, call)
        call.end(OutcomeUnknownError("no answer in time; send the heartbeat again"))

    def _end(self, calls: dict[OpenCall, None], outcome: object) -> None:
        for call in list(calls):
            self._forget(calls, call)
            call.end(outcome)

    def _flush(self) -> None:
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None
        self._due = True
        self._send_due()

    def _send_due(self) -> None:
        while self._due and len(self._batches) < MAX_BATCHES_UNDER_WAY:
            keys = list(self._waiting)[: self._most]
            batch = {key: self._waiting.pop(key) for key in keys}
            self._due = bool(self._waiting)
            if batch:
                task = asyncio.get_running_loop().create_task(self._send(batch))
                self._batches.add(task)
                task.add_done_callback(self._on_sent)

    def _on_sent(self, task: asyncio.Task[None]) -> None:
        self._batches.discard(task)
        self._send_due()

    async def _send(self, waiting: _Waiting) -> None:
        """Proposes one batch and gives every caller its outcome."""
        heartbeats = [
            command_pb2.SessionHeartbeat(
                session_id=session_id,
                incarnation=incarnation,
                credential=caller.credential,
                school_id=caller.school_id,
            )
            for session_id, incarnation, caller in waiting
        ]
        command = command_pb2.Command(
            record_heartbeats=command_pb2.RecordHeartbeats(heartbeats=heartbeats)
        )
        try:
            outcome = await propose(self._log, command.SerializeToString(), self._timeout_s)
        except Exception as error:  # for every caller; the interceptor maps it
            for calls in waiting.values():
                self._end(calls, error)
            return
        respond = partial(
            session_pb2.HeartbeatResponse, term=outcome.term, applied_index=outcome.index
        )
        for calls, one in zip(waiting.values(), outcome.result.heartbeats.outcomes, strict=True):
            if one.HasField("refusal"):
                self._end(calls, refusal_error(one.refusal))
            else:
                self._end(calls, respond(session=one.session))

    async def close(self) -> None:
        """Sends what was collected and waits for the answers."""
        self._closed = True
        self._flush()
        while self._batches:
            await cycles.wait(set(self._batches))
