"""/xapi/ at two web processes of a secure cluster, with real clients in Chromium.

`GAIA_LONG=1` sends more statements than the cluster has room for sources.
"""

import asyncio
import base64
import gzip
import json
import os
import threading
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer

import pytest
import pytest_asyncio
from gaia.access.v1 import access_pb2

from tests.support.doors import PUBLISH, fetch, open_doors
from tests.support.node import node_modules
from tests.support.patience import PATIENCE_S
from tests.web.statements import NAME, RESPONSE, VERBS, answer, in_course, timestamp

pytestmark = [pytest.mark.e2e, pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

STATEMENTS = "/xapi/statements"
MANY = 250_000 if os.environ.get("GAIA_LONG") else 1_000


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def doors():
    async with open_doors(secure=True, peers=3, webs=2, log_level="debug") as doors:
        yield doors


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def browser():
    pytest.importorskip("playwright.async_api")
    from tests.web.browser import open_browser

    async with open_browser() as browser:
        yield browser


@pytest.fixture(scope="module")
def other_site():
    """A site that is not that of the doors, and serves the clients' scripts."""
    handler = partial(SimpleHTTPRequestHandler, directory=node_modules())
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,)).start()
        yield f"http://localhost:{server.server_port}"
        server.shutdown()


def basic(user, password):
    return "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()


async def send(web, body, token, path=STATEMENTS, *, app="math", method="POST", **headers):
    headers = {name.replace("_", "-"): value for name, value in headers.items()}
    headers["Authorization"] = basic(app, token)
    return await fetch(web, path, body, method=method, headers=headers)


def outcome(sent):
    return sent.status, sent.headers["Gaia-Outcome"]


def stored(sent):
    """Returns how many statements are stored, and allows no other outcome.

    The door repeats a call that a busy peer leaves unanswered, and then finds its own statements.
    """
    status, text = outcome(sent)
    found = dict(each.split("=") for each in text.split(", "))
    assert (status, found.keys() - {"counted", "duplicate"}) == (200, set())
    return sum(map(int, found.values()))


async def counts(doors, student, app="math"):
    found = (await doors.client.metrics.aggregate(student, app)).aggregate
    return {each.metric_type: each.count for each in found.metrics}


TINCAN = """async ([endpoints, auth, answers]) => {
  const stores = endpoints.map((endpoint) => new TinCan.LRS({ endpoint, auth, allowFail: false }));
  const ask = (store, method, ...rest) => new Promise((done, fail) => {
    const callback = (error, result) => (error === null ? done(result) : fail(new Error(error)));
    store[method](...rest.slice(0, -1), { ...rest.at(-1), callback });
  });
  const statements = answers.map((each) => new TinCan.Statement(each));
  const { actor: agent, target: activity } = statements[0];
  await ask(stores[0], "saveState", "place", "page 2", { agent, activity });
  const outcomes = [await ask(stores[0], "retrieveState", "place", { agent, activity })];
  for (const [store, statement] of [...statements.map((each) => [0, each]), [1, statements[0]]]) {
    const sent = await ask(stores[store], "saveStatement", statement, {});
    outcomes.push(sent.getResponseHeader("Gaia-Outcome"));
  }
  return outcomes;
}"""
XAPI = """async ([endpoints, auth, answers]) => {
  const stores = endpoints.map((endpoint) => new XAPI({ endpoint, auth }));
  const outcomes = [(await stores[0].getAbout()).data.version];
  const note = (sent) => outcomes.push(sent.headers["gaia-outcome"]);
  const [first, second, ...statements] = answers.map((each) => ({ ...each }));
  const drawing = { usageType: "urn:drawing", display: { en: "Drawing" }, length: 3, sha2: "0" };
  second.attachments = [{ ...drawing, contentType: "text/plain" }];
  note(await stores[0].sendStatement({ statement: first }));
  const attachments = [new TextEncoder().encode("abc").buffer];
  note(await stores[0].sendStatement({ statement: second, attachments }));
  note(await stores[0].sendStatements({ statements }));
  const known = { ...first, id: crypto.randomUUID() };
  for (const store of stores) note(await store.sendStatement({ statement: known }));
  return outcomes;
}"""


async def run_client(doors, browser, site, script, code, auth, student):
    """Returns what the code in the page does, and the student's first alert."""
    endpoints = [f"{web.origin}/xapi/" for web in doors.webs]
    answers = [answer(student, id=None, timestamp=None)] * 5
    async with await browser.new_context() as context:
        page = await context.new_page()
        await page.goto(f"{site}/tincanjs/")
        await page.add_script_tag(url=f"{site}/{script}")
        async with doors.client.alerts.listen() as alerts:
            result = await page.evaluate(code, [endpoints, auth, answers])
            return result, (await alerts.next(timeout=PATIENCE_S)).alert


async def test_tincanjs_raises_an_alert_with_a_pass(doors, browser, other_site):
    found = await doors.get_pass(await doors.add_class("1a", "ana", "ben"), "ana", "1a")
    script = "tincanjs/build/tincan-min.js"
    outcomes, alert = await run_client(
        doors, browser, other_site, script, TINCAN, basic("", found), "ben"
    )
    assert outcomes == [None, *["counted=1"] * 5, "duplicate=1"]
    # The pass names the student, whoever the actor is.
    assert (alert.student_id, alert.classroom_id, alert.app_name) == ("ana", "1a", "math")
    assert await counts(doors, "ana") == {"error": 5}


async def test_xapi_js_raises_an_alert_with_a_token(doors, browser, other_site):
    auth = basic("spelling", await doors.add_class("1b", "cem"))
    script = "@xapi/xapi/dist/XAPI.umd.js"
    outcomes, alert = await run_client(doors, browser, other_site, script, XAPI, auth, "cem")
    sent = ["counted=1", "counted=1", "counted=3", "counted=1", "duplicate=1"]
    assert outcomes == [["1.0.3"], *sent]
    assert (alert.student_id, alert.classroom_id, alert.app_name) == ("cem", "1b", "spelling")
    assert await counts(doors, "cem", "spelling") == {"error": 6}


async def test_the_batch_of_a_moodle_quiz_counts_once(doors):
    """As logstore_xapi sends it: no ids, one timestamp, and the course among the parents."""
    token = await doors.add_class("oak:2", "oak:17")
    course = in_course("https://oak.example/course/view.php?id=2")
    quiz = partial(answer, id=None, timestamp=timestamp(40), context=course)
    batch = [
        quiz("17", verb={"id": VERBS + "completed"}),
        *[quiz("17", number == 3, object={"id": f"urn:question:{number}"}) for number in (1, 2, 3)],
        quiz("17", result={"response": RESPONSE, "completion": True}),
        quiz("99"),
    ]
    path = "/xapi/lms/oak/statements"
    first, again = [await send(web, batch, token, path, app="moodle") for web in doors.webs]
    assert outcome(first) == (200, "counted=3, no_answer=1, not_graded=1, not_your_class=1")
    assert outcome(again) == (200, "duplicate=3, no_answer=1, not_graded=1, not_your_class=1")
    assert first.json == again.json
    assert len(set(first.json)) == len(batch)
    assert await counts(doors, "oak:17", "moodle") == {"correct": 1, "error": 2}


async def test_a_class_ends_a_moodle_quiz_together_and_only_who_failed_gets_an_alert(doors):
    students = [str(each) for each in range(100, 130)]
    token = await doors.add_class("oak:3", *[f"oak:{each}" for each in students])
    course = in_course("https://oak.example/course/view.php?id=3")
    quiz = partial(answer, id=None, timestamp=timestamp(20), context=course)
    long_id = "urn:" + "q" * 4_000  # so the body has more than 4 MiB
    batch = [
        quiz(student, (number % 7 == 1) == (student == "129"), object={"id": f"{long_id}{number}"})
        for student in students
        for number in range(35)
    ]
    sent = await send(doors.web, batch, token, "/xapi/lms/oak/statements", app="moodle")
    assert stored(sent) == 1_050
    alerts = doors.client.alerts.list(classroom_id="oak:3")
    assert [each.student_id async for each in alerts] == ["oak:129"]
    [lesson] = (await doors.client.lessons.latest("oak:3")).lessons
    assert [(each.right, each.wrong) for each in lesson.students] == [(30, 5)] * 29 + [(5, 30)]


async def test_storyline_sends_a_quiz_at_once_in_single_requests(doors):
    passed = await doors.get_pass(await doors.add_class("1s", "sol"), "sol", "1s")
    quiz = [answer(success=each % 7 > 0, object={"id": f"urn:q{each}"}) for each in range(40)]
    connections = []
    for each in quiz:
        body = json.dumps(each)
        head = f"PUT {STATEMENTS} HTTP/1.1\r\nHost: gaia\r\nAuthorization: Bearer {passed}\r\n"
        reader, writer = await asyncio.open_connection(*doors.web.address.split(":"))
        writer.write(f"{head}Content-Length: {len(body)}\r\n\r\n".encode())
        connections.append((reader, writer, body))
    for _, writer, body in connections:  # only now, so that all are open together
        writer.write(body.encode())
    statuses = [(await reader.readline()).split()[1] for reader, _, _ in connections]
    for _, writer, _ in connections:
        writer.close()
    assert statuses == [b"204"] * len(quiz)
    assert [each async for each in doors.client.alerts.list(classroom_id="1s")] == []


async def test_accounts_of_two_home_pages_stay_apart_unless_the_address_joins_them(doors):
    token = await doors.add_class("2h", "h17")

    async def sent_from(home_page, path=STATEMENTS, web=doors.web):
        statement = answer(actor={"account": {"homePage": home_page, "name": "h17"}})
        return outcome(await send(web, statement, token, path))

    assert await sent_from("https://oak.example") == (200, "counted=1")
    assert await sent_from("http://Oak.example/") == (200, "counted=1")
    assert await sent_from("https://elm.example", web=doors.webs[1]) == (200, "ids_shared=1")
    joined = "/xapi/same-people/class/2h/statements"
    assert await sent_from("https://elm.example", joined) == (200, "counted=1")
    await doors.client.classrooms.change("2h", add_student_ids=["elm.example:h17"])
    assert await sent_from("https://elm.example") == (200, "counted=1")
    assert await counts(doors, "h17") == {"error": 3}
    assert await counts(doors, "elm.example:h17") == {"error": 1}


async def test_the_address_names_the_classroom_of_a_student_who_has_two(doors):
    for classroom in ("2a", "2/b"):
        await doors.client.classrooms.put(classroom, student_ids=["dan"])
    token = await doors.add("two", access_pb2.ROLE_APP, classroom_ids=["2a", "2/b"])
    assert outcome(await send(doors.web, answer("dan"), token)) == (200, "not_your_class=1")
    sent = await send(doors.web, answer("dan"), token, "/xapi/class/2%2Fb/statements")
    assert outcome(sent) == (200, "counted=1")
    assert (await doors.client.metrics.aggregate("dan", "math")).aggregate.classroom_id == "2/b"


async def test_a_put_has_its_id_in_the_query_or_in_the_statement(doors):
    put = partial(send, doors.web, token=await doors.add_class("2c", "dee"), method="PUT")
    first = await put(answer("dee", id=None), path=STATEMENTS + "?statementId=a1")
    again = await put(answer("dee", id="a1"))
    assert [outcome(first), outcome(again)] == [(204, "counted=1"), (204, "duplicate=1")]


async def test_bad_statements_do_not_fail_a_good_one(doors):
    token = await doors.add_class("3a", "eve")
    good = answer("eve", unknownField=1)
    batch = [
        7,
        {},
        answer("<b>"),
        answer(actor=None),
        answer("eve", timestamp=timestamp(4_000)),
        good,
    ]
    packed = gzip.compress(json.dumps(batch).encode())
    sent = await send(doors.web, packed, token, Content_Encoding="gzip")
    assert outcome(sent) == (200, "counted=1, invalid=2, no_student=2, too_old=1")
    assert sent.json[-1] == good["id"]


async def test_bad_requests_get_a_reason(doors):
    token = await doors.add_class("3b", "fay")
    ask = partial(send, doors.web)
    one = answer("fay")
    for body in (b"", b"{", b"7", b"{}", b"[1]", b"[" * 100_000, json.dumps(one).encode()[:-1]):
        assert (await ask(body, token)).refusal == (400, "NO_STATEMENTS"), body[:20]
    for body in ([{"verb": one["verb"]}] * 10_001, {**one, "more": [{}] * 200_000}):
        assert (await ask(body, token)).refusal == (413, "TOO_LARGE")
    bomb = gzip.compress(b" " * (17 << 20))
    refused = [
        (await ask(bomb, token, Content_Encoding="gzip"), 413, "TOO_LARGE"),
        (await ask(b"", token, Content_Length=str(17 << 20)), 413, "TOO_LARGE"),
        (await ask(one, token, Content_Type="multipart/mixed; boundary=b"), 400, "NO_STATEMENTS"),
        (await ask([], token, STATEMENTS + "?statementId=1"), 400, "NO_STATEMENTS"),
        (await ask(one, "", STATEMENTS + "?method=PUT"), 400, "NO_STATEMENTS"),
        (await ask(one, token, method="DELETE"), 405, "METHOD"),
        (await ask(one, token, "/xapi/"), 404, "NOT_FOUND"),
        (await ask(one, token, "/xapi/class/%3C/statements"), 400, "INVALID_ARGUMENT"),
        (await ask(one, token, app="<math>"), 400, "INVALID_ARGUMENT"),
        (await ask(None, token, method="GET"), 403, "NO_LRS"),
        (await ask(one, ""), 401, "UNAUTHENTICATED"),
        (await ask(one, token[:-4] + "AAAA"), 401, "CREDENTIAL_REVOKED"),
        (await ask(one, await doors.get_pass(token, "fay", "3b") + "AAAA"), 401, "PASS_INVALID"),
        (await ask(one, await doors.add("w1", access_pb2.ROLE_WORKER)), 403, "ROLE"),
    ]
    assert [sent.refusal for sent, *_ in refused] == [tuple(rest) for _, *rest in refused]
    for sent, *_ in refused:
        assert sent.headers["Access-Control-Allow-Origin"] == "*"
        assert sent.headers["X-Experience-API-Version"] == "1.0.3"
    assert outcome(await ask(one, token)) == (200, "counted=1")


async def test_a_token_is_never_the_name_of_an_app(doors):
    token = await doors.add_class("3c", "gil")
    assert outcome(await send(doors.web, answer("gil"), token, app=token)) == (200, "counted=1")
    assert await counts(doors, "gil", "xapi") == {"error": 1}


async def test_a_removed_app_is_told_so(doors):
    token = await doors.add_class("3d", "hal")
    assert (await send(doors.web, answer("hal"), token)).status == 200
    delete = access_pb2.DeletePrincipalRequest(principal_id="app-3d")
    await doors.client.call(lambda peer: peer.access.DeletePrincipal, delete)
    assert (await send(doors.web, [answer("hal"), answer("hal")], token)).status == 401


async def test_the_operator_sees_by_app_what_arrived_and_why_not(doors, browser):
    from playwright.async_api import expect

    from tests.web.browser import check_access, visit

    token = await doors.add_class("4a", "ida")
    ask = partial(send, doors.webs[1], token=token, app="quiz")
    await ask([answer("ida", True), answer("ida", result={}), answer("joe"), answer("joe")])
    async with visit(browser, f"{doors.webs[1].origin}/cluster#{doors.operator_token}") as operator:
        page = operator.page
        line = page.get_by_role("row").filter(has_text="quiz").get_by_role("cell")
        await expect(line).to_contain_text(["2 not on a roster", "1", "ago"])
        await page.get_by_role("link", name="What arrived, and why not").click()
        rows = page.locator("tbody").filter(has_text="quiz").get_by_role("row")
        await expect(rows).to_contain_text(["1counted", "2not on a roster", "1not graded"])
        await ask(b"{")
        await expect(rows.nth(2)).to_contain_text("1without statements")
        await expect(rows.first).not_to_have_text(await rows.first.text_content())  # it ages
        await check_access(page)


async def test_no_name_or_answer_is_in_any_file_or_log(doors):
    token = await doors.add_class("5a", "kai-17")
    sent = answer("kai-17", id=RESPONSE, object={"id": RESPONSE})
    assert outcome(await send(doors.web, [sent, answer("stranger")], token))[1].startswith(
        "counted=1"
    )
    await send(doors.web, json.dumps(sent).encode()[:-1], token)
    state = "/xapi/activities/state?stateId=1&agent=" + NAME.replace(" ", "+")
    assert (await send(doors.web, sent, token, state, method="PUT")).status == 204
    await doors.cluster.aio.wait_applied_equal(PATIENCE_S)

    def read_all():
        folders = [doors.cluster.peer(name).data_dir for name in doors.cluster.node_ids]
        files = [each for folder in (*folders, doors.folder) for each in folder.rglob("*")]
        logs = [*map(doors.cluster.log, doors.cluster.node_ids), *(w.log() for w in doors.webs)]
        return b"".join(
            [*(each.read_bytes() for each in files if each.is_file()), *map(str.encode, logs)]
        )

    kept = await asyncio.to_thread(read_all)
    assert b"kai-17" in kept
    assert [word for word in (b"Quillfeather", b"marzipan") if word in kept] == []


@pytest.mark.timeout(1_200)
async def test_after_many_statements_a_new_app_can_still_send(doors):
    students = [f"pupil-{number}" for number in range(500)]
    token = await doors.add_class("6a", *students)
    for _ in range(MANY // 1_000):
        batch = [answer(student, True) for student in students * 2]
        assert stored(await send(doors.web, batch, token)) == 1_000
    found = await doors.get_pass(await doors.add_class("6b", "lou"), "lou", "6b", "new")
    first = {"sourceId": "page", "sourceEpoch": 1, "sequence": 1, "metrics": [{"metricType": "a"}]}
    sent = await fetch(doors.web, PUBLISH, {"batches": [first]}, found)
    assert sent.json["results"][0]["status"] == "BATCH_STATUS_ACCEPTED"
    await doors.cluster.aio.assert_equal_logs_and_hashes(PATIENCE_S)
