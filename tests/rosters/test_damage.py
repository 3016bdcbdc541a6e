"""Whatever a failed export does to one file, the import refuses it or does no harm."""

import random

import pytest
from gaia.classroom.v1.classroom_pb2 import Classroom

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.rosters.plan import Policy, Target, make_plan
from gaia_grpc.rosters.reader import read_export
from tests.rosters.test_reader import TODAY_MS
from tests.support.quick_run import few

SETTINGS = {"classroom.max_classrooms": "99", "classroom.max_members": "9999"}


def random_export(chance):
    """Returns the files, with their columns in the order of OneRoster."""
    people = [(f"t{at}", "teacher") for at in range(6)]
    people += [(f"{1000 + at}", "student") for at in range(40)]
    rooms = [f"c{at}" for at in range(6)]
    statuses = ["active"] * 5 + ["tobedeleted"]
    tables = {
        "academicSessions": ["sourcedId,startDate,endDate,schoolYear"],
        "classes": ["sourcedId,status,title,termSourcedIds,periods"],
        "users": ["sourcedId,status,enabledUser,role,password"],
        "enrollments": ["status,classSourcedId,userSourcedId,role,beginDate,endDate,primary"],
    }
    tables["academicSessions"] += ["past,2024-09-01,2025-07-01,", "now,2025-09-01,2026-07-01,"]
    for room, term in zip(rooms, ["now", "past", "now"] * 2, strict=True):
        tables["classes"].append(f"{room},{chance.choice(statuses)},A,{term},")
    for key, role in people:
        enabled = chance.choice(["true", "true", "false"])
        tables["users"].append(f"{key},{chance.choice(statuses)},{enabled},{role},")
        for room in chance.sample(rooms, 3):
            end = chance.choice(["", "", "2026-07-01", "2026-01-31"])
            tables["enrollments"].append(f"{chance.choice(statuses)},{room},{key},{role},,{end},")
    if chance.random() < 0.5:
        tables["manifest"] = ["propertyName,value", *(f"file.{each},bulk" for each in tables)]
    else:
        tables["orgs"] = ["sourcedId", "oak"]
    return {
        name: "\n".join([head, *chance.sample(rows, len(rows)), ""])
        for name, (head, *rows) in tables.items()
    }


def seats(rooms):
    return {(at.classroom_id, each) for at in rooms for each in (*at.teacher_ids, *at.student_ids)}


@pytest.mark.parametrize("seed", few(range(40), 2))
def test_a_damaged_file_gives_no_access_and_takes_little(tmp_path, seed):
    chance = random.Random(seed)
    files = random_export(chance)
    for name, text in files.items():
        (tmp_path / f"{name}.csv").write_text(text)
    export = read_export(tmp_path, TODAY_MS)
    assert export.defects == []
    # The classes that have ended ran once, so the cluster has them.
    rooms = {
        key: Classroom(
            classroom_id=key,
            name=at.name,
            teacher_ids=sorted(at.teacher_ids),
            student_ids=sorted(at.student_ids),
        )
        for key, at in export.rosters.items()
    }
    right = seats(rooms.values())
    [kept] = make_plan(export, Target(rooms, SETTINGS), Policy()).exports
    target = Target(rooms, SETTINGS, kept=kept)
    for name, text in files.items():
        file = tmp_path / f"{name}.csv"
        ends = [at + 1 for at, each in enumerate(text) if each == "\n"]
        cuts = [0, *chance.choices(ends, k=5), *chance.choices(range(len(text)), k=5), None]
        for cut in cuts:
            file.unlink() if cut is None else file.write_text(text[:cut])
            try:
                plan = make_plan(read_export(tmp_path, TODAY_MS), target, Policy())
            except InvalidArgumentError:
                continue
            if not plan.problems:
                after = {each.after.classroom_id: each.after for each in plan.changes}
                found = seats((rooms | after).values())
                assert not any(each.delete for each in after.values()), (name, cut)
                assert found <= right, (name, cut)
                assert len(right - found) <= max(10, len(right) / 10), (name, cut)
        file.write_text(text)
