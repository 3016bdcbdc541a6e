"""The operator page in a real browser, with real peers."""

import asyncio
import re

import pytest
import pytest_asyncio

pytest.importorskip("playwright.async_api")

from gaia.task.v1 import task_pb2
from playwright.async_api import expect

from gaia_grpc.client import Client, Fail, Pause, Usage, Worker, current_job, task_filter
from gaia_grpc.client._worker._hold import Hold
from gaia_grpc.client.task_specs import new_task
from gaia_grpc.errors import FailedPreconditionError
from gaia_grpc.testing import Cluster, WebProcess
from tests.support.failed_flow import fail_flow
from tests.support.served_peer import eventually
from tests.support.waiting_flow import start_waiting_flow
from tests.web.browser import check_access, set_look, use_sources, visit
from tests.web.conftest import Site
from tests.web.lesson import until

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]

UNSERVED = """async () => {
    const { concerns } = await import("/static/cluster/concerns.js");
    const { now } = await import("/static/cluster/data.js");
    now.value = Date.now();
    const type = (taskType, ms, more) =>
        ({ taskType, pending: "11", nextAvailableTime: new Date(now.value - ms), ...more });
    const types = [type("left", 96e4), type("new", 2e4), type("served", 2e6, { claimed: "1" })];
    const reasons = { left: "no_worker", new: "no_worker" };
    const found = concerns({ types }, null, { limits: new Map(), budgets: new Map() }, reasons);
    return found.map(([, text]) => text);
}"""


VERDICT = """async (isWritable) => {
    const { judge, readPeers } = await import("/static/cluster/verdict.js");
    const members = (failed) =>
        ["n1", "n2", "n3"].map((nodeId) => ({ nodeId, storesNothing: nodeId === failed }));
    const status = (nodeId, failed) =>
        ({ nodeId, leaderId: "n1", writable: isWritable, peers: members(failed) });
    const peers = { a: status("n1", "n3"), b: status("n2", !isWritable && "n2"), c: status("n3") };
    const { bad, rest } = judge(readPeers({ peers }));
    return bad + rest;
}"""

VERDICT_ON_N2 = """async ([writable, seenByLeader, own, ...gone]) => {
    const { judge, readPeers } = await import("/static/cluster/verdict.js");
    const members = [{ nodeId: "n1" }, { nodeId: "n2", ...seenByLeader }, ...gone];
    const a = { nodeId: "n1", leaderId: "n1", writable, peers: members };
    const { bad, rest } = judge(readPeers({ peers: { a, b: { nodeId: "n2", ...own } } }));
    return [bad ?? "", rest];
}"""

KEEP_MESSAGES = """() => {
    const start = window.setTimeout;
    window.setTimeout = (call, ms, ...rest) => start(call, ms === 5000 ? 300000 : ms, ...rest);
}"""
"""A confirmation ends after 5 s, which a slow machine could miss."""

DROP_CHANGES = """() => {
    const parse = JSON.parse;
    JSON.parse = (text) => {
        const message = parse(text);
        if (message?.type === "changed") delete message.task;
        return message;
    };
}"""

TWO_MINUTES_LATER = """() => {
    const parse = JSON.parse;
    JSON.parse = (text) => {
        const message = parse(text);
        if (message?.now_ms) message.now_ms += 120000;
        return message;
    };
}"""

CLOSE_EVENTS = """async () => {
    const { render } = await import("/static/vendor/preact.mjs");
    const { html } = await import("/static/html.js");
    const { LastHour } = await import("/static/cluster/hour.js");
    const step = { begin_ms: Date.now() - 35e5, reigns: [], metrics_per_s: 0, waiting: 0 };
    const hour = new Map([[0, { ...step, answer_ms: 1, slow_ms: 1 }]]);
    const ago = [3e6, 2999e3, 2990e3, 1e6];
    const events = ago.map((ms) => ({ kind: "lost", node_id: "n1", at_ms: Date.now() - ms }));
    const box = document.createElement("div");
    render(html`<${LastHour} hour=${hour} events=${events} />`, box);
    return [...box.querySelectorAll(".events a")].map((each) => each.textContent);
}"""


@pytest_asyncio.fixture(loop_scope="module")
async def site_of_three(site, peer_count):
    """The same browser with three peers, which in `make long` all tests have."""
    if peer_count == 3:
        yield site
        return
    async with Cluster(3) as cluster, Client.connect(cluster.addresses) as client:
        with WebProcess(cluster.addresses) as web:
            yield Site(cluster, client, web, site.browser)


async def fail_tasks(client: Client, task_type: str, *errors: str, error_type: str = "") -> None:
    """Lets tasks fail for good, one for each error."""
    for _ in errors:
        await client.tasks.enqueue(task_type, b"page 3", max_retries=0)
    answer = await client.sessions.register(f"worker-{task_type}", max_concurrent_tasks=len(errors))
    session = answer.session
    claimed = await client.tasks.claim(
        session.session_id,
        incarnation=session.incarnation,
        max_tasks=len(errors),
        task_types=[task_type],
    )
    for task, error in zip(claimed.tasks, errors, strict=True):
        await client.tasks.fail(task, error=error, error_type=error_type)


async def test_failures_of_one_kind_are_tried_again_together(site: Site) -> None:
    wicked = "<img src=x onerror=document.title='broken'>"
    await fail_tasks(site.client, "grade", "page 3 is empty", "page 4 is empty", wicked)
    async with visit(site.browser, site.link("/cluster")) as operator:
        page = operator.page
        await expect(page.locator("h1")).to_have_text("All is running")
        await page.get_by_role("button", name="See why").click()
        await expect(page.locator(".why li")).to_have_text(
            ["2 page … is emptyFor example: page 3 is emptyTry 2 again", f"1 {wicked}Try 1 again"]
        )
        await set_look(page, 320, "light")
        assert await page.evaluate("document.documentElement.scrollWidth") == 320
        await check_access(page, also_wide=True)
        await page.get_by_role("link", name="page … is empty").click()
        await expect(page.locator(".error")).to_have_text(["page 4 is empty", "page 3 is empty"])
        await page.go_back()
        await page.get_by_role("button", name="Try 2 again").click()
        await expect(page.locator(".why [role=status]")).to_have_text(
            "2 tasks are in the queue again."
        )
        await expect(page.locator(".verdict")).to_contain_text("1 failed task")
        await page.get_by_role("link", name="Tasks", exact=True).click()
        await expect(page.locator("tbody tr")).to_have_count(1)
        await page.get_by_role("button", name="Try again").click()
        await expect(page.locator("main")).to_contain_text("There is none.")
        await check_access(page)
        for name in ("Sessions", "Settings"):
            await page.get_by_role("link", name=name, exact=True).click()
            await expect(page.locator("tbody tr").first).to_be_visible()
            await check_access(page)
    states = [each.state async for each in site.client.tasks.list(task_type="grade")]
    assert states == [task_pb2.TASK_STATE_PENDING] * 3


async def test_actions_show_their_result_without_a_refresh(site: Site) -> None:
    await fail_tasks(site.client, "quiet", "no rubric", error_type="ValueError")
    [task] = [each async for each in site.client.tasks.list(task_type="quiet")]
    async with visit(site.browser, site.link("/cluster")) as operator:
        page = operator.page
        await page.set_viewport_size({"width": 1366, "height": 400})
        await page.evaluate(KEEP_MESSAGES)
        see_why = page.get_by_role("row", name="quiet").get_by_role("button", name="See why")
        await see_why.evaluate("(button) => (button.scrollIntoView(false), button.click())")
        await expect(page.locator(".why li")).to_be_in_viewport()
        await page.get_by_role("button", name="Try 1 again").click()
        await expect(page.get_by_role("row", name="quiet").locator(".bad")).to_have_count(0)
        await expect(page.locator(".why [role=status]")).to_contain_text("in the queue again")

        await page.get_by_role("button", name="Pause quiet").click()
        await page.get_by_label("Reason").fill("a bad prompt")
        await page.keyboard.press("Enter")
        await expect(page.locator(".pausing [role=status]")).to_have_text("This type is paused.")
        await page.get_by_role("button", name="Resume quiet").click()
        await expect(page.locator(".pausing [role=status]")).to_have_text("This type is resumed.")

        await page.get_by_role("search").locator("input").fill(task.task_id)
        await page.keyboard.press("Enter")
        await expect(page.locator(".task pre").first).to_have_text("ValueError: no rubric")
        await page.evaluate(DROP_CHANGES)
        page.once("dialog", lambda dialog: dialog.accept())
        await page.get_by_role("button", name="Cancel task").click()
        await expect(page.locator("h1")).to_have_text(f"{task.task_id} Cancelled")
        await expect(page.locator(".task pre").first).to_have_text("cancelled on the operator page")


async def test_a_group_that_fails_again_comes_back_and_a_double_click_counts_once(site: Site):
    tasks, errors = site.client.tasks, ["the key is rejected"] * 2 + ["the essay is empty"]
    await fail_tasks(site.client, "again", *errors, error_type="Fail")
    *_, last = [each.task_id async for each in tasks.list(task_type="again")]
    worker = Worker(site.client, name="unmended", concurrency=2)

    @worker.task("again")
    async def fail(job):
        raise Fail(errors[0])

    async with visit(site.browser, site.link("/cluster")) as operator:
        page, questions = operator.page, []
        page.on("dialog", lambda dialog: questions.append(dialog.message) or dialog.dismiss())
        await page.get_by_role("row", name="again").get_by_role("button", name="See why").click()
        shown = ["2 Fail: the key is rejectedTry 2 again", "1 Fail: the essay is emptyTry 1 again"]
        await expect(page.locator(".why li")).to_have_text(shown)
        async with worker:
            await page.get_by_role("button", name="Try 2 again").click()
            await expect(page.locator(".why [role=status]")).to_contain_text("in the queue again")
            await eventually(lambda: worker.counters.failed == 2)
        await expect(page.locator(".why li")).to_have_text(shown)

        await page.get_by_role("search").locator("input").fill(last)
        await page.keyboard.press("Enter")
        await page.locator(".task header").get_by_role("button", name="Try again").click()
        cancel = page.get_by_role("button", name="Cancel task")
        await cancel.dispatch_event("click", {"detail": 2})
        assert questions == []
        await cancel.click()
        assert questions == [f"Cancel {last}? Its unfinished children are cancelled too."]
        await expect(page.locator("h1")).to_have_text(f"{last} Pending")
    assert (await tasks.get(last)).task.state == task_pb2.TASK_STATE_PENDING
    await tasks.cancel_all(task_filter(task_type="again"))
    await tasks.delete_all(task_filter(task_type="again"))


async def test_a_retried_group_tells_of_its_flow_and_dependents(site: Site) -> None:
    tasks = site.client.tasks
    flow, child = await fail_flow(site.client, 2)
    await tasks.requeue(child)
    await tasks.enqueue_batch([new_task("report", depends_on=[child])])
    session = (await site.client.sessions.register("worker-left")).session
    [claimed] = (await tasks.claim(session.session_id, task_types=["mark"])).tasks
    await tasks.fail(claimed, error="no points")
    async with visit(site.browser, site.link("/cluster")) as operator:
        page = operator.page
        row = page.get_by_role("row").filter(has=page.get_by_role("link", name="mark", exact=True))
        await row.get_by_role("button", name="See why").click()
        await page.get_by_role("button", name="Try 1 again").click()
        await expect(page.locator(".why [role=status]")).to_have_text(
            "1 task is in the queue again. Still failed: 2 flows or dependents of these tasks. "
            "Try again under mark-class, report."
        )
    await tasks.cancel(child)
    await tasks.delete_all(task_filter(task_id=flow))
    await tasks.delete_all(task_filter(task_type="report"))


async def test_a_teachers_link_is_told_that_the_page_is_for_operators(site: Site) -> None:
    link = f"{site.web.origin}/cluster#{site.web.tokens.teacher}"
    async with visit(site.browser, link) as teacher:
        await expect(teacher.page.locator("h1")).to_have_text("This page is for operators")
        await teacher.page.goto(site.link("/cluster"))
        await expect(teacher.page.locator(".verdict")).to_be_visible()


async def test_a_task_has_a_page_that_a_search_finds(site: Site) -> None:
    client, wicked = site.client, "<img src=x onerror=document.title='broken'> ü"
    task_id = (await client.tasks.enqueue("essay", wicked.encode(), account="oak")).task_id
    async with visit(site.browser, site.link("/cluster")) as operator:
        page = operator.page
        search = page.get_by_role("search").locator("input")
        await search.fill(str(int(task_id.removeprefix("t-"))))
        await search.press("Enter")
        await expect(page.locator("h1")).to_have_text(f"{task_id} Pending")
        await expect(page.locator("#payload pre")).to_have_text(wicked)
        await expect(page.locator(".waits")).to_contain_text("Why it waits")

        async def mark(job):
            job.use(input_tokens=1_200, output_tokens=30, cost=0.0015)
            if job.attempt == 1:
                raise ValueError("no such page")
            return b"\xff\x00"

        worker = Worker(client, name="marker")
        worker.task("essay")(mark)
        async with worker:
            await expect(page.locator("h1")).to_have_text(f"{task_id} Completed")
        await page.reload()
        await expect(page.locator("#result pre")).to_have_text("ff 00")
        await expect(page.locator(".history")).to_contain_text("ValueError: no such page")
        await expect(page.locator(".properties")).to_contain_text(
            "Tokens in2,400Tokens out60Cost0.003"
        )
        await check_access(page)

        await search.fill("ess")
        await search.press("Enter")
        await expect(page.locator("tbody th")).to_have_text([task_id])
        assert page.url.endswith("/cluster/tasks?state=&task_type=essay")
        await search.fill("t-999999")
        await search.press("Enter")
        await expect(page.locator("h1")).to_have_text("There is no task t-000000999999")


async def test_any_task_is_reached_by_pages_or_its_key_and_can_be_cancelled(site: Site) -> None:
    tasks = site.client.tasks
    keys = [f"<b>essay</b> {number}" for number in range(201)]
    added = await tasks.enqueue_batch([new_task("many", idempotency_key=each) for each in keys])
    ids = [each.task_id for each in added.tasks]
    async with visit(site.browser, site.link("/cluster")) as operator:
        page = operator.page
        await set_look(page, 320, "light")
        await page.get_by_role("button", name="Pause many").click()
        await page.get_by_label("Reason").fill("   ")
        await expect(page.locator(".pausing input:invalid")).to_be_visible()
        await page.get_by_label("Reason").fill("a bad prompt")
        await check_access(page)
        await page.keyboard.press("Enter")
        await expect(page.locator(".concerns")).to_contain_text("many are paused: a bad prompt")
        await page.get_by_role("button", name="Resume many").click()
        await expect(page.get_by_role("button", name="Pause many")).to_be_visible()
        assert not (await tasks.stats(by_type=True)).pauses

        await page.get_by_role("link", name="many", exact=True).click()
        await expect(page.locator("tbody th").first).to_have_text(ids[-1])
        await page.get_by_role("link", name="Older").last.click()
        await expect(page.locator("tbody th")).to_have_text(ids[:1])
        await expect(page.locator("tbody")).to_contain_text(keys[0])
        await check_access(page)
        await page.get_by_role("link", name="Newer").first.click()
        await expect(page.locator("tbody th").last).to_have_text(ids[1])
        await expect(page.locator("tbody th").first).to_have_text(ids[-1])

        await page.get_by_role("search").locator("input").fill(keys[7])
        await page.keyboard.press("Enter")
        await expect(page.locator("h1")).to_have_text(f"{ids[7]} Pending")
        page.once("dialog", lambda dialog: dialog.accept())
        await page.get_by_role("button", name="Cancel task").click()
        await expect(page.locator("h1")).to_have_text(f"{ids[7]} Cancelled")
    await tasks.cancel_all(task_filter(task_type="many"))


async def test_a_search_finds_the_tasks_of_a_student(site: Site) -> None:
    tasks, student_id = site.client.tasks, "ana+math@school.example"
    own = (await tasks.enqueue("chat", student_id=student_id)).task_id
    await tasks.enqueue("chat", student_id="ben")
    async with visit(site.browser, site.link("/cluster")) as operator:
        page = operator.page
        await page.get_by_role("search").locator("input").fill(student_id)
        await page.keyboard.press("Enter")
        await expect(page.locator(".narrowed b")).to_have_text(student_id)
        await expect(page.locator("tbody th")).to_have_text([own])
        await page.get_by_role("link", name=own).click()
        await page.get_by_role("link", name=student_id).click()
        await expect(page.locator("tbody th")).to_have_text([own])
    await tasks.cancel_all(task_filter(task_type="chat"))


async def test_a_waiting_flow_names_its_signal_and_its_end(site: Site) -> None:
    flow = await start_waiting_flow(site.client)
    async with visit(site.browser, site.link(f"/cluster/tasks/{flow}")) as operator:
        page = operator.page
        sleep = re.compile(r"^Sleeps in first-day until .*\d, unless verdict comes first")
        await expect(page.locator(".waits p")).to_have_text(
            [sleep, re.compile("^Waits for verdict until")]
        )
        await expect(page.locator("#course tbody tr")).to_contain_text(
            ["first-daySleepWaiting", "verdictSignalWaiting"]
        )
        await check_access(page)
        await page.locator("#children a").last.click()
        await expect(page.locator(".waits p")).to_have_text(
            re.compile(r"^Waits for verdict until \w{3} \d")
        )
        await page.locator(".properties a").first.click()
        await expect(page.locator("tbody tr")).to_have_count(2)
    await site.client.tasks.cancel(flow)


async def test_a_wait_shows_what_it_is_about_as_text(site: Site) -> None:
    tasks, sessions = site.client.tasks, site.client.sessions
    await tasks.enqueue("chat")
    session_id = (await sessions.register("chat")).session.session_id
    [flow] = (await tasks.claim(session_id, task_types=["chat"])).tasks
    await tasks.add_wait(flow, 3_600, signal="verdict", about=b'"<b>Good</b> work"')
    await tasks.release(flow, wait_for_children=True)
    await sessions.deregister(session_id)
    async with visit(site.browser, site.link(f"/cluster/tasks/{flow.task_id}")) as operator:
        await expect(operator.page.locator(".waits pre")).to_have_text('"<b>Good</b> work"')
    await tasks.cancel(flow.task_id)


async def test_a_chat_names_its_mailbox_and_counts_unread_messages(site: Site) -> None:
    tasks, sessions = site.client.tasks, site.client.sessions
    await tasks.enqueue("chat")
    session_id = (await sessions.register("chat")).session.session_id
    [flow] = (await tasks.claim(session_id, task_types=["chat"])).tasks
    await tasks.add_wait(flow, 3_600, mailbox="inbox")
    await tasks.release(flow, wait_for_children=True)
    await sessions.deregister(session_id)
    async with visit(site.browser, site.link(f"/cluster/tasks/{flow.task_id}")) as operator:
        page = operator.page
        await expect(page.locator(".waits p")).to_contain_text("Waits for a message in inbox until")
        await tasks.send_message(flow.task_id, "inbox", b"1")
        await expect(page.locator(".properties")).to_contain_text("Unread messages1")
        await expect(page.locator("#course tbody")).to_contain_text("inboxMessage")
    await tasks.cancel(flow.task_id)


async def test_a_flow_shows_its_round_and_its_newest_output(site: Site) -> None:
    tasks, sessions = site.client.tasks, site.client.sessions
    session_id = (await sessions.register("rounds")).session.session_id
    task_id = (await tasks.enqueue("rounds")).task_id
    for output in (bytes(600 << 10), b"the newest answer"):
        [flow] = (await tasks.claim(session_id, task_types=["rounds"], wait=30)).tasks
        for offset in range(0, len(output), 200 << 10):
            await tasks.write(flow, output[offset : offset + (200 << 10)], offset=offset)
        await tasks.continue_as_new(flow, b"next")
    await sessions.deregister(session_id)
    async with visit(site.browser, site.link(f"/cluster/tasks/{task_id}")) as operator:
        await expect(operator.page.locator(".properties")).to_contain_text("Round2")
        await expect(operator.page.locator("main")).to_contain_text("the newest answer")
    await tasks.cancel(task_id)


async def test_a_failed_flow_leads_to_the_line_that_raised(site: Site) -> None:
    flow, child = await fail_flow(site.client, 25, "<b>Ice</b> floats")
    async with visit(site.browser, site.link(f"/cluster/tasks/{flow}")) as operator:
        page = operator.page
        await expect(page.locator("#children h2")).to_have_text("Children 25 of 25 finished")
        await expect(page.locator("#children tbody tr")).to_have_count(20)
        await expect(page.locator("#children tbody tr").first).to_contain_text("marks[24]")
        await expect(page.locator("#course tbody")).to_contain_text(
            "marks25 children1 of 25 failed"
        )
        await page.get_by_role("link", name="All 25").click()
        await expect(page.locator(".rows tbody tr")).to_have_count(25)
        await page.go_back()
        await expect(page.locator(".properties")).to_contain_text("request-id: r-17")
        await expect(page.locator(".properties")).to_contain_text("Total cost0.25")
        await page.locator("#children a").first.click()
        await expect(page.locator("h1")).to_have_text(f"{child} Failed")
        await expect(page.locator(".traceback")).to_contain_text('return draft["points"]')
        await expect(page.locator("#steps pre")).to_have_text(
            'draft: {"quote": "<b>Ice</b> floats"}'
        )
        await expect(page.locator("#output pre")).to_have_text("You wrote: <b>Ice</b> floats")
        await expect(page.locator("#parent")).to_contain_text(f"{flow}mark-classFailed")
        await expect(page.locator("#checkpoint")).to_have_count(0)
        await check_access(page)
        await page.locator("#parent a").click()
        await expect(page.locator("h1")).to_have_text(f"{flow} Failed")
        # A long error takes all the width that the other columns give up.
        await page.locator(".history .advice").evaluate("at => at.append(' word'.repeat(200))")
        lines = await page.locator(".history .session span:not(:empty)").first.evaluate(
            "at => { const r = new Range(); r.selectNodeContents(at);"
            " return r.getClientRects().length; }"
        )
        assert lines == 1
        await page.locator(".task header button").click()
        await expect(page.locator("h1")).to_have_text(f"{flow} Blocked")
        await expect(page.locator("#children h2")).to_have_text("Children 24 of 25 finished")
        await site.client.tasks.cancel(flow)


async def test_dependencies_and_output_are_shown_as_they_change(site: Site) -> None:
    tasks, may_write = site.client.tasks, asyncio.Event()
    first = (await tasks.enqueue("first")).task_id
    second = (await tasks.enqueue("second", depends_on=[first])).task_id

    async def write(task):
        await may_write.wait()
        current_job().write("so far")
        await asyncio.Event().wait()

    async with (
        Worker(site.client, name="writer", handler=write, task_types=["first"], grace=0),
        visit(site.browser, site.link(f"/cluster/tasks/{second}")) as operator,
    ):
        page = operator.page
        await expect(page.locator("#dependencies")).to_contain_text(f"{first}firstRunning")
        await page.get_by_role("link", name=first).click()
        await expect(page.locator("h1")).to_have_text(f"{first} Running")
        may_write.set()
        await expect(page.locator("#output pre")).to_have_text("so far")
        await page.go_back()
        await tasks.cancel(first)
        await tasks.delete_all(task_filter(task_id=first))
        await expect(page.locator("#dependencies tbody")).to_have_text(f"{first}Removed")


async def test_a_long_pause_and_a_spent_budget_are_to_look_at(site: Site) -> None:
    client = site.client
    await client.limits.put("acme", requests_per_minute=120)
    await client.budgets.put("elm", 1.0)

    async def ask(job):
        if job.payload == b"busy":
            raise Pause("<b>401</b>: the key is wrong", after=300)
        job.use(input_tokens=5_000, cost=0.75)

    worker = Worker(client, name="asker", limit="acme", estimate=Usage(cost=0.75), concurrency=1)
    worker.task("ask")(ask)
    for payload, account in ((b"paid", "elm"), (b"refused", "elm"), (b"busy", "")):
        await client.tasks.enqueue("ask", payload, account=account)
    async with worker, visit(site.browser, site.link("/cluster")) as operator:
        page = operator.page
        await expect(page.locator(".concerns")).to_contain_text(
            "acme is pausedBudget of elm refuses tasks"
        )
        await expect(page.locator(".limits q")).to_have_text("<b>401</b>: the key is wrong")
        await expect(page.locator(".limits")).to_contain_text("5,00000.75")
        await expect(page.locator(".budgets li")).to_contain_text("elm 0.75 of 1.00")
        await expect(page.locator(".budgets .bad")).to_have_text(
            "1 task was refused, since its estimate did not fit."
        )
        await check_access(page)
        await client.budgets.put("elm", 2.0)
        await expect(page.locator(".concerns")).not_to_contain_text("elm")
        await client.tasks.pause("hint", "<i>a bad prompt</i>", duration=3_600)
        await expect(page.locator(".concerns")).to_contain_text("type hint are paused until")
        await expect(page.locator(".concerns")).to_contain_text(": <i>a bad prompt</i>")
        await use_sources(page)
        assert await page.evaluate(UNSERVED) == ["11 tasks wait without a worker, for 16 min"]
        assert await page.evaluate(CLOSE_EVENTS) == ["1\u20133", "4"]
        assert await page.evaluate(VERDICT, True) == "n3 can\u2019t save, work goes on"
        stopped = "n2 and n3 can\u2019t save, nothing can be saved"
        assert await page.evaluate(VERDICT, False) == stopped
        behind = {"storesNothing": True, "catchingUp": True}
        full = {"peers": [{"nodeId": "n2", "storesNothing": True}]}
        no_space = {"ownSnapshotDoesNotFit": True}
        for case, title in [
            ([True, behind, {}], ["", "n2 is catching up, work goes on"]),
            ([False, behind, {}], ["", "n2 is catching up, nothing can be saved yet"]),
            (
                [False, behind, {}, {"nodeId": "n3"}],
                ["n3 is gone", ", n2 is catching up, nothing can be saved yet"],
            ),
            ([True, behind, full], ["n2 can\u2019t save", ", work goes on"]),
            ([True, {}, no_space], ["The snapshot of n2 does not fit", ", work goes on"]),
        ]:
            assert await page.evaluate(VERDICT_ON_N2, case) == title


async def test_a_lost_peer_is_the_first_thing_to_read(site_of_three: Site) -> None:
    site = site_of_three
    async with visit(site.browser, site.link("/cluster")) as operator:
        page = operator.page
        await expect(page.locator("h1")).to_have_text("All is running")
        await page.get_by_role("button", name="Try a failover").click()
        await expect(page.get_by_text("leads now.")).to_be_visible()
        lost = await site.cluster.aio.leader()
        await site.cluster.aio.kill(lost)
        await expect(page.locator("h1")).to_have_text(f"{lost} is gone, work goes on")
        await expect(page.locator(".happened")).to_contain_text(f"instead of {lost}.")
        times = [await each.bounding_box() for each in await page.locator(".axis span").all()]
        assert len({each["y"] for each in times}) == 1  # all pages share their style sheets
        await check_access(page)
        await site.cluster.aio.kill(await site.cluster.aio.leader())
        await expect(page.locator("h1")).to_contain_text("nothing can be saved")
        await site.cluster.aio.heal()
        await expect(page.locator("h1")).to_have_text("All is running")
        await expect(page.locator("#peers ~ table")).to_contain_text("identical")
        assert await page.get_by_text("leads now.").count() == 0
        assert operator.loads == 1


async def test_a_held_task_is_a_concern_and_shows_its_reason(site: Site) -> None:
    tasks, reason = site.client.tasks, "it skips the step '<b>charge</b>'"
    task_id = (await tasks.enqueue("order")).task_id
    worker = Worker(site.client, name="unfit")

    @worker.task("order")
    async def unfit(job):
        await tasks.pause("order", "so that no claim hides the hold")
        raise Hold(reason)

    async with worker, visit(site.browser, site.link("/cluster")) as operator:
        page = operator.page
        await page.get_by_role("link", name="1 task of the type order is held").click()
        await expect(page.locator("h1")).to_have_text(f"{task_id} Held")
        await expect(page.locator("#hold")).to_contain_text(reason)
        await check_access(page)
        await page.get_by_role("link", name="order", exact=True).click()
        await expect(page.locator("tbody tr")).to_contain_text(re.compile(f"Held.*{reason}"))
    await tasks.cancel(task_id)
    await tasks.resume("order")


async def test_the_last_heartbeat_of_an_idle_worker_advances(site: Site) -> None:
    sessions = site.client.sessions
    session = (await sessions.register("idle")).session

    async def beat():
        while True:
            await sessions.heartbeat(session.session_id, incarnation=session.incarnation)
            await asyncio.sleep(0.05)

    async with visit(site.browser, site.link("/cluster/sessions")) as operator:
        heard = operator.page.get_by_role("row", name="idle").locator("time")
        first = await heard.get_attribute("datetime")
        beating = asyncio.create_task(beat())
        try:
            await expect(heard).not_to_have_attribute("datetime", first)
        finally:
            beating.cancel()
    await sessions.deregister(session.session_id)


async def test_a_refused_retry_and_a_refused_search_show_their_reasons(site: Site) -> None:
    tasks = site.client.tasks
    first = (await tasks.enqueue("before")).task_id
    second = (await tasks.enqueue("after", depends_on=[first], max_retries=0)).task_id
    await tasks.cancel(first)
    with pytest.raises(FailedPreconditionError) as refusal:
        await tasks.requeue(second)
    async with visit(site.browser, site.link("/cluster/tasks?state=&task_type=after")) as operator:
        page = operator.page
        await page.get_by_role("button", name="Try again").click()
        await expect(page.get_by_role("alert")).to_have_text(
            f"Try again {second} {refusal.value.message}"
        )
        await page.set_viewport_size({"width": 320, "height": 900})  # hides the button
        await page.wait_for_function("innerWidth === 320")
        await page.evaluate("new Promise(requestAnimationFrame)")
        assert await page.locator("[data-resting]:focus").count() == 1  # before any change
        await check_access(page)
        await expect(page.get_by_role("button", name="Try again")).to_be_focused()
        await page.get_by_role("button", name="Close").click()
        await expect(page.get_by_role("alert")).to_have_count(0)

        search = page.get_by_role("search").locator("input")
        await search.fill("k" * 5_000)
        await search.press("Enter")
        await expect(page.get_by_role("alert")).to_contain_text(
            ["idempotency_key must be a text of at most 4,096 characters"]
        )


async def test_a_failed_flow_follows_its_retried_child(site: Site) -> None:
    tasks, sessions = site.client.tasks, site.client.sessions
    flow, child = await fail_flow(site.client, 3)
    async with visit(site.browser, site.link(f"/cluster/tasks/{flow}")) as operator:
        course = operator.page.locator("#course tbody")
        await expect(course).to_contain_text("1 of 3 failed")
        session_id = (await sessions.register("mended")).session.session_id
        await tasks.requeue(child)
        [claimed] = (await tasks.claim(session_id, task_types=["mark"], wait=30)).tasks
        await tasks.complete(claimed, b"1")
        await sessions.deregister(session_id)
        await expect(course).to_contain_text("marks3 childrenCompleted")


async def test_a_flow_names_a_wait_that_ends_next_year_and_its_held_child(site: Site) -> None:
    tasks, sessions = site.client.tasks, site.client.sessions
    await tasks.enqueue("yearly")
    session_id = (await sessions.register("yearly")).session.session_id
    [flow] = (await tasks.claim(session_id, task_types=["yearly"])).tasks
    children = task_pb2.EnqueueChildTasksRequest(
        task_id=flow.task_id,
        claim_token=flow.claim_token,
        session_id=session_id,
        tasks=[new_task("quarterly", idempotency_key="parts/0/a")],
    )
    await site.client.call(lambda peer: peer.tasks.EnqueueChildTasks, children)
    await tasks.add_wait(flow, 365 * 86_400, signal="verdict")
    await tasks.release(flow, wait_for_children=True)
    [child] = (await tasks.claim(session_id, task_types=["quarterly"])).tasks
    await tasks.release(child, hold_reason="it skips a step")
    await sessions.deregister(session_id)

    async def is_pending():
        return (await tasks.get(child.task_id)).task.state == task_pb2.TASK_STATE_PENDING

    await until(is_pending)  # the hold outlasts its delay while no worker is free
    async with visit(site.browser, site.link(f"/cluster/tasks/{flow.task_id}")) as operator:
        # 365 days after the first day of a leap year is its last.
        end = re.compile(r"^Waits for verdict until (\w{3} \d+, \d{4}|Dec 31) \d\d:")
        held = f"Waits for 1 child. {child.task_id} is held."
        await expect(operator.page.locator(".waits p")).to_have_text([end, held])
    await tasks.cancel(flow.task_id)


async def test_tasks_that_a_paused_limit_holds_do_not_lack_a_worker(site: Site) -> None:
    client = site.client
    async for each in client.sessions.list():  # other tests have left some, of unknown types
        await client.sessions.deregister(each.session_id)
    await client.tasks.cancel_all(task_filter(state=task_pb2.TASK_STATE_PENDING))
    worker = Worker(client, name="limited", limit="oak", concurrency=1)

    @worker.task("limited")
    async def ask(job):
        raise Pause("429", after=300)

    await client.tasks.enqueue_batch(["limited"] * 3 + ["forgotten"] * 2)
    async with worker, visit(site.browser, site.link("/cluster")) as operator:
        page = operator.page
        await page.evaluate(TWO_MINUTES_LATER)
        await expect(page.locator(".concerns")).to_contain_text("tasks wait for a paused limit")
        await expect(page.locator(".concerns")).to_contain_text("2 tasks wait without a worker")
    await client.tasks.cancel_all(task_filter(state=task_pb2.TASK_STATE_PENDING))
