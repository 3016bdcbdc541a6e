"""Prints one task with all its fields, and has the words for states and pauses."""

import json
import sys
import textwrap
from collections.abc import Sequence

from gaia.common.v1.common_pb2 import Usage
from gaia.task.v1 import task_pb2

from gaia_grpc.cli.output import (
    ERROR_WIDTH,
    LOG_TIME,
    bytes_text,
    enum_word,
    error_line,
    money_text,
    print_json,
    print_note,
    print_table,
    printable,
    time_text,
)
from gaia_grpc.common.task_parts import WAIT_TYPE, describe_wait, read_entries, read_steps
from gaia_grpc.errors import ConfigError

STATES = "pending, scheduled, blocked, claimed, completed, failed or cancelled"


def show_task(
    task: task_pb2.Task, json_output: bool, children: Sequence[task_pb2.Task] = ()
) -> None:
    """Prints a task, the open waits among `children`, and its history if the answer has one."""
    if json_output:
        print_json(task)
        return
    print_table(
        ("FIELD", "VALUE"),
        (
            ("task_id", task.task_id),
            ("type", task.task_type),
            ("state", state_text(task)),
            *([("held", task.hold_reason)] if task.hold_reason else []),
            *_wait_rows([task, *children]),
            ("priority", task.priority),
            ("affinity", task.affinity),
            ("retries", retries_text(task, " of ")),
            ("claimed by", task.claimed_by or "-"),
            ("claim token", task.claim_token or "-"),
            *_optional_rows(task),
            *([("payload", bytes_text(task.payload))] if task.payload else []),
            *([("payload", "(deleted by a full queue)")] if task.payload_evicted else []),
            ("result", bytes_text(task.result) or "-"),
            *_error_rows(task),
        ),
        "",
    )
    if task.traceback:
        print("", *map(printable, task.traceback.splitlines()), sep="\n")
    if task.history:
        print()
        print_table(
            (f"TIME ({LOG_TIME}, UTC)", "EVENT", "SESSION", "TOKEN", "ERROR"),
            (
                (
                    time_text(event.time),
                    enum_word(task_pb2.TaskEventKind.Name, event.kind, "TASK_EVENT_KIND"),
                    event.session_id or "-",
                    event.claim_token or "-",
                    _error_text(event.error_type, error_line(event.error)),
                )
                for event in task.history
            ),
            "",
        )


def print_steps(task: task_pb2.Task) -> None:
    """Prints the whole value or error of each stored step as a line of JSON."""
    entries = [at for at in read_entries(task.checkpoint) if "event" not in at or "error" in at]
    for entry in entries:
        outcome = "error" if "error" in entry else "value"
        step = {"step": entry.get("name", entry["step"]), outcome: entry[outcome]}
        text = json.dumps(step, ensure_ascii=False)
        # An escape keeps the value, and can't control the terminal.
        print("".join(each if each.isprintable() else json.dumps(each)[1:-1] for each in text))
    if task.payload_evicted:
        print_note("a full queue has deleted the steps of this task")
    elif not entries:
        print_note("the task has no stored steps, or your role may not read them")


def parse_state(word: str) -> task_pb2.TaskState.ValueType:
    """Returns the value of `--state`; without a word, that for any."""
    try:
        return task_pb2.TaskState.Value(f"TASK_STATE_{(word or 'unspecified').upper()}")
    except ValueError as error:
        raise ConfigError(f"--state: {word!r} is not {STATES}") from error


def state_text(task: task_pb2.Task) -> str:
    word = enum_word(task_pb2.TaskState.Name, task.state, "TASK_STATE")
    if task.hold_reason:
        word = f"{word} (held)"
    return f"{word} (paused)" if task.HasField("pause") else word


def print_holds(tasks: Sequence[task_pb2.Task]) -> None:
    """Prints each reason once, with the first task that has it."""
    by_reason: dict[str, list[str]] = {}
    for task in tasks:
        if task.hold_reason:
            by_reason.setdefault(task.hold_reason, []).append(task.task_id)
    for reason, (first, *others) in by_reason.items():
        which = f"{first} and {len(others):,} more are" if others else f"{first} is"
        print(f"\n{which} held: {printable(reason)}")


def pause_text(pause: task_pb2.TaskTypePause) -> str:
    end = f" until {time_text(pause.end_time)}" if pause.HasField("end_time") else ""
    school = f" for {pause.school_id}" if pause.school_id else ""
    return f"paused{school} since {time_text(pause.start_time)}{end} UTC: {pause.reason}"


def retries_text(task: task_pb2.Task, between: str) -> str:
    """Returns the retries made and allowed.

    `retry_count` counts failed attempts, so it is one too high after the last one.
    """
    return f"{min(task.retry_count, task.max_retries)}{between}{task.max_retries}"


def usage_text(usage: Usage) -> str:
    tokens = f"{usage.input_tokens} tokens in, {usage.output_tokens} out"
    return f"{tokens}, cost {money_text(usage.cost_micros)}"


def _wait_rows(tasks: Sequence[task_pb2.Task]) -> list[tuple[str, object]]:
    return [
        (
            f"wait ({LOG_TIME}, UTC)",
            f"{describe_wait(each.idempotency_key)} until {time_text(each.available_time)}",
        )
        for each in tasks
        if each.task_type == WAIT_TYPE and each.state == task_pb2.TASK_STATE_SCHEDULED
    ]


def _optional_rows(task: task_pb2.Task) -> list[tuple[str, object]]:
    """Returns rows for fields that only few tasks have."""
    rows: list[tuple[str, object]] = [("school", task.school_id), ("parent", task.parent_task_id)]
    if task.HasField("pause"):
        rows.append(("pause", pause_text(task.pause)))
    if task.HasField("deadline_time"):
        rows.append((f"deadline ({LOG_TIME}, UTC)", time_text(task.deadline_time)))
    if task.depends_on:
        open_ones = f" ({task.pending_dependencies} of {len(task.depends_on)} not completed)"
        rows.append(("depends on", " ".join(task.depends_on) + open_ones))
    if task.child_count:
        counts = f"{task.child_count:,} ({task.open_child_count:,} unfinished)"
        rows.append(("children", f"{counts}: gaia tasks list --parent {task.task_id}"))
    if task.round:
        rows.append(("round", f"{task.round:,}"))
    if task.unread_messages:
        rows.append(("unread messages", f"{task.unread_messages:,}"))
    if task.student_id:
        rows.append(("student", task.student_id))
    rows += [("idempotency key", task.idempotency_key), ("fair key", task.fair_key)]
    rows += [("header", f"{each.key}: {each.value}") for each in task.headers]
    if task.account:
        rows.append(("account", task.account + (" (over budget)" if task.over_budget else "")))
    if task.HasField("usage"):
        rows.append(("usage", usage_text(task.usage)))
    if task.progress:
        rows.append(("progress", f"{task.progress:.0%}"))
    for step in (steps := read_steps(task.checkpoint)):
        value = printable(json.dumps(step["value"], ensure_ascii=False))
        rows.append(("finished step", f"{step['step']}: {bytes_text(value.encode())}"))
    rows.append(("checkpoint", "" if steps else bytes_text(task.checkpoint)))
    return [(name, value) for name, value in rows if value]


def _error_rows(task: task_pb2.Task) -> list[tuple[str, object]]:
    """Returns a row for each line of the last error, with long lines wrapped."""
    lines = _error_text(_last_error_type(task), task.last_error).splitlines()
    if not sys.stdout.isatty():  # otherwise the table wraps them to the screen
        # Ids and URLs stay whole, for `grep`.
        wrapper = textwrap.TextWrapper(ERROR_WIDTH, break_long_words=False, break_on_hyphens=False)
        lines = [part for line in lines for part in wrapper.wrap(line) or [""]]
    first, *others = lines
    return [("last error", first), *(("", each) for each in others)]


def _last_error_type(task: task_pb2.Task) -> str:
    """A cancellation or a deadline replaces the last error, but leaves the type of the old one."""
    if task.state == task_pb2.TASK_STATE_CANCELLED:
        return ""
    for event in reversed(task.history):
        if event.error == task.last_error and event.kind != task_pb2.TASK_EVENT_KIND_DEAD_LETTERED:
            return event.error_type if event.error else task.last_error_type
    return task.last_error_type


def _error_text(error_type: str, error: str) -> str:
    """Returns the error after its type, unless it begins with the type already."""
    if not error_type or error.startswith(error_type):
        return error or "-"
    return f"{error_type}: {error}" if error else error_type
