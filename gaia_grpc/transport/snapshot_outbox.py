"""Sends snapshots: one transfer at a time to one peer, each with one report at its end.

Each transport sends the bytes in its own way (`Carrier`). This module makes sure that every
transfer is reported exactly once, however it ends.
"""

import asyncio
from collections.abc import Callable, Coroutine
from typing import Any

import grpc

from gaia_grpc.common import cycles
from gaia_grpc.errors import GaiaError, StorageFullError
from gaia_grpc.raft.types import NodeId, SnapshotMeta, Term
from gaia_grpc.transport.api import InboundHandler, OutgoingSnapshot
from gaia_grpc.transport.links import log, reason_of, unbroken

Carrier = Callable[[Term, OutgoingSnapshot], Coroutine[Any, Any, None]]
"""Returns once the receiver has the whole snapshot; raises if that fails."""

MIN_FULL_PAUSE_S = 0.25
MAX_FULL_PAUSE_S = 10.0
"""The pause before the next offer to a full disk doubles from the first to the second."""
MAX_FRUITLESS_ATTEMPTS = 5
"""So many attempts reach the longest timeout for a receiver that rereads its stored part."""


class SnapshotOutbox:
    def __init__(self, peer: NodeId, inbound: InboundHandler, carry: Carrier) -> None:
        self._peer = peer
        self._inbound = inbound
        self._carry = carry
        self._transfer: _Transfer | None = None
        self._next: tuple[Term, SnapshotMeta] | None = None
        self._closing = False
        self._noted: tuple[str, str] | None = None
        self._pause_s = 0.0
        self._furthest = (0, 0)
        """Snapshot index and offset that any attempt has reached since the last delivery."""
        self._fruitless_attempts = 0
        """Attempts in a row that have got no further."""

    @property
    def is_advancing(self) -> bool:
        """Whether a transfer is under way, unless it only repeats attempts that have failed."""
        transfer = self._transfer
        if transfer is None:
            return False
        may_succeed = not self._pause_s and self._fruitless_attempts < MAX_FRUITLESS_ATTEMPTS
        return may_succeed or transfer.position > self._furthest

    def request(self, term: Term, meta: SnapshotMeta) -> bool:
        """Starts a transfer; False if one of this term is under way.

        One of an earlier term is ended first, because its receiver would refuse it.
        """
        if self._closing:
            return False
        if self._transfer is None:
            self._start(term, meta)
            return True
        if term <= self._transfer.term:
            return False
        self._transfer.task.cancel()
        self._next = (term, meta)
        return True

    def cancel(self) -> None:
        """Ends the transfer under way."""
        self._next = None
        if self._transfer is not None:
            self._transfer.task.cancel()

    async def close(self) -> None:
        """Ends the transfer under way and waits for its report."""
        self._closing = True
        self.cancel()
        while self._transfer is not None:
            await cycles.wait([self._transfer.task])
            # The report is a callback of the task, due in the same turn.
            await asyncio.sleep(0)

    def _start(self, term: Term, meta: SnapshotMeta) -> None:
        transfer = self._transfer = _Transfer(self._peer, term, meta)
        transfer.run(self._inbound, self._carry, self._pause_s, self._ended)

    def _ended(self, transfer: _Transfer) -> None:
        self._transfer = None
        self._note(transfer)
        self._plan_retry(transfer)
        try:
            self._inbound.on_snapshot_sent(self._peer, transfer.meta, transfer.delivered)
        finally:
            # The report may have caused a new request. The waiting one is of a later term.
            if self._next is not None:
                (term, meta), self._next = self._next, None
                self.request(term, meta)

    def _plan_retry(self, transfer: _Transfer) -> None:
        if transfer.failure is not None and transfer.failure[0] == StorageFullError.reason:
            self._pause_s = min(max(2 * self._pause_s, MIN_FULL_PAUSE_S), MAX_FULL_PAUSE_S)
        else:
            self._pause_s = 0.0
        if transfer.failure is None:  # delivered or cancelled
            self._furthest, self._fruitless_attempts = (0, 0), 0
        elif transfer.position > self._furthest:
            self._furthest, self._fruitless_attempts = transfer.position, 0
        else:
            self._fruitless_attempts += 1

    def _note(self, transfer: _Transfer) -> None:
        """Logs each failure once, however often it is repeated."""
        if transfer.failure is not None and transfer.failure != self._noted:
            reason, message = transfer.failure
            log.warning(
                "snapshot not delivered",
                peer=self._peer,
                index=transfer.meta.index,
                reason=reason,
                message=message,
            )
        self._noted = transfer.failure


class _WatchedSnapshot:
    """An `OutgoingSnapshot` that notes how far its carrier has got."""

    def __init__(self, snapshot: OutgoingSnapshot) -> None:
        self.meta = snapshot.meta
        self.size_bytes = snapshot.size_bytes
        self.sha256 = snapshot.sha256
        self.offset_bytes = 0
        self._snapshot = snapshot

    async def read(self, offset_bytes: int, size_bytes: int) -> bytes:
        self.offset_bytes = offset_bytes
        return await self._snapshot.read(offset_bytes, size_bytes)

    async def close(self) -> None:
        await self._snapshot.close()


class _Transfer:
    """One transfer. It ends with its task, even if that is cancelled before its first step."""

    def __init__(self, peer: NodeId, term: Term, meta: SnapshotMeta) -> None:
        self.term = term
        self.meta = meta
        self.delivered = False
        self.failure: tuple[str, str] | None = None
        """Reason and message of the failure."""
        self._peer = peer
        self._snapshot: _WatchedSnapshot | None = None
        self.task: asyncio.Task[None]

    @property
    def position(self) -> tuple[int, int]:
        """The snapshot's index and the offset of the latest chunk; zeros before the second."""
        offset_bytes = 0 if self._snapshot is None else self._snapshot.offset_bytes
        return (self.meta.index, offset_bytes) if offset_bytes else (0, 0)

    def run(
        self,
        inbound: InboundHandler,
        carry: Carrier,
        pause_s: float,
        on_ended: Callable[[_Transfer], None],
    ) -> None:
        name = f"snapshot-to-{self._peer}"
        self.task = asyncio.create_task(self._run(inbound, carry, pause_s), name=name)

        def ended(task: asyncio.Task[None]) -> None:
            if not task.cancelled() and (error := task.exception()) is not None:
                log.error("task failed", task=task.get_name(), exc_info=error)
            del self.task  # its error refers back to this transfer
            on_ended(self)

        self.task.add_done_callback(ended)

    async def _run(self, inbound: InboundHandler, carry: Carrier, pause_s: float) -> None:
        if pause_s:
            await asyncio.sleep(pause_s)
        try:
            await unbroken(self._open(inbound))
            if self._snapshot is not None:
                self.meta = self._snapshot.meta
                await carry(self.term, self._snapshot)
                self.delivered = True
        except GaiaError as error:
            self.failure = (error.instance_reason, error.message)
        except grpc.aio.AioRpcError as error:
            self.failure = (reason_of(error), error.details() or "")
        except TimeoutError:
            self.failure = ("TIMEOUT", "the receiver is too slow")
        finally:
            if self._snapshot is not None:
                await unbroken(self._snapshot.close())

    async def _open(self, inbound: InboundHandler) -> None:
        snapshot = await inbound.open_snapshot(self.meta)
        self._snapshot = None if snapshot is None else _WatchedSnapshot(snapshot)
