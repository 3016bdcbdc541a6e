"""`gaia classrooms import`: puts the classes of a school's information system into the cluster."""

from __future__ import annotations

import time
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, JsonOption, run_async
from gaia_grpc.cli.output import print_note, print_plain_json, print_table
from gaia_grpc.errors import ConfigError

if TYPE_CHECKING:
    from gaia.classroom.v1 import classroom_pb2

    from gaia_grpc.classroom.rosters import Roster


@dataclass(frozen=True, slots=True)
class _Change:
    """The change that the import makes to one classroom."""

    roster: Roster
    is_new: bool
    teachers: tuple[list[str], list[str]]
    """Added and removed ids, sorted."""
    students: tuple[list[str], list[str]]


def import_rosters(
    path: Annotated[
        Path, typer.Argument(metavar="PATH", help="Folder or zip archive with the exported files.")
    ],
    ids: Annotated[
        str,
        typer.Option(
            "--ids", metavar="COLUMN", help="Column of the people's files with the ids of apps."
        ),
    ] = "",
    yes: Annotated[
        bool, typer.Option("--yes", help="Make the changes, not only show them.")
    ] = False,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Import all classes from OneRoster 1.1 or 1.2, or School Data Sync, as CSV files.

    Without --yes it shows what would change. You can repeat it at any time: each class gets the
    members that the files name. Classrooms that are not in the files stay as they are.
    """
    from gaia_grpc.classroom.rosters import RosterReader

    try:
        reader = RosterReader(path, time.time_ns() // 1_000_000, ids)
        rosters = reader.read()
    except OSError as error:
        raise ConfigError(f"{path}: {error.strerror or 'cannot be read'}") from error
    for note in reader.notes:
        print_note(f"note: {note}")
    changes, others = run_async(_import(cluster, rosters, apply=yes))
    if json_output:
        print_plain_json(
            {
                "changes": [_to_json(change) for change in changes],
                "unchanged": len(rosters) - len(changes),
                "notInFiles": others,
                "applied": yes,
                "notes": reader.notes,
            }
        )
        return
    if changes:
        print_table(("CLASSROOM", "NAME", "TEACHERS", "STUDENTS"), map(_cells, changes), "")
    new = sum(change.is_new for change in changes)
    done = "" if yes or not changes else "; add --yes to make these changes"
    print(
        f"{new} new, {len(changes) - new} changed, {len(rosters) - len(changes)} unchanged, "
        f"{others} not in the files{done}"
    )


async def _import(cluster: str, rosters: list[Roster], *, apply: bool) -> tuple[list[_Change], int]:
    """Returns the changes, and the number of classrooms that the files lack."""
    from gaia_grpc.cli.connect import connect

    async with connect(cluster) as client:
        known = {room.classroom_id: room async for room in client.classrooms.list()}
        changes = [
            change for each in rosters if (change := _compare(each, known.get(each.classroom_id)))
        ]
        for change in changes if apply else ():
            roster = change.roster
            await client.classrooms.put(
                roster.classroom_id,
                name=roster.name,
                teacher_ids=sorted(roster.teacher_ids),
                student_ids=sorted(roster.student_ids),
            )
    return changes, len(known.keys() - {each.classroom_id for each in rosters})


def _compare(roster: Roster, room: classroom_pb2.Classroom | None) -> _Change | None:
    """Returns the change, or None if the classroom is as the files say."""
    teachers = set(room.teacher_ids) if room else set()
    students = set(room.student_ids) if room else set()
    change = _Change(
        roster,
        room is None,
        (sorted(roster.teacher_ids - teachers), sorted(teachers - roster.teacher_ids)),
        (sorted(roster.student_ids - students), sorted(students - roster.student_ids)),
    )
    if room and room.name == roster.name and not any((*change.teachers, *change.students)):
        return None
    return change


def _cells(change: _Change) -> tuple[str, ...]:
    counts = (
        f"{len(people)} (+{len(added)} -{len(removed)})" if added or removed else str(len(people))
        for people, (added, removed) in (
            (change.roster.teacher_ids, change.teachers),
            (change.roster.student_ids, change.students),
        )
    )
    return (change.roster.classroom_id, change.roster.name or "-", *counts)


def _to_json(change: _Change) -> dict[str, object]:
    return {
        "classroomId": change.roster.classroom_id,
        "name": change.roster.name,
        "new": change.is_new,
        "teachersAdded": change.teachers[0],
        "teachersRemoved": change.teachers[1],
        "studentsAdded": change.students[0],
        "studentsRemoved": change.students[1],
    }
