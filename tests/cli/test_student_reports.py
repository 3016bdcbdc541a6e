"""What `export-student` and `forget-student` report, for each answer that a cluster may give."""

import json
import re

import grpc
import pytest

from gaia_grpc.cli.main import main
from tests.client.recording_peer import RecordingPeer, response_type

FORGET = "forget-student ana --yes"
EXPORT = "export-student ana"
OAK = {"school_id": "oak", "open": True}
IN_5B = {"memberships": [{"classroom_id": "5b"}]}


def answer(peer, **responses):
    for name, fields in responses.items():
        is_refusal = isinstance(fields, grpc.StatusCode)
        peer.responses[name] = [fields if is_refusal else response_type(name)(**fields)]


def exported(**fields):
    return {"data": {"student_id": "ana", **fields}}


@pytest.fixture
def run(capsys):
    """Runs a command against a leader with these responses; returns code, output and notes."""
    with RecordingPeer() as peer:
        member = {"node_id": "n1", "client_address": peer.address, "voter": True}
        status = {"node_id": "n1", "leader_id": "n1", "writable": True, "peers": [member]}

        def run(line, **responses):
            answer(peer, GetStatus=status, **responses)
            code = main(["classrooms", *line.split(), "--cluster", peer.address])
            out, err = capsys.readouterr()
            return code, out, " ".join(err.split())

        yield run


def test_a_deletion_fails_while_a_disk_still_has_the_data(run):
    code, out, err = run(FORGET, TakeSnapshot=grpc.StatusCode.RESOURCE_EXHAUSTED)
    assert (code, "cleans its disk" in out) == (1, False)
    assert "some disks still hold the data: n1" in err


def test_a_deletion_without_snapshots_does_not_claim_that_the_disks_are_clean(run):
    code, out, _ = run(f"{FORGET} --no-compact")
    assert (code, "deleted ana" in out, "cleans its disk" in out) == (0, True, False)


@pytest.mark.parametrize(
    ("option", "is_shared", "warns"),
    [("--school oak", True, True), ("--school oak", False, False), ("--same-people", True, False)],
)
def test_a_school_is_told_that_another_one_has_the_id(run, option, is_shared, warns):
    deleted = run(f"{FORGET} {option}", DeleteStudentData={"id_is_shared": is_shared})[2]
    notes = run(f"{EXPORT} {option}", ExportStudentData=exported(id_is_shared=is_shared))[2]
    assert ["another school has a student ana" in each for each in (deleted, notes)] == [warns] * 2


@pytest.mark.parametrize("records", [IN_5B, {}])
def test_an_id_without_its_prefix_is_called_shared_only_if_it_has_records(run, records):
    notes = run(
        f"{EXPORT} --school oak",
        ListSchools={"schools": [OAK | {"prefixed_ids": True}]},
        ExportStudentData=exported(id_is_shared=True, **records),
    )[2]
    assert ("is oak:ana" in notes, "a student ana" in notes) == (True, bool(records))


@pytest.mark.parametrize(
    ("uncertain", "expected"),
    [
        ({"unnamed_task_types": ["mail"]}, ["Their types: mail"]),
        ({"unnamed_task_types": ["mail", "gaia wait"]}, ["Their types: mail", "has no policy"]),
        ({"without_school": 2}, ["without a school"]),
    ],
)
def test_each_kind_of_task_that_may_remain_gets_its_own_advice(run, uncertain, expected):
    code, _, notes = run(FORGET, DeleteStudentData={"uncertain_tasks": uncertain})
    found = re.findall("Their types: mail|Their types|has no policy|without a school", notes)
    assert (code, found) == (3, expected)


TASKS = [
    {"task_id": "t1", "task_type": "essay", "payload": b"\xffIce", "last_error": "too short"},
    {"task_id": "t2", "task_type": "gaia wait", "payload": b"internal", "result": b"Why?"},
]
OUTPUTS = [{"task_id": "t1", "data": b"Well "}, {"task_id": "t1", "data": b"done"}]


def test_the_json_has_each_content_once_and_no_empty_one(run):
    out = run(EXPORT, ExportStudentData=exported(tasks=TASKS[:1], task_outputs=OUTPUTS))[1]
    assert "taskOutputs" not in json.loads(out)
    assert json.loads(out)["tasks"] == [
        {
            "taskId": "t1",
            "taskType": "essay",
            "lastError": "too short",
            "payloadBase64": "/0ljZQ==",
            "output": "Well done",
        }
    ]


def test_the_page_shows_accounts_tasks_and_schedules_if_the_student_has_some(run):
    data = exported(
        accounts=[{"app_name": "math", "account_id": "a-17"}],
        tasks=[TASKS[0], {**TASKS[1], "idempotency_key": "tutor/1//message"}],
        task_outputs=OUTPUTS,
        schedules=[{"name": "weekly", "task": {"task_type": "mail", "payload": b"Read"}}],
    )
    page = run(f"{EXPORT} --html", ExportStudentData=data)[1]
    rows = [re.findall("<td>(.*?)</td>", row) for row in re.findall("<tr><td>.*", page)]
    assert [row[-6:] for row in rows] == [
        ["math", "a-17"],
        ["-", "Message to tutor", "Why?"],
        ["essay", "\ufffdIce", "-", "Well done", "-", "too short"],
        ["weekly", "mail", "Read"],
    ]
    empty = run(f"{EXPORT} --html", ExportStudentData=exported())[1]
    assert not re.search("Accounts in other systems|Repeated tasks|may be incomplete", empty)


@pytest.fixture
def north():
    """The cell that oak has left. It has oak's classroom 5b, and elm's 6a."""
    with RecordingPeer() as peer:
        rooms = [
            {"classroom_id": "5b", "school_id": "oak"},
            {"classroom_id": "6a", "school_id": "elm"},
        ]
        answer(
            peer,
            ListSchools={"schools": [{"school_id": "oak"}, {"school_id": "elm", "open": True}]},
            ListClassrooms={"classrooms": rooms},
            ExportStudentData=exported(**IN_5B),
        )
        yield peer


def forget_after_a_move(run, north, school=OAK, **known):
    """Returns the exit code and the notes. `known` is what the peers know of north."""
    cell = {"cell_id": "north", "cluster_id": "c1", "former_school_ids": ["oak"]} | known
    cells = {"cells": [cell | {"client_addresses": [north.address]}]}
    code, _, notes = run(FORGET, ListCells=cells, ListSchools={"schools": [school]})
    return code, notes


@pytest.mark.parametrize(
    ("records", "code"),
    [
        ({}, 0),
        (IN_5B, 1),
        ({"memberships": [{"classroom_id": "6a"}]}, 0),
        ({"memberships": [{"classroom_id": "deleted"}]}, 1),
        ({"tasks": [{"task_id": "t1"}]}, 1),
        ({"schedules": [{"task": {"task_type": "mail"}}]}, 1),
        ({"tasks": [{"school_id": "elm", "create_time": {"seconds": 1}}]}, 0),
    ],
)
def test_records_in_a_former_cell_count_unless_they_are_another_schools(run, north, records, code):
    answer(north, ExportStudentData=exported(**records))
    found, notes = forget_after_a_move(run, north)
    assert (found, f"with --cluster {north.address} and" in notes) == (code, bool(code))


def test_a_cell_that_has_never_answered_is_asked_whether_the_school_was_there(run, north):
    unknown = {"cluster_id": "", "former_school_ids": []}
    assert "north has records of ana" in forget_after_a_move(run, north, **unknown)[1]
    answer(north, ListSchools={}, ExportStudentData=exported(tasks=[{"task_id": "t1"}]))
    assert forget_after_a_move(run, north, **unknown) == (0, "")


def test_a_cell_whose_schools_have_all_moved_on_asks_no_other(run, north):
    moved_on = {"school_id": "oak", "moved_to_cell_id": "west"}
    assert forget_after_a_move(run, north, school=moved_on, cluster_id="") == (0, "")
    assert north.calls == []
