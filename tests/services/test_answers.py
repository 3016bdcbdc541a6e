"""AnswerService through the SDK, over each log."""

import asyncio

import pytest
from gaia.answer.v1 import answer_pb2, answer_pb2_grpc
from gaia.answer.v1.answer_pb2 import Proposal
from gaia.classroom.v1.classroom_pb2 import ChangeClassroomRequest

from gaia_grpc.client import LOCAL, Client
from gaia_grpc.client.calls.answer_changes import watch_changes
from gaia_grpc.errors import InvalidArgumentError, OverloadedError, ResourceExhaustedError
from gaia_grpc.services import ingress
from gaia_grpc.services.progress import Progress
from tests.support.patience import PATIENCE_S
from tests.support.secure_peer import as_, serve_school
from tests.support.served_peer import eventually

IDS = ("5b", "ana", "math")
SURE = Proposal(verdict=answer_pb2.VERDICT_CORRECT, sure=True, marker=answer_pb2.MARKER_EMBEDDED)


@pytest.fixture
async def client(peer):
    async with Client.connect(peer.address) as client:
        await client.questions.put("5b", "q", "Why does ice float?", "less dense", hint="density")
        yield client


async def claim(client):
    session_id = (await client.sessions.register("grader")).session.session_id
    [task] = (await client.tasks.claim(session_id, task_types=["gaia.grade"])).tasks
    return task.task_id, task.claim_token, session_id


async def until_waiting(peer, count):
    await eventually(lambda: len(peer.port.services._waiting._waits) == count)


async def test_a_waiting_app_gets_the_mark_of_a_worker_or_a_teacher(peer, client):
    first, second = [await client.answers.submit(*IDS, "q", text) for text in ("light", "cold")]
    waits = [
        asyncio.create_task(client.answers.get_mark(*each[:4], wait=60)) for each in (first, second)
    ]
    await until_waiting(peer, 2)
    held = await claim(client)
    assert [each.text for each in (await client.answers.work(*held)).answers] == ["light"]
    assert await client.answers.report(*held, {first.answer_id: SURE}) == 1
    assert (await waits[0]).verdict == answer_pb2.VERDICT_CORRECT
    assert not waits[1].done()
    assert await client.answers.mark("5b", second.answer_id, correct=False) == 1
    assert ((await waits[1]).hint, second.attempts_left) == ("density", 3)
    await client.answers.undo("5b", [second.answer_id])
    for fields in ({"wait": 60, "until_open": True}, {"wait": 0.01}):
        mark = await client.answers.get_mark(*second[:4], **fields)
        assert mark.state == answer_pb2.ANSWER_STATE_OPEN


async def test_a_watch_shows_the_whole_picture_after_each_change(client):
    watch = client.answers.watch("5b", "q")

    async def until(holds):
        async with asyncio.timeout(PATIENCE_S):
            while not holds(view := await anext(watch)):
                pass
        return view

    assert [each.question_id for each in (await anext(watch)).questions] == ["q"]
    ana = await client.answers.submit(*IDS, "q", "cold")
    await client.answers.submit("5b", "ben", "math", "q", "light")
    await client.answers.mark("5b", [ana.answer_id], correct=True)
    view = await until(lambda view: view.answers and view.answers[0].mark.verdict)
    assert [each.text for each in view.answers] == ["cold", "light"]
    await client.classrooms.delete_student_data("ana")
    await until(lambda view: [each.student_id for each in view.answers] == ["ben"])
    assert await client.questions.delete("5b", "q") == 1
    await until(lambda view: view == ([], []))
    await watch.aclose()


@pytest.mark.twin_only
async def test_waits_leave_room_for_other_calls_and_end_when_the_peer_stops(serve):
    async with serve(max_concurrent_calls=8) as peer, Client.connect(peer.address) as client:
        await client.questions.put("5b", "q", "Why?", ["so"])
        key = (await client.answers.submit(*IDS, "q", "cold"))[:4]
        waits = [asyncio.create_task(client.answers.get_mark(*key, wait=60)) for _ in range(2)]
        await until_waiting(peer, 2)
        with pytest.raises((OverloadedError, ResourceExhaustedError), match="wait for a mark"):
            await client.answers.get_mark(*key, wait=1, timeout=1)
        assert (await client.answers.get_mark(*key)).state == answer_pb2.ANSWER_STATE_WAITING
        await client.questions.put("5b", "r", "Why not?", ["so"])
        marked = await client.answers.submit(*IDS, "r", "so")
        await client.answers.mark("5b", marked.answer_id, correct=True)
        assert (await client.answers.get_mark(*marked[:4], wait=60, timeout=5)).verdict
        peer.port.services.end_waits()
        assert {each.state for each in await asyncio.gather(*waits)} == {1}
        async with asyncio.timeout(PATIENCE_S / 3):
            assert (await client.answers.get_mark(*key, wait=60)).state == 1


@pytest.mark.twin_only
async def test_bad_input_is_refused_with_its_field(client):
    put, submit, answers = client.questions.put, client.answers.submit, client.answers
    held = ("t-000000000001", 1, "s-000000000001")
    absurd = answer_pb2.ReportMarksRequest(
        task_id=held[0], claim_token=1, session_id=held[2], usage={"cost_micros": -1}
    )
    calls = [
        *(("text", submit(*IDS, "q", text)) for text in ("", " \n", "a\0b", "x" * 2_001)),
        ("deadline", submit(*IDS, "q", "so", deadline=2 * 86_400)),
        ("answer_key", submit(*IDS, "q", "so", answer_key="a b")),
        ("wait", answers.get_mark(*IDS, "k", wait=61)),
        *(("references", put("5b", "r", "Why?", each)) for each in ([], [" "], ["so"] * 21)),
        ("rubric", put("5b", "r", "Why?", ["so"], rubric=["point"] * 9)),
        ("answer_ids", answers.mark("5b", [], correct=True)),
        ("marks[0].proposal.verdict", answers.report(*held, {"w-1": Proposal(marker=2)})),
        ("marks[0].proposal.marker", answers.report(*held, {"w-1": Proposal(verdict=1, marker=1)})),
        ("usage.cost_micros", client.call(lambda peer: peer.answers.ReportMarks, absurd)),
    ]
    for field, call in calls:
        with pytest.raises(InvalidArgumentError) as refused:
            await call
        assert [each.field for each in refused.value.violations] == [field]
    await submit(*IDS, "q", "🧊" * 1_990 + "\r\n\t\x1b[2J")


@pytest.mark.twin_only
async def test_a_watch_reads_no_earlier_answer_again_however_many_come_at_once(client, monkeypatch):
    ids = [f"q{each:02d}" for each in range(25)]
    for each in ids:
        await client.questions.put("5b", each, "Why?", ["so"])
    watch = client.answers.watch("5b", "q24")
    await anext(watch)
    monkeypatch.delattr("gaia_grpc.services.answers.watch._read_all")
    await client.classrooms.put("6a", student_ids=["ben"])  # another class is no reason either
    await asyncio.gather(*(client.answers.submit("5b", each, "math", each, "hm") for each in ids))
    async with asyncio.timeout(PATIENCE_S):
        async for view in watch:
            if sum(each.counts.waiting for each in view.questions) == len(ids):
                break
    assert [each.student_id for each in view.answers] == ["q24"]
    await watch.aclose()


async def test_a_teachers_watch_follows_the_roster(monkeypatch):
    monkeypatch.setattr("gaia_grpc.services.answers.watch.INTERVAL_S", 0.05)
    asked = {"classroom_id": "5b", "question_id": "q"}
    async with serve_school() as peer:
        stub = answer_pb2_grpc.AnswerServiceStub(peer.channel)
        put = answer_pb2.PutQuestionRequest(**asked, text="Why?", references=["so"])
        await stub.PutQuestion(put, **as_("kim"))
        by_ana = {"student_id": "ana", "app_name": "math", "answer_key": "k", "text": "hm"}
        await stub.SubmitAnswer(answer_pb2.SubmitAnswerRequest(**asked, **by_ana), **as_("pat"))
        watch = stub.WatchAnswers(answer_pb2.WatchAnswersRequest(**asked), **as_("kim"))

        async def after(field, **change):
            request = ChangeClassroomRequest(classroom_id="5b", **change)
            await peer.classrooms.ChangeClassroom(request, **as_("pat"))
            while not (found := getattr(await watch.read(), field)):
                pass
            return list(found)

        [answer] = await after("answers", add_student_ids=["cem"])
        assert await after("removed_answer_ids", remove_student_ids=["ana"]) == [answer.answer_id]
        assert await after("answers", add_student_ids=["ana"]) == [answer]
        watch.cancel()


@pytest.mark.twin_only
async def test_a_local_wait_asks_the_leader_only_before_it_ends_at_once(peer, client, monkeypatch):
    asked, read = [], ingress.read

    def noting(log, query, consistency, timeout_s):
        asked.extend([consistency.name] * query.HasField("get_join"))
        return read(log, query, consistency, timeout_s)

    known = (await client.joining.get()).version
    monkeypatch.setattr(ingress, "read", noting)
    for version in (known, "newer"):
        await client.joining.get(known_version=version, wait=0.01, consistency=LOCAL)
        assert ("LINEARIZABLE" in asked) == (version != known)


@pytest.mark.twin_only
async def test_a_watch_pauses_as_asked_after_a_change_but_not_before(client, monkeypatch):
    pauses, wait = [], Progress.wait
    monkeypatch.setattr(Progress, "wait", lambda own, pause_s: pauses.append(pause_s) or wait(own))
    request = answer_pb2.WatchAnswersRequest(classroom_id="5b", pause_ms=4_000)
    watches = (
        watch_changes(client.connection, request),
        client.metrics.watch_classroom("5b", pause=3),
    )
    for each in watches:
        await anext(each)
    await eventually(lambda: len(pauses) >= 2)
    assert not {3, 4} & {*pauses}
    sent = await client.answers.submit(*IDS, "q", "cold")
    await client.answers.mark("5b", sent.answer_id, correct=True)
    await eventually(lambda: {3, 4} <= {*pauses})
    for each in watches:
        await each.aclose()
