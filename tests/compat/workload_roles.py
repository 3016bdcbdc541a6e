"""The part of the workload for a secure cluster: each role tries the same calls.

An operator passes every check of ownership, so only these commands put the checks into the state
hash. A refusal for the role alone never reaches the log; `rights` keeps those, and the reads.
"""

import base64
import hashlib
import json
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from gaia_grpc.common.credentials import make_token
from gaia_grpc.testing import Cluster
from tests.compat.calls import Peer
from tests.compat.releases import read_json
from tests.compat.workload import Workload
from tests.compat.workload_homework import imported
from tests.compat.workload_queue import LEAP_DAY
from tests.compat.workload_sets import HOLD_KEY, OPEN_SET, OTHER_KEY, changed, hand_in, in_group

ROOM = {"classroom_id": "studio"}
STUDENTS = IN_GROUP, OUTSIDE = "painter-1", "painter-2"
"""The limited teacher has only the first."""
ROLES: dict[str, dict[str, Any]] = {
    "own-teacher": {"role": "ROLE_TEACHER", "teacher_id": "own-teacher"},
    "limited-teacher": {"role": "ROLE_TEACHER", "teacher_id": "limited-teacher"},
    "other-teacher": {"role": "ROLE_TEACHER", "teacher_id": "other-teacher"},
    "own-app": {"role": "ROLE_APP", "classroom_ids": ["studio"]},
    "other-app": {"role": "ROLE_APP", "classroom_ids": ["room-1"]},
    "open-door": {"role": "ROLE_DOOR", "id_prefixes": ["ilias:"]},
    "lms-door": {"role": "ROLE_DOOR", "id_prefixes": ["canvas:"], "lms_only": True},
    "own-worker": {"role": "ROLE_WORKER"},
    "other-worker": {"role": "ROLE_WORKER"},
    "caller": {"role": "ROLE_CALLER", "task_types": ["for-caller"]},
    "follower": {"role": "ROLE_CALLER", "follow_types": ["for-follower"]},
    "reader": {"role": "ROLE_READER"},
}
LMS_SITE = "https://127.0.0.1:9443"
"""No launch is finished, so nobody calls there."""
UNUSED_SECRET = "the-secret-of-an-unused-address"

Call = tuple[str, dict[str, Any]]


def digest(secret: str) -> str:
    return base64.b64encode(hashlib.sha256(secret.encode()).digest()).decode()


def copy_with_token(source: Path | str, file: Path) -> dict[str, str]:
    """Copies a credentials file with a new token; returns the field that names it in a request."""
    token = make_token()
    shutil.copy(source, file)
    file.write_text(json.dumps(read_json(file) | {"token": token}), encoding="utf-8")
    return {"token_sha256": digest(token)}


def invitation(lms_id: str, secret: str = "") -> Call:
    request = {"lms_id": lms_id, "secret_sha256": digest(secret or lms_id), "lifetime": "86400s"}
    return "AccessService/InviteLms", request


def registration(lms_id: str, **other: str) -> Call:
    said = {
        name: f"{LMS_SITE}/{name}" for name in ("auth_url", "token_url", "keys_url", "audience")
    }
    said |= {"issuer": LMS_SITE, "client_id": lms_id, "deployment_id": "1", **other}
    request = {"lms_id": lms_id, "secret_sha256": digest(lms_id)}
    return "AccessService/RegisterLms", request | {"registration": {"origins": [LMS_SITE], **said}}


class Roles:
    """Its principals get credentials files in `files`."""

    def __init__(self, cluster: Cluster, operator: Peer, files: Path) -> None:
        self._cluster, self._operator, self._files = cluster, operator, files
        self._denied: dict[str, list[Call]] = {}

    def _ask(self, method: str, **request: Any) -> dict[str, Any]:
        return self._operator.ask(method, request)

    def _as(self, name: str) -> Peer:
        return Peer(self._cluster.address("n2"), self._files / f"{name}.json")

    def prepare(self) -> None:
        """Makes what the snapshot shall hold: principals, groups, a registration and an address."""
        teachers = ["own-teacher", "limited-teacher"]
        roster = {"teacher_ids": teachers, "student_ids": [*STUDENTS]}
        self._ask("ClassroomService/PutClassroom", **roster, **ROOM)
        groups = {"student_groups": in_group(IN_GROUP), "limit_teachers": in_group(teachers[1])}
        self._ask("ClassroomService/ChangeClassroom", **groups, **ROOM)
        self._files.mkdir(mode=0o700)
        for name, fields in ROLES.items():
            token = copy_with_token(self._cluster.credentials, self._files / f"{name}.json")
            self._ask("AccessService/PutPrincipal", principal_id=name, **fields)
            self._ask("AccessService/IssueCredential", principal_id=name, **token)
        for call in invitation("sakai"), registration("sakai"), invitation("opal", UNUSED_SECRET):
            self._operator.ask(*call)

    def run(self) -> None:
        """Each role finds the same things, made anew."""
        for name in ROLES:
            with self._as(name) as peer:
                self._denied[name] = [
                    call
                    for calls in (self._of_a_class(), self._of_an_lms(name), self._of_work(name))
                    for call in calls
                    if peer.attempt(*call).get("status") == "PERMISSION_DENIED"
                ]
        self._operator.ask(*invitation("gone"))
        for _ in range(2):
            self._operator.attempt("AccessService/DeleteLms", {"lms_id": "gone"})

    def _begin_lesson(self) -> tuple[dict[str, Any], list[str], str]:
        """Returns an open set, its answers, and a code by which one student has joined."""
        ask = self._ask
        for each in ask("AnswerService/ListSets", **ROOM)["sets"]:
            ask("AnswerService/DeleteSet", set_id=each["set_id"], **ROOM)
        ask("JoinService/FreeNames", everybody=True, **ROOM)
        ice = ask("AnswerService/PutSet", **OPEN_SET, **ROOM)["set"]
        code = ask("JoinService/OpenJoin", **ROOM)["code"]["code"]
        ask("JoinService/TakeName", code=code, student_id=OUTSIDE, hold_key=HOLD_KEY, **ROOM)
        answers = [
            ask("AnswerService/SubmitAnswer", **hand_in(each, ice, 1, "0.9"))["answer_id"]
            for each in STUDENTS
        ]
        return ice, answers, code

    def _of_a_class(self) -> Iterator[Call]:
        ice, answers, code = self._begin_lesson()
        chosen = {"set_id": ice["set_id"], **ROOM}
        yield "AnswerService/PutSet", OPEN_SET | ROOM
        yield "AnswerService/PutSet", changed(ice, references=["0.91"])
        for student_id, answer_id in zip(STUDENTS, answers, strict=True):
            student = {"student_id": student_id, **ROOM}
            mark = {"answer_ids": [answer_id], "verdict": "VERDICT_CORRECT", **ROOM}
            yield "JoinService/TakeName", {"code": code, "hold_key": OTHER_KEY, **student}
            yield "JoinService/LeaveName", {"hold_key": HOLD_KEY, **student}
            yield "AnswerService/SubmitAnswer", hand_in(student_id, ice, 0, "It floats")
            yield "AnswerService/MarkAnswers", mark
            yield "AnswerService/MarkAnswers", {"teacher_id": "own-teacher", **mark}
            yield "AnswerService/RemoveAnswers", student | chosen
            yield "AnswerService/ImportResults", imported(student_id, ice)
            yield "AnswerService/AssignSet", {"close_student_id": student_id, **chosen}
            yield "JoinService/IssueLinks", {"replace_student_ids": [student_id], **ROOM}
            yield from self._of_an_alert(student, f"app-{ice['set_id']}")
        yield "AnswerService/LeadSet", {"paused": True, **chosen}
        yield "AnswerService/AssignSet", {"shows_right_answers": True, **chosen}
        yield "JoinService/ConfirmNames", ROOM
        places = [{"place": {"student_id": each, "online": True, **ROOM}} for each in STUDENTS]
        yield "AnswerService/ReportPlaces", {"reporter_id": "web", "places": places}
        yield "AnswerService/DeleteSet", chosen
        question = {"question_id": "why", **ROOM}
        yield "AnswerService/PutQuestion", {"text": "Why?", "references": ["So."], **question}
        yield "AnswerService/DeleteQuestion", question
        yield "JoinService/FreeNames", {"everybody": True, **ROOM}
        yield "JoinService/CloseJoin", ROOM
        yield "JoinService/OpenJoin", ROOM
        yield "ClassroomService/PutSeats", {"seats": [{"student_id": IN_GROUP}], **ROOM}
        yield "LessonService/EndLesson", ROOM
        put, new = "JoinService/PutOwnClass", {"name": "Drama", "add_names": ["Ana"]}
        own = {"classroom_id": self._ask(put, teacher_id="own-teacher", **new)["classroom_id"]}
        yield put, new
        yield put, {"teacher_id": "own-teacher", **new}
        yield put, own | new
        yield put, {"names": [{"student_id": IN_GROUP, "name": "Ben"}], **ROOM}
        yield "JoinService/DeleteOwnClass", ROOM
        yield "JoinService/DeleteOwnClass", own

    def _of_an_alert(self, student: dict[str, str], app_name: str) -> Iterator[Call]:
        publish, student_id = "MetricsService/PublishMetrics", student["student_id"]

        def batches(metric_type: str) -> dict[str, Any]:
            names = {"event_id": f"{metric_type}-{student_id}-{app_name}", "app_name": app_name}
            metrics = [{"metric_type": metric_type, "value": 1}]
            return {"batches": [{"metrics": metrics, **names, **student}]}

        def alerts() -> list[str]:
            found = self._ask("AlertService/ListAlerts", filter=student)["alerts"]
            return [each["alert_id"] for each in found if each["app_name"] == app_name]

        self._ask(publish, **batches("help"))
        Workload.wait(lambda: bool(alerts()), "a request for help is an alert")
        alert, visit = {"alert_id": alerts()[0]}, {"student_id": student_id, "kind": "help"}
        yield publish, batches("hint")
        yield "AlertService/AcknowledgeAlert", alert
        yield "AlertService/SnoozeAlert", {"duration": "7200s", **alert}
        yield "AlertService/RecordIntervention", visit | alert
        yield "AlertService/RecordIntervention", visit
        yield "AlertService/ResolveAlert", alert
        # A request for help that stayed open would end by itself, during a test.
        self._operator.attempt("AlertService/ResolveAlert", {"teacher_id": "own-teacher", **alert})

    def _of_an_lms(self, name: str) -> Iterator[Call]:
        for lms_id in ("canvas", "ilias"):
            self._operator.ask(*invitation(lms_id))
            yield registration(lms_id, client_id="sakai")  # that of another LMS
            yield registration(lms_id)
            yield registration(lms_id)  # the address is used up
            self._operator.ask(*invitation(lms_id))
            yield registration(lms_id, issuer=f"{LMS_SITE}/other")
            course, teacher = {"classroom_id": f"{lms_id}:7"}, f"{lms_id}:kim"
            yield "ClassroomService/PutClassroom", {"teacher_ids": [teacher], **course}
            yield (
                "ClassroomService/ChangeClassroom",
                {"limit_teachers": in_group(teacher), **course},
            )
            token = {"token_sha256": digest(name + teacher)}
            yield "AccessService/SignIn", {"teacher_id": teacher, **token}
            yield "AccessService/SignOut", token
        unlimit = {"unlimit_teacher_ids": ["limited-teacher"], **ROOM}
        yield "ClassroomService/ChangeClassroom", unlimit
        yield invitation("canvas")
        yield "AccessService/DeleteLms", {"lms_id": "canvas"}

    def _of_work(self, name: str) -> Iterator[Call]:
        """The session, the tasks and the lock are those of one worker."""
        kind = f"for-{name}"
        lock = {"name": kind, "holder": "own-worker"}
        with self._as("own-worker") as owner:
            work = Workload(owner, 2)
            session = {"session_id": work.register(kind)}
            for _ in range(3):
                work.enqueue(kind)
            done, failed, released = (work.claim(session["session_id"], kind) for _ in range(3))
            held = work.ask("LockService/AcquireLock", lease="86400s", **lock)["lock"]
        lock["fencing_token"] = held["fencing_token"]
        yield "SessionService/Heartbeat", {"incarnation": 1, **session}
        yield "TaskService/ClaimTasks", {"task_types": [kind], **session}
        yield "TaskService/ExtendClaim", done
        yield "TaskService/WriteOutput", {"data": "SWNl", **done}
        mark = {"answer_id": "w-000000000002", "proposal": {"marker": "MARKER_MODEL"}}
        mark["proposal"]["verdict"] = "VERDICT_WRONG"
        yield "AnswerService/ReportMarks", {"marks": [mark], **done}
        yield "TaskService/CompleteTask", done
        yield "TaskService/FailTask", {"error": "busy", **failed}
        child = {"task_type": "child", "idempotency_key": "first"}
        yield "TaskService/EnqueueChildTasks", {"tasks": [child], **released}
        yield "TaskService/AddWait", {"sleep": "month", "duration": "2592000s", **released}
        yield "TaskService/CancelChildTasks", {"idempotency_keys": ["month//sleep"], **released}
        signal = {"task_id": released["task_id"], "signal": "verdict", "value": "dHJ1ZQ=="}
        yield "TaskService/SendSignal", signal
        yield (
            "TaskService/SendSignal",
            signal | {"signal": "", "mailbox": "inbox", "message_id": "1"},
        )
        question = {"mailbox": "inbox", "message_id": "2", "value": signal["value"]}
        yield "TaskService/Ask", {"task_id": released["task_id"], **question}
        yield "TaskService/GetFlowState", {"task_type": kind, "idempotency_key": "chat"}
        yield "TaskService/EnqueueTask", {"task_type": kind}
        yield "TaskService/ReleaseTask", released
        yield "TaskService/CancelTask", {"task_id": released["task_id"]}
        yield "TaskService/RequeueTask", {"task_id": released["task_id"]}
        yield from self._of_the_queue(kind)
        yield "LockService/RenewLock", {"lease": "86400s", **lock}
        yield "LockService/ReleaseLock", lock
        yield "SessionService/DeregisterSession", {"incarnation": 1, **session}
        yield "TaskService/CorrectBudget", {"account": "account-2"}
        yield "ClusterService/ConfirmSkips", {}
        yield "ClusterService/TakeBackSkips", {}

    def _of_the_queue(self, kind: str) -> Iterator[Call]:
        """One schedule is the operator's, and the role tries to make another."""
        tasks = {"task_type": kind}
        schedule = {"name": kind, "task": tasks, **LEAP_DAY}
        self._ask("TaskService/PutSchedule", schedule=schedule)
        yield "TaskService/SetSchedulePaused", {"name": kind, "paused": True}
        yield "TaskService/TriggerSchedule", {"name": kind}
        yield "TaskService/PutSchedule", {"schedule": schedule}
        yield "TaskService/DeleteSchedule", {"name": kind}
        yield "TaskService/PutSchedule", {"schedule": schedule | {"name": f"own-{kind}"}}
        yield "TaskService/PauseTaskType", {"reason": "a wrong rubric", **tasks}
        yield "TaskService/ResumeTaskType", tasks
        yield "TaskService/BulkUpdateTasks", {"action": "BULK_ACTION_CANCEL", "filter": tasks}

    def rights(self) -> dict[str, list[Any]]:
        """Returns for each role calls that change nothing, each with its outcome."""
        ice, _, code = self._begin_lesson()
        student = {"student_id": OUTSIDE, **ROOM}
        key = {"app_name": "gaia", "answer_key": ice["question_ids"][1]}
        self._ask("JoinService/IssueLinks", **ROOM)
        link = self._ask("JoinService/ListLinks", **ROOM)["links"][-1]
        streamed = self._ask("TaskService/ListTasks", task_type="streamed-1")["tasks"][0]
        reads: list[Call] = [
            ("AccessService/ListLms", {}),
            ("AccessService/ListLms", {"id_prefixes": ["sakai:"]}),
            ("AnswerService/ListSets", ROOM),
            ("AnswerService/GetSet", {"set_id": ice["set_id"], **ROOM}),
            ("AnswerService/ListAnswers", ROOM),
            ("AnswerService/ListQuestionTexts", {"app_name": "math", **ROOM}),
            ("AnswerService/GetMark", student | key),
            ("AnswerService/GetWork", ROOM),
            ("AnswerService/GetWork", student),
            ("AnswerService/GetWork", {"hold_key": HOLD_KEY, **student}),
            ("ClassroomService/GetClassroom", ROOM),
            ("ClassroomService/ListClassrooms", {}),
            ("JoinService/GetJoin", ROOM),
            ("JoinService/LookUpCode", {"code": code}),
            ("JoinService/GetHold", {"hold_key": HOLD_KEY, **student}),
            ("AnswerService/ListResults", ROOM),
            ("JoinService/ListLinks", ROOM),
            ("JoinService/LookUpLink", {"link_id": link["link_id"]}),
            ("TaskService/ListSchedules", {"page_size": 1}),
            ("TaskService/WatchOutput", {"task_id": streamed["task_id"]}),
            ("TaskService/GetTask", {"task_id": streamed["task_id"]}),
            ("TaskService/ListTasks", {"idempotency_key": "key-1"}),
        ]
        found = {}
        for name, denied in self._denied.items():
            with self._as(name) as peer:
                calls = [*dict(denied).items(), *reads]
                found[name] = [[*call, peer.attempt(*call)] for call in calls]
        return found
