"""Records rosters after a delta, and what else names a person: people.tar.xz, like flows.tar.xz.

That is the tasks and accounts of students, ids that two schools share, and a deleted student. It
also has the key of an evicted task. The first run is in the snapshot, and the second in the log.
"""

import tempfile
from contextvars import copy_context
from pathlib import Path
from typing import Any

from tests.compat.calls import Peer
from tests.compat.flows import RUNS, read_tasks
from tests.compat.interface import fields_of
from tests.compat.workload import SETTINGS, Workload
from tests.compat.workload_queue import LEAP_DAY, encoded
from tests.compat.workload_whole_flows import expect

HEADINGS = {
    "classes": "sourcedId,title",
    "enrollments": "sourcedId,classSourcedId,userSourcedId,role,status",
}
FULL_EXPORT = {
    "classes": "5b-#,Five 6a-#,Six",
    "enrollments": "e1-#,5b-#,kim-#,teacher, e2-#,5b-#,ana-#,student, e3-#,5b-#,ana-#,student, "
    "e4-#,5b-#,ben-#,student, e5-#,5b-#,ben-#,student, e6-#,6a-#,lee-#,teacher, "
    "e7-#,6a-#,cem-#,student, e8-#,6a-#,dia-#,student,",
}
"""Spaces separate the rows, and `#` is the run. Ana and Ben have two enrollments each."""
DELTA = "e2-#,5b-#,ana-#,student,tobedeleted e8-#,6a-#,dia-#,student,tobedeleted "
DELTA += "e9-#,6a-#,eva-#,student,active"


def import_files(address: str, run: int, *options: str, **rows: str) -> None:
    """Runs `gaia classrooms import` on an export of the run's first school."""
    with tempfile.TemporaryDirectory(prefix="export-") as folder:
        for name, text in rows.items():
            lines = [HEADINGS[name], *text.replace("#", str(run)).split(), ""]
            Path(folder, f"{name}.csv").write_text("\n".join(lines), encoding="utf-8")
        words = ["classrooms import", folder, f"--school oak-{run} --yes", *options]
        # The command leaves its school in the context, where later commands would find it.
        copy_context().run(fields_of, " ".join(words), [address])


def roster(peer: Peer, run: int) -> dict[str, str]:
    """Returns the teachers and the students of each imported class, without the run's number."""
    found = {}
    for name in ("5b", "6a"):
        room = peer.ask("ClassroomService/GetClassroom", {"classroom_id": f"{name}-{run}"})
        members = [*room["classroom"]["teacher_ids"], "|", *room["classroom"]["student_ids"]]
        found[name] = " ".join(each.removesuffix(f"-{run}") for each in members)
    return found


def publish_as(peer: Peer, run: int, system: str, event_id: str) -> None:
    """Sends a metric of the account that is named `fay` in that system."""
    batch = {
        "event_id": f"{event_id}-{system}",
        "student_id": f"fay-{run}",
        "account_id": f"{system}.example:fay-{run}",
        "app_name": "math",
        "metrics": [{"metric_type": "correct", "value": 1, "event_time_ms": 1}],
    }
    [result] = peer.ask("MetricsService/PublishMetrics", {"batches": [batch]})["results"]
    expect(result["status"], "BATCH_STATUS_ACCEPTED")


def enqueuing_evicted(run: int) -> tuple[str, dict[str, Any]]:
    return "TaskService/EnqueueTask", {"task_type": "evicted", "idempotency_key": f"order-{run}"}


def sharing(run: int) -> dict[str, Any]:
    """Returns a classroom with a student whose id the run's first school has."""
    return {"classroom_id": f"choir-{run}", "student_ids": [f"gil-{run}"]}


def _share_an_id(peer: Peer, run: int) -> None:
    oak, elm = f"oak-{run}", f"elm-{run}"
    put = "ClassroomService/PutClassroom"
    peer.ask(put, sharing(run) | {"classroom_id": f"band-{run}"}, school=oak)
    expect(peer.attempt(put, sharing(run), school=elm).get("reason"), "IDS_SHARED")
    peer.ask(put, sharing(run) | {"same_people": True}, school=elm)


def _evict_a_key(peer: Peer, run: int) -> None:
    """The second task evicts the first, whose key stays."""
    workload = Workload(peer, run)
    worker = workload.register("orders")
    policy = {"task_type": "evicted", "no_student_data": True}
    peer.ask("TaskService/PutTaskPolicy", {"policy": policy})
    peer.set({"task.max_finished": "1"})
    first = peer.ask(*enqueuing_evicted(run))["task"]["task_id"]
    peer.ask("TaskService/EnqueueTask", {"task_type": "evicted"})
    for _ in range(2):
        peer.ask("TaskService/CompleteTask", workload.claim(worker, "evicted"))
    expect(peer.attempt("TaskService/GetTask", {"task_id": first}).get("status"), "NOT_FOUND")
    peer.set({"task.max_finished": "1000"})


def _name_students(peer: Peer, run: int) -> None:
    """Gives Ben and Dia a running task with output, and a schedule."""
    workload = Workload(peer, run)
    worker, school = workload.register("essays"), f"oak-{run}"
    for name in (f"ben-{run}", f"dia-{run}"):
        task = {"task_type": "essay", "student_id": name, "payload": encoded(name.encode())}
        peer.ask("TaskService/EnqueueTask", task, school=school)
        claim = workload.claim(worker, "essay")
        peer.ask("TaskService/WriteOutput", {"data": encoded(b"Good."), **claim})
        schedule = {"name": name, "task": task, **LEAP_DAY}
        peer.ask("TaskService/PutSchedule", {"schedule": schedule}, school=school)


def leave_people(address: str, peer: Peer) -> None:
    peer.set(SETTINGS)
    for run in RUNS:
        for school in ("oak", "elm"):
            peer.ask("SchoolService/PutSchool", {"school_id": f"{school}-{run}"})
        import_files(address, run, **FULL_EXPORT)
        import_files(address, run, "--delta", enrollments=DELTA)
        for system in ("oak", "elm"):
            publish_as(peer, run, system, "recorded")
        _share_an_id(peer, run)
        _evict_a_key(peer, run)
        _name_students(peer, run)
        deleted = peer.ask("ClassroomService/DeleteStudentData", {"student_id": f"dia-{run}"})
        expect([deleted["removed_tasks"], deleted["removed_schedules"]], [1, 1])
        if run == RUNS[0]:
            peer.ask("ClusterService/TakeSnapshot", {})


def read_people(peer: Peer) -> list[dict[str, Any]]:
    """Returns calls that read the rosters and the tasks, with their responses."""
    reads: list[tuple[str, dict[str, Any]]] = [
        ("ClassroomService/ListClassrooms", {"with_enrollments": True}),
        ("TaskService/ListSchedules", {}),
        ("TaskService/ListTaskPolicies", {}),
        *(("TaskService/ListTasks", {"student_id": f"ben-{run}"}) for run in RUNS),
    ]
    asked = [{"method": at, "request": it, "answers": [peer.ask(at, it)]} for at, it in reads]
    return [*asked, *read_tasks(peer)]
