"""Sleeps and signals. A wait is a child that stays SCHEDULED until the cluster completes it.

Its result is the signal's value, or empty if its time ran out. Its payload is the name of the
signal that ends it, and its checkpoint says what it waits for. A signal that comes before its wait
adds that wait, and completes it at once.
A message of a mailbox is such an early signal, and a wait for one is a sleep that it ends.
"""

from collections.abc import Callable, Sequence
from typing import Final

from gaia.command.v1 import command_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.common.ids import PLAIN_RULE, is_plain_id
from gaia_grpc.common.task_parts import (
    MAX_CHILDREN,
    MAX_MAILBOX_BYTES,
    MAX_MESSAGES,
    PARENT_ENDED,
    WAIT_TYPE,
    mailbox_wait_key,
    message_key,
    wait_key,
)
from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.commands import (
    ABOUT_LEVEL,
    CHATS_LEVEL,
    CONVERSATION_LEVEL,
    DIALOGS_LEVEL,
    LONG_FLOWS_LEVEL,
    ROUNDS_LEVEL,
)
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.refusal import Refused, refused
from gaia_grpc.state.tasks.assignment import TaskAssignment
from gaia_grpc.state.tasks.endings import TaskEndings
from gaia_grpc.state.tasks.record import (
    CANCELLED,
    CLAIMED,
    COMPLETED,
    EARLY_SIGNAL,
    OPEN_STATES,
    SCHEDULED,
    Task,
    state_name,
    task_id_of,
)
from gaia_grpc.state.tasks.store import TaskStore

type Message = task_pb2.SendSignalRequest | command_pb2.Ask

WOKEN: Final = b"1"
"""The result of a sleep that its signal has ended."""
MESSAGES_PER_US: Final = 10
"""For adding up their sizes."""


class TaskSignals:
    def __init__(
        self,
        context: Context,
        store: TaskStore,
        endings: TaskEndings,
        assignment: TaskAssignment,
        add_children: Callable[[Task, Sequence[command_pb2.TaskSpec], str], None],
        claimed: Callable[[str, int, str], Task],
    ) -> None:
        self._context = context
        self._store = store
        self._endings = endings
        self._assignment = assignment
        self._add_children = add_children
        self._claimed = claimed

    def add_wait(self, body: command_pb2.AddWait) -> command_pb2.CommandResult:
        """Adds the wait unless it exists. A sleep whose signal has come ends at once."""
        parent = self._claimed(body.task_id, body.claim_token, body.session_id)
        if body.mailbox:
            self._check_mailbox(body.mailbox)
            key = mailbox_wait_key(body.mailbox, body.read_count, body.wait_index)
            signal = _signal_of_message(body.mailbox, body.read_count)
            sent = self._message(parent, body.mailbox, body.read_count)
        else:
            key, signal = wait_key(body.sleep, body.signal), body.signal.encode()
            sent = self._find(parent, wait_key("", body.signal)) if body.signal else None
        has_about = body.about and self._context.feature_level >= ABOUT_LEVEL
        about = body.about if has_about and self._find(parent, key) is None else b""
        self._store.memory.admit_growth(parent, len(about), "wait")
        wait = self._add(parent, key, signal, body.duration_ms)
        if about:
            self._store.set_about(wait, about)
        if body.close and body.mailbox and self._context.feature_level >= DIALOGS_LEVEL:
            self._store.replies.note_closing(wait)
        if body.mailbox:
            self._store.replies.note_wait(parent, wait)
        self._store.continue_output(parent)
        if sent is not None and sent.result and wait.state == SCHEDULED:
            # A sleep that was cancelled with its flow may have ended before the signal came.
            result = WOKEN if sent.update_ms < wait.available_ms else b""
            news = parent.rare.news
            self._endings.follow_up(self._endings.complete(wait, result, None))
            if body.mailbox and result:  # with a backlog, the flow reads on without a release
                self._store.attempts.reset_retries(parent)
                if body.has_message and self._context.feature_level >= CHATS_LEVEL:
                    self._store.children.set_news(parent, news)  # or each turn had a run more
        return command_pb2.CommandResult(done=command_pb2.Done())

    def send(self, body: task_pb2.SendSignalRequest) -> command_pb2.CommandResult:
        """Stores the first value of a signal, and ends the sleeps that name it."""
        parent, key = self.recipient(body), wait_key("", body.signal)
        if body.mailbox:
            if is_new := not self.is_repeated(parent, body):
                self._check_open(parent, body.mailbox)
                self.append(parent, body)
            return sent_result(existing=not is_new)
        wait = self._find(parent, key)
        if wait is not None and wait.result == body.value:
            return sent_result(existing=True)
        if wait is not None and wait.result and body.signal == parent.rare.unfit_signal:
            self._replace_value(parent, wait, body)
            return sent_result(existing=False)
        self._check_first_and_in_time(parent, wait, body.signal)
        self._store.memory.admit_growth(parent, len(body.value), "signal")
        if wait is None or wait.state != SCHEDULED:
            wait = self._add(parent, key, EARLY_SIGNAL, 0)
        self._endings.complete(wait, body.value, None)
        self._end_sleeps(parent, body.signal.encode())
        self._endings.follow_up(None)
        return sent_result(existing=False)

    def _replace_value(self, parent: Task, wait: Task, body: task_pb2.SendSignalRequest) -> None:
        if parent.state == CLAIMED:  # this worker may have code that fits the first value
            text = f"a worker is trying the first value of the signal {body.signal} again"
            raise refusal.full("SIGNAL_IN_USE", f"{text}: repeat the call in a second")
        self._store.memory.admit_growth(parent, len(body.value) - len(wait.result), "signal")
        self._store.replace_result(wait, body.value)
        self._assignment.enter_again(parent)

    def recipient(self, body: Message) -> Task:
        """Returns the task that a signal or message is for. Raises `Refused`."""
        parent = self._store.addressed(body.task_id)
        if not body.value:
            raise refusal.invalid("value", "value is empty")
        if parent.is_wait:
            raise refusal.invalid("task_id", "this is a wait: send the signal to its parent")
        return parent

    def stored(self, parent: Task, key: str) -> Task | None:
        """Returns the message with this key, also if an earlier round has read it."""
        known = self._find(parent, key)
        if known is None and parent.rare.read_scope:
            return self._store.with_key((parent.rare.read_scope, key))
        return known

    def is_repeated(self, parent: Task, body: Message) -> bool:
        """Returns whether the message is stored. Raises `Refused` for its id with another value."""
        self._check_mailbox(body.mailbox)
        if not is_plain_id(body.message_id):
            raise refusal.invalid("message_id", f"message_id {PLAIN_RULE}")
        known = self.stored(parent, message_key(body.mailbox, body.message_id))
        if known is not None and known.result != body.value:
            raise other_value(body)
        return known is not None

    def append(self, parent: Task, body: Message) -> None:
        """Stores a new message. Raises `Refused` if there is no room."""
        earlier = self._store.children.mailboxes.messages(parent, body.mailbox)
        self._check_room(parent, earlier, body)
        self._store.memory.admit_growth(parent, len(body.value), "message")
        signal = _signal_of_message(body.mailbox, len(earlier))
        key = message_key(body.mailbox, body.message_id)
        if isinstance(body, command_pb2.Ask):
            headers = body.headers if self._context.feature_level >= CHATS_LEVEL else ()
            message = self._add(parent, key, EARLY_SIGNAL, 0, headers)
            self._store.replies.note_asked(message)
            # The wait may be from below the level that notes its length.
            self._store.replies.note_wait(parent, self._last_wait(parent, body.mailbox))
        else:
            message = self._add(parent, key, EARLY_SIGNAL, 0)
        self._endings.complete(message, body.value, None)
        self._end_sleeps(parent, signal)
        self._endings.follow_up(None)

    def is_closed(self, parent: Task, mailbox: str) -> bool:
        """The wait's timer may be due in a later entry, and a cancelled wait has none."""
        wait = self._last_wait(parent, mailbox)
        if wait is None or not wait.rare.closes or wait.result:
            return False
        return wait.state == COMPLETED or wait.available_ms <= self._context.now_ms

    def _last_wait(self, parent: Task, mailbox: str) -> Task | None:
        return self._store.numbered(self._store.children.mailboxes.last_wait(parent, mailbox))

    def _check_open(self, parent: Task, mailbox: str) -> None:
        self._check_first_and_in_time(parent, None, mailbox)
        if self.is_closed(parent, mailbox):
            raise _too_late("SIGNAL_EXPIRED", parent, f"it has closed the mailbox {mailbox}")

    def _check_mailbox(self, name: str) -> None:
        if self._context.feature_level < CONVERSATION_LEVEL:
            raise refusal.feature_level_too_low("a mailbox", CONVERSATION_LEVEL)
        if not is_plain_id(name):  # mailboxes.py splits the keys at slashes
            raise refusal.invalid("mailbox", f"mailbox {PLAIN_RULE}")

    def _check_room(self, parent: Task, earlier: Sequence[int], body: Message) -> None:
        self._context.work.spent_us += len(earlier) // MESSAGES_PER_US
        messages = filter(None, map(self._store.numbered, earlier))
        size_bytes = len(body.value) + sum([len(each.result) for each in messages])
        remedy = "start a new flow"  # the text of a result is part of the state hash
        if self._context.feature_level >= ROUNDS_LEVEL:
            remedy = "let the flow continue as new, or start a new flow"
        if len(earlier) >= MAX_MESSAGES or size_bytes > MAX_MAILBOX_BYTES:
            text = (
                f"the mailbox {body.mailbox} of task {body.task_id} is full: it takes "
                f"{MAX_MESSAGES:,} messages and {MAX_MAILBOX_BYTES >> 20} MiB; {remedy}"
            )
            raise refusal.full("MAILBOX_FULL", text, retry=False)
        has_all_children = len(self._store.children.current(parent)) >= MAX_CHILDREN
        if has_all_children and self._context.feature_level >= LONG_FLOWS_LEVEL:
            text = f"task {body.task_id} is full: it has {MAX_CHILDREN:,} children; {remedy}"
            raise refusal.full("MAILBOX_FULL", text, retry=False)

    def _message(self, parent: Task, mailbox: str, index: int) -> Task | None:
        numbers = self._store.children.mailboxes.messages(parent, mailbox)
        return self._store.numbered(numbers[index]) if 0 <= index < len(numbers) else None

    def _check_first_and_in_time(self, parent: Task, wait: Task | None, signal: str) -> None:
        if wait is not None and wait.result:
            message = f"the signal {signal} of task {parent.task_id} has another value already"
            raise refused(refusal.ALREADY_EXISTS, "SIGNAL_ALREADY_SENT", message)
        is_open = parent.state in OPEN_STATES
        if wait is not None:
            # A cancelled wait has no timer, and that of another may be due in a later entry.
            is_over = is_open and wait.available_ms <= self._context.now_ms
            if wait.state == COMPLETED or is_over:
                raise _too_late("SIGNAL_EXPIRED", parent, f"its wait for {signal} has timed out")
            is_suspended = self._store.extras.error_type(wait.number) == PARENT_ENDED
            if is_open and wait.state == CANCELLED and not is_suspended:
                raise _too_late("SIGNAL_EXPIRED", parent, f"its wait for {signal} was cancelled")
        if not is_open:
            raise _too_late("TASK_FINISHED", parent, f"it is {state_name(parent.state)}")

    def _end_sleeps(self, parent: Task, signal: bytes) -> None:
        numbers = sorted(self._store.children.open_of(parent.number))
        for child in filter(None, map(self._store.numbered, numbers)):
            is_current = child.number > parent.rare.children_after
            if child.is_wait and child.payload == signal and is_current:
                self._endings.complete(child, WOKEN, None)

    def _find(self, parent: Task, key: str) -> Task | None:
        child = self._store.with_key((parent.scope_of_wait(key), key))
        if child is not None and not child.is_wait:
            message = t"the child {child.task_id} has the key {key!r}, which this wait needs"
            raise refused(refusal.ALREADY_EXISTS, "IDEMPOTENCY_KEY_REUSED", message)
        return child

    def _add(
        self,
        parent: Task,
        key: str,
        payload: bytes,
        duration_ms: int,
        headers: Sequence[task_pb2.TaskHeader] = (),
    ) -> Task:
        """Returns the new or known wait. One that was cancelled with its flow continues."""
        known = self._find(parent, key)
        spec = command_pb2.TaskSpec(
            task_type=WAIT_TYPE,
            idempotency_key=key,
            payload=payload,
            headers=headers,
            delay_ms=max(duration_ms, 1),  # without a delay it would be pending
        )
        self._add_children(parent, [spec], parent.scope_of_wait(key))
        return known or self._store.existing(task_id_of(self._store.last_number))


def _signal_of_message(mailbox: str, index: int) -> bytes:
    return f"{mailbox}/{index}".encode()


def other_value(body: Message) -> Refused:
    text = f"the message {body.message_id} of task {body.task_id} has another value"
    return refused(refusal.ALREADY_EXISTS, "SIGNAL_ALREADY_SENT", text)


def sent_result(*, existing: bool) -> command_pb2.CommandResult:
    result = command_pb2.CommandResult()
    result.tasks.existing.append(existing)
    return result


def _too_late(reason: str, parent: Task, cause: str) -> Refused:
    message = f"task {parent.task_id} no longer accepts the signal: {cause}"
    details = {"task_id": parent.task_id, "state": state_name(parent.state)}
    return refused(refusal.FAILED_PRECONDITION, reason, message, details=details)
