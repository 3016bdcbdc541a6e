"""Sends to other peers: saves needless frames, and adds the state's hash to heartbeats.

Each follower compares that hash with its own.

An append without entries tells a follower that earlier entries are committed. If one writer calls
again and again, the append of its next command says the same a moment later. Every frame costs a
system call and several thread switches at both ends. So such a notice waits for `NOTICE_DELAY_S`,
and is dropped if another append to that peer is sent meanwhile. This is safe: Raft tolerates any
loss, and the later append has a commit index at least as high. If that one gets lost, the next
heartbeat has the commit index. Heartbeats and read rounds never wait, as they start a new round.
The first notice of an urgent entry does not wait either: people wait for it (`send_urgent`).
"""

import asyncio
from collections.abc import Callable
from dataclasses import replace

from gaia_grpc.raft.messages import AppendRequest, Envelope, StateChecksum
from gaia_grpc.raft.types import NodeId, Term

NOTICE_DELAY_S = 0.006
MAX_NOTICE_DELAY_S = 0.03
APPLY_TIME_FACTOR = 3
"""An entry of many calls takes long to apply, and their callers take about as long to call again.
So a notice waits longer by this multiple of the last apply."""


class Outbox:
    """Filters and completes messages before the transport's `send`."""

    def __init__(
        self,
        send: Callable[[Envelope], None],
        checksum: Callable[[], StateChecksum | None] = lambda: None,
        last_apply_s: Callable[[], float] = lambda: 0.0,
    ) -> None:
        """`checksum` returns the state hash for heartbeats."""
        self._send = send
        self._checksum = checksum
        self._last_apply_s = last_apply_s
        self._held: dict[NodeId, Envelope] = {}
        self._last_round: dict[NodeId, tuple[Term, int]] = {}
        self._timer: asyncio.TimerHandle | None = None
        self._urgent_index = 0
        self._told: dict[NodeId, int] = {}
        """The commit index that each peer has been sent."""

    def send_urgent(self, index: int) -> None:
        """Sends waiting notices now, if they are the first to report entry `index` as committed."""
        if index <= self._urgent_index:
            return
        self._urgent_index = index
        for peer in [peer for peer in self._held if self._is_urgent(self._held[peer])]:
            self._send_append(self._held[peer])

    def _is_urgent(self, notice: Envelope) -> bool:
        told = self._told.get(notice.to_node, 0)
        return told < self._urgent_index <= _committed_through(notice)

    def send(self, envelope: Envelope) -> None:
        """Sends now, or a moment later if the message only says what is committed."""
        payload = envelope.payload
        if isinstance(payload, AppendRequest):
            peer, current = envelope.to_node, (envelope.term, payload.round)
            is_notice = not payload.entries and self._last_round.get(peer) == current
            if is_notice and not self._is_urgent(envelope):
                self._held[peer] = envelope
                if self._timer is None:
                    self._start_timer()
                return
            self._last_round[peer] = current
            if not payload.entries and not is_notice:
                envelope = replace(envelope, payload=replace(payload, checksum=self._checksum()))
            self._send_append(envelope)
            return
        self._send(envelope)

    def _send_append(self, envelope: Envelope) -> None:
        peer = envelope.to_node
        self._held.pop(peer, None)
        if not self._held:
            self._stop_timer()  # it would end the wait of the next notice early
        self._told[peer] = max(self._told.get(peer, 0), _committed_through(envelope))
        self._send(envelope)

    def _flush(self) -> None:
        for envelope in list(self._held.values()):
            self._send_append(envelope)

    def close(self) -> None:
        """Drops all waiting notices."""
        self._stop_timer()
        self._held.clear()

    def _start_timer(self) -> None:
        delay_s = min(NOTICE_DELAY_S + APPLY_TIME_FACTOR * self._last_apply_s(), MAX_NOTICE_DELAY_S)
        self._timer = asyncio.get_running_loop().call_later(delay_s, self._flush)

    def _stop_timer(self) -> None:
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None


def _committed_through(envelope: Envelope) -> int:
    """Returns the last index that an append reports as committed."""
    payload = envelope.payload
    if not isinstance(payload, AppendRequest):
        return 0
    return min(payload.commit_index, payload.previous_index + len(payload.entries))
