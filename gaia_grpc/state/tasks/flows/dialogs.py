"""Messages whose senders wait for a reply: a child that the flow names when it adds that child.

Nothing is stored about the senders. Whether a reply can still begin follows from the flow and the
message, so a sender repeats its query whenever `Replies.wake_senders` says so.

A repeated message id gets its reply for as long as that is retained: `task.retention`, or
`task.dead_retention` after a failure. The id is also forgotten once a finished flow has expired
without a successor.

A flow that has failed by accident gets one attempt for each new message. So nothing runs or pays
while nobody waits, and the sender learns the cause if it still holds.
"""

from collections.abc import Callable, Iterable, Sequence
from itertools import islice
from typing import Final

from gaia.command.v1 import command_pb2, query_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.common.task_parts import (
    MAX_HEADERS,
    MESSAGE_SUFFIX,
    NO_REPLY,
    TRACE_HEADERS,
    UNREAD_MESSAGES,
    message_key,
)
from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.commands import CHATS_LEVEL, DIALOGS_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.refusal import Refused, refused
from gaia_grpc.state.tasks.dependencies import TaskDependencies
from gaia_grpc.state.tasks.ensuring import has_wrong_payload
from gaia_grpc.state.tasks.flows.replies import value_digest
from gaia_grpc.state.tasks.flows.signals import TaskSignals, other_value, sent_result
from gaia_grpc.state.tasks.record import FAILED, OPEN_STATES, Task, state_name
from gaia_grpc.state.tasks.store import TaskStore

type Link = tuple[Task, task_pb2.ReplyTo]
"""A message, and what the flow has decided about it."""

MESSAGES_PER_US = 4
CONTEXT_HEADERS: Final = (*TRACE_HEADERS, "baggage")
"""The SDKs add these by themselves, so they must not make a call fail."""


class TaskDialogs:
    def __init__(
        self,
        context: Context,
        store: TaskStore,
        signals: TaskSignals,
        dependencies: TaskDependencies,
        check_room: Callable[[int, Sequence[str]], None],
    ) -> None:
        self._context = context
        self._store = store
        self._signals = signals
        self._dependencies = dependencies
        self._check_room = check_room

    def ask(self, body: command_pb2.Ask) -> command_pb2.CommandResult:
        """Stores the message, unless it or its reply exists."""
        flow, replies = self._signals.recipient(body), self._store.replies
        reply = replies.find(flow, message_key(body.mailbox, body.message_id))
        if reply is not None and reply.digest != value_digest(body.value):
            raise other_value(body)
        exists = reply is not None or self._signals.is_repeated(flow, body)
        if not exists:
            self._append(flow, body)
        replies.begin_dialog(flow)
        if not exists and _is_resumable(flow):  # as an undo, it keeps the count of its attempts
            self._dependencies.requeue(flow, is_undo=True, reason="by a new message")
        return sent_result(existing=exists)

    def _append(self, flow: Task, body: command_pb2.Ask) -> None:
        if flow.state not in OPEN_STATES and not _is_resumable(flow):
            raise self._has_finished(flow)
        if self._signals.is_closed(flow, body.mailbox):
            raise _no_reply(flow, f"it has closed the mailbox {body.mailbox}")
        if body.headers and self._context.feature_level >= CHATS_LEVEL:
            keys = {each.key for each in (*_headers_of(flow), *body.headers)}
            if len(keys.difference(CONTEXT_HEADERS)) > MAX_HEADERS:
                text = f"with the flow's headers, the reply would have more than {MAX_HEADERS}"
                raise refusal.invalid("headers", text)
        held = [flow.number] if flow.state == FAILED else []
        if held:
            self._check_room(1, [flow.task_type])
        self._store.removable.hold(held)  # or a full queue might evict it for its own message
        try:
            self._signals.append(flow, body)
        finally:
            self._store.removable.release(held)

    def reply(self, body: query_pb2.ReplyQuery, now_ms: int) -> query_pb2.QueryResult:
        """Returns the reply, which is empty while it may still begin. Or raises `Refused`."""
        del now_ms
        if self._context.index < body.asked_index:
            return query_pb2.QueryResult()
        flow, key = self._store.existing(body.task_id), message_key(body.mailbox, body.message_id)
        reply = self._store.replies.find(flow, key)
        message = None if reply else self._signals.stored(flow, key)
        if body.repeated_value and not self._repeats(flow, reply, message, body.repeated_value):
            return query_pb2.QueryResult()
        result = query_pb2.QueryResult(reply=task_pb2.AskResponse())
        if reply is not None:
            result.reply.reply_task_id = reply.task_id
            result.reply.reply_task_type = reply.task_type
        elif message is not None and message.last_error:
            raise _no_reply(flow, f"it has declined the message: {message.last_error}")
        elif flow.state not in OPEN_STATES:
            raise self._has_finished(flow)
        elif message is None or message.key != (flow.message_scope, key):
            raise _no_reply(flow, "the round of the message has ended")
        elif message.rare.is_answered:
            raise _no_reply(flow, "it has declined the message")
        return result

    def _repeats(self, flow: Task, reply: Task | None, message: Task | None, value: bytes) -> bool:
        """Only the command judges a call that names another school."""
        school_id = self._context.sight.school_id if self._context.sight else ""
        if not flow.rare.reply_scope or (school_id and flow.school_id not in ("", school_id)):
            return False
        if reply is not None:
            return reply.digest == value_digest(value)
        return message is not None and message.result == value

    def _has_finished(self, flow: Task) -> Refused:
        if flow.state != FAILED or self._context.feature_level < CHATS_LEVEL or flow.is_replaced:
            is_kept = flow.state == FAILED and not flow.is_replaced
            advice = "ask again once it is requeued" if is_kept else "ask a new flow"
            return _no_reply(flow, f"it is {state_name(flow.state)}; {advice}")
        error_type = self._store.extras.error_type(flow.number)
        cause, advice = "it is FAILED", "ask again once it is requeued"
        if error_type:
            cause += f" with {error_type}"
        if has_wrong_payload(self._store, flow):
            advice = "its payload does not fit its code, so call ensure with another one"
        elif flow.rare.is_resumable:
            advice = "it keeps its messages, and a new message resumes it"
        return _no_reply(flow, f"{cause}; {advice}")

    def to_answer(self, flow: Task, body: command_pb2.EnqueueChildTasks) -> list[Link]:
        """Returns each item of `reply_to` with its message. Raises `Refused`."""
        if not body.reply_to or self._context.feature_level < DIALOGS_LEVEL:
            return []
        keys, pairs = {"", *(each.idempotency_key for each in body.tasks)}, []
        for each in body.reply_to:
            message = self._store.find(each.message_task_id)
            scope, key = (message and message.is_wait and message.key) or ("", "")
            if message is None or scope != flow.message_scope or not key.endswith(MESSAGE_SUFFIX):
                text = f"{each.message_task_id} is no message of the task's current round"
                raise refusal.invalid("reply_to", text)
            if each.idempotency_key not in keys:
                raise refusal.invalid("reply_to", "no child of the request has the key of a reply")
            pairs.append((message, each))
        return pairs

    def pass_headers(
        self, flow: Task, specs: Iterable[command_pb2.TaskSpec], links: Iterable[Link]
    ) -> None:
        """Gives each reply the headers of its message, and not the trace that began the flow."""
        if self._context.feature_level < CHATS_LEVEL:
            return
        messages = {link.idempotency_key: message for message, link in links}
        for spec in specs:
            message = messages.get(spec.idempotency_key)
            if message is not None and (message.headers or flow.headers):
                first = [each for each in _headers_of(flow) if each.key in TRACE_HEADERS]
                own = [each for each in spec.headers if each not in first]
                merged = {each.key: each.value for each in (*own, *_headers_of(message))}
                del spec.headers[:]
                for key in islice(sorted(merged, key=CONTEXT_HEADERS.__contains__), MAX_HEADERS):
                    spec.headers.add(key=key, value=merged[key])

    def answer(self, flow: Task, links: Iterable[Link]) -> None:
        """Takes the result of `to_answer`, once the children are added."""
        store = self._store
        for message, link in links:
            if key := link.idempotency_key:
                store.replies.answer(flow, message, store.with_key((flow.child_scope, key)))
                if message.last_error:  # or a replay would skip it
                    store.note_declined(message, "")
            elif not link.error or self._context.feature_level < CHATS_LEVEL:
                store.replies.answer(flow, message, None)
            elif not message.rare.is_answered:
                store.note_declined(message, link.error)
                store.replies.wake_senders(flow, [message])

    def check_all_read(self, flow: Task, mailboxes: Iterable[str]) -> None:
        """Raises `Refused` for an unread message whose sender would never learn of that."""
        if self._context.feature_level < DIALOGS_LEVEL:
            return
        for name in dict.fromkeys(mailboxes):
            numbers = self._store.children.mailboxes.unread(flow, name)
            self._context.work.spent_us += len(numbers) // MESSAGES_PER_US
            messages = filter(None, map(self._store.numbered, numbers))
            if count := sum([not each.rare.is_asked for each in messages]):
                text = f"the mailbox {name} of task {flow.task_id} has unread messages ({count})"
                raise refused(refusal.FAILED_PRECONDITION, UNREAD_MESSAGES, text)


def _is_resumable(flow: Task) -> bool:
    return flow.rare.is_resumable and not flow.is_replaced


def _headers_of(task: Task) -> Iterable[task_pb2.TaskHeader]:
    return task_pb2.Task.FromString(task.headers).headers


def _no_reply(flow: Task, cause: str) -> Refused:
    message = f"task {flow.task_id} gives no reply: {cause}"
    details = {"task_id": flow.task_id, "state": state_name(flow.state)}
    return refused(refusal.FAILED_PRECONDITION, NO_REPLY, message, details=details)
