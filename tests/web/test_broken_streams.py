"""After a break, each live view shows what a fresh one shows, which another web process serves."""

import asyncio
import re
from contextlib import AsyncExitStack, suppress

import pytest

pytest.importorskip("playwright.async_api")


from gaia.answer.v1.answer_pb2 import SET_STATE_OPEN

from gaia_grpc.client import Client, task_filter
from gaia_grpc.testing import Cluster, WebProcess, free_ports
from gaia_grpc.testing.proxy import Proxy
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import NOBODY_IS_LOST
from tests.support.quick_run import few
from tests.web.browser import open_browser
from tests.web.join.room import join_in
from tests.web.sets.ice import QUESTIONS, SETTINGS, make_room

pytestmark = [pytest.mark.e2e, pytest.mark.timeout(600)]

TEXT = """() => {
    // Each web process has its own record of the last hour.
    for (const each of document.querySelectorAll("[aria-labelledby=hour], .bar time"))
        each.style.display = "none";
    return document.body.innerText;
}"""
AGE = re.compile(r"\d+(?:[.,]\d+)?\s(?:ms|s|sec|min)\b")


async def text_of(page):
    return AGE.sub("AGE", await page.evaluate(TEXT))


class School:
    """Has records of each kind that a page shows."""

    def __init__(self, client):
        self.client = client

    async def fill(self):
        client = self.client
        room = self.room = await make_room(client, "kim", ("Ana", "Ben", "Cem", "Dana"), QUESTIONS)
        self.other = await client.own_classes.create("7b", ["Eva"], teacher_id="kim")
        self.old_set = await client.sets.put(room.classroom_id, "Steam", QUESTIONS[:1])
        await client.joining.issue_links(room.classroom_id)
        await room.join("Ben", "Cem")
        for name in ("Ana", "Ben", "Cem"):
            await room.hand_in(name, 1, "Ice")
            await room.hand_in(name, 4, f"the guess of {name}")
        for name in ("Ben", "Cem"):
            await room.record(name, "help_request")
        self.code = (await client.joining.open(room.classroom_id)).code
        self.task, self.doomed = [(await client.tasks.enqueue(at)).task_id for at in ("a", "b")]
        self.session = await client.sessions.register("first")
        for name in ("kept", "gone"):
            await client.limits.put(name, requests_per_minute=60)
            await client.budgets.put(name, 1)

    async def change(self):
        client, room = self.client, self.room
        ids, classroom = room.ids, room.classroom_id
        await client.own_classes.change(
            classroom,
            add_names=["Finn"],
            names={ids["Ben"]: "Benno"},
            remove_student_ids=[ids["Cem"]],
        )
        await client.own_classes.delete(self.other)
        await client.own_classes.create("8c", ["Gus"], teacher_id="kim")
        await client.sets.delete(classroom, self.old_set.set_id)
        await client.sets.put(classroom, "Snow", QUESTIONS[:1], state=SET_STATE_OPEN)
        await client.joining.issue_links(classroom)
        await room.hand_in("Dana", 1, "Water")
        await room.hand_in("Dana", 4, "the guess of Dana")
        await room.record("Dana", "help_request")
        async for answer in client.answers.list(classroom):
            if answer.text == "the guess of Ana":
                await client.answers.mark(classroom, [answer.answer_id], True, teacher_id="kim")
        async for alert in client.alerts.list(classroom_id=classroom, student_id=ids["Ben"]):
            await client.alerts.resolve(alert.alert_id, teacher_id="kim")
        for task_id in (self.task, self.doomed):
            await client.tasks.cancel(task_id)
        await client.tasks.delete_all(task_filter(task_type="b"))
        await client.tasks.enqueue("c")
        await client.sessions.deregister(self.session.session.session_id)
        await client.sessions.register("second")
        await client.limits.delete("gone")
        await client.budgets.delete("gone")
        for name in ("kept", "new"):
            await client.limits.put(name, requests_per_minute=90)
            await client.budgets.put(name, 2)
        await client.cluster.update_settings({"task.max_history": "33"})

    def paths(self):
        room, set_id = self.room.classroom_id, self.room.set_id
        teachers = [f"/{page}/{room}" for page in ("class", "sets", "results", "links", "names")]
        teachers += [f"/{page}/{room}/{set_id}" for page in ("sets", "projector")]
        teachers += ["/", f"/class/{room}/answers", f"/term/{room}"]
        tables = ("tasks", f"tasks/{self.task}", "limits", "sessions", "settings")
        return [*teachers, "/join", "/cluster", *(f"/cluster/{each}" for each in tables)]


async def show(context, origin, path, tokens):
    page = await context.new_page()
    token = tokens.operator if path.startswith("/cluster") else tokens.teacher
    await page.goto(f"{origin}{path}" if path == "/join" else f"{origin}{path}#{token}")
    return page


async def text_other_than(page, known=""):
    """Waits until the page is live, and shows other records."""
    async with asyncio.timeout(PATIENCE_S):
        while (text := await text_of(page)) in ("", known) or "Connecting" in text:  # noqa: ASYNC110
            await asyncio.sleep(0.1)
    return text


async def assert_same(path, page, fresh):
    with suppress(TimeoutError):
        async with asyncio.timeout(PATIENCE_S):
            while await text_of(page) != await text_of(fresh):  # noqa: ASYNC110
                await asyncio.sleep(0.1)
            return
    assert await text_of(page) == await text_of(fresh), path


@pytest.mark.parametrize("broken", few(["both", "to the peer", "to the browser"], 1))
async def test_each_view_equals_a_fresh_one_after_a_break(broken, tmp_path):
    inner_port, outer_port = free_ports(2)
    hidden = {"n1": {"GAIA_ADVERTISE": f"127.0.0.1:{inner_port}"}}
    async with AsyncExitStack() as stack:
        cluster = Cluster(1, settings={**SETTINGS, **NOBODY_IS_LOST}, environment_of=hidden)
        await stack.enter_async_context(cluster)
        client = Client.connect(cluster.addresses, discover_peers=False, timeout=PATIENCE_S)
        school = School(await stack.enter_async_context(client))
        await school.fill()

        async def proxy(target, port):
            started = Proxy(target, port)
            await started.listen()
            stack.push_async_callback(started.close)
            return started

        async def web_process():
            started = await asyncio.to_thread(WebProcess, [inner.address], tmp_path / "tokens")
            stack.push_async_callback(asyncio.to_thread, started.stop)
            return started

        inner = await proxy(cluster.addresses[0], inner_port)
        web = await web_process()
        outer = await proxy(web.address, outer_port)
        context = await (await stack.enter_async_context(open_browser())).new_context()
        await context.add_init_script("localStorage.setItem('gaia.me', '\"kim\"')")
        origin = f"http://{outer.address}"
        pages = {path: await show(context, origin, path, web.tokens) for path in school.paths()}
        await join_in(pages["/join"], school.code, "Ana")
        before = {path: await text_other_than(page) for path, page in pages.items()}

        cut = {"both": [inner, outer], "to the peer": [inner], "to the browser": [outer]}[broken]
        for each in cut:
            await each.refuse()
            await each.reset()
        await school.change()
        for each in cut:
            await each.listen()

        for path, page in pages.items():
            await text_other_than(page, before[path])
        outer.target = (await web_process()).address  # for new connections
        for path, page in pages.items():
            fresh = await show(context, origin, path, web.tokens)
            await assert_same(path, page, fresh)
            await fresh.close()
            await page.close()
