"""Written answers through /api/, with passes and tokens."""

import asyncio
import time

import pytest
from gaia.access.v1 import access_pb2

from gaia_grpc.web.access import load_tokens
from gaia_grpc.web.doors.holders import WAITS_A_HOLDER
from gaia_grpc.web.doors.passes import Pass, Seal
from gaia_grpc.web.doors.permits import ANSWERS as SERVICE
from tests.support.doors import fetch, open_doors

HAND_IN = {"questionId": "q", "answerKey": "k", "text": "it is cold"}


@pytest.mark.e2e
@pytest.mark.slow
@pytest.mark.parametrize("secure", [False, True], ids=["open", "secure"])
async def test_a_pass_hands_in_and_reads_only_its_own_mark(secure):
    async with open_doors(secure=secure) as doors:

        def call(name, body, token, **options):
            return fetch(doors.web, f"/api{SERVICE}{name}", body, token, **options)

        app, client = await doors.add_class("5b", "ana", "ben"), doors.client
        await client.questions.put("5b", "q", "Why does ice float?", ["less dense"], hint="density")
        ana, ben = [await doors.get_pass(app, student, "5b") for student in ("ana", "ben")]
        if secure:  # as from an LMS, for which the door calls with its own token
            seal = Seal(load_tokens(doors.web.secret_file).pass_key)
            ana = seal.close(Pass("lms", "", "ana", "5b", "math", "", int(time.time()) + 3_600))

        # The peers would refuse this deadline.
        first = await call("SubmitAnswer", {**HAND_IN, "deadline": "0.001s"}, ana)
        answer_id = first.json["answerId"]
        assert first.headers["Gaia-Ignored"] == "deadline"
        assert (await call("SubmitAnswer", HAND_IN, ana)).json["duplicate"]
        waiting = asyncio.create_task(call("GetMark", {"answerKey": "k", "wait": "60s"}, ana))
        [stored] = [each async for each in client.answers.list("5b")]
        assert (stored.student_id, stored.app_name) == ("ana", "math")
        await client.answers.mark("5b", [answer_id], correct=False)
        mark = (await waiting).json["mark"]
        assert (mark["verdict"], mark["hint"]) == ("VERDICT_WRONG", "density")

        # Waits that a page has left must not use up those of its pass.
        again = {"answerKey": "k", "wait": "60s", "knownVersion": (await waiting).json["version"]}
        for _ in range(WAITS_A_HOLDER):
            with pytest.raises(TimeoutError):
                await call("GetMark", again, ana, patience_s=0.2)
        async with asyncio.timeout(30):  # those waits would last longer
            while (await call("GetMark", {**again, "wait": "0.01s"}, ana)).status != 200:
                pass
        corrected = asyncio.create_task(call("GetMark", again, ana))
        assert not (await asyncio.wait([corrected], timeout=0.2))[0]
        await client.answers.mark("5b", [answer_id], correct=True)
        assert (await corrected).json["mark"]["verdict"] == "VERDICT_CORRECT"

        assert (await call("GetMark", {"answerKey": "k"}, ben)).refusal == (404, "NOT_FOUND")
        for field in ("studentId", "classroomId", "appName"):
            for name, body in (("GetMark", {"answerKey": "k"}), ("SubmitAnswer", HAND_IN)):
                answer = await call(name, {**body, field: "ana"}, ben)
                assert answer.refusal == (403, "NOT_YOUR_PASS")
        assert (await call("SubmitAnswer", HAND_IN, ben)).json["answerId"] != answer_id
        await client.cluster.update_settings({"answer.max_attempts": "1"})
        again = await call("SubmitAnswer", {**HAND_IN, "answerKey": "next"}, ben)
        assert (again.refusal, again.headers["Retry-After"]) == ((429, "TOO_MANY_ATTEMPTS"), None)

        room = {"classroomId": "5b"}
        texts = await call("ListQuestionTexts", room, app)
        assert texts.json == {"questions": [{"questionId": "q", "text": "Why does ice float?"}]}
        for name, token in (
            ("ListQuestionTexts", ana),
            ("ListQuestions", app),
            ("ListAnswers", app),
        ):
            assert (await call(name, room, token)).refusal == (403, "ROLE")
        if secure:
            kim = await doors.add("kim", access_pb2.ROLE_TEACHER)
            assert len((await call("ListAnswers", room, kim)).json["answers"]) == 2
            request = access_pb2.ListAuditEventsRequest(target="student:ben")
            audit = await client.call(lambda peer: peer.access.ListAuditEvents, request)
            assert ("kim", f"{SERVICE}ListAnswers") in [
                (each.principal_id, f"/{each.method.lstrip('/')}") for each in audit.events
            ]
            assert "it is cold" not in str(audit)
        assert "it is cold" not in doors.web.output
