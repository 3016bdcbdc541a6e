"""The unsent responses of one StreamCalls, and which of them go into the next message.

Small responses go first. Large ones follow in turn, in chunks. A client that pulls gets a backlog
one message at a time, in the size that it asks for. So nothing piles up in the buffers of the
network or a proxy, where later responses could not pass it.
"""

import asyncio
from collections import deque
from collections.abc import Callable

from gaia.batch.v1.batch_pb2 import StreamCallsResponse

from gaia_grpc.services.batches.single import Result
from gaia_grpc.services.port.answer_size import MAX_ANSWER_SIZE_BYTES
from gaia_grpc.services.port.budget import SMALL_BYTES

CHUNK_BYTES = 64 << 10
"""Without a pull. A first chunk has only `SMALL_BYTES`, so that the client soon learns of it."""
MAX_PULL_BYTES = 8 << 20
UNPULLED_BYTES = 256 << 10
"""So many bytes of large responses need no pull, which would cost them a round trip."""
PULL_TIMEOUT_S = 10.0
"""After it the backlog is sent anyway, so that the write timeout ends a client that has frozen."""

Release = Callable[[], None]


class Outbox:
    """A response counts in the peer's budget until its `Release` is called."""

    def __init__(self, wake_writer: Callable[[], None]) -> None:
        self.whole: deque[tuple[int, Result, Release | None]] = deque()
        """Responses that are never split."""
        self.sends_chunks = self.expects_pulls = False
        self._wake_writer = wake_writer
        self._large: deque[tuple[int, bytes, Release]] = deque()
        """The first is sent up to `_offset`."""
        self._offset = self._large_bytes = self._pulled_bytes = self._unpulled_bytes = 0
        self._pull_timer: asyncio.TimerHandle | None = None
        """Runs while the backlog is held."""
        self._holds_whole = False

    def add_large(self, call_id: int, response: bytes, release: Release) -> None:
        if self.sends_chunks:
            self._large.append((call_id, response, release))
            self._large_bytes += len(response)
        else:
            self.whole.append((call_id, response, release))
        self._wake_writer()  # only that task counts the message in the budget

    def drop(self, call_ids: set[int], result: Result) -> None:
        """Replaces large responses that nobody waits for, so that they don't delay the others."""
        for place in range(len(self._large)):
            call_id, response, release = entry = self._large.popleft()
            if call_id not in call_ids:
                self._large.append(entry)
                continue
            self._large_bytes -= len(response)
            if place == 0:
                self._large_bytes += self._offset
                self._offset = 0
            release()
            self.whole.append((call_id, result, None))
            self._wake_writer()

    def pull(self, size_bytes: int) -> None:
        self.expects_pulls = True
        if self._pull_timer is not None:
            if self._large or self.whole:
                self._pulled_bytes = min(max(size_bytes, SMALL_BYTES), MAX_PULL_BYTES)
            self._unpulled_bytes = 0
            self.stop_holding()

    def stop_holding(self) -> None:
        if self._pull_timer is not None:
            self._pull_timer.cancel()
            self._pull_timer, self._holds_whole = None, False
            self._wake_writer()

    def stop_expecting_pulls(self) -> None:
        self.expects_pulls = False
        self.stop_holding()

    def close(self) -> None:
        self.stop_expecting_pulls()
        for queue in (self._large, self.whole):
            while queue:
                if (release := queue.pop()[2]) is not None:
                    release()

    def is_ready(self) -> bool:
        if self._pull_timer is None:
            return bool(self.whole or self._large)
        return bool(self.whole) and not self._holds_whole

    def fill(self, message: StreamCallsResponse, *, may_hold: bool) -> int:
        """Moves responses into the message; returns how many of them it completes."""
        if self._holds_whole:
            return 0
        count = len(self.whole) + len(self._large)
        pulled, self._pulled_bytes = self._pulled_bytes, 0
        max_bytes = pulled or (CHUNK_BYTES if self.sends_chunks else MAX_ANSWER_SIZE_BYTES)
        room = max_bytes - self._add_whole(message, max_bytes)
        if not (self.whole or self._large):
            return count
        may_hold &= self.expects_pulls
        self._holds_whole = may_hold and sum(_size(each[1]) for each in self.whole) > UNPULLED_BYTES
        if self._pull_timer is None:
            if pulled:
                self._add_large(message, max(room, SMALL_BYTES))
            else:
                room = CHUNK_BYTES if self._offset else SMALL_BYTES
                self._unpulled_bytes += min(room, self._large_bytes)
                self._add_large(message, room)
            needs_pull = pulled or self._unpulled_bytes + self._large_bytes > UNPULLED_BYTES
            if self._holds_whole or (may_hold and self._large and needs_pull):
                self._hold(message)
        return count - len(self.whole) - len(self._large)

    def _hold(self, message: StreamCallsResponse) -> None:
        message.held_call_ids.extend(each[0] for each in (*self.whole, *self._large))
        loop = asyncio.get_running_loop()
        self._pull_timer = loop.call_later(PULL_TIMEOUT_S, self.stop_expecting_pulls)

    def _add_whole(self, message: StreamCallsResponse, max_bytes: int) -> int:
        call_ids: list[int] = []
        responses: list[bytes] = []
        whole, size_bytes = self.whole, 0
        while whole:
            call_id, result, release = whole[0]
            own_bytes = len(result) if isinstance(result, bytes) else result.ByteSize()
            if size_bytes and size_bytes + own_bytes > max_bytes:
                break
            size_bytes += own_bytes
            whole.popleft()
            if release is not None:
                release()
            if isinstance(result, bytes):
                call_ids.append(call_id)
                responses.append(result)
            else:
                message.failed_call_ids.append(call_id)
                message.failures.append(result)
        message.call_ids.extend(call_ids)
        message.responses.extend(responses)
        return size_bytes

    def _add_large(self, message: StreamCallsResponse, room: int) -> None:
        while self._large and room:
            call_id, response, release = self._large[0]
            part = response[self._offset : self._offset + room]
            room -= len(part)
            self._large_bytes -= len(part)
            self._offset += len(part)
            if self._offset < len(response):
                message.chunk_call_id, message.chunk = call_id, part
            else:
                message.call_ids.append(call_id)
                message.responses.append(part)
                self._large.popleft()
                self._offset = 0
                release()


def _size(result: Result) -> int:
    return len(result) if isinstance(result, bytes) else result.ByteSize()
