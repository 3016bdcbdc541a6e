"""Finds the reply to a message. This index follows from the tasks, so it is in no snapshot.

The reply names its message, and has the digest of its value. So a repeated message gets its reply
for exactly as long as that is retained, even once the message itself has expired. The name begins
with the flow's `reply_scope`, which stays through its rounds and passes to a task that replaces it.
"""

import hashlib
from collections.abc import Callable, Iterable

from gaia_grpc.state.base import topics
from gaia_grpc.state.base.commands import CHATS_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.tasks.flows.mailboxes import Mailboxes
from gaia_grpc.state.tasks.lookup import TaskLookup
from gaia_grpc.state.tasks.record import REPLACED, Task


def value_digest(value: bytes) -> bytes:
    return hashlib.sha256(value).digest()


def replied_key(reply: Task) -> str:
    """Returns the key of its message. A `reply_scope` ends with a character that no key has."""
    return reply.rare.reply_to.rpartition("\0")[2]


class Replies:
    def __init__(
        self, context: Context, lookup: TaskLookup, changing: Callable[[int], None]
    ) -> None:
        """`changing` is called before a task's record in a snapshot changes."""
        self._context = context
        self._lookup = lookup
        self._changing = changing
        self._by_message: dict[str, Task] = {}

    def find(self, flow: Task, message_key: str) -> Task | None:
        return self._by_message.get(flow.rare.reply_scope + message_key)

    def add(self, reply: Task) -> None:
        self._by_message[reply.rare.reply_to] = reply

    def remove(self, reply: Task) -> None:
        del self._by_message[reply.rare.reply_to]

    def wake_senders(self, flow: Task, messages: Iterable[Task]) -> None:
        """Each message has its own topic, since thousands of senders may wait for one flow."""
        for each in messages:
            if each.key is not None:
                self._context.touch(topics.replies(flow.task_id, each.key[1]))

    def wake_all(self, flow: Task, mailboxes: Mailboxes) -> None:
        for numbers in mailboxes.all_messages(flow).values():
            if self._context.feature_level >= CHATS_LEVEL:
                self._context.work.spent_us += len(numbers)
            self.wake_senders(flow, filter(None, map(self._lookup.numbered, numbers)))

    def begin_dialog(self, flow: Task) -> None:
        """From now on, senders may wait for this flow."""
        if not flow.rare.reply_scope:
            self._mark(flow, reply_scope=f"{flow.child_scope}\0")

    def reopen(self, flow: Task, messages: Iterable[Task]) -> None:
        """The flow begins anew with these, and without the replies that it had begun."""
        for each in messages:
            if each.rare.is_asked:
                self.begin_dialog(flow)
            if each.rare.is_answered:
                self._mark(each, is_answered=False)

    def note_wait(self, flow: Task, wait: Task | None) -> None:
        """Takes a wait for a message. A failure must not end a chat sooner than silence would."""
        length_ms = wait.available_ms - wait.create_ms if wait else 0
        if length_ms > flow.rare.idle_ms and self._context.feature_level >= CHATS_LEVEL:
            self._mark(flow, idle_ms=length_ms)

    def note_asked(self, message: Task) -> None:
        self._mark(message, is_asked=True)

    def note_closing(self, wait: Task) -> None:
        self._mark(wait, closes=True)

    def answer(self, flow: Task, message: Task, reply: Task | None) -> None:
        """Links a reply to the message, or declines the message. The first decision stays."""
        if message.rare.is_answered or message.key is None:
            return
        self.begin_dialog(flow)
        self.wake_senders(flow, [message])
        self._mark(message, is_answered=True)
        if reply and not reply.rare.reply_to and self.find(flow, message.key[1]) is None:
            self._mark(reply, reply_to=flow.rare.reply_scope + message.key[1])
            reply.digest = value_digest(message.result)
            self.add(reply)

    def hand_over(self, finished: Task, successor: Task) -> None:
        """Gives the key and the replies of a finished task to one that is not stored yet."""
        if finished.key is not None and self._lookup.numbered(finished.number) is finished:
            self._changing(finished.number)
            scope = f"{finished.key[0]}{REPLACED}{finished.number}"
            finished.key = self._lookup.move_key(finished.key, scope)
        before, after = finished.rare.student_id, successor.rare.student_id
        is_vague = not (before and after) and self._context.feature_level < CHATS_LEVEL
        if before == after or is_vague:  # a key may be that of a shared device
            successor.set_rare(reply_scope=finished.rare.reply_scope)

    def _mark(self, task: Task, **fields: object) -> None:
        self._changing(task.number)
        task.set_rare(**fields)
