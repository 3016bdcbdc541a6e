"""Notices that a peer will not answer although its connection is open.

A killed process closes its connections. A paused or disconnected one keeps them, so a call to it
would wait until its deadline. So would a call to a peer without a leader, which may be disconnected
from the others or removed from the cluster. Therefore a call that gets no answer checks all peers
by GetStatus, which never waits. If another peer accepts writes and this one does not, the call is
repeated there. That is safe, as every retry is (see `retry`), even if the peer was only slow.

A load balancer may choose another peer for each call, so no check tells of the peer that has a
given call. There a call is repeated if any peer behind the address has failed.

The checks must not make a slow peer slower. So calls share them, and a call waits twice as long
after each peer that it has left. Reads that wait for a change may be thousands, one for each
student, so they also share one timer.
"""

from __future__ import annotations

import asyncio
import math
from types import TracebackType
from typing import Self
from weakref import WeakKeyDictionary

import grpc
from google.protobuf.message import Message

from gaia_grpc.client._statuses import any_writable
from gaia_grpc.client.channels import PeerSet
from gaia_grpc.client.peer import Peer

FIRST_LOOK_S = 0.4
"""Nearly every answer is faster. An election takes about this long."""
LOOK_TIMEOUT_S = 0.25
LONGEST_PAUSE_S = 4.0
"""The checks become less frequent up to this pause, for calls that wait on purpose (claims)."""
SLOW_LINE_BYTES_PER_S = 500_000
"""A check would wait behind its own large request, so that gets the time of such a line first."""
LARGE_BYTES = 32 << 10
LARGE_RESPONSES = ("ClaimTasks", "GetTask", "ListTasks", "ListAnswers", "Export")
"""These calls can bring megabytes, behind which a check on the same connection waits."""


def may_be_large(request: Message | None) -> bool:
    """Returns whether the request or its response can keep a slow line busy."""
    if request is None:
        return False
    return request.DESCRIPTOR.name.startswith(LARGE_RESPONSES) or request.ByteSize() > LARGE_BYTES


class SilenceWatch:
    """Watches one attempt until the end of `async with`. A fast answer costs only a timer.

    An attempt that is given up stays open until the whole call ends. If it were cancelled at once,
    a caller could lose its place in the queue for a lock or a task: a peer that wakes up would end
    the wait before the repeated call has joined the queue.
    """

    __slots__ = (
        "_began_s", "_done", "_first_s", "_handle", "_peer", "_peers", "_request", "_task",
    )  # fmt: skip

    def __init__(
        self,
        peers: PeerSet,
        peer: Peer,
        attempt: grpc.aio.Call,
        request: Message | None = None,
        left: int = 0,
    ) -> None:
        """`left` counts the attempts of this call that were given up."""
        loop = asyncio.get_running_loop()
        self._peers = peers
        self._peer = peer
        self._request = request
        self._first_s = FIRST_LOOK_S * 2**left
        if len(peer.node_ids) > 1:  # any attempt may reach the same lost peer
            self._first_s = min(self._first_s, LONGEST_PAUSE_S / 2)
        self._began_s = loop.time()
        self._done: asyncio.Future[bool] = loop.create_future()
        attempt.add_done_callback(lambda _: self._end(answered=True))
        self._task: asyncio.Task[None] | None = None
        self._handle: asyncio.TimerHandle | None = None

    async def answered(self) -> bool:
        """Waits for the attempt; returns True if it has ended, False if it is given up."""
        return await self._done

    def _end(self, *, answered: bool) -> None:
        if not self._done.done():
            self._done.set_result(answered)

    async def __aenter__(self) -> Self:
        if getattr(self._request, "known_version", ""):
            _WAITING.setdefault(self._peer, _WaitingReads()).add(self)
        else:
            self._handle = asyncio.get_running_loop().call_later(self._first_s, self._start_checks)
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if self._handle is not None:
            self._handle.cancel()
        if reads := _WAITING.get(self._peer):
            reads.discard(self)
        # Both refer to this watch. As a cycle it would keep the whole call until a collection.
        task, self._task, self._handle = self._task, None, None
        if task is not None:
            task.cancel()
            await asyncio.wait([task])

    def _start_checks(self) -> None:
        self._task = asyncio.ensure_future(self._check_until_silent())

    async def _check_until_silent(self) -> None:
        if self._request is not None:
            await asyncio.sleep(self._request.ByteSize() / SLOW_LINE_BYTES_PER_S)
        pause_s = FIRST_LOOK_S
        while not await self._is_silent():
            pause_s = min(2 * pause_s, LONGEST_PAUSE_S)
            await asyncio.sleep(pause_s)
        self._end(answered=False)

    async def _is_silent(self) -> bool:
        is_large = may_be_large(self._request)
        return await is_silent(self._peers, self._peer, self._began_s, is_large=is_large)


class _WaitingReads:
    """The reads that wait for a change at one peer. One task checks for all of them."""

    def __init__(self) -> None:
        self._watches: dict[SilenceWatch, None] = {}
        self._task: asyncio.Task[None] | None = None

    def add(self, watch: SilenceWatch) -> None:
        self._watches[watch] = None
        self._task = self._task or asyncio.ensure_future(self._check())

    def discard(self, watch: SilenceWatch) -> None:
        self._watches.pop(watch, None)
        if not self._watches and self._task is not None:
            self._task.cancel()
            self._task = None

    async def _check(self) -> None:
        while True:
            await asyncio.sleep(LONGEST_PAUSE_S / 2)
            oldest = min(self._watches, key=lambda watch: watch._began_s)
            if not await oldest._is_silent():
                continue
            # Moving them all for one late answer would overload a process that is only busy.
            await asyncio.sleep(FIRST_LOOK_S)
            if await oldest._is_silent():
                for watch in self._watches:
                    watch._end(answered=False)


_WAITING: WeakKeyDictionary[Peer, _WaitingReads] = WeakKeyDictionary()


async def is_silent(
    peers: PeerSet, peer: Peer, since_s: float = math.inf, *, is_large: bool = False
) -> bool:
    """Returns whether a call that began at `since_s` should be repeated on another connection.

    That needs one whose peer accepts writes. It may be a new one to the same address.
    """
    present = peers.get(peer.address)
    others = [each for each in (present, *peers.after(peer.address)) if each is not peer]
    looks = [
        peers.look_at(each, LOOK_TIMEOUT_S, max_age_s=FIRST_LOOK_S) for each in (peer, *others)
    ]
    await asyncio.wait(looks[:1])
    own = looks[0].result()
    if any_writable(own):
        return peers.shows_failure(own, since_s)
    await asyncio.wait(looks)
    has_other = any(
        any_writable(look.result()) and peers.may_call(other)
        for other, look in zip(others, looks[1:], strict=True)
    )
    if is_large and all(each is None for each in own):
        anew = await asyncio.shield(peers.look_anew(peer.address, max_age_s=FIRST_LOOK_S))
        return (has_other or any_writable(anew)) and peers.shows_failure(anew, since_s)
    if not has_other:
        peers.renew(peer)
    return has_other or await peers.renewed(peer.address) is not present
