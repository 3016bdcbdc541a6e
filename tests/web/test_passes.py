"""Passes at real web processes of a secure cluster."""

import asyncio
import base64
import gzip
import time
from dataclasses import replace

import pytest
import pytest_asyncio
from gaia.access.v1 import access_pb2
from gaia.lesson.v1 import lesson_pb2
from gaia.metrics.v1.metrics_pb2 import PublishMetricsRequest
from google.protobuf.json_format import MessageToJson, ParseDict

from gaia_grpc.web.access import load_tokens
from gaia_grpc.web.doors.gateway import public_methods
from gaia_grpc.web.doors.holders import SOURCES_AN_HOUR
from gaia_grpc.web.doors.passes import Seal
from tests.support.doors import PUBLISH, batch, fetch, open_doors

pytestmark = [pytest.mark.e2e, pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

ASKED = {"studentId": "ana", "classroomId": "5b", "appName": "math"}


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def doors():
    async with open_doors(secure=True) as doors:
        doors.app = await doors.add_class("5b", "ana", "ben", "zoé")
        doors.seal = Seal(load_tokens(doors.web.secret_file).pass_key)
        yield doors


async def status_of(doors, sent, token, **headers):
    answer = await fetch(doors.web, PUBLISH, sent, token, headers=headers)
    return answer.json["results"][0]["status"].removeprefix("BATCH_STATUS_")


async def test_a_pass_sends_for_its_student_once_and_spoils_no_other(doors):
    ana, renewed, ben = [await doors.get_pass(doors.app, s, "5b") for s in ("ana", "ana", "ben")]
    first = (await fetch(doors.web, PUBLISH, batch(), ana)).json["results"][0]
    assert (first["status"], first["sourceId"]) == ("BATCH_STATUS_ACCEPTED", "page")
    # With a time, the call takes the library's way.
    slow = {"Connect-Timeout-Ms": "60000"}
    assert await status_of(doors, batch(), renewed, **slow) == "DUPLICATE"
    assert await status_of(doors, batch(), ben) == "ACCEPTED"
    for student in ("ana", "ben"):
        found = (await doors.client.metrics.aggregate(student, "math")).aggregate
        assert (found.classroom_id, found.metrics[0].count) == ("5b", 1)


async def test_a_pass_shows_neither_token_nor_student(doors):
    text = await doors.get_pass(doors.app, "a-long-student-id", "5b")
    raw = text.encode() + base64.urlsafe_b64decode(text.split(".")[2] + "==")
    assert doors.app.encode() not in raw
    assert b"a-long-student-id" not in raw


@pytest.mark.parametrize("field", ["studentId", "classroomId", "appName", "timelineId"])
async def test_a_pass_sends_for_nobody_else(doors, field):
    ana = await doors.get_pass(doors.app, "ana", "5b", app=field)
    sent = {"batches": [*batch()["batches"], *batch(2, **{field: "ben"})["batches"]]}
    assert (await fetch(doors.web, PUBLISH, sent, ana)).refusal == (403, "NOT_YOUR_PASS")
    assert await status_of(doors, batch(), ana) == "ACCEPTED"


async def test_a_pass_may_name_its_student_in_either_form_of_unicode(doors):
    zoe = await doors.get_pass(doors.app, "zoe\u0301", "5b")
    assert await status_of(doors, batch(studentId="zoe\u0301"), zoe) == "ACCEPTED"
    assert await status_of(doors, batch(studentId="zo\xe9"), zoe) == "DUPLICATE"


async def test_a_pass_makes_no_other_call(doors):
    own = doors.seal.open(await doors.get_pass(doors.app, "ana", "5b"))
    for number, path in enumerate(["/passes", *(f"/api{path}" for path, _ in public_methods())]):
        # Another holder each time, so that none reaches its limit.
        text = doors.seal.close(replace(own, holder=f"h{number}"))
        if path.rpartition("/")[2] not in ("PublishMetrics", "SubmitAnswer", "GetMark"):
            assert (await fetch(doors.web, path, ASKED, text)).refusal == (403, "ROLE"), path


async def test_a_changed_or_ended_pass_fails(doors):
    ana, ben = [await doors.get_pass(doors.app, s, "5b", "ends") for s in ("ana", "ben")]
    _, holder, sealed = ana.split(".")
    other = "B" if sealed[30] == "A" else "A"
    for changed in (
        f"gaiap.{holder}.{sealed[:30]}{other}{sealed[31:]}",
        f"gaiap.{ben.split('.')[1]}.{sealed}",
        f"{ana}!",
        ana[:-1],
        f"gaiap.{holder}.",
        "gaiap.",
    ):
        assert (await fetch(doors.web, PUBLISH, batch(), changed)).refusal == (401, "PASS_INVALID")
    ended = doors.seal.close(replace(doors.seal.open(ana), end_s=int(time.time()) - 1))
    for _ in range(2):  # also once the process knows the pass
        assert (await fetch(doors.web, PUBLISH, batch(), ended)).refusal == (401, "PASS_EXPIRED")


@pytest.mark.parametrize(
    ("more", "lifetime_s"), [({}, 3_600), ({"lifetime_s": 60}, 60), ({"lifetimeS": "60"}, 60)]
)
async def test_a_pass_lasts_as_long_as_it_says(doors, more, lifetime_s):
    before_s = time.time()
    answer = await fetch(doors.web, "/passes", {**ASKED, **more}, doors.app)
    assert (answer.json["expiresInS"], answer.headers["Cache-Control"]) == (lifetime_s, "no-store")
    assert before_s <= doors.seal.open(answer.json["pass"]).end_s - lifetime_s <= time.time() + 1


async def test_a_pass_needs_the_roster_and_ends_with_its_app(doors):
    lms = await doors.add("lms", access_pb2.ROLE_APP, all_classrooms=True)
    cem = await doors.get_pass(lms, "cem", "6a")
    assert (await fetch(doors.web, PUBLISH, batch(), cem)).refusal == (403, "NOT_YOUR_CLASS")
    await doors.client.classrooms.put("6a", student_ids=["cem"])
    assert await status_of(doors, batch(), cem) == "ACCEPTED"
    delete = access_pb2.DeletePrincipalRequest(principal_id="lms")
    await doors.client.call(lambda peer: peer.access.DeletePrincipal, delete)
    assert (await fetch(doors.web, PUBLISH, batch(2), cem)).refusal == (401, "CREDENTIAL_REVOKED")
    assert (await fetch(doors.web, "/passes", ASKED, lms)).refusal == (401, "CREDENTIAL_REVOKED")


async def test_only_an_app_of_the_student_gets_a_pass(doors):
    bens = await doors.add("bens", access_pb2.ROLE_APP, classroom_ids=["5b"], student_id="ben")
    for token, more, refusal in (
        (None, {}, (401, "UNAUTHENTICATED")),
        (doors.web.app_token, {}, (401, "CREDENTIAL_REVOKED")),
        (doors.operator_token, {}, (403, "ROLE")),
        (bens, {}, (403, "NOT_YOUR_CLASS")),
        (doors.app, {"classroomId": "7c"}, (403, "NOT_YOUR_CLASS")),
    ):
        assert (await fetch(doors.web, "/passes", {**ASKED, **more}, token)).refusal == refusal


@pytest.mark.parametrize(
    ("body", "named"),
    [
        (b"{", "JSON object"),
        (b"[" * 10_000, "JSON object"),
        (b" " * 20_000, "at most"),
        ({**ASKED, "student": "ana"}, "'student'"),
        ({**ASKED, "studentId": 17}, "studentId"),
        ({**ASKED, "appName": ""}, "appName"),
        ({**ASKED, "classroomId": "<b>"}, "classroomId"),
        ({**ASKED, "lifetimeS": 12 * 3_600 + 1}, "lifetimeS"),
        ({**ASKED, "lifetimeS": True}, "lifetimeS"),
    ],
    ids=range(9),
)
async def test_a_wrong_request_for_a_pass_is_told_why(doors, body, named):
    answer = await fetch(doors.web, "/passes", body, doors.app)
    assert (answer.status in (400, 413), named in answer.json["message"]) == (True, True)


async def test_a_holder_has_limits_that_a_new_pass_does_not_lift(doors):
    first, second = [await doors.get_pass(doors.app, "ana", "5b", "many") for _ in range(2)]
    large = b" " * ((1 << 20) + 1)
    assert (await fetch(doors.web, PUBLISH, large, first)).refusal == (413, "TOO_LARGE")
    assert (await fetch(doors.web, PUBLISH, batch(source="s" * 101), first)).status == 400

    def sources(name, count):
        return {"batches": [batch(source=f"{name}{each}")["batches"][0] for each in range(count)]}

    assert await status_of(doors, sources("a", SOURCES_AN_HOUR), first) == "ACCEPTED"
    refused = await fetch(doors.web, PUBLISH, sources("b", 100), second)
    assert (refused.refusal, int(refused.headers["Retry-After"]) > 0) == ((429, "PASS_LIMIT"), True)
    assert await status_of(doors, batch(2, source="a0"), second) == "ACCEPTED"


def framed(message):
    return b"\0" + len(message).to_bytes(4) + message


@pytest.mark.parametrize("kind", ["json", "proto", "grpc-web+json", "grpc-web+proto"])
async def test_each_protocol_has_the_same_fields_for_a_pass(doors, kind):
    ana = await doors.get_pass(doors.app, "ana", "5b", kind.replace("+", "-"))

    async def send(request, **headers):
        as_json = kind.endswith("json")
        body = MessageToJson(request).encode() if as_json else request.SerializeToString()
        body = framed(body) if "web" in kind else body
        headers = {"Content-Type": f"application/{kind}", **headers}
        return await fetch(doors.web, PUBLISH, body, ana, headers=headers)

    request = ParseDict({**batch(), "mayWait": True}, PublishMetricsRequest())
    timeout = ("grpc-timeout", "60S") if "web" in kind else ("connect-timeout-ms", "60000")
    answer = await send(request, **dict([timeout]), **{"Gaia-School": "elm"})
    assert answer.refusal == (200, None)
    assert answer.headers.get_all("Gaia-Ignored") == ["gaia-school", timeout[0], "may_wait"]
    request.may_wait = False
    assert (await send(request)).headers["Gaia-Ignored"] is None
    if kind.endswith("proto"):
        request.batches[0].metrics[0].MergeFromString(b"\x98\x06\x01")  # field 99
    else:
        request.sender_id = "another"
    answer = await send(request)
    assert "NOT_YOUR_PASS" in f"{answer.headers}{answer.body}"


async def test_a_pass_writes_no_lesson_of_the_past_and_is_told_which_metrics(doors):
    app = await doors.add_class("7a", "eva")
    eva, now_ms = await doors.get_pass(app, "eva", "7a"), 1_800_000_000_000

    def aged(minutes, **more):
        return {"metricType": "correct", "eventTimeMs": now_ms - minutes * 60_000, **more}

    metrics = [aged(56, value=1), aged(55, value=1), aged(0, value=1e10), aged(9_999, value=1)]
    sent = batch(1, sentAtMs=now_ms, metrics=metrics)
    sent["batches"] += batch(2, sentAtMs=now_ms, metrics=[], omissions=[aged(56, count=1)])[
        "batches"
    ]
    answer = await fetch(doors.web, PUBLISH, sent, eva)
    first, second = answer.json["results"]
    reasons = [(each.get("index", 0), each["reason"]) for each in first["rejected"]]
    assert reasons == [(0, "TIME_TOO_OLD"), (2, "VALUE_OUT_OF_RANGE"), (3, "TIME_TOO_OLD")]
    assert (first["lateCount"], "rejected" in second) == (1, False)
    assert answer.headers["Gaia-Ignored"] == "omissions"
    request = lesson_pb2.ListLessonsRequest(classroom_id="7a")
    found = await doors.client.call(lambda peer: peer.lessons.ListLessons, request)
    assert [[row.right for row in each.students] for each in found.lessons] == [[1]]


async def test_without_sent_at_a_pass_measures_ages_from_the_newest_event(doors):
    app = await doors.add_class("7b", "ida")
    ida, now_ms = await doors.get_pass(app, "ida", "7b"), 1_800_000_000_000
    metrics = [
        {"metricType": "correct", "value": value, "eventTimeMs": now_ms - minutes * 60_000}
        for minutes, value in ((56, 1), (55, 1), (0, 0))
    ]
    sent = batch(1, sentAtMs=0, metrics=metrics)
    for status in ("BATCH_STATUS_ACCEPTED", "BATCH_STATUS_DUPLICATE"):
        [result] = (await fetch(doors.web, PUBLISH, sent, ida)).json["results"]
        assert (result["status"], result["rejected"]) == (status, [{"reason": "TIME_TOO_OLD"}])
        assert (result["lateCount"], result["acceptedCount"], result["zeroValueCount"]) == (1, 1, 1)


async def test_a_packed_body_that_is_refused_counts_for_its_holder(doors):
    ana = await doors.get_pass(doors.app, "ana", "5b", "packed")
    bomb, packed = gzip.compress(b" " * (2 << 20)), {"Content-Encoding": "gzip"}
    # The holder's burst has room for about ten. Those after it would wait too long.
    sent = [fetch(doors.web, PUBLISH, bomb, ana, headers=packed) for _ in range(16)]
    assert {each.status for each in await asyncio.gather(*sent)} == {413, 429}
