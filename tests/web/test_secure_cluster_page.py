"""The operator page of a secure cluster: what each role sees, also without a majority."""

import asyncio
import re
import time

import pytest
import pytest_asyncio

pytest.importorskip("playwright.async_api")

from gaia.access.v1 import access_pb2
from gaia.task.v1 import task_pb2
from playwright.async_api import expect
from websockets.exceptions import ConnectionClosed

from tests.support.doors import open_doors
from tests.support.served_peer import eventually
from tests.web.browser import change_messages, check_access, open_browser, visit
from tests.web.support import open_socket
from tests.web.test_cluster_page import fail_tasks

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]


class School:
    """Tests that follow each other share an outage, and two tabs from before it."""

    def __init__(self, doors, browser):
        self.doors, self.browser = doors, browser
        self.tokens = {"operator": doors.operator_token}
        self.gone = []

    def link(self, path, who="operator"):
        return f"{self.doors.web.origin}{path}#{self.tokens[who]}"

    async def delete(self, name):
        request = access_pb2.DeletePrincipalRequest(principal_id=name)
        await self.doors.client.call(lambda peer: peer.access.DeletePrincipal, request)

    async def lose_majority(self):
        if self.gone:
            return
        cluster = self.doors.cluster
        await self.overview.locator("#sessions").wait_for()
        await self.task.locator(".task").wait_for()
        self.gone = sorted([await cluster.aio.leader(), await cluster.aio.follower()])
        await cluster.aio.kill(*self.gone)
        await expect(self.overview.locator("h1")).to_have_text(self.verdict)
        self.seen_gone_s = time.monotonic()

    @property
    def verdict(self):
        return f"{' and '.join(self.gone)} are gone, nothing can be saved"

    async def heal(self):
        if self.gone:
            await self.doors.cluster.aio.heal()
            self.gone = []


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def school():
    async with open_browser() as browser, open_doors(secure=True, peers=3) as doors:
        found = School(doors, browser)
        for name in ("reader", "teacher", "worker"):
            found.tokens[name] = await doors.add(
                name, access_pb2.Role.Value(f"ROLE_{name.upper()}")
            )
        found.tokens["revoked"] = await doors.add("revoked", access_pb2.ROLE_OPERATOR)
        await found.delete("revoked")
        await fail_tasks(doors.client, "essay", "no rubric")
        [found.task_id] = [each.task_id async for each in doors.client.tasks.list()]
        await doors.cluster.aio.wait_applied_equal()
        async with (
            visit(browser, found.link("/cluster")) as first,
            visit(browser, found.link(f"/cluster/tasks/{found.task_id}")) as second,
        ):
            found.overview, found.task = first.page, second.page
            yield found
        await found.heal()


async def test_the_apps_tab_lists_who_has_access_and_names_the_commands(school):
    await school.heal()
    await school.doors.add("tablets", access_pb2.ROLE_APP, classroom_ids=["5b", "6a"])
    await school.doors.add("lrs", access_pb2.ROLE_APP, all_classrooms=True)
    async with visit(school.browser, school.link("/cluster/apps")) as operator:
        page = operator.page
        rows = page.locator("#access ~ table tbody tr")
        await expect(rows).to_have_text(["lrsAll1", "tablets5b, 6a1"])
        await expect(page.locator("#access ~ pre")).to_have_text(
            re.compile("gaia access add NAME --role app .*\ngaia access remove NAME")
        )
        await check_access(page)
        await school.delete("lrs")
        await page.evaluate("dispatchEvent(new Event('focus'))")
        await expect(rows).to_have_text(["tablets5b, 6a1"])


async def test_a_reader_is_offered_no_failover_and_sees_no_principals(school):
    await school.heal()
    async with visit(school.browser, school.link("/cluster", "reader")) as reader:
        page = reader.page
        await expect(page.locator("h1")).to_have_text("All is running")
        assert await page.get_by_role("button", name="Try a failover").count() == 0
        await page.get_by_role("link", name="Apps", exact=True).click()
        await expect(page.locator("main")).to_contain_text("Your role does not see who has access")


async def test_a_failover_whose_response_is_lost_is_not_repeated(school):
    await school.heal()
    responses = []

    def lose_first(message, browser_end):
        if message["type"] == "done":
            responses.append(browser_end)
            return message if len(responses) > 1 else None
        return message

    async with visit(school.browser, school.link("/cluster")) as operator:
        page = operator.page
        await change_messages(page, lose_first)
        await page.get_by_role("button", name="Try a failover").click()
        await eventually(lambda: responses)
        await responses[0].close(code=1012)
        await expect(
            page.locator(".actions [role=alert], #peers ~ .do :text('leads')")
        ).to_be_visible()
        assert len(responses) == 1


async def test_the_page_opens_without_a_majority_and_shows_only_the_peers(school):
    await school.lose_majority()
    async with visit(school.browser, school.link("/cluster/tasks", "reader")) as reader:
        page = reader.page
        await expect(page.locator("h1")).to_have_text(school.verdict)
        await expect(page.locator("h2")).to_have_text(["Peers"])
        await expect(page.locator(".notice")).to_have_count(0)
        await check_access(page)
    async with open_socket(school.doors.web, school.tokens["operator"]) as socket:
        await socket.send(type="subscribe", id="a", topic="cluster")
        assert set(await socket.receive("snapshot", name="a")) == {"type", "id", "peers"}
        for topic in ("sessions", "settings", "limits", "tasks", "failures", "arrivals", "waiting"):
            await socket.send(type="subscribe", id=topic, topic=topic)
            assert (await socket.receive("snapshot", "error", name=topic))["code"] == "UNAVAILABLE"


async def test_without_a_majority_nobody_else_is_admitted(school):
    async def refuse(token):
        async with open_socket(school.doors.web, token) as socket:
            with pytest.raises(ConnectionClosed):
                await socket.receive("welcome")

    await school.lose_majority()
    tokens = [*map(school.tokens.get, ("revoked", "teacher", "worker")), "nobody-has-this-token"]
    await asyncio.gather(*map(refuse, tokens))


async def test_no_leader_is_named_while_none_leads(school):
    await school.lose_majority()
    page = school.overview
    await expect(page.locator(".reign + .now")).to_have_text("\u2013")
    await expect(page.locator(".reign > span").last).to_have_class("none")


async def test_a_tasks_page_tells_of_the_outage_and_of_an_action_that_waits(school):
    await school.lose_majority()
    page = school.task
    await expect(page.locator(".notice")).to_contain_text(school.verdict)
    await expect(page.locator(".live")).to_have_text("Can\u2019t save")
    for _ in range(2):
        await page.get_by_role("button", name="Try again").click()
        await expect(page.locator(".actions li")).to_have_text(
            [re.compile(f"Try again {school.task_id} Not done yet")]
        )
    await check_access(page)


async def test_after_the_outage_all_goes_on_and_its_whole_length_is_told(school):
    await school.lose_majority()
    pauses = school.overview.locator(".happened li", has_text="Reads waited")
    pause = pauses.nth(await pauses.count())  # a busy machine may have had elections before
    await school.task.get_by_role("button", name="Try again").click()
    async with visit(school.browser, school.link("/cluster")) as operator:
        await expect(operator.page.locator("h2")).to_have_text(["Peers"])
        length_s = time.monotonic() - school.seen_gone_s
        await school.heal()
        await expect(operator.page.get_by_role("link", name="essay", exact=True)).to_be_visible()
        assert operator.loads == 1
    await expect(school.task.locator("h1")).to_have_text(f"{school.task_id} Pending")
    await expect(school.task.locator(".notice, .actions li")).to_have_count(0)
    task = (await school.doors.client.tasks.get(school.task_id)).task
    assert [each.kind for each in task.history].count(task_pb2.TASK_EVENT_KIND_REQUEUED) == 1
    told = re.findall(r"up to ([\d,.]+) (ms|sec)", await pause.inner_text())
    [told_s] = [float(at.replace(",", "")) / (1000 if unit == "ms" else 1) for at, unit in told]
    assert told_s >= length_s - 1
