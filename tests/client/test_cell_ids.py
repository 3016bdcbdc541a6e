"""Ids that name their cell, and what a client without a school does not pay."""

import subprocess
import sys
from importlib import import_module

import pytest

from gaia_grpc.client.cells.ids import FIELDS

CHOSEN_BY_USERS = {
    "classroom_id", "request_id", "school_id", "source_id", "student_id", "teacher_id",
    "timeline_id", "event_id", "question_id", "sender_id", "member_id", "reporter_id",
    "paced_question_id", "reveal_question_id", "unreveal_question_id", "close_student_id",
    "reopen_student_id", "message_id", "account_id", "person_id",
}  # fmt: skip


def test_each_id_that_a_cell_gives_out_names_the_cell() -> None:
    of_schools = ("task", "session", "alert", "lock", "metrics", "classroom", "answer")
    names = {
        field.name
        for area in of_schools
        for message in import_module(
            f"gaia.{area}.v1.{area}_pb2"
        ).DESCRIPTOR.message_types_by_name.values()
        for field in message.fields
    }
    assert FIELDS <= names
    assert {name for name in names if name.endswith("_id")} - FIELDS - CHOSEN_BY_USERS == {
        "cluster_id",
        "cancel_id",  # a number, which like a token is valid only in its cell
        "origin_task_id",  # a handler may enqueue in any cell
    }
    assert {"child_ids", "last_used_child"} <= FIELDS


@pytest.mark.slow
def test_a_client_without_a_school_loads_nothing_for_one() -> None:
    script = (
        "import sys; from gaia_grpc.client import Client; Client.connect('127.0.0.1:1');"
        "print(*[name for name in sys.modules if 'school' in name or '.cells.' in name])"
    )
    loaded = subprocess.check_output([sys.executable, "-c", script], text=True)
    assert loaded.split() == ["gaia_grpc.client.cells.api"]
