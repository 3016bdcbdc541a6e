"""Sets and joining through the SDK, over each log."""

import asyncio
from contextlib import aclosing

import pytest
from gaia.answer.v1 import answer_pb2, answer_pb2_grpc
from gaia.answer.v1.answer_pb2 import Question

from gaia_grpc.cli.upkeep.people import takes_codes
from gaia_grpc.client import LOCAL, Client
from gaia_grpc.client.calls.answer_changes import watch_changes
from gaia_grpc.errors import FailedPreconditionError, InvalidArgumentError, NotFoundError
from gaia_grpc.services.answers import recent_work
from tests.services.test_answers import until_waiting
from tests.state.answers.sets import CHOICE, CLOSED, DRAFT, NUMBER, OPEN, SWITCHES
from tests.support.patience import PATIENCE_S

KEY = "0123456789abcdef"
QUESTIONS = [Question(**NUMBER), Question(**CHOICE)]


def report(**fields):
    place = answer_pb2.Place(classroom_id="5b", student_id="ana", online=True, **fields)
    return answer_pb2.PlaceReport(place=place, hold_key=KEY)


@pytest.fixture
async def client(peer):
    async with Client.connect(peer.address) as client:
        await client.cluster.update_settings(dict(SWITCHES))
        await client.classrooms.put("5b", student_ids=["ana", "ben"])
        yield client


async def test_a_student_waits_at_no_cost_until_something_changes_for_her(
    peer, client, monkeypatch
):
    made = await client.sets.put("5b", "Fractions", QUESTIONS, state=OPEN)
    await client.joining.take((await client.joining.open("5b")).code, "5b", "ana", KEY)
    ingress, asked = peer.port.services._waiting._ingress, []
    query = ingress.query

    def counted(context, body, consistency):
        asked.append(body.WhichOneof("body"))
        return query(context, body, consistency)

    async def wait():
        known = (await client.sets.work("5b", "ana", hold_key=KEY)).version
        call = client.sets.work("5b", "ana", hold_key=KEY, known_version=known, wait=60)
        task = asyncio.create_task(call)
        await until_waiting(peer, 1)
        return task

    # The first answer begins the lesson, which concerns her too.
    await client.answers.submit("5b", "ben", "gaia", made.question_ids[0], "2")
    waiting = await wait()
    monkeypatch.setattr(ingress, "query", counted)
    await client.answers.submit("5b", "ben", "gaia", made.question_ids[0], "1")
    await client.sets.put("5b", "For Friday", QUESTIONS)
    await client.joining.open("5b")
    await client.sets.get("5b", made.set_id)
    assert asked == ["get_set"]
    await client.answers.submit("5b", "ana", "gaia", made.question_ids[0], "1")
    assert (await waiting).sets[0].questions[0].answers[0].mark.hint == "three quarters"
    waiting = await wait()
    await client.sets.set_state("5b", made.set_id, CLOSED)
    assert not (await waiting).sets
    waiting = await wait()
    assert await client.joining.free("5b", ["ana"]) == 1
    with pytest.raises(FailedPreconditionError) as freed:
        await waiting
    assert freed.value.instance_reason == "NAME_FREED"


@pytest.mark.slow
@pytest.mark.parametrize("between", ["nothing", "answer", "setting", "freed"])
async def test_the_next_wait_computes_the_work_only_after_a_change(
    peer, client, monkeypatch, between
):
    monkeypatch.setattr(recent_work, "KEEP_S", 3_600)
    made = await client.sets.put("5b", "Fractions", [QUESTIONS[0]] * 2, state=OPEN)
    first, second = made.question_ids
    await client.joining.take((await client.joining.open("5b")).code, "5b", "ana", KEY)

    def wait(known):
        options = {"known_version": known.version, "wait": 60, "consistency": LOCAL}
        return asyncio.create_task(client.sets.work("5b", "ana", hold_key=KEY, **options))

    waiting = wait(await client.sets.work("5b", "ana", hold_key=KEY))
    await until_waiting(peer, 1)
    await client.answers.submit("5b", "ana", "gaia", first, "1")
    known = await waiting
    if between == "nothing":
        monkeypatch.setattr(peer.port.services._waiting, "_read_first", None)
        waiting = wait(known)
        await until_waiting(peer, 1)
        await client.answers.submit("5b", "ana", "gaia", second, "1")
        assert (await waiting).sets[0].questions[1].answers
    elif between == "answer":
        await client.answers.submit("5b", "ana", "gaia", second, "1")
        assert (await wait(known)).sets[0].questions[1].answers
    elif between == "setting":
        await client.cluster.update_settings({"answer.max_attempts": "1"})
        assert (await wait(known)).version != known.version
    else:
        await client.joining.free("5b", ["ana"])
        with pytest.raises(FailedPreconditionError):
            await wait(known)


async def test_a_watch_follows_the_open_sets(client):
    watch = client.sets.watch("5b")

    async def until(holds):
        async with asyncio.timeout(PATIENCE_S):
            while not holds(await anext(watch)):
                pass

    made = await client.sets.put("5b", "Fractions", QUESTIONS, state=OPEN)
    copy = await client.sets.copy("5b", made.set_id, "5b")
    await until(lambda view: [at.state for at in view.sets] == [OPEN, DRAFT] and view.questions)
    for question_id, text in zip(made.question_ids, ("1", "1/3"), strict=True):
        handed = await client.answers.submit("5b", "ana", "gaia", question_id, text)
        await until(lambda view, text=text: view.answers and view.answers[-1].text == text)
    # The second mark changes no count.
    for hint in ("look again", "draw it"):
        await client.answers.mark("5b", [handed.answer_id], correct=False, hint=hint)
        await until(lambda view, hint=hint: [at.mark.hint for at in view.answers][1:] == [hint])
    assert await client.sets.remove_answers("5b", made.set_id, "ana") == 2
    await until(lambda view: not view.answers and len(view.questions) == 2)
    await client.sets.delete("5b", made.set_id)
    await until(lambda view: view == ([copy], [], []))
    await watch.aclose()


async def test_a_teacher_sees_who_joins(client):
    assert await takes_codes(client)
    room = await client.own_classes.create("6a", ["Ana Berg"], teacher_id="kim")
    watch = client.joining.watch(room)
    [member] = (await anext(watch)).members
    code = (await client.joining.open(room, week=True)).code
    assert (await anext(watch)).code.code == code
    assert (await client.joining.look_up(code)).members[0].name == "Ana Berg"
    hold = await client.joining.take(code, room, member.student_id, KEY)
    assert (await anext(watch)).members[0].hold == hold
    assert await client.joining.hold(room, member.student_id, KEY) == hold
    await client.joining.leave(room, member.student_id, KEY)
    await client.joining.close(room)
    await client.own_classes.change(room, names={member.student_id: "Anna"})
    found = await anext(watch)
    assert (found.HasField("code"), [(at.name, at.HasField("hold")) for at in found.members]) == (
        False,
        [("Anna", False)],
    )
    await client.own_classes.delete(room)
    with pytest.raises(NotFoundError):
        await anext(watch)


@pytest.mark.twin_only
async def test_input_past_a_limit_is_refused_with_its_field(client):
    choices = Question(kind=answer_pb2.QUESTION_KIND_CHOICE, text="?", choices=list("abcdefg"))
    for field, call in (
        ("questions", client.sets.put("5b", "Long", QUESTIONS * 26)),
        ("questions[0].choices", client.sets.put("5b", "Wide", [choices])),
        ("title", client.sets.put("5b", " ", QUESTIONS)),
        ("add_names", client.own_classes.create("6a", ["x" * 61], teacher_id="kim")),
        ("add_names", client.own_classes.create("6a", [" "], teacher_id="kim")),
        ("hold_key", client.joining.take("BCDFGHJK", "5b", "ana", "short")),
        ("student_ids", client.joining.free("5b")),
        ("unreveal_question_id", client.sets.lead("5b", "s-1", reveal="q-1", unreveal="q-1")),
        ("places", client.sets.report_places("web", [report()] * 201)),
        (
            "places[0].place.writing_question_ids",
            client.sets.report_places("web", [report(writing_question_ids=["q-1"] * 11)]),
        ),
    ):
        with pytest.raises(InvalidArgumentError) as refused:
            await call
        assert [each.field for each in refused.value.violations] == [field]


async def test_a_student_goes_on_and_the_teacher_leads(client):
    made = await client.sets.put("5b", "Fractions", QUESTIONS, state=OPEN)
    first = made.question_ids[0]

    async def join(key, earlier_key=""):
        await client.lessons.end("5b")
        code = (await client.joining.open("5b", week=bool(earlier_key))).code
        await client.joining.take(code, "5b", "ana", key, earlier_key=earlier_key)
        return [each for each in (await client.joining.get("5b")).members if each.waits]

    await join(KEY)
    await client.answers.submit("5b", "ana", "gaia", first, "1", hold_key=KEY)
    assert not await join(KEY * 2, KEY)
    await client.joining.free("5b", ["ana"])
    assert await client.joining.confirm("5b", await join(KEY * 3)) == 1
    await client.sets.lead("5b", made.set_id, paced_question_id=first)
    for lead, key, reason in (
        ({}, KEY, "NAME_FREED"),
        ({"paused": True, "reveal": first}, "", "ANSWERS_SHOWN"),
        ({"unreveal": first}, KEY * 3, "SET_PAUSED"),
    ):
        assert (await client.sets.lead("5b", made.set_id, **lead)).paced_question_id == first
        with pytest.raises(FailedPreconditionError) as refused:
            await client.answers.submit("5b", "ana", "gaia", first, "2", hold_key=key)
        assert refused.value.instance_reason == reason
    ended = await client.sets.lead("5b", made.set_id, paused=False, paced_question_id="")
    assert len(ended.lead_times_ms) == 2
    ended.ClearField("lead_times_ms")
    assert ended == made
    await client.sets.set_state("5b", made.set_id, CLOSED)
    [closed] = (await client.sets.work("5b", "ana", hold_key=KEY * 3, with_closed=True)).closed_sets
    [read] = (await client.sets.work("5b", "ana", hold_key=KEY * 3, set_id=closed.set_id)).sets
    assert [each.text for each in read.questions[0].answers] == ["1"]


async def test_a_watch_follows_places_beside_the_answers(client):
    first, second = (await client.sets.put("5b", "Fractions", QUESTIONS, state=OPEN)).question_ids
    await client.joining.take((await client.joining.open("5b")).code, "5b", "ana", KEY)
    assert await client.sets.report_places("web", [report(question_id=first)])
    plain, watch = client.sets.watch("5b"), client.sets.watch("5b", with_places=True)

    async def following():
        _, questions, answers = view = await anext(watch)
        return len(questions), len(answers), [each.question_id for each in view.places]

    async with asyncio.timeout(PATIENCE_S), aclosing(plain), aclosing(watch):
        assert not (await anext(plain)).places
        assert await following() == (2, 0, [first])
        assert not await client.sets.report_places("web", [report(question_id=second)])
        assert await following() == (2, 0, [second])
        await client.answers.submit("5b", "ana", "gaia", first, "1")
        await client.joining.leave("5b", "ana", KEY)
        while await following() != (2, 1, []):
            pass


async def test_only_the_watch_of_a_set_has_the_results_of_its_expired_answers(peer, client):
    made = await client.sets.put("5b", "Fractions", QUESTIONS, state=OPEN)
    await client.answers.submit("5b", "ana", "gaia", made.question_ids[0], "1")
    await peer.node.let_pass(61_000)
    await client.cluster.update_settings({"answer.retention": "1m"})
    await client.classrooms.put("5c")  # expired answers are deleted with a later entry
    for asked, students in (({"set_id": made.set_id}, ["ana"]), ({"open_sets": True}, [])):
        request = answer_pb2.WatchAnswersRequest(classroom_id="5b", **asked)
        async with aclosing(watch_changes(client.connection, request)) as watch:
            picture = (await anext(watch)).message
        assert ([each.student_id for each in picture.results], picture.answers[:]) == (students, [])


async def test_a_change_of_place_comes_on_the_same_stream(peer, client):
    """The SDK would hide the end of a stream, and begin another."""
    first, _ = (await client.sets.put("5b", "Fractions", QUESTIONS, state=OPEN)).question_ids
    await client.joining.take((await client.joining.open("5b")).code, "5b", "ana", KEY)
    request = answer_pb2.WatchAnswersRequest(classroom_id="5b", open_sets=True, with_places=True)
    watch = answer_pb2_grpc.AnswerServiceStub(peer.channel).WatchAnswers(
        request, timeout=PATIENCE_S
    )
    while (await watch.read()).more:
        pass
    await client.sets.report_places("web", [report(question_id=first)])
    while not (places := (await watch.read()).places):
        pass
    assert [each.question_id for each in places] == [first]
    watch.cancel()
