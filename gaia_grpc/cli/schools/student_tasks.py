"""The tasks of a student in `export-student` and `forget-student`."""

import base64
from collections import defaultdict
from typing import Any, Final

from gaia.classroom.v1.student_data_pb2 import StudentData, UncertainTasks

from gaia_grpc.cli.output import counted, print_note
from gaia_grpc.common.task_parts import WAIT_TYPE

INCOMPLETE: Final = 3
"""The exit code. Unlike after 1, running the command again does not help."""
_CONTENT: Final = ("payload", "checkpoint", "result")


def note_uncertain(uncertain: UncertainTasks, student: str, outcome: str) -> None:
    """Says which tasks a command has not covered; `outcome` is like "not deleted"."""
    if types := uncertain.unnamed_task_types:
        print_note(
            f"{outcome}: tasks or schedules that name no student, and may hold data of {student}. "
            f"Their types: {', '.join(types)}. Look at them with `gaia tasks list --type TYPE` and "
            "`gaia schedules list`, and let their app set student_id. If a type holds no student "
            "data, run `gaia tasks policy put TYPE --no-student-data`, or let its schedule "
            "declare no_student_data"
        )
    if WAIT_TYPE in types:
        print_note(
            f'"{WAIT_TYPE}" has no policy: these are signals and messages that have outlived their '
            "flow. They expire with task.retention, or you delete them by their ids"
        )
    if count := uncertain.without_school:
        print_note(
            f"{outcome}: {counted(count, 'task')} or schedule{'s' * (count > 1)} of a student "
            f"{student} without a school, since another school has this id too. Look at them with "
            "`gaia tasks list --student` and `gaia schedules list`"
        )


def outputs_of(data: StudentData) -> dict[str, bytes]:
    """Returns the whole output of each task that has some."""
    pieces = defaultdict(list)
    for each in data.task_outputs:
        pieces[each.task_id].append(each.data)
    return {task_id: b"".join(parts) for task_id, parts in pieces.items()}


def make_readable(whole: dict[str, Any], data: StudentData) -> None:
    """Replaces the Base64 in the JSON of an export by text, and gives each task its output."""
    outputs = outputs_of(data)
    whole.pop("taskOutputs", None)
    for shown, task in zip(whole.get("tasks", ()), data.tasks, strict=True):
        for name in _CONTENT:
            _put(shown, name, getattr(task, name))
        _put(shown, "output", outputs.get(task.task_id, b""))
    for shown, schedule in zip(whole.get("schedules", ()), data.schedules, strict=True):
        _put(shown["task"], "payload", schedule.task.payload)


def _put(record: dict[str, Any], name: str, content: bytes) -> None:
    """Bytes that are no UTF-8 get a field of another name, so that a reader need not guess."""
    record.pop(name, None)
    try:
        if content:
            record[name] = content.decode()
    except UnicodeDecodeError:
        record[f"{name}Base64"] = base64.b64encode(content).decode()
