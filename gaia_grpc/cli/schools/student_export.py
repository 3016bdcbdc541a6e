"""`gaia classrooms export-student`: all that GAIA holds of a student, as JSON or as a page."""

from __future__ import annotations

import json
import os
import sys
import time
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, run_async
from gaia_grpc.cli.output import moment_text, print_note
from gaia_grpc.cli.school_option import SCHOOL
from gaia_grpc.errors import ConfigError, FailedPreconditionError, UnavailableError

if TYPE_CHECKING:
    from gaia.access.v1.access_pb2 import AuditEvent
    from gaia.classroom.v1.student_data_pb2 import StudentData


def export_student(
    student: Annotated[str, typer.Argument(metavar="STUDENT")],
    html: Annotated[bool, typer.Option("--html", help="Write a page to print, not JSON.")] = False,
    output: Annotated[
        Path | None,
        typer.Option("--output", metavar="FILE", help="A new file that only you can read."),
    ] = None,
    cluster: ClusterOption = DEFAULT_CLUSTER,
) -> None:
    """Print all data of a student, for example at a parent's request.

    In a secure cluster this includes who has read it. Exits with 1 if a peer does not answer.
    """
    from google.protobuf.json_format import MessageToDict

    from gaia_grpc.cli.schools.student_page import page_of

    data, events, silent = run_async(_read(cluster, student))
    made = moment_text(time.time_ns() // 1_000_000)
    if html:
        text = page_of(data, events, made)
    else:
        whole: dict[str, Any] = {"exportTime": f"{made.replace(' ', 'T')}Z", **MessageToDict(data)}
        whole["auditEvents"] = [MessageToDict(each) for each in events]
        text = json.dumps(whole, indent=2, ensure_ascii=False) + "\n"
        # JSON leaves these control characters as they are, and a terminal would obey them.
        text = text.translate({code: f"\\u{code:04x}" for code in range(0x7F, 0xA0)})
    _write(text.encode(), output)
    if len(data.ListFields()) == 1 + data.id_is_shared:
        print_note(f"the cluster has no records of {student}; ids are case-sensitive")
    if data.id_is_shared and SCHOOL.get():
        print_note(
            f"warning: another school has a student {student} too, so this has only the records "
            "and calls that are known to be this school's"
        )
    elif data.id_is_shared:
        print_note(f"warning: several schools have a student {student}; --school exports one")
    if silent:
        raise UnavailableError(f"the audit log is not complete: no answer from {', '.join(silent)}")


async def _read(cluster: str, student: str) -> tuple[StudentData, list[AuditEvent], list[str]]:
    """Returns the data, the calls that concerned the student, and the peers that are silent."""
    from gaia.access.v1 import access_pb2

    from gaia_grpc.cli.audit import collect_events
    from gaia_grpc.cli.connect import connect

    async with connect(cluster) as client:
        data = await client.classrooms.export_student_data(student)
        school_id = SCHOOL.get() if data.id_is_shared else None
        rooms = [each async for each in client.classrooms.list()] if school_id else []
    request = access_pb2.ListAuditEventsRequest(
        page_size=1_000, target=f"student:{data.student_id}"
    )
    try:
        found, silent = await collect_events(cluster, request, sys.maxsize, sys.maxsize)
    except FailedPreconditionError as error:
        if error.instance_reason != "CLUSTER_OPEN":
            raise
        return data, [], []
    events = [event for each in found.values() for event in each.events]
    if school_id:
        own = {f"classroom:{each.classroom_id}" for each in rooms if each.school_id == school_id}
        events = [each for each in events if each.school_id == school_id or each.target in own]
    for event in events:  # a call may have concerned other children too
        event.ClearField("student_ids")
        if event.target.startswith("student:") and event.target != request.target:
            event.ClearField("target")
    return data, sorted(events, key=lambda event: event.time.ToNanoseconds()), silent


def _write(content: bytes, output: Path | None) -> None:
    if output is None:
        sys.stdout.buffer.write(content)
        return
    try:
        with open(output, "xb", opener=lambda path, flags: os.open(path, flags, 0o600)) as file:
            file.write(content)
    except OSError as error:
        raise ConfigError(f"--output: {output}: {error.strerror}") from error
