"""Lists whose items deserve different outcomes, in both orders."""

import asyncio
import json
from types import SimpleNamespace
from unittest.mock import AsyncMock

import pytest
from gaia.answer.v1.answer_pb2 import Question, QuestionSet, WatchAnswersResponse
from gaia.cluster.v1 import cluster_pb2
from gaia.join.v1.join_pb2 import GetJoinResponse
from gaia.metrics.v1.metrics_pb2 import DetectorInputs, ListAggregatesResponse
from gaia.task.v1.task_pb2 import ExplainAssignmentResponse

from gaia_grpc import errors
from gaia_grpc.client import Client
from gaia_grpc.client.calls.answer_changes import Changes
from gaia_grpc.web.access import load_tokens
from gaia_grpc.web.join.places import Student, Told, read_place
from gaia_grpc.web.join.reporter import Reporter
from gaia_grpc.web.messages import Request
from gaia_grpc.web.signin import courses
from gaia_grpc.web.signin.config import Platform, load_doors
from gaia_grpc.web.signin.provider import RemoteRefusalError
from gaia_grpc.web.topics import classrooms, marks
from gaia_grpc.web.topics.classroom import MICRO, count_answers
from gaia_grpc.web.topics.cluster import same_data
from gaia_grpc.web.topics.copies import find_copies
from gaia_grpc.web.topics.leads import EARLY_END_MS, led_sets
from gaia_grpc.web.topics.waiting import reason_of
from tests.support.served_peer import eventually, serve_peer
from tests.web.sets.ice import QUESTIONS

NO_RECORDS = {"lesson": None, "retention_ms": 0}


@pytest.fixture(params=[1, -1], ids=["forwards", "backwards"])
def mix(request):
    return lambda *items: list(items[:: request.param])


def test_one_wrong_item_spoils_a_request(mix):
    with pytest.raises(errors.InvalidArgumentError, match="must be a list of objects"):
        Request({"questions": mix({"text": "Why?"}, 7)}).records("questions", Question)
    with pytest.raises(errors.InvalidArgumentError, match="a place is"):
        read_place(json.dumps({"writing": mix("q-1", "no id")}))


def test_one_wrong_item_spoils_a_file(mix, tmp_path):
    path = tmp_path / "file"
    path.write_text(json.dumps(dict(zip(("teacher", "operator"), mix("t" * 32, "o"), strict=True))))
    with pytest.raises(errors.ConfigError, match="holds no tokens"):
        load_tokens(path)
    for key, values, message in (
        ("origins", mix("https://a.example", "https://a; script-src *"), "origins must be like"),
        ("deployments", mix("1", 2), "must be a list of texts"),
    ):
        path.write_text(f"[lti.a]\n{key} = {json.dumps(values)}")
        with pytest.raises(errors.ConfigError, match=message):
            load_doors(path)


def test_a_member_with_one_unreadable_role_keeps_what_she_has(mix):
    members, roles = courses.Members(), mix("Learner", {"role": "Instructor"})
    assert not members.add(Platform("oak"), {"user_id": "kim", "roles": roles})
    assert (members.unclear_ids, members.student_ids) == ({"oak:kim"}, set())


@pytest.mark.parametrize("name", ["error_description", "errorMessage", "errors", "message"])
def test_one_explanation_of_a_server_is_enough(name):
    assert RemoteRefusalError("lms", 400, {"error": "no", name: "why"}, ()).is_explained
    assert not RemoteRefusalError("lms", 400, {"error": "no", name: ""}, ()).is_explained


def test_a_limit_is_the_reason_only_if_it_holds_every_worker(mix):
    def reason(*obstacles):
        found = [{"obstacles": [f"ASSIGNMENT_OBSTACLE_{each}"] * bool(each)} for each in obstacles]
        return reason_of(ExplainAssignmentResponse(explanations=found))

    assert reason(*mix("PAUSED", "")) == ""
    assert reason(*mix("UNHEALTHY", "")) == ""
    assert reason(*mix("PAUSED", "OTHER_TYPES")) == "paused_limit"
    assert reason(*mix("UNHEALTHY", "NO_AFFINITY")) == "no_worker"


def test_no_reason_is_given_while_some_sessions_are_not_explained():
    unfit = [{"obstacles": ["ASSIGNMENT_OBSTACLE_UNHEALTHY"]}]
    assert reason_of(ExplainAssignmentResponse(explanations=unfit, total_sessions=2)) == ""


def test_one_recent_lead_keeps_the_older_ones_of_its_class(mix):
    ends_ms = mix(EARLY_END_MS + 1, EARLY_END_MS + 1_000)
    sets = {str(at): QuestionSet(lead_end_ms=at, paced_question_id="q") for at in ends_ms}
    for now_ms, paced in ((999, "q"), (1_000, "")):
        found = led_sets(sets, GetJoinResponse(outside_lesson=True), now_ms)
        assert [each.paced_question_id for each in found.values()] == [paced] * 2


def test_the_last_hour_has_answers_of_one_kind_instead_of_other_work(mix):
    for name, shown in (("correct", "right"), ("error", "wrong")):
        figures = {"steps": [0], "counts": [1], "sums": [MICRO]}
        channels = [{"channel": each, **figures} for each in mix(name, "keypress")]
        found = count_answers([DetectorInputs(student_id="ana", channels=channels)], 0)["ana"]
        assert (sum(found[shown]), "activity" in found) == (1, False)


async def test_a_class_is_active_although_one_student_is_silent(mix, monkeypatch):
    monkeypatch.setattr(classrooms, "read_latest", AsyncMock(return_value=NO_RECORDS))
    for counts, is_active in ((mix(0, 3), True), ([0, 0], False)):
        found = ListAggregatesResponse(aggregates=[{"metrics": [{"count": at}]} for at in counts])
        client = SimpleNamespace(call=AsyncMock(return_value=found))
        assert await classrooms.ClassroomsFeed(client, "kim", None)._is_active("5b") == is_active


def test_replicas_are_compared_by_majority_while_one_has_no_role_yet(mix):
    replica = cluster_pb2.GetStatusResponse(node_id="n", role=cluster_pb2.PEER_ROLE_REPLICA)
    starting = cluster_pb2.GetStatusResponse(node_id="n")
    living = dict(zip("abc", mix(starting, replica, replica), strict=True))
    found = same_data(living, {"a": b"1", "b": b"1", "c": b"2"})
    assert found == {"a": True, "b": True, "c": False}


def test_after_an_outage_one_tab_that_waits_here_has_its_place_sent_again(mix):
    reporter, student = Reporter(None), Student()
    reporter.students["5b", "ana"] = student
    for name, waits in zip("ab", mix(0, 1), strict=True):
        student.hear(Told(tab=name), "key", 0).waits = waits
    reporter._send_again({})
    assert reporter.changed == {("5b", "ana")}


async def test_a_mark_among_hand_ins_is_urgent(mix, monkeypatch):
    def questions(*counts):
        found = [{"question_id": at, "counts": each} for at, each in zip("ab", counts, strict=True)]
        return WatchAnswersResponse(questions=found)

    news, urgent, seen = asyncio.Event(), asyncio.Event(), []

    async def watch(*_):
        yield Changes(True, questions({}, {}))
        for counts in ([{"open": 1}] * 2, mix({"open": 2}, {"by_teacher": 1})):
            urgent.clear()
            yield Changes(False, questions(*counts))
            seen.append(urgent.is_set())

    monkeypatch.setattr(marks, "watch_changes", watch)
    client = SimpleNamespace(connection=None)
    watching = asyncio.create_task(marks._watch(client, "5b", news, urgent))
    await eventually(lambda: len(seen) == 2)
    watching.cancel()
    await asyncio.wait([watching])
    assert seen == [False, True]


async def test_a_copy_is_found_by_one_other_right_answer(mix):
    same, own = QUESTIONS[:2]
    other = Question(kind=own.kind, text=own.text, choices=own.choices, references=["It sinks"])
    async with serve_peer() as peer, Client.connect(peer.address) as client:
        first = await client.sets.put("5a", "Ice", mix(same, own))
        copies = mix(("Ice", own), ("Steam", other), ("Ice", other))
        made = {
            (title, each is other): (await client.sets.put("5b", title, mix(same, each))).set_id
            for title, each in copies
        }
        fields = {"classroom_id": "5a", "set_id": first.set_id, "classroom_ids": mix("5b", "none")}
        found = await find_copies(client, Request(fields), None)
    assert found == {"copies": [{"classroom_id": "5b", "set_id": made["Ice", True]}]}


@pytest.mark.parametrize(
    ("own", "change", "differs"),
    [
        (2, {"references": ["23/25"], "number": {"tolerance": "0,010", "unit": "g/cm3"}}, False),
        (2, {"number": {"tolerance": "0.01", "unit": "kg/l"}}, True),
        (
            2,
            {"number": {"tolerance": "0.01", "unit": "g/cm³", "form": "NUMBER_FORM_DECIMAL"}},
            True,
        ),
        (2, {"kind": "QUESTION_KIND_TEXT"}, True),
        (3, {"hint": "Think of density."}, False),
        (3, {"spelling_counts": True}, True),
        (3, {"rubric": ["density"]}, True),
    ],
)
async def test_a_copy_differs_only_by_what_decides_a_mark(mix, own, change, differs):
    question = QUESTIONS[own]
    fields = {each.name: value for each, value in question.ListFields()}
    namesake = Question(**fields | {"references": ["7"]})
    async with serve_peer() as peer, Client.connect(peer.address) as client:
        first = await client.sets.put("5a", "Ice", mix(question, namesake))
        await client.sets.put("5b", "Ice", [Question(**fields | change), namesake])
        request = Request({"classroom_id": "5a", "set_id": first.set_id, "classroom_ids": ["5b"]})
        assert bool((await find_copies(client, request, None))["copies"]) == differs
