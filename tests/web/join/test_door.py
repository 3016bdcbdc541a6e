"""The door of /join and its passes, over a peer whose time the test moves."""

import asyncio
import json
from contextlib import asynccontextmanager
from functools import partial
from types import SimpleNamespace
from unittest.mock import AsyncMock

import httpx
import pytest
import uvicorn
from gaia.answer.v1 import answer_pb2

from gaia_grpc.client import Client
from gaia_grpc.errors import (
    FailedPreconditionError,
    NotFoundError,
    PermissionDeniedError,
    UnavailableError,
)
from gaia_grpc.web.access import Tokens
from gaia_grpc.web.app import create_app
from gaia_grpc.web.config import WebConfig
from gaia_grpc.web.connections import KEEP_ALIVE_S
from gaia_grpc.web.doors import holds, passes
from gaia_grpc.web.join import codes
from gaia_grpc.web.join import door as joining
from gaia_grpc.web.join.codes import scan_path
from gaia_grpc.web.server import _listen
from gaia_grpc.web.signin.names import Name
from gaia_grpc.web.site import open_site
from tests.support.fake_node import FakeNode
from tests.support.patience import PATIENCE_S
from tests.support.quick_run import few
from tests.support.served_peer import serve_peer
from tests.web import statements
from tests.web.join.room import ANSWERS, FREE, LEAVE, ON, Device, open_room
from tests.web.lesson import until

TOKENS = Tokens("t" * 32, "o" * 32, "a" * 32, "k" * 32)
MINUTE_MS = 60_000


@asynccontextmanager
async def serve_door():
    async with serve_peer(FakeNode(ON)) as peer, Client.connect(peer.address) as client:
        config = WebConfig([peer.address], "127.0.0.1:0", pass_key=TOKENS.pass_key)
        async with open_site(config, TOKENS) as site:
            with _listen(config.listen) as listener:
                options = {"log_config": None, "lifespan": "off", "proxy_headers": False}
                # By default, it would close an idle connection just when httpx stops reusing it.
                options["timeout_keep_alive"] = KEEP_ALIVE_S
                server = uvicorn.Server(uvicorn.Config(create_app(site), **options))
                serving = asyncio.create_task(server.serve(sockets=[listener]))
                url = f"http://127.0.0.1:{listener.getsockname()[1]}"
                try:
                    async with httpx.AsyncClient(
                        base_url=url, timeout=PATIENCE_S, trust_env=False, verify=False
                    ) as http:
                        yield SimpleNamespace(node=peer.node, client=client, site=site, http=http)
                finally:
                    server.should_exit = server.force_exit = True
                    await serving


@pytest.fixture
async def door(monkeypatch):
    """Its limits and memories go by `clock.now_s`, which only the test moves."""
    clock = SimpleNamespace(now_s=0.0)
    for module, name in ((joining, "Guesses"), (joining, "Rate"), (joining, "Recent")):
        monkeypatch.setattr(module, name, partial(getattr(module, name), now_s=lambda: clock.now_s))
    async with serve_door() as door:
        door.clock = clock
        door.site.entrance.holds = holds.Holds(lambda: clock.now_s)
        yield door


async def test_names_are_short_and_told_apart_and_a_student_without_one_is_not_offered(door):
    await door.client.classrooms.put("5b", name="5b", student_ids=["s-1", "s-2", "s-3", "s-4"])
    door.site.names.remember({"s-1": Name("Anna", "Berg"), "s-2": Name("Old", "Name")})
    await door.client.own_classes.change("5b", names={"s-2": "Braun, Anna", "s-3": "Ben Okafor"})
    code = (await door.client.joining.open("5b")).code
    ben = await Device(door.http).join(f" {code[:4].lower()}-{code[4:]} ", "Ben")
    tickets = await ben.tickets(code)
    assert {name: bool(ticket) for name, ticket in tickets.items()} == {
        "Anna Be.": True,
        "Anna Br.": True,
        "Ben": False,
    }
    assert "Okafor" not in ben.told


async def test_only_a_device_that_joined_is_told_the_present_name_of_its_student(door):
    await door.client.classrooms.put("5b", name="5b", student_ids=["s-1"])
    door.site.names.remember({"s-1": Name("Anna", "Berg")})
    anna = await Device(door.http).join((await door.client.joining.open("5b")).code, "Anna")
    assert (await anna.post("/join/name"))["name"] == "Anna"
    await door.client.own_classes.change("5b", names={"s-1": "Hanna Ott"})
    assert (await anna.post("/join/name"))["name"] == "Hanna"
    assert (await door.http.get("/join/name", headers=anna.headers)).status_code == 405
    app = Device(door.http, Authorization=f"Bearer {TOKENS.app}")
    of_an_lms = door.site.entrance.seal.close(
        passes.Pass("holder", "", "s-1", "5b", "gaia", "", 2**32)
    )
    for device in (app, Device(door.http, Authorization=f"Bearer {of_an_lms}")):
        assert await device.post("/join/name") == "ROLE"


async def test_a_statement_is_to_be_sent_again_unless_its_student_is_refused(door, monkeypatch):
    refused = PermissionDeniedError("another class", reason="NOT_YOUR_CLASS")
    publish = AsyncMock(side_effect=[UnavailableError("no leader"), refused])
    monkeypatch.setattr(door.site.entrance, "publish", publish)
    headers = {"Authorization": f"Bearer {TOKENS.app}"}
    for wanted in ((503, None), (200, "not_your_class=1")):
        sent = await door.http.post("/xapi/statements", json=statements.answer(), headers=headers)
        assert (sent.status_code, sent.headers.get("gaia-outcome")) == wanted


async def test_one_device_gets_a_name_and_may_ask_again_after_the_code(door):
    room = await open_room(door.client)
    first, second = Device(door.http), Device(door.http)
    ticket = (await first.tickets(room.code))["Ben"]
    assert [await first.take(ticket), await second.take(ticket)] == ["", "NAME_HELD"]
    await door.client.joining.close(room.id)
    assert [await first.take(ticket), await second.take(ticket)] == ["", "NO_SUCH_CODE"]
    assert await second.take(ticket[1:]) == "NO_SUCH_CODE"
    reasons = [await second.take(ticket) for _ in range(7)]
    assert reasons == ["NO_SUCH_CODE"] * 6 + ["RESOURCE_EXHAUSTED"]


async def test_a_freed_name_ends_its_pass_and_the_next_holder_reads_nothing_earlier(door):
    room = await open_room(door.client)
    number = room.set.question_ids[1]
    friend = await Device(door.http).join(room.code, "Ben")
    await friend.hand_in(number, "4711", key="first")
    before = await friend.work()
    assert "4711" in str(before)
    waiting = asyncio.create_task(friend.work(knownVersion=before["version"], wait="60s"))
    await door.client.joining.free(room.id, [room.students["Ben Okafor"]])
    assert await waiting == "NAME_FREED"
    assert await friend.hand_in(number, "1") == "NAME_FREED"  # the door does not know it yet
    door.clock.now_s += 2
    assert [
        await friend.work(),
        await friend.hand_in(number, "1"),
        await friend.post(f"{ANSWERS}GetMark", answerKey="first"),
        await friend.ask_for_help(),
        await friend.post("/xapi/statements"),
    ] == ["NAME_FREED"] * 5

    ben = await Device(door.http).join(room.code, "Ben")
    assert (await ben.work())["sets"][0]["questions"][1]["earlierAnswers"] == 1
    assert not any(word in ben.told for word in ("4711", "VERDICT", "Divide"))
    assert "appliedIndex" in await ben.post(LEAVE)
    assert (await ben.ask_for_help(), await room.held()) == ("NAME_FREED", [])


@pytest.mark.parametrize("whose", ["Ben", "Carla", "changed"])
async def test_only_her_own_last_pass_brings_her_answers_back(door, whose):
    room, given = await open_room(door.client), {}
    for name in ("Carla", "Ben"):
        device = await Device(door.http).join(room.code, name)
        await device.hand_in(room.set.question_ids[1], "4711")
        given[name] = device.headers["Authorization"].split()[1]
    door.node.advance(181 * MINUTE_MS)
    code = (await door.client.joining.open(room.id, week=True)).code
    ben = await Device(door.http).join(code, "Ben", earlier=given.get(whose, "gaiap.\u00e9.x"))
    question = (await ben.work())["sets"][0]["questions"][1]
    assert ("answers" in question, question["attemptsLeft"]) == (whose == "Ben", 4)


async def test_a_code_extends_only_a_stay_in_its_class_that_is_still_hers(door):
    room, other = await open_room(door.client, week=True), await open_room(door.client, week=True)
    ben = await Device(door.http).join(room.code, "Ben")

    async def extension(code):
        door.clock.now_s += 1
        return (await ben.post("/join/names", code=code, earlier=earlier)).get("extension")

    earlier = ben.headers["Authorization"].split()[1]
    door.node.advance(60 * MINUTE_MS)
    assert not await extension((await door.client.joining.open(other.id, week=True)).code)
    code = (await door.client.joining.open(room.id, week=True)).code
    ticket = await extension(code)
    assert await Device(door.http).take(ticket) == "NAME_HELD"
    ben = Device(door.http)
    assert await ben.take(ticket, earlier=earlier) == ""
    door.node.advance((7 * 24 * 60 - 1) * MINUTE_MS)
    assert (await ben.work())["classroomName"] == "6a Science"
    await door.client.joining.free(room.id, [room.students["Ben Okafor"]])
    assert not await extension((await door.client.joining.open(room.id, week=True)).code)


async def test_an_outage_signs_nobody_out_and_a_hold_is_asked_for_once_in_2_s(door, monkeypatch):
    room = await open_room(door.client)
    ben = await Device(door.http).join(room.code, "Ben")
    outcomes = [UnavailableError("10.0.0.1:50051 is silent"), None]

    async def ask(*_):
        return outcomes.pop(0)

    monkeypatch.setattr(holds, "_ask", ask)
    assert await ben.ask_for_help() == "NO_QUORUM"
    assert "10.0.0.1" not in ben.told
    door.clock.now_s += 2
    for answer in await asyncio.gather(*(ben.ask_for_help() for _ in range(5))):
        assert answer["results"][0]["acceptedCount"] == 1


async def test_a_busy_server_sends_the_answers_of_a_class_together(door, monkeypatch):
    room = await open_room(door.client, [FREE], ["Ana", "Ben"])
    devices = [await Device(door.http).join(room.code, name) for name in ("Ana", "Ben")]
    arrived = asyncio.Barrier(3)
    monkeypatch.setattr(door.site.entrance.pacing, "gather_answer", arrived.wait)
    calls = asyncio.gather(*(each.hand_in(room.set.question_ids[0], "Ice") for each in devices))
    await until(lambda: asyncio.sleep(0, arrived.n_waiting == 2))
    assert (await devices[0].ask_for_help())["results"]
    assert not await room.answers()
    await arrived.wait()
    await calls
    assert len(await room.answers()) == 2


@pytest.mark.parametrize("told_by", ["wait", "answer"])
async def test_a_page_that_waits_hands_in_without_a_question_for_its_hold(
    door, monkeypatch, told_by
):
    monkeypatch.setattr(holds, "NEXT_WAIT_S", 3_600)
    room = await open_room(door.client)
    ben, number = await Device(door.http).join(room.code, "Ben"), room.set.question_ids[1]
    await ben.work(knownVersion="old", wait="60s")
    asked, ask = [], holds._ask
    monkeypatch.setattr(holds, "_ask", lambda *given: asked.append(1) or ask(*given))
    door.clock.now_s += 2
    assert "answerId" in await ben.hand_in(number, "1")
    await door.client.joining.free(room.id, everybody=True)
    call = (
        ben.work(knownVersion="old", wait="60s") if told_by == "wait" else ben.hand_in(number, "2")
    )
    assert (await call, asked) == ("NAME_FREED", [])
    assert (await ben.hand_in(number, "3"), asked) == ("NAME_FREED", [1])


@pytest.mark.parametrize("wrong", few([150, 1_000], 1))
async def test_wrong_codes_keep_no_scan_out_and_students_outlast_their_code(door, wrong):
    names = [f"Child{number}" for number in range(30)]
    room = await open_room(door.client, [FREE], names)
    school = {"X-Forwarded-For": "198.51.100.7, 192.0.2.1"}  # only the proxy's own entry counts
    reasons = []
    for number in range(wrong):
        guesser = Device(door.http, **{"X-Forwarded-For": f"10.0.0.{number % 250}, 192.0.2.1"})
        code = "".join("BCDFGHJKLM"[int(digit)] for digit in f"{number:08}")
        reasons.append(await guesser.post("/join/names", code=f"{code}.AAAAAAAAAAAA"))
    assert reasons == ["NO_SUCH_CODE"] * 100 + ["TOO_MANY_CODES"] * (wrong - 100)
    assert await Device(door.http, **school).post("/join/names", code=room.code) == "TOO_MANY_CODES"
    assert await Device(door.http, **{"X-Forwarded-For": "192.0.2.2"}).tickets(room.code)

    scan = scan_path(TOKENS.pass_key, room.code).partition("#")[2]
    devices = await asyncio.gather(*(Device(door.http, **school).join(scan, at) for at in names))
    door.node.advance(15 * MINUTE_MS)
    door.clock.now_s += 2
    assert await Device(door.http, **school).post("/join/names", code=scan) == "NO_SUCH_CODE"
    await asyncio.gather(*(each.hand_in(room.set.question_ids[0], "Ice") for each in devices))
    assert len({each.student_id for each in await room.answers()}) == 30


async def test_one_wrong_code_sent_again_and_again_keeps_no_classmate_out(door, monkeypatch):
    monkeypatch.setattr(codes, "WRONG_AN_ADDRESS", 2)
    room, child = await open_room(door.client), Device(door.http)
    for _ in range(5):
        assert await child.post("/join/names", code="BBBBBBBB") == "NO_SUCH_CODE"
    assert await Device(door.http).tickets(room.code)


async def test_right_codes_are_no_guesses(door, monkeypatch):
    monkeypatch.setattr(codes, "WRONG_AN_ADDRESS", 2)
    room, device = await open_room(door.client), Device(door.http)
    for _ in range(3):
        await device.tickets(room.code)
    wrong = await asyncio.gather(*(device.post("/join/names", code=8 * each) for each in "BCD"))
    assert sorted(wrong) == ["NO_SUCH_CODE", "NO_SUCH_CODE", "TOO_MANY_CODES"]


async def test_a_student_is_told_no_draft_right_answer_early_hint_or_id(door):
    room = await open_room(door.client)
    secret = answer_pb2.Question(text="Tomorrow's test", references=["Yes"])
    draft = await door.client.sets.put(room.id, "A draft", [secret])
    choice, number = room.set.question_ids[:2]
    carla = await Device(door.http).join(room.code, "Carla")
    await carla.hand_in(number, "4711")
    ben = await Device(door.http).join(room.code, "Ben")
    assert "answerId" in await ben.hand_in(choice, "It sinks")
    assert await ben.hand_in(choice, "It floats higher") == "TOO_MANY_ATTEMPTS"
    assert await ben.hand_in(draft.question_ids[0], "Yes") == "NOT_FOUND"
    assert await ben.work(studentId=room.students["Carla"]) == "NOT_YOUR_PASS"
    assert await ben.work(holdKey=carla.key) == "NOT_YOUR_PASS"
    for path in ("ListQuestions", "ListAnswers", "GetSet", "ListSets", "ListQuestionTexts"):
        assert await ben.post(ANSWERS + path, classroomId=room.id) == "ROLE"
    for name in ("GetJoin", "LookUpCode", "TakeName", "FreeNames"):
        assert await ben.post(LEAVE.replace("LeaveName", name)) == "ROLE"
    assert len((await ben.work())["sets"]) == 1
    hidden = ["A draft", "Tomorrow", "0.92", "less dense", "Divide", "4711"]
    others = [each for name, each in room.students.items() if name != "Ben Okafor"]
    assert [each for each in (*hidden, *others) if each in ben.told] == []
    await ben.hand_in(number, "92")
    assert "Divide" in str(await ben.work())


async def test_only_the_app_gaia_reads_work_and_its_waits_leave_room_for_marks(door):
    room = await open_room(door.client)
    ids = {"studentId": room.students["Carla"], "classroomId": room.id, "appName": "math"}
    given = await Device(door.http, Authorization=f"Bearer {TOKENS.app}").post("/passes", **ids)
    app = Device(door.http, Authorization=f"Bearer {given['pass']}")
    assert [await app.work(), await app.post(LEAVE)] == ["ROLE", "ROLE"]

    ben = await Device(door.http).join(room.code, "Ben")
    await ben.hand_in(room.set.question_ids[2], "It is cold", key="text")
    known = {"knownVersion": (await ben.work())["version"], "wait": "60s"}
    waits = [asyncio.create_task(ben.work(**known)) for _ in range(5)]
    assert await next(asyncio.as_completed(waits)) == "PASS_LIMIT"
    assert "mark" in await ben.post(f"{ANSWERS}GetMark", answerKey="text", wait="0.01s")
    await door.client.sets.set_state(room.id, room.set.set_id, answer_pb2.SET_STATE_CLOSED)
    assert sum("version" in each for each in await asyncio.gather(*waits)) == 4

    async def is_idle():
        return not door.site.entrance._holders.open

    await until(is_idle)


async def test_bad_requests_get_their_reason(door):
    device = Device(door.http)
    assert await device.post("/join/names", code="BKT") == "NOT_A_CODE"
    assert await device.post("/join/names", code=7) == "INVALID_ARGUMENT"
    assert await device.post("/join/names", code="B" * 5_000) == "TOO_LARGE"
    assert await device.post("/join/take", ticket="é", key="short") == "INVALID_ARGUMENT"
    assert await device.take("é") == "NO_SUCH_CODE"
    assert await device.post("/join/other") == "NOT_FOUND"
    for body in ("[]", "{", "null", '"code"'):
        headers = {"Content-Type": "application/json"}
        assert (
            await door.http.post("/join/names", content=body, headers=headers)
        ).status_code == 400
    # A form of another site could send this, and so use up a school's wrong codes.
    plain = await door.http.post("/join/names", content=json.dumps({"code": "BBBBBBBB"}))
    assert plain.status_code == 415
    assert (await door.http.get("/join/", follow_redirects=True)).url.path == "/join"


def test_a_web_process_that_knows_no_holds_opens_only_the_other_passes():
    seal, old = passes.Seal("key"), passes.cipher_for("key", "seal")
    plain = passes.Pass("holder", "", "ben", "5b", "gaia", "", 7)
    held = passes.Pass("holder", "", "ben", "5b", "gaia", "", 7, "hold-key", "south")
    for content, fields in ((plain, ["", "ben", "5b", "gaia", "", 7]), (held, [])):
        text = seal.close(content)
        assert seal.open(text) == content
        assert passes.unlock(old, text.rpartition(".")[2], "holder") == fields


@pytest.mark.parametrize("order", [1, -1])
async def test_a_code_is_known_as_wrong_only_if_every_cell_has_said_so(door, monkeypatch, order):
    unknown, off = NotFoundError("no code"), FailedPreconditionError("codes are off")
    asked = AsyncMock()
    monkeypatch.setattr(joining.JoinDoor, "_ask_cells", asked)

    async def reason(code, *failures):
        asked.return_value = list(failures[::order])
        door.clock.now_s += joining.SHARED_S
        return await Device(door.http).post("/join/names", code=code)

    for _ in range(2):
        assert await reason("AAAAAAAA", unknown, UnavailableError("down")) == "NO_QUORUM"
    assert await reason("AAAAAAAA", unknown, off) == "NO_SUCH_CODE"
    assert (await reason("AAAAAAAA", off), asked.await_count) == ("NO_SUCH_CODE", 3)
    assert await reason("BBBBBBBB", off) == "JOIN_CODES_OFF"


async def test_a_body_must_be_an_object_with_only_texts(door):
    bodies = ([], {}, {"code": 7}, {"code": "AAAAAAAA", "earlier": 7})
    found = [await door.http.post("/join/names", json=each) for each in bodies]
    assert [each.headers["gaia-reason"] for each in found] == ["INVALID_ARGUMENT"] * 4
