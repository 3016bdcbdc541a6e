"""Each field of a subscription selects its records, also beside another subscription."""

import itertools
from types import SimpleNamespace

import pytest
from gaia.alert.v1 import alert_pb2
from gaia.task.v1.task_pb2 import EnqueueChildTasksRequest

from gaia_grpc.client.task_specs import new_task
from gaia_grpc.errors import PermissionDeniedError
from gaia_grpc.web.config import WebConfig
from gaia_grpc.web.messages import Request
from gaia_grpc.web.signin.config import DoorsConfig
from gaia_grpc.web.topics.alerts import AlertSubscription
from gaia_grpc.web.topics.links import read_address
from tests.web.join.test_door import TOKENS, serve_door
from tests.web.sets.ice import make_room
from tests.web.support import open_socket
from tests.web.test_alert_topic import Alerts
from tests.web.test_task_topics import fail


@pytest.fixture
async def pages():
    """The subscriptions stay open, so that one may be mistaken for another."""
    async with serve_door() as door:
        web = SimpleNamespace(address=door.http.base_url.netloc.decode())
        async with open_socket(web, TOKENS.operator, max_queue=None, ping_interval=None) as socket:
            names = map(str, itertools.count())

            async def snapshot(topic, **fields):
                await socket.send(type="subscribe", id=(name := next(names)), topic=topic, **fields)
                return await socket.receive("snapshot", "error", name=name)

            async def act(do, **fields):
                await socket.send(type="act", id=(name := next(names)), do=do, **fields)
                return await socket.receive("done", "error", name=name)

            yield SimpleNamespace(client=door.client, snapshot=snapshot, act=act)


async def test_each_filter_of_tasks_and_failures(pages):
    client = pages.client
    [failed] = await fail(client, "no disk")
    await client.tasks.enqueue("flow")
    session_id = (await client.sessions.register("flows")).session.session_id
    [flow] = (await client.tasks.claim(session_id)).tasks
    claim = {"task_id": flow.task_id, "claim_token": flow.claim_token, "session_id": session_id}
    children = EnqueueChildTasksRequest(**claim, tasks=[new_task("child", idempotency_key="0")])
    await client.call(lambda peer: peer.tasks.EnqueueChildTasks, children)
    await client.tasks.enqueue("keyed", idempotency_key="ben")
    await client.tasks.enqueue("essay", student_id="ana")
    [group] = (await pages.snapshot("failures", task_type="mark"))["failures"]
    assert (await pages.snapshot("failures", task_type="essay"))["failures"] == []
    for fields, task_types in [
        ({}, ["mark", "flow", "child", "keyed", "essay"]),
        ({"state": "failed"}, ["mark"]),
        ({"task_type": "essay"}, ["essay"]),
        ({"claimed_by": session_id}, ["flow"]),
        ({"parent_task_id": flow.task_id}, ["child"]),
        ({"idempotency_key": "ben"}, ["keyed"]),
        ({"student_id": "ana"}, ["essay"]),
        ({"student_id": "ana", "task_type": "keyed"}, []),
        ({"cause": group["cause"], "state": "pending"}, ["mark"]),
        ({"after_task_id": failed, "state": "pending"}, ["child", "keyed", "essay"]),
        ({"after_task_id": flow.task_id, "newest_first": True}, ["mark"]),
    ]:
        found = await pages.snapshot("tasks", **fields)
        assert [each["taskType"] for each in found["tasks"]] == task_types, fields


async def test_the_second_field_of_a_topic_selects_within_a_class(pages):
    room = await make_room(pages.client, "kim", ("Ana", "Ben"))
    own = {"classroom_id": room.classroom_id}
    for name, number in (("Ana", 4), ("Ben", 5)):
        await room.hand_in(name, number, f"by {name}")
    for name, number in (("Ana", 4), ("Ben", 5)):
        found = await pages.snapshot("answers", **own, question_id=room.question_ids[number - 1])
        assert [each["text"] for each in found["answers"]] == [f"by {name}"]
        term = await pages.snapshot("term", **own, student_id=room.ids[name])
        rows = [row for each in term["lessons"] + term["lone_work"] for row in each["students"]]
        assert [row[0] for row in rows] == [room.ids[name]]


async def test_a_refusal_names_the_place_of_a_question_but_not_the_id_of_a_missing_one(pages):
    own = {"classroom_id": "5b"}
    await pages.client.classrooms.put("5b", teacher_ids=["kim"])
    questions = [
        {"kind": "QUESTION_KIND_NUMBER", "text": "How many?", "references": [each]}
        for each in ("7", "few")
    ]
    assert (await pages.act("put_set", **own, title="Ice", questions=questions))["question"] == 2
    for missing in ("float", "3"):
        refusal = await pages.act("delete_question", **own, question_id=missing)
        assert (refusal["code"], "question" in refusal) == ("NOT_FOUND", False)


async def test_only_a_new_name_must_differ_from_those_that_the_class_will_have(pages):
    client = pages.client
    room = await client.own_classes.create(
        "5b", ["Ana Berg", "Ben", "Mia", "Mia"], teacher_id="kim"
    )
    members = sorted((await client.joining.get(room)).members, key=lambda each: each.name)
    ana, ben, mia, other_mia = (each.student_id for each in members)
    for fields, reason in [
        ({"names": {ben: "berg, ana"}}, "NAME_EXISTS"),
        ({"names": {ben: "Cem"}, "add_names": ["Cem"]}, "NAME_EXISTS"),
        ({"names": {mia: "MIA", ben: "Benno"}}, None),
        ({"names": {ben: "Ana Berg"}, "remove_student_ids": [ana]}, None),
        ({"names": {mia: "", other_mia: ""}}, None),
    ]:
        answer = await pages.act("put_own_class", classroom_id=room, **fields)
        assert answer.get("reason") == reason, fields


async def test_an_open_cluster_has_sessions_limits_and_budgets_but_lists_no_apps(pages):
    client = pages.client
    session_id = (await client.sessions.register("tutor")).session.session_id
    await client.limits.put("acme", requests_per_minute=120)
    await client.budgets.put("elm", 1.0)
    [session] = (await pages.snapshot("sessions"))["sessions"]
    found = await pages.snapshot("limits")
    [limit], [budget] = found["limits"], found["budgets"]
    assert (session["sessionId"], limit["name"], budget["account"]) == (session_id, "acme", "elm")
    assert (await pages.act("list_apps")).get("is_open")


async def test_the_list_and_the_stream_of_alerts_get_each_filter():
    ids = {"classroom_id": "5b", "student_id": "ana", "teacher_id": "kim", "timeline_id": "replay"}
    alerts, asked = Alerts([], []), []

    def noting(call):
        return lambda **fields: asked.append(fields) or call(**fields)

    async def send(message):
        assert message["type"] == "snapshot"

    client = SimpleNamespace(
        alerts=SimpleNamespace(list=noting(alerts.list), listen=noting(alerts.listen))
    )
    request = Request({**ids, "kind": "operational"})
    with pytest.raises(PermissionDeniedError, match="the end"):
        await AlertSubscription(client, None, request, send, 5).run()
    wanted = {**ids, "kind": alert_pb2.ALERT_KIND_OPERATIONAL}
    assert [{name: each.get(name) for name in wanted} for each in asked] == [wanted] * 4


@pytest.mark.parametrize(
    ("public_url", "room", "given", "address", "is_local"),
    [
        ("https://a.example", "http://192.0.2.1", "http://localhost", "https://a.example", False),
        ("", "http://192.0.2.1", "http://localhost", "http://192.0.2.1", False),
        ("", "", "http://localhost.example", "http://localhost.example", False),
        ("", "", "http://gaia.localhost", "http://gaia.localhost", True),
        ("", "", "http://[::1]:8080", "http://[::1]:8080", True),
        ("", "", "http://0.0.0.0:8080", "http://0.0.0.0:8080", True),
    ],
)
async def test_students_get_the_operators_address_or_else_the_teachers(
    public_url, room, given, address, is_local
):
    config = WebConfig([], "", doors=DoorsConfig(public_url), room=room)
    found = await read_address(None, None, Request({"address": given}), config)
    assert (found["address"], found["is_local"]) == (address, is_local)
