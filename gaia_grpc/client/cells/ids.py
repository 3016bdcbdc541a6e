"""Ids that name their cell: `t-000000000007@north`.

Each cell counts its tasks, sessions and alerts from 1. So after a move a bare id would mean another
record, maybe of another school. The name is added to answers and taken out of requests: no peer
sees it.

An id without a cell refers to the school's current cell. A client without a school accepts only the
part before the `@`.
"""

import copy
from collections.abc import Callable
from functools import cache
from typing import Any

from google.protobuf.message import Message

from gaia_grpc.errors import WrongCellError

MARK = "@"
FIELDS = frozenset(
    {
        "task_id", "ahead_task_id", "depends_on", "session_id", "claimed_by", "alert_id",
        "intervention_id", "page_token", "next_page_token", "answer_id", "answer_ids",
        "removed_answer_ids", "set_id", "removed_set_ids", "last_task_id", "parent_task_id",
        "after_task_id", "held_task_id", "reply_task_id", "message_task_id", "child_ids",
        "last_used_child",
    }
)  # fmt: skip
"""Fields of the contracts whose values mean something in one cell only."""


def add_cell(answer: Message, cell_id: str) -> None:
    """Adds the cell to all ids in an answer. A cluster without a name is on no platform."""
    if cell_id:
        _change(answer, lambda value: f"{value}{MARK}{cell_id}")


def take_cell[Request: Message](request: Request) -> tuple[Request, str]:
    """Returns the request with bare ids, and the cell that they named; empty if none did.

    Raises `WrongCellError` if they name several.
    """
    if not _fields_with_ids(request.DESCRIPTOR):
        return request, ""
    named: set[str] = set()

    def take(value: str) -> str:
        bare_id, _, cell_id = value.partition(MARK)
        if not (bare_id and cell_id):
            return value
        named.add(cell_id)
        return bare_id

    bare = copy.deepcopy(request)
    _change(bare, take)
    if len(named) > 1:
        raise WrongCellError(
            f"one call can't have ids of the cells {' and '.join(sorted(named))}: "
            "make one call for each cell"
        )
    return (bare, named.pop()) if named else (request, "")


def names_record(request: Message) -> bool:
    """Returns whether an id with a cell is in a request. The token of a page is no record."""
    if getattr(request, "page_token", ""):
        request = copy.deepcopy(request)
        request.ClearField("page_token")
    return bool(take_cell(request)[1])


def _change(message: Message, change: Callable[[str], str]) -> None:
    for name in _fields_with_ids(message.DESCRIPTOR):
        value = getattr(message, name)
        if isinstance(value, str):
            if value:
                setattr(message, name, change(value))
        elif isinstance(value, Message):
            if message.HasField(name):
                _change(value, change)
        elif name in FIELDS:
            value[:] = [change(each) for each in value]
        else:
            for each in value:
                _change(each, change)


@cache
def _fields_with_ids(descriptor: Any) -> tuple[str, ...]:
    """Returns the fields that are ids or hold some. So nobody walks through metrics."""
    return tuple(
        field.name
        for field in descriptor.fields
        if field.name in FIELDS or (field.message_type and _fields_with_ids(field.message_type))
    )
