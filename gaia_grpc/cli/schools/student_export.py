"""`gaia classrooms export-student`: all that GAIA holds of a student, as JSON or as a page."""

import json
import os
import sys
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Annotated, Any

import typer
from gaia.access.v1 import access_pb2
from gaia.access.v1.access_pb2 import AuditEvent
from gaia.classroom.v1.student_data_pb2 import StudentData
from google.protobuf.json_format import MessageToDict

from gaia_grpc.cli.audit import collect_events
from gaia_grpc.cli.connect import connect
from gaia_grpc.cli.options import DEFAULT_CLUSTER, CellsOption, ClusterOption, run_async
from gaia_grpc.cli.output import moment_text, print_note
from gaia_grpc.cli.school_option import SCHOOL
from gaia_grpc.cli.schools.former_cells import check_former_cells
from gaia_grpc.cli.schools.roster_import import SameOption
from gaia_grpc.cli.schools.same_people import advising_same_people
from gaia_grpc.cli.schools.student_id import prefix_hint
from gaia_grpc.cli.schools.student_page import page_of
from gaia_grpc.cli.schools.student_tasks import INCOMPLETE, make_readable, note_uncertain
from gaia_grpc.common.os_errors import os_errors_as
from gaia_grpc.errors import ConfigError, FailedPreconditionError, UnavailableError
from gaia_grpc.rosters.writer import list_all_classrooms


def export_student(
    student: Annotated[str, typer.Argument(metavar="STUDENT")],
    html: Annotated[
        bool, typer.Option("--html", help="Write a printable HTML page instead of JSON.")
    ] = False,
    output: Annotated[
        Path | None,
        typer.Option(
            "--output", metavar="FILE", help="Write to this new file, which only you can read."
        ),
    ] = None,
    same_people: SameOption = False,
    cells: CellsOption = None,
    cluster: ClusterOption = DEFAULT_CLUSTER,
) -> None:
    """Print all data of a student, for example at a parent's request.

    With --school, it leaves out the records and calls of other schools. If that school's ids have a
    prefix, give the whole id, such as elm:17. An id that several schools have needs --school or
    --same-people.

    In a secure cluster this includes who has read it. Exits with 1 if a peer does not answer.
    Exits with 3 if it has left out tasks that name no student, and lists their types; or
    records in a cell that the school has left.
    """
    hint = prefix_hint(cluster, student)
    with advising_same_people():
        data, events, silent, owners = run_async(_read(cluster, student, same_people))
    is_in_other_roster = data.id_is_shared
    if school_id := SCHOOL.get():
        events, data.id_is_shared = _of_school(events, school_id, owners, data.id_is_shared)
    made = moment_text(time.time_ns() // 1_000_000)
    if html:
        text = page_of(data, events, made)
    else:
        whole: dict[str, Any] = {"exportTime": f"{made.replace(' ', 'T')}Z", **MessageToDict(data)}
        make_readable(whole, data)
        whole["auditEvents"] = [MessageToDict(each) for each in events]
        text = json.dumps(whole, indent=2, ensure_ascii=False) + "\n"
        # JSON leaves these control characters as they are, and a terminal would obey them.
        text = text.translate({code: f"\\u{code:04x}" for code in range(0x7F, 0xA0)})
    _write(text.encode(), output)
    is_empty = len(data.ListFields()) == 1 + data.id_is_shared + data.HasField("uncertain_tasks")
    if hint and is_empty:
        print_note(f"warning: found no records of {student}: {hint}")
    elif hint:
        print_note(f"warning: {hint}, whose records are not in this export")
    elif is_empty:
        print_note(f"the cluster has no records of {student}; ids are case-sensitive")
    if school_id and data.id_is_shared and not (hint and is_empty):
        print_note(f"warning: {_shared_text(student, is_in_other_roster)}")
    note_uncertain(data.uncertain_tasks, student, "not exported")
    for text in (former := check_former_cells(cluster, student, cells)):
        print_note(f"not exported: {text}")
    if silent:
        raise UnavailableError(f"the audit log is not complete: no answer from {', '.join(silent)}")
    if former or data.HasField("uncertain_tasks"):
        raise typer.Exit(INCOMPLETE)


def _shared_text(student: str, is_in_other_roster: bool) -> str:
    if is_in_other_roster:
        return (
            f"another school has a student {student} too, so this has only the records and calls "
            "that are known to be this school's"
        )
    return (
        f"calls of another school concerned a student {student} too, so this has only the calls "
        "that are known to be this school's. Check any records in classrooms of no school"
    )


def _of_school(
    events: list[AuditEvent], school_id: str, owners: Mapping[str, str], is_shared: bool
) -> tuple[list[AuditEvent], bool]:
    """Returns the events that a school may hand out, and whether the id is another's too.

    The audit log outlasts rosters, so it may be all that is left of the other school's child.
    """
    schools = [{each.school_id, owners.get(each.target, "")} - {""} for each in events]
    if not is_shared and all(each <= {school_id} for each in schools):
        return events, False
    return [each for each, its in zip(events, schools, strict=True) if its == {school_id}], True


async def _read(
    cluster: str, student: str, same_people: bool
) -> tuple[StudentData, list[AuditEvent], list[str], dict[str, str]]:
    """Returns the data, the calls that concerned the student, and the peers that are silent.

    With `--school`, the last item has the school of each classroom, by its target in an event.
    """
    async with connect(cluster) as client:
        data = await client.classrooms.export_student_data(student, same_people=same_people)
        rooms = await list_all_classrooms(client) if SCHOOL.get() else []
    owners = {f"classroom:{each.classroom_id}": each.school_id for each in rooms}
    request = access_pb2.ListAuditEventsRequest(
        page_size=1_000, target=f"student:{data.student_id}"
    )
    try:
        found, silent = await collect_events(cluster, request, sys.maxsize, sys.maxsize)
    except FailedPreconditionError as error:
        if error.instance_reason != "CLUSTER_OPEN":
            raise
        return data, [], [], owners
    events = [event for each in found.values() for event in each.events]
    for event in events:  # a call may have concerned other children too
        event.ClearField("student_ids")
        if event.target.startswith("student:") and event.target != request.target:
            event.ClearField("target")
    return data, sorted(events, key=lambda event: event.time.ToNanoseconds()), silent, owners


def _write(content: bytes, output: Path | None) -> None:
    if output is None:
        sys.stdout.buffer.write(content)
        return
    with (
        os_errors_as(ConfigError, f"--output: {output}"),
        open(output, "xb", opener=lambda path, flags: os.open(path, flags, 0o600)) as file,
    ):
        file.write(content)
