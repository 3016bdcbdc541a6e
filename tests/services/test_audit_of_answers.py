"""Whoever reads or changes a written answer is among its student's calls."""

import pytest
from gaia.access.v1.access_pb2 import ListAuditEventsRequest

from gaia_grpc.services.access.rights import TEACHER
from gaia_grpc.services.registry import METHODS
from tests.services.two_worlds.worlds import World

OF_NO_ANSWER = {"PutQuestion", "ListQuestions", "ListQuestionTexts"}
BY_THE_STUDENT = {"ReportPlaces", "SubmitAnswer"}


@pytest.fixture
async def world(tmp_path):
    world = World(tmp_path, TEACHER, False)
    await world.build()
    yield world
    await world.services.close(1.0)


async def calls_about(world, student):
    request = ListAuditEventsRequest(target=f"student:{student}")
    events = (await world.services.audit.page(request, 1_000)).events
    return [(each.principal_id, each.method.rpartition("/")[2]) for each in events]


def test_each_call_about_answers_is_audited():
    quiet = {
        path.rpartition("/")[2]
        for path, method in METHODS.items()
        if path.startswith("/gaia.answer.") and not method.rights.audited
    }
    assert quiet <= OF_NO_ANSWER | BY_THE_STUDENT


async def test_graders_and_teachers_are_among_the_calls_of_each_student(world):
    before = {each: len(await calls_about(world, each)) for each in ("ana", "ben", "joe")}
    about = {"classroom_id": "5b", "question_id": "why"}
    ids = {
        each.student_id: each.answer_id for each in (await world.do("ListAnswers", **about)).answers
    }
    marks = {"classroom_id": "5b", "answer_ids": [ids["ben"]], "verdict": 1, "request_id": "r"}
    await world.do("MarkAnswers", "kim", **marks)
    assert b"ben" not in world.node.machine._requests._entries.popitem()[1]

    session = await world.do("RegisterSession", "w1", name="grader", max_concurrent_tasks=50)
    own = {"session_id": session.session.session_id}
    claimed = await world.do("ClaimTasks", "w1", **own, task_types=["gaia.grade"], max_tasks=50)
    [task] = [each for each in claimed.tasks if each.payload.decode() == ids["ana"]]
    claim = {**own, "task_id": task.task_id, "claim_token": task.claim_token}
    work = await world.do("GetGradingWork", "w1", **claim)
    assert (len(work.examples), "ana" in str(work)) == (1, False)
    proposal = {"answer_id": ids["ana"], "proposal": {"verdict": 1, "marker": 2}}
    await world.do("ReportMarks", "w1", **claim, marks=[proposal])
    for _ in range(3):
        key = {"student_id": "ana", "app_name": "quiz", "answer_key": "why"}
        await world.do("GetMark", "tablets", classroom_id="5b", **key)
    await world.do("PutSeats", "kim", classroom_id="5b", seats=[{"student_id": "ben"}])
    await world.do("EndLesson", "kim", classroom_id="5c")
    await world.do("DeleteQuestion", "kim", **about)

    new = {each: (await calls_about(world, each))[count:] for each, count in before.items()}
    listed, read, deleted = (
        ("pat", "ListAnswers"),
        ("w1", "GetGradingWork"),
        ("kim", "DeleteQuestion"),
    )
    assert new == {
        "ana": [listed, read, ("w1", "ReportMarks"), ("tablets", "GetMark"), deleted],
        "ben": [listed, ("kim", "MarkAnswers"), read, ("kim", "PutSeats"), deleted],
        "joe": [("kim", "EndLesson")],
    }
