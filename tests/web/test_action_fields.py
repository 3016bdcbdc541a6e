"""Each field of a socket's action reaches the log, with a value that is not its default."""

from contextlib import suppress

import pytest
from gaia.command.v1.command_pb2 import Command

from gaia_grpc.client import Client
from gaia_grpc.errors import DomainError
from gaia_grpc.web.access import OPERATOR, Visitor
from gaia_grpc.web.actions import OPERATOR_ACTIONS, TEACHER_ACTIONS
from gaia_grpc.web.messages import Request
from tests.support.served_peer import serve_peer

ONCE = {"request_id": "once"}
ROOM = {"classroom_id": "5b"}
SET = {**ROOM, "set_id": "s-000000000007"}
ALERT = {"alert_id": "alert-7", "teacher_id": "kim", **ONCE}
UNTIL = {"answers_until_ms": 1_234}
FIRST, SECOND, THIRD = (f"q-00000000000{number}" for number in (1, 2, 3))
ANSWERS = {**ROOM, "answer_ids": ["w-000000000001", "w-000000000002"], **ONCE}

CASES = [
    ("acknowledge", ALERT, {}),
    ("snooze", {**ALERT, **UNTIL, "seconds": 7}, {"seconds": ("duration_ms", 7_000)}),
    ("resolve", {**ALERT, **UNTIL, "note": "fine"}, {}),
    (
        "intervene",
        {**ALERT, **UNTIL, "kind": "help", "student_id": "ana", "note": "a", "app_name": "math"},
        {},
    ),
    (
        "put_seats",
        {**ROOM, "student_ids": ["", "ana"], "turned": True, **ONCE},
        {"student_ids": ("student_id", "ana")},
    ),
    ("end_lesson", {**ROOM, **ONCE}, {}),
    (
        "put_question",
        {
            **ROOM, "question_id": "float", "text": "Why?", "references": ["a", "b"],
            "rubric": ["c"], "hint": "d", "app_name": "math", "teacher_marks_all": True, **ONCE,
        },
        {},
    ),
    (
        "put_question",
        {**ROOM, "question_id": "a", "text": "Why?", "references": ["a"], "spelling_counts": True},
        {},
    ),
    ("delete_question", {**ROOM, "question_id": "float", **ONCE}, {}),
    (
        "mark_answers",
        {**ANSWERS, "verdict": "wrong", "hint": "no", "teacher_id": "kim"},
        {"verdict": ("verdict", "VERDICT_WRONG")},
    ),
    ("mark_answers", {**ANSWERS, "verdict": "undo"}, {"verdict": ("undo", True)}),
    (
        "put_set",
        {
            **SET, "title": "Ice", "state": "SET_STATE_OPEN", "decimal_comma": True, "version": 3,
            "questions": [{"kind": "QUESTION_KIND_FREE", "text": "Why?"}], **ONCE,
        },
        {"questions": ("text", "Why?")},
    ),
    (
        "lead_set",
        {
            **SET, "paused": False, "paced_question_id": FIRST, "reveal_question_id": SECOND,
            "unreveal_question_id": THIRD, **ONCE,
        },
        {},
    ),
    (
        "assign_set",
        {
            **SET, "due_ms": 5_678, "shows_right_answers": False, "reopen_student_id": "ana",
            "close_student_id": "ben", **ONCE,
        },
        {},
    ),
    ("delete_set", {**SET, **ONCE}, {}),
    ("remove_answers", {**SET, "student_id": "ana", **ONCE}, {}),
    ("open_join", {**ROOM, "week": True}, {"week": ("stay", "STAY_WEEK")}),
    ("close_join", {**ROOM, **ONCE}, {}),
    (
        "confirm_names",
        {**ROOM, "members": [{"studentId": "ana"}], **ONCE},
        {"members": ("student_id", "ana")},
    ),
    ("free_names", {**ROOM, "student_ids": ["ana"], **ONCE}, {}),
    ("free_names", {**ROOM, "everybody": True}, {}),
    ("put_own_class", {"name": "5b", "teacher_id": "kim", "add_names": ["Ana"], **ONCE}, {}),
    (
        "put_own_class",
        {**ROOM, "name": "6b", "add_names": ["Ana"], "remove_student_ids": ["ben"], **ONCE},
        {},
    ),
    ("delete_own_class", {**ROOM, **ONCE}, {}),
    ("requeue", {"task_id": "t-000000000007", **ONCE}, {}),
    ("cancel", {"task_id": "t-000000000007", "reason": "late", **ONCE}, {}),
    ("pause", {"task_type": "essay", "reason": "late", **ONCE}, {}),
    ("resume", {"task_type": "essay", **ONCE}, {}),
]  # fmt: skip
"""An action, its fields, and those that the command has under another name or value."""
WITHOUT_A_CASE = {"copy_set", "set_state", "list_apps", "transfer"}
"""The first two read a set before they write, and the others propose no command."""
ACTIONS = {**TEACHER_ACTIONS, **OPERATOR_ACTIONS}


def values_in(message):
    """Yields the name and value of each field that is set, at any depth."""
    for field, found in message.ListFields():
        for value in found if field.is_repeated else [found]:
            if field.message_type:
                yield from values_in(value)
            elif field.enum_type:
                yield field.name, field.enum_type.values_by_number[value].name
            else:
                yield field.name, value


def expected_of(fields, renamed):
    for field in fields.items():
        name, value = renamed.get(field[0], field)
        yield from ((name, each) for each in (value if isinstance(value, list) else [value]))


def test_each_action_has_a_case():
    assert ACTIONS.keys() - {name for name, *_ in CASES} == WITHOUT_A_CASE


@pytest.mark.parametrize(("name", "fields", "renamed"), CASES, ids=[each[0] for each in CASES])
async def test_each_field_reaches_the_command(name, fields, renamed, monkeypatch):
    proposed = []
    async with serve_peer() as peer, Client.connect(peer.address) as client:
        propose = peer.node.propose

        def record(command, *arguments, **options):
            proposed.extend(values_in(Command.FromString(command)))
            return propose(command, *arguments, **options)

        monkeypatch.setattr(peer.node, "propose", record)
        with suppress(DomainError):  # the state has no such records
            await ACTIONS[name](client, Visitor(OPERATOR), Request(fields))
    assert [each for each in expected_of(fields, renamed) if each not in proposed] == [], proposed
