"""The course of one task: its steps, waits and groups of children, in the order of time.

The checkpoint has the order in which the task saw their outcomes, but no times. Waits and children
that it does not name have ended after the last step, or have not ended yet.
"""

import re
from collections.abc import AsyncIterable, Iterable
from dataclasses import dataclass
from typing import Any

from gaia.task.v1 import task_pb2

from gaia_grpc.common.task_parts import MESSAGE_SUFFIX, WAIT_TYPE, parse_wait
from gaia_grpc.web.json_form import plain

MOST_ROWS = 200
MAX_NAME_CHARACTERS = 256
STEP_STATES = {
    "value": task_pb2.TASK_STATE_COMPLETED,
    "error": task_pb2.TASK_STATE_FAILED,
    "cancelled": task_pb2.TASK_STATE_CANCELLED,
}
FINISHED = tuple(STEP_STATES.values())
STATE_ORDER = (
    task_pb2.TASK_STATE_CLAIMED,
    task_pb2.TASK_STATE_PENDING,
    task_pb2.TASK_STATE_BLOCKED,
    task_pb2.TASK_STATE_SCHEDULED,
    task_pb2.TASK_STATE_FAILED,
    task_pb2.TASK_STATE_CANCELLED,
    task_pb2.TASK_STATE_COMPLETED,
)
"""A group has the first of these states that one of its children has."""
_CHILD_OF_MAP = re.compile(r"/([0-9]{1,5})/[^/]*+\Z")
_REPLY = re.compile(r"([^/]++)/[0-9]{1,20}/reply(?::after-[0-9]{1,20})?")


def part_of(child: task_pb2.Task) -> dict[str, Any]:
    """Returns the `kind` and `name` of a child as its flow has them, and its `index` in a map."""
    key = child.idempotency_key
    if child.task_type == WAIT_TYPE:
        kind, name = parse_wait(key)
        return {"kind": "message" if key.endswith(MESSAGE_SUFFIX) else kind, "name": name}
    if (place := _CHILD_OF_MAP.search(key)) is None:
        return {"kind": "children", "name": key}
    name = key[: place.start()]
    if reply := _REPLY.fullmatch(name):
        return {"kind": "reply", "name": reply[1]}
    return {"kind": "children", "name": name, "index": int(place[1])}


def listed(task: task_pb2.Task) -> dict[str, Any]:
    """Returns a task's JSON form, in which a child has its `part`."""
    return plain(task) | ({"part": part_of(task)} if task.parent_task_id else {})


@dataclass(slots=True)
class Group:
    """A wait, or the children of one map."""

    shown: task_pb2.Task
    """The first child in the state of the group."""
    begin_ms: int
    end_ms: int = 0
    count: int = 0
    failed: int = 0
    open: int = 0
    held: int = 0

    def add(self, child: task_pb2.Task) -> None:
        if STATE_ORDER.index(child.state) < STATE_ORDER.index(self.shown.state):
            self.shown = child
        self.end_ms = max(self.end_ms, child.update_time.ToMilliseconds())
        self.count += 1
        self.failed += child.state == task_pb2.TASK_STATE_FAILED
        self.open += child.state not in FINISHED
        self.held += bool(child.hold_reason)

    def row(self) -> dict[str, Any]:
        part = part_of(self.shown)
        return {
            **_row(part["kind"], part["name"], self.shown.state),
            "task_id": self.shown.task_id,
            "count": self.count,
            "failed": self.failed,
            "open": self.open,
            "held": self.held,
            "begin_ms": self.begin_ms,
            "end_ms": 0 if self.open else self.end_ms,
        }


async def group_children(children: AsyncIterable[task_pb2.Task]) -> dict[str, Group]:
    """Returns the groups by their names, in the order of their first children."""
    groups: dict[str, Group] = {}
    async for child in children:
        name = _CHILD_OF_MAP.sub("", child.idempotency_key)
        if name not in groups:
            groups[name] = Group(child, child.create_time.ToMilliseconds())
        groups[name].add(child)
    return groups


def course_of(entries: Iterable[dict[str, Any]], groups: dict[str, Group]) -> dict[str, Any]:
    """Returns the last `rows`, and the number of `earlier` ones. `entries` are the checkpoint's."""
    rows, left = [], dict(groups)
    # After `Retry(from_start=True)`, the children of a name have a suffix.
    newest = {re.sub(r":after-[0-9]{1,20}(?=//sleep\Z|\Z)", "", name): name for name in groups}
    for entry in entries:
        event = str(entry.get("event", "value"))
        name = str(entry.get("name", "")) if "event" in entry else entry["step"]
        if event in ("map", "cancelled") and newest.get(name) in left:
            rows.append(left.pop(newest[name]).row())
        elif event in STEP_STATES:
            rows.append(_row("step", name, STEP_STATES[event]))
    rows += [group.row() for group in sorted(left.values(), key=_place_of)]
    return {"rows": rows[-MOST_ROWS:], "earlier": max(len(rows) - MOST_ROWS, 0)}


def _place_of(group: Group) -> tuple[bool, int]:
    return (True, group.begin_ms) if group.open else (False, group.end_ms)


def _row(kind: str, name: str, state: task_pb2.TaskState.ValueType) -> dict[str, Any]:
    # A checkpoint is any JSON, so a name may have half of a character.
    name = name[:MAX_NAME_CHARACTERS].encode(errors="replace").decode()
    return {"kind": kind, "name": name, "state": task_pb2.TaskState.Name(state)}
