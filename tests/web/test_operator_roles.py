"""Searches, lists and retries on the operator page of a secure cluster, as operator and reader."""

import hashlib

import pytest
import pytest_asyncio

pytest.importorskip("playwright.async_api")

from gaia.access.v1 import access_pb2
from gaia.task.v1 import task_pb2
from playwright.async_api import expect

from gaia_grpc.client import Fail, Worker
from gaia_grpc.client.task_specs import new_task
from gaia_grpc.common.credentials import make_token
from tests.support.doors import PUBLISH, batch, fetch, open_doors
from tests.support.served_peer import eventually
from tests.web.browser import change_messages, check_access, open_browser, set_look, visit
from tests.web.lesson import until
from tests.web.test_cluster_page import fail_tasks
from tests.web.test_secure_cluster_page import School

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]

INCOMPLETE = "Nothing was found, but the search is incomplete."
NO_STUDENTS = "Your role does not see students, so none was searched for."
CUT_NAMES = """(bars) => bars.flatMap((bar) => {
    const box = bar.getBoundingClientRect();
    const texts = document.createTreeWalker(bar, NodeFilter.SHOW_TEXT);
    const cut = [];
    while (texts.nextNode()) {
        const range = new Range();
        range.selectNode(texts.currentNode);
        const { top, right, width } = range.getBoundingClientRect();
        if (width && top < box.bottom && right > box.right + 0.5) cut.push(texts.currentNode.data);
    }
    return cut;
})"""


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def school():
    async with open_browser() as browser, open_doors(secure=True) as doors:
        found = School(doors, browser)
        found.tokens["reader"] = await doors.add("reader", access_pb2.ROLE_READER)
        yield found


async def search(page, text):
    await page.get_by_role("search").locator("input").fill(text)
    await page.keyboard.press("Enter")


async def test_an_operator_finds_a_students_tasks_and_a_reader_is_told_why_not(school):
    tasks = school.doors.client.tasks
    own = [(await tasks.enqueue("hint", student_id="s-34")).task_id for _ in range(2)]
    await tasks.enqueue("hint", student_id="s-35")
    async with visit(school.browser, school.link("/cluster")) as operator:
        page = operator.page
        await search(page, "s-34")
        await expect(page.locator("tbody th")).to_have_text(own[::-1])
        await page.get_by_role("link", name=own[0]).click()
        await page.get_by_role("link", name="s-34").click()
        await expect(page.locator("tbody th")).to_have_text(own[::-1])
        # The operator's feed of the same list is running now.
        async with visit(school.browser, f"{page.url}#{school.tokens['reader']}") as reader:
            main = reader.page.locator("main")
            await expect(main.get_by_role("alert")).to_contain_text("sees no student")
            await expect(main.locator("tbody th")).to_have_count(0)
            await search(reader.page, "s-34")
            await expect(main.locator("p")).to_have_text([INCOMPLETE, NO_STUDENTS])
            await search(reader.page, own[0])
            await expect(main).to_contain_text(NO_STUDENTS)
            await main.get_by_role("link", name=own[0]).click()
            await expect(main).to_contain_text("does not see payloads, results and students")
        await search(page, "s-36")
        await expect(page.locator("main p")).to_contain_text(["No task has this id"])


async def test_a_search_shows_every_kind_that_matches(school):
    client = school.doors.client
    first = (await client.tasks.enqueue("quiz")).task_id
    number = str(int(first.removeprefix("t-")))
    of_number = (await client.tasks.enqueue("quiz-marks", student_id=number)).task_id
    chat = (await client.tasks.enqueue("chat", idempotency_key="quiz", student_id="quiz")).task_id
    flow = (await client.tasks.enqueue("chat", student_id="quiz")).task_id
    session = (await client.sessions.register("quiz")).session
    async with visit(school.browser, school.link("/cluster")) as operator:
        page = operator.page
        rows = page.locator("main tbody tr")
        await search(page, number)
        await expect(rows).to_have_text([f"Task{first}1", f"Student{number}1"])
        await rows.last.get_by_role("link").click()
        await expect(page.locator("tbody th")).to_have_text([of_number])

        await search(page, "quiz")
        kinds = ["Studentquiz2", "Keyquiz1", "Typequiz1", "Typequiz-marks1", "Sessionquiz0"]
        await expect(rows).to_have_text(kinds)
        await check_access(page)
        await rows.first.get_by_role("link").click()
        await expect(page.locator("tbody th")).to_have_text([flow, chat])
        await page.go_back()
        await rows.nth(1).get_by_role("link").click()
        await expect(page.locator("h1")).to_have_text(f"{chat} Pending")
    await client.sessions.deregister(session.session_id)


async def test_a_search_that_found_nothing_shows_the_first_task_that_comes(school):
    async with visit(school.browser, school.link("/cluster")) as operator:
        page = operator.page
        await search(page, "s-77")
        await expect(page.locator("main p")).to_contain_text(["No task has this id"])
        await school.doors.client.tasks.enqueue("hint", student_id="s-77")
        await expect(page.locator("main tbody tr")).to_have_text(["Students-771"])


async def test_a_search_opens_its_only_match_once_the_queue_is_known(school):
    """A web process may send its first snapshot before it has read the queue."""
    tasks = school.doors.client.tasks
    task_id = (await tasks.enqueue("hint", student_id="s-78")).task_id
    is_read = False

    def without_queue(message, _):
        return {**message, "queue": None} if "queue" in message and not is_read else message

    async with visit(school.browser, school.link("/cluster")) as operator:
        page = operator.page
        await change_messages(page, without_queue)
        await search(page, "s-78")
        await expect(page.get_by_role("alert")).to_have_text("The queue could not be read yet.")
        is_read = True
        await tasks.enqueue("hint")
        await expect(page.locator("tbody th")).to_have_text([task_id])


async def test_a_long_number_is_searched_for_as_a_student_too(school):
    task_id = (await school.doors.client.tasks.enqueue("hint", student_id="9" * 20)).task_id
    async with visit(school.browser, school.link("/cluster")) as operator:
        await search(operator.page, "9" * 20)
        await expect(operator.page.locator("tbody th")).to_have_text([task_id])


async def test_a_refused_feed_is_told_and_an_unknown_queue_is_not_empty(school):
    def refuse(message, _):
        if "limits" in message or "sessions" in message:
            return {"type": "error", "id": message["id"], "code": "INTERNAL", "message": "a bug"}
        return {**message, "queue": None} if "queue" in message else message

    async with visit(school.browser, school.link("/cluster")) as operator:
        page = operator.page
        await change_messages(page, refuse)
        await expect(page.locator(".notice")).to_have_text("A part of this page is missing: a bug")
        await expect(page.locator("#tasks + p")).to_have_text("The queue could not be read yet.")
        await page.get_by_role("link", name="Limits", exact=True).click()
        await expect(page.locator("h1 + p")).to_have_text("The queue could not be read yet.")
        await search(page, "nothing")
        await expect(page.locator("main p")).to_have_text(
            [INCOMPLETE, "The queue could not be read yet.", "a bug"]
        )


async def test_an_app_whose_tokens_have_expired_is_shown_as_such(school):
    doors = school.doors

    async def issue(name, seconds):
        token = make_token()
        request = access_pb2.IssueCredentialRequest(
            principal_id=name,
            token_sha256=hashlib.sha256(token.encode()).digest(),
            lifetime={"seconds": seconds},
        )
        await doors.client.call(lambda peer: peer.access.IssueCredential, request)
        return token

    async def is_refused():
        return (
            await fetch(doors.web, PUBLISH, batch(studentId="ana", appName="math"), token)
        ).status == 401

    await doors.add("both", access_pb2.ROLE_APP, classroom_ids=["5b"])
    for name in ("ended", "none", "soon"):
        put = access_pb2.PutPrincipalRequest(
            principal_id=name, role=access_pb2.ROLE_APP, classroom_ids=["5b"]
        )
        await doors.client.call(lambda peer: peer.access.PutPrincipal, put)
    await issue("both", 1)
    token = await issue("ended", 1)
    await until(is_refused)
    await issue("soon", 3_600)
    later_ms = 0

    def move_clock(message, _):
        return (
            {**message, "now_ms": message["now_ms"] + later_ms} if "now_ms" in message else message
        )

    async with visit(school.browser, school.link("/cluster/apps")) as operator:
        page = operator.page
        await change_messages(page, move_clock)
        rows = page.locator("#access ~ table tbody tr")
        shown = [
            "both5b1 valid, 1 expired",
            "ended5bNo access: 1 expired",
            "none5bNo access: no token",
        ]
        await expect(rows).to_have_text([*shown, "soon5b1"])
        await check_access(page)
        later_ms = 3_600_000
        await expect(rows).to_have_text([*shown, "soon5bNo access: 1 expired"])


async def test_a_groups_retry_whose_response_is_lost_runs_no_task_twice(school):
    client = school.doors.client
    await fail_tasks(client, "lost", *["the key is rejected"] * 3, error_type="Fail")
    worker, lost = Worker(client, name="unmended", concurrency=3), []

    @worker.task("lost")
    async def fail(job):
        raise Fail("the key is rejected")

    def lose_first(message, browser_end):
        if "requeued" in message and not lost:
            return lost.append(browser_end)
        return message

    async with worker, visit(school.browser, school.link("/cluster")) as operator:
        page = operator.page
        await change_messages(page, lose_first)
        await page.get_by_role("row", name="lost").get_by_role("button", name="See why").click()
        await page.get_by_role("button", name="Try 3 again").click()
        await eventually(lambda: worker.counters.failed == 3 and lost)
        await lost[0].close(code=1012)
        status = page.locator(".why [role=status]")
        await expect(status).to_contain_text("queue")
        async for each in client.tasks.list(task_type="lost"):
            kinds = [at.kind for at in (await client.tasks.get(each.task_id)).task.history]
            assert kinds.count(task_pb2.TASK_EVENT_KIND_REQUEUED) == 1
        await expect(status).to_have_text("Done, after a break. No task was requeued twice.")
        await page.get_by_role("button", name="Try 3 again").click()
        await eventually(lambda: worker.counters.failed == 6)


async def test_a_chats_children_have_plain_names_and_a_held_one_is_held_everywhere(school):
    client, tasks = school.doors.client, school.doors.client.tasks
    await tasks.enqueue("talk")
    session_id = (await client.sessions.register("talk")).session.session_id
    [flow] = (await tasks.claim(session_id, task_types=["talk"])).tasks
    await tasks.send_message(flow.task_id, "inbox", b"1")
    children = task_pb2.EnqueueChildTasksRequest(
        task_id=flow.task_id,
        claim_token=flow.claim_token,
        session_id=session_id,
        tasks=[new_task("answer", idempotency_key="tutor/0/reply/0/a")],
    )
    await client.call(lambda peer: peer.tasks.EnqueueChildTasks, children)
    await tasks.add_wait(flow, 3_600, mailbox="tutor")
    await tasks.release(flow, wait_for_children=True)
    [child] = (await tasks.claim(session_id, task_types=["answer"])).tasks
    await tasks.release(child, hold_reason="it skips a step")
    await client.sessions.deregister(session_id)
    after = (await tasks.enqueue("after", depends_on=[child.task_id])).task_id
    async with visit(school.browser, school.link(f"/cluster/tasks/{flow.task_id}")) as operator:
        page = operator.page
        names = ["inbox (Message)", "tutor (Reply)", "tutor (Wait for a message)"]
        await expect(page.locator("#children tbody td:nth-of-type(2)")).to_have_text(names)
        await expect(page.locator("#course tbody tr")).to_contain_text(
            ["inboxMessage", "tutorReplyHeld", "tutorWait for a messageWaiting"]
        )
        await page.goto(school.link(f"/cluster/tasks?state=&parent={flow.task_id}"))
        await expect(page.locator("tbody td:nth-of-type(2)")).to_have_text(names[::-1])
        await page.goto(school.link(f"/cluster/tasks/{after}"))
        await expect(page.locator("#dependencies tbody")).to_contain_text("answerHeld")


async def test_the_overview_has_exact_money_whole_names_and_asks_for_a_reason(school):
    client = school.doors.client
    await client.budgets.put("elm", 0.035)
    await client.tasks.enqueue("slow")

    def rename_leader(message, _):
        for step in message.get("hour", ()):
            step["reigns"] = [{**at, "leader_id": "a-peer-in-the-cellar"} for at in step["reigns"]]
        return message

    async with visit(school.browser, school.link("/cluster")) as operator:
        page = operator.page
        await change_messages(page, rename_leader)
        await set_look(page, 320, "light")
        await expect(page.locator(".budgets li")).to_contain_text("elm 0.00 of 0.035")
        await page.get_by_role("button", name="Pause slow").click()
        await page.get_by_label("Reason").fill("   ")
        await expect(page.get_by_label("Reason")).to_have_js_property(
            "validationMessage", "Say why this type is paused."
        )
        await expect(page.locator(".reign")).to_contain_text("a-peer-in-the-cellar")
        assert await page.locator(".reign > span").evaluate_all(CUT_NAMES) == []
