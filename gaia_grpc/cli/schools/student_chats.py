"""A student's chats, signals and other tasks as rows of plain text, for the page to print."""

import json
from collections import defaultdict
from collections.abc import Iterator
from typing import Any, Final

from gaia.classroom.v1.student_data_pb2 import StudentData
from gaia.task.v1 import task_pb2
from gaia.task.v1.task_pb2 import Task

from gaia_grpc.cli.output import time_text
from gaia_grpc.cli.schools.student_tasks import outputs_of
from gaia_grpc.cli.tasks.view import state_text
from gaia_grpc.common.task_parts import (
    MESSAGE_SUFFIX,
    WAIT_TYPE,
    parse_wait,
    read_entries,
    read_steps,
)
from gaia_grpc.files.lesson_tables import Cells

MAX_DEPTH: Final = 100

type Exchange = list[Task]
"""A message and its reply. Either may be missing."""


class TaskRows:
    """A chat is a flow that has messages or replies, or waits for a message in a later round."""

    def __init__(self, data: StudentData) -> None:
        self._tasks = {each.task_id: each for each in data.tasks}
        self._outputs = outputs_of(data)
        self._message_keys = {each.task_id: each.message_key for each in data.task_replies}
        self._chats: defaultdict[str, list[Exchange]] = defaultdict(list)
        unanswered: dict[tuple[str, str], Exchange] = {}
        for task in data.tasks:
            flow_id = task.parent_task_id
            if task.task_type == WAIT_TYPE and task.idempotency_key.endswith(MESSAGE_SUFFIX):
                unanswered[flow_id, task.idempotency_key] = exchange = [task]
                self._chats[flow_id].append(exchange)
            elif key := self._message_keys.get(task.task_id):
                if (flow_id, key) in unanswered:
                    unanswered.pop((flow_id, key)).append(task)
                else:
                    self._chats[flow_id].append([task])
            elif self._awaits_later_message(task):  # all earlier ones may have expired
                self._chats.setdefault(flow_id, [])

    def _awaits_later_message(self, task: Task) -> bool:
        is_wait = task.task_type == WAIT_TYPE and parse_wait(task.idempotency_key)[0] == "mailbox"
        flow = self._tasks.get(task.parent_task_id)
        return is_wait and flow is not None and flow.round > 0

    def chats(self) -> Iterator[list[Cells]]:
        """Yields the rows of each chat: a time, what the row is, and its text."""
        for flow_id, exchanges in self._chats.items():
            rows = [row for each in exchanges for row in self._exchange(each)]
            if (flow := self._tasks.get(flow_id)) is not None:
                rows = [*_remembered(flow), *rows, *self._ending(flow, exchanges)]
            yield rows

    def _ending(self, flow: Task, exchanges: list[Exchange]) -> Iterator[Cells]:
        texts = self._outcome(flow, "The chat")
        if all(task.task_type == WAIT_TYPE for each in exchanges for task in each):
            texts.insert(0, ("Steps", _steps(flow.checkpoint) or ""))  # only they may have answers
        shown = ("", readable(flow.payload))
        return ((time_text(flow.update_time), *each) for each in texts if each[1] not in shown)

    def _exchange(self, exchange: Exchange) -> Iterator[Cells]:
        for task in exchange:
            time = time_text(task.create_time)
            if task.task_type == WAIT_TYPE:
                mailbox = parse_wait(task.idempotency_key)[1]
                yield time, f"Message to {mailbox}", readable(task.result)
                continue
            if len(exchange) == 1:  # its message has expired, so only this may have the text
                yield time, "Input of a reply", readable(task.payload)
            yield from ((time, label, text or None) for label, text in self._outcome(task, "Reply"))

    def _outcome(self, task: Task, label: str) -> list[tuple[str, str]]:
        output = self._outputs.get(task.task_id, b"").decode(errors="replace")
        texts = list(dict.fromkeys(filter(None, (output, readable(task.result)))))
        if task.state in (task_pb2.TASK_STATE_FAILED, task_pb2.TASK_STATE_CANCELLED):
            label = f"{label} ({state_text(task)})"
            texts += filter(None, [task.last_error])
        elif task.state != task_pb2.TASK_STATE_COMPLETED:
            label = f"{label} (not finished)"
        return [(label, each) for each in texts] or [(label, "")]

    def signals(self) -> Iterator[Cells]:
        """Yields a time, the signal's name, whether it is awaited, what it is about, its value."""
        for task in self._tasks.values():
            kind, name = parse_wait(task.idempotency_key)
            value = readable(task.result) if kind == "signal" else None
            is_open = task.state == task_pb2.TASK_STATE_SCHEDULED
            if task.task_type == WAIT_TYPE and (kind == "signal" or task.checkpoint):
                waits = "yes" if is_open else "no"
                yield time_text(task.create_time), name, waits, readable(task.checkpoint), value

    def others(self) -> Iterator[Cells]:
        """Yields a time, the type, the input, the steps, the output, the result and the error."""
        in_chats = set(self._chats)
        for task_id, task in self._tasks.items():  # a parent precedes its children
            if task.parent_task_id in in_chats:
                in_chats.add(task_id)
            is_shown = task_id in self._chats or task_id in self._message_keys
            if is_shown or task.task_type == WAIT_TYPE:
                continue
            yield (
                time_text(task.create_time), task.task_type, readable(task.payload),
                None if task_id in in_chats else _steps(task.checkpoint),
                self._outputs.get(task_id, b"").decode(errors="replace") or None,
                readable(task.result), task.last_error or None,
            )  # fmt: skip


def readable(content: bytes) -> str | None:
    """Returns JSON without its quotes and escapes, and other content as it is."""
    return _words(_parsed(content)) or None


def _remembered(flow: Task) -> Iterator[Cells]:
    """The state has no time of its own."""
    state = _parsed(flow.payload)
    texts = map(_words, state if isinstance(state, list) else [state])
    return ((None, "Remembered", each) for each in texts if each)


def _steps(checkpoint: bytes) -> str | None:
    if not read_entries(checkpoint):
        return readable(checkpoint)
    return _words({each["step"]: each["value"] for each in read_steps(checkpoint)}) or None


def _parsed(content: bytes) -> Any:
    """Numbers keep their spelling, since `1.50` may be a student's text."""
    text = content.decode(errors="replace")
    try:
        return json.loads(text, parse_int=str, parse_float=str, parse_constant=str)
    except ValueError, RecursionError:
        return text


def _words(value: Any, depth: int = 0) -> str:
    if not isinstance(value, dict | list):
        return "" if value is None else json.dumps(value) if isinstance(value, bool) else str(value)
    if depth == MAX_DEPTH:
        return "(nested too deeply to print)"
    if isinstance(value, dict):
        parts = [f"{key}: {_words(each, depth + 1) or '-'}" for key, each in value.items()]
    else:
        parts = [_words(each, depth + 1) or "-" for each in value]
    return f"({'; '.join(parts)})" if depth and parts else "; ".join(parts)
