"""How far a run has read each mailbox. A replay reads the same messages again.

Concurrent calls of `next` take turns, and each one's timeout starts with its turn. One that times
out or is cancelled loses no message.
"""

import asyncio
from collections import defaultdict
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any
from weakref import WeakSet

from gaia.task.v1.task_pb2 import TASK_STATE_COMPLETED, Task

from gaia_grpc.client._typed.waits._children import Children, Wait
from gaia_grpc.client._typed.waits._limits import is_near, warn_of_limit
from gaia_grpc.client.attempts import LOG
from gaia_grpc.common.task_parts import MAX_MAILBOX_BYTES, MAX_MESSAGES
from gaia_grpc.errors import GaiaError

UNREAD = "flow %s ends without having read %d of its messages"
NO_DIALOG = "its worker has no dialog %s; the flow reads %s"
LAST_WAIT_S = 0.001

declared_channels: WeakSet[Any] = WeakSet()
"""The signals, mailboxes and dialogs of this program."""


@dataclass
class _Position:
    read_count: int = 0
    read_bytes: int = 0
    warning_index: int | None = None
    """The `read_count` at which the mailbox was first nearly full."""
    wait_count: int = 0
    """Waits for the next message so far."""
    has_timed_out: bool = False
    """Whether the last `next` has."""
    lock: asyncio.Lock = field(default_factory=asyncio.Lock)
    """Concurrent readers take turns, so that each message goes to one of them."""

    def advance(self, size_bytes: int) -> None:
        self.read_count += 1
        self.read_bytes += size_bytes
        self.wait_count = 0
        if self.warning_index is None and (
            is_near(self.read_count, MAX_MESSAGES) or is_near(self.read_bytes, MAX_MAILBOX_BYTES)
        ):
            self.warning_index = self.read_count


class MailboxReaders:
    def __init__(self, children: Children) -> None:
        self._children = children
        self._positions: defaultdict[str, _Position] = defaultdict(_Position)
        self.sent_ms: list[int] = []
        """When each message that `next` has returned was sent."""
        self.dialog: str | None = None
        """A dialog that this run has read, and that its program has declared outside all tasks."""
        self._signals: dict[str, tuple[int, int]] = {}

    def note_signal(self, name: str, read_before: int, wait: Task) -> None:
        """`read_before` is the length that `sent_ms` had when the wait for it began."""
        self._signals[name] = read_before, wait.update_time.ToMilliseconds()

    def signal_without_backlog(self) -> str | None:
        """Returns a received signal, unless an older message was read since its wait began.

        A loop that reads its backlog after a stop signal needs that signal in its next round.
        """
        for name, (read_before, signal_ms) in self._signals.items():
            if all(each > signal_ms for each in self.sent_ms[read_before:]):
                return name
        return None

    @property
    def read_counts(self) -> dict[str, int]:
        """The number of messages that `next` has returned so far, by mailbox."""
        return {name: each.read_count for name, each in self._positions.items()}

    async def next(self, mailbox: str, perform: Callable[[Wait], Awaitable[Task]]) -> Task:
        """Returns the next message, or the wait that has ended without one.

        A message counts as read only once this returns, so a cancelled call loses none.
        """
        position = self._positions[mailbox]
        async with position.lock:
            wait = Wait("", "", mailbox, position.read_count, position.wait_count)
            if (wait.read_count, wait.wait_index) == (position.warning_index, 0):
                self._warn_if_new(wait)
            position.wait_count += 1
            position.has_timed_out = False
            found = await perform(wait)
            if found.result:
                position.advance(len(found.result))
                self.sent_ms.append(found.update_time.ToMilliseconds())
            position.has_timed_out = not found.result and found.state == TASK_STATE_COMPLETED
            return found

    def has_read_on(self, mailbox: str) -> bool:
        """Returns whether an earlier run has waited for the message after the one just read."""
        following = Wait(mailbox=mailbox, read_count=self._positions[mailbox].read_count)
        return self._children.with_key(following.key) is not None

    def decline(self, mailbox: str, message: Task, error: str) -> None:
        """Gives no reply to the message that was just read, unless an earlier run has done so."""
        if not self.has_read_on(mailbox):
            self._children.decline([message], error)

    async def decline_unknown(self) -> None:
        """Gives no reply to the messages for a name that this program does not declare."""
        children = self._children
        for name in sorted(children.messages.by_mailbox.keys() - self._positions.keys()):
            if self.dialog is None or any(each.name == name for each in list(declared_channels)):
                continue
            count = len(children.messages.by_mailbox[name])
            await children.read_backlog_for(Wait(mailbox=name, read_count=count))
            if new := [each for each in children.messages.by_mailbox[name] if not each.last_error]:
                children.decline(new, NO_DIALOG % (name, self.dialog))

    def _warn_if_new(self, wait: Wait) -> None:
        """Warns that the mailbox is nearly full, but only in the run that adds this wait.

        The children are known, since a message was read. An `await` here could end the run.
        """
        if self._children.with_key(wait.key) is None:
            warn_of_limit(self._children.claim.task.task_id, f"its mailbox {wait.mailbox}")

    async def finish(self) -> None:
        """Tells the cluster of the last read messages, by a wait for the next. Warns of others."""
        if not self._positions and not self._children.may_have_messages:  # spares a call
            return
        waits = [
            Wait(mailbox=name, read_count=at.read_count) for name, at in self._positions.items()
        ]
        timed_out = (each for each in waits if self._positions[each.mailbox].has_timed_out)
        self._children.refuse_unread({each.mailbox: each.read_count for each in timed_out})
        with suppress(GaiaError):  # the flow's result matters more
            for wait in waits:
                await self._children.start_wait(wait, LAST_WAIT_S)
            if count := await self._children.count_unread():
                LOG.warning(UNREAD, self._children.claim.task.task_id, count)
