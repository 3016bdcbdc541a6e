"""The requests and the socket's messages whose answers a release records.

The tests repeat those in the record, so changes here count from the next release on.
"""

import base64
import importlib
from pathlib import Path
from typing import Any

import gaia

from gaia_grpc.common.failure_causes import ID_DIGITS
from tests.compat.calls import Peer
from tests.compat.interface import GIFT, SET_FILE, TABLE, TABLE_FILE
from tests.compat.workload_homework import DUE_AFTER_MS
from tests.compat.workload_roles import LMS_SITE, UNUSED_SECRET
from tests.compat.workload_sets import HOLD_KEY, OPEN_SET, QUESTIONS, own_classes

OTHERS = "https://others.invalid"
"""Stands for the provider and the LMS in the doors' file. It is replaced before a start."""
PAGES = (
    "/ /about /practice /class/class-2 /class/class-2/answers /lesson/class-2 /term/class-2 "
    "/cluster /cluster/tasks /cluster/tasks/t-000000000001 /sdk/v1/gaia.js /sdk/v1/gaia.mjs "
    "/signin /signin/offered /signin/start /signin/done /xapi/about /lti/keys /lti/launch.js "
    "/lti/login?iss=https://moodle.oak.example&client_id=Xy12&login_hint=7 /lti/launch "
    "/join /sets/lab-2 /sets/lab-2/s-000000000007 /edit/lab-2 /projector/lab-2 /names /names/lab-2 "
    "/results/home-2 /links/home-2 /static/board/page.js "
    f"/lti/board /lti/preview /lti/register/{UNUSED_SECRET} /lti/register/unknown "
    f"/lti/login?iss={LMS_SITE}&client_id=sakai&login_hint=7 "
    f"/lti/login?iss={LMS_SITE}&client_id=unknown&login_hint=7"
)
PUBLISH = "/api/gaia.metrics.v1.MetricsService/PublishMetrics"
GET_SETTINGS = "/api/gaia.cluster.v1.ClusterService/GetSettings"
NOT_SERVED = ("StreamMetrics", "StreamCalls", "JoinPeer")
PRIVATE_PACKAGES = ("command", "raft")


def requests() -> list[dict[str, Any]]:
    """Returns requests with `method`, `path`, a `body` (JSON, or bytes in hex), `headers`, and the
    principal `by` whom they are made."""
    ids = {"studentId": "child-22", "classroomId": "class-2", "appName": "math"}
    batch = {"sourceId": "page", "sourceEpoch": 1, "sequence": 1, **ids}
    batch["metrics"] = [{"metricType": "correct", "value": 1}]
    found = [{"method": "GET", "path": path} for path in PAGES.split()]
    found += [
        {"method": "OPTIONS", "path": path} for path in (PUBLISH, "/xapi/statements", "/passes")
    ]
    found += [
        {"method": "POST", "path": "/passes", "body": ids, "by": "all-apps"},
        {"method": "POST", "path": "/passes", "body": ids, "by": "viewer"},
        {"method": "POST", "path": "/passes", "body": ids},
        {"method": "POST", "path": PUBLISH, "body": {"batches": [batch]}, "by": "all-apps"},
        {"method": "POST", "path": PUBLISH, "body": {}, "by": "revoked"},
        {"method": "POST", "path": "/lti/launch", "body": ""},
        {"method": "POST", "path": "/join/names", "body": {"code": "BBBBBBBB"}},
        {"method": "POST", "path": "/join/names", "body": {"code": "B"}},
        {"method": "POST", "path": "/join/take", "body": {"ticket": "none", "key": HOLD_KEY}},
        {"method": "POST", "path": "/join/link", "body": {"link": "WRONG.LINK"}},
        {"method": "POST", "path": "/join/place", "body": {"questionId": "q"}, "by": "all-apps"},
    ]
    for kind, empty in (("proto", ""), ("grpc-web+proto", "00" * 5)):
        request = {"method": "POST", "path": GET_SETTINGS, "body": empty, "by": "operator"}
        found.append(request | {"headers": {"Content-Type": f"application/{kind}"}})
    return [*found, *_xapi(), *_rpcs()]


def _xapi() -> list[dict[str, Any]]:
    def statement(number: int) -> dict[str, Any]:
        return {
            "id": f"00000000-0000-4000-8000-{number:012}",
            "actor": {"account": {"homePage": "https://oak.example", "name": "child-22"}},
            "verb": {"id": "http://adlnet.gov/expapi/verbs/answered"},
            "object": {"id": "https://oak.example/math/q1"},
            "result": {"success": True},
        }

    found = [
        ("POST", "/xapi/class/class-2/statements", [statement(1)]),
        ("PUT", f"/xapi/class/class-2/statements?statementId={statement(2)['id']}", statement(2)),
        ("POST", "/xapi/statements", statement(3)),
        ("POST", "/xapi/lms/moodle/statements", statement(4)),
        ("GET", "/xapi/statements", None),
    ]
    for resource in ("activities/state", "activities/profile", "agents/profile"):
        found += [(method, f"/xapi/{resource}", None) for method in ("GET", "PUT", "DELETE")]
    return [
        {"method": method, "path": path, "body": body, "by": "all-apps"}
        for method, path, body in found
    ]


def _rpcs() -> list[dict[str, Any]]:
    """Returns a request for each RPC. It has an unknown field, so it is found and does nothing."""
    found = []
    for file in sorted(Path(gaia.__path__[0]).glob("*/v1/*_pb2.py")):
        if (package := file.parts[-3]) in PRIVATE_PACKAGES:
            continue
        module = importlib.import_module(f"gaia.{package}.v1.{file.stem}")
        for service in module.DESCRIPTOR.services_by_name.values():
            found += [
                {"method": "POST", "path": f"/api/{service.full_name}/{method.name}"}
                for method in service.methods
                if method.name not in NOT_SERVED
            ]
    return [each | {"body": {"noSuchField": 1}, "by": "operator"} for each in found]


def _encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def messages(peer: Peer) -> list[dict[str, Any]]:
    """Returns a subscription to each topic and each action, on what the workload has left."""
    room, teacher = {"classroom_id": "class-2"}, {"teacher_id": "teacher-1"}
    live = {"classroom_id": "room-2", "kind": "ALERT_KIND_STUDENT"}
    alerts = peer.ask("AlertService/ListAlerts", {"filter": live})["alerts"]
    alert = {"alert_id": alerts[-1]["alert_id"], **teacher}
    answer = peer.ask("AnswerService/ListAnswers", room)["answers"][0]
    lab, home = {"classroom_id": "lab-2"}, {"classroom_id": "home-2"}
    past = peer.ask("AnswerService/ListSets", home)["sets"][0]
    first_set = peer.ask("AnswerService/ListSets", lab)["sets"][0]
    ice, first_question_id = {"set_id": first_set["set_id"], **lab}, first_set["question_ids"][0]
    delayed = peer.ask("TaskService/ListTasks", {"task_type": "delayed"})["tasks"][0]
    signal = peer.ask("TaskService/ListTasks", {"idempotency_key": "verdict//signal"})["tasks"][0]
    topics = {
        "set": ice,
        "projector": {"address": "https://gaia.oak.example", **ice},
        "alerts": {"classroom_id": "room-2"},
        "classroom": room,
        "lesson": room,
        "term": room,
        "answers": {"question_id": "half", **room},
        "student": {"student_id": "child-20"},
        "classrooms": teacher,
        "tasks": {"task_type": "paid-2"},
        "failures": {"task_type": "dead"},
        "task": {"task_id": "t-000000000002"},
        **{name: {} for name in ("cluster", "arrivals", "sessions", "settings", "limits")},
    }
    question = {"question_id": "new", **room}
    actions = {
        "acknowledge": alert,
        "snooze": {"seconds": 60, "answers_until_ms": 1, **alert},
        "resolve": alert,
        "intervene": {"kind": "help", "student_id": "child-21", "note": "again", **teacher},
        "put_seats": {"student_ids": ["child-21", "", "child-20"], "turned": True, **room},
        "end_lesson": room,
        "export_lessons": {"time_zone": "UTC", **room},
        "put_question": {"text": "Why?", "references": ["Because."], **question},
        "delete_question": question,
        "mark_answers": {
            "answer_ids": [answer["answer_id"]],
            "verdict": "wrong",
            **room,
            **teacher,
        },
        "export_set": ice,
        "read_results": home,
        "export_results": {"time_zone": "UTC", **home},
        "issue_links": {"address": "https://gaia.oak.example", **home},
        "find_copies": {"classroom_ids": ["workshop-2"], **ice},
        "assign_set": {"due_ms": first_set["open_ms"] + DUE_AFTER_MS, **ice},
        "read_set": {"name": SET_FILE, "data": _encoded(GIFT)},
        "read_names": {"name": "names.txt", "data": _encoded("Ana Berg\nBen\n"), "others": ["Ben"]},
        "write_set": {"title": "Ice", "questions": QUESTIONS},
        "put_set": OPEN_SET | lab,
        "lead_set": {"paused": True, "paced_question_id": first_question_id, **ice},
        "confirm_names": {"members": [{"studentId": "learner-20", "hold": {"startMs": 1}}], **lab},
        "set_state": {"state": "SET_STATE_CLOSED", **ice},
        "copy_set": {"to_classroom_id": "class-2", **ice},
        "remove_answers": {"student_id": "learner-20", **ice},
        "delete_set": ice,
        "open_join": {"week": True, **lab},
        "free_names": {"everybody": True, **lab},
        "close_join": lab,
        "put_own_class": {"name": "Choir", "add_names": ["Ana"], **teacher},
        "delete_own_class": {"classroom_id": own_classes(peer)[0]},
        "requeue": {"task_type": "dead", "error": "Busy"},
        "cancel": {"task_id": delayed["task_id"], "reason": "no school today"},
        "pause": {"task_type": "delayed", "reason": "holidays"},
        "resume": {"task_type": "delayed"},
        "transfer": {"node_id": "n1"},
    }
    other_forms = [
        ("export_set", {"by_student": True, **ice}),
        ("export_set", {"numbers": True, "semicolons": True, "decimal_comma": True, **ice}),
        ("export_set", {"in_parts": True, **ice}),
        ("read_set", {"name": TABLE_FILE, "data": _encoded(TABLE), "header": True}),
        ("requeue", {"task_type": "dead", "cause": "0" * ID_DIGITS}),
    ]
    other_topics = [
        ("set", {"set_id": past["set_id"], **home}),
        ("task", {"task_id": signal["parent_task_id"]}),
        ("tasks", {"parent_task_id": signal["parent_task_id"], "newest_first": True}),
        ("tasks", {"idempotency_key": "key-2", "after_task_id": "t-000000000001"}),
    ]
    return [
        *(
            {"type": "subscribe", "topic": name, **fields}
            for name, fields in (*topics.items(), *other_topics)
        ),
        *(
            {"type": "act", "do": name, "request_id": f"{name}-{number}", **more}
            for number, (name, more) in enumerate((*other_forms, *actions.items()))
        ),
    ]
