"""The list of the board with many names, and with requests that follow a teacher's action."""

import time

import pytest

pytest.importorskip("playwright.async_api")

from gaia.alert.v1.alert_pb2 import ALERT_STATE_ACKNOWLEDGED
from playwright.async_api import expect

from tests.web.browser import check_access, visit
from tests.web.lesson import until
from tests.web.support import raise_alert, work
from tests.web.test_navigation import RECORD

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]

LAPTOP = {"width": 1366, "height": 768}
RECEIVE = """(message) =>
    socket.dispatchEvent(new MessageEvent("message", { data: JSON.stringify(message) }))"""


async def put_class(site, classroom, *students):
    await site.client.classrooms.put(classroom, teacher_ids=["kim"], student_ids=students)


def board(site, classroom):
    return visit(site.browser, site.link(f"/class/{classroom}"), "kim", viewport=LAPTOP)


async def press(page, name):
    await page.get_by_role("button", name=name).first.click()


async def send_note(page):
    """Sends what was noted, without waiting for the time to undo it."""
    await press(page, "Add a note")
    await press(page, "Send")


async def states_of(site, classroom):
    return [each.state async for each in site.client.alerts.list(classroom_id=classroom)]


async def has_visit(site, classroom):
    return bool([each async for each in site.client.alerts.interventions(classroom_id=classroom)])


async def test_many_names_stay_in_reach_and_one_explanation_is_one_note(site):
    students = [f"s{number}" for number in range(14)]
    await put_class(site, "many", *students)
    for each in students:
        await raise_alert(site.client, each, "many")
    await work(site.client, "s0", "many", *["error"] * 5, app="reading")
    async with board(site, "many") as kim:
        page, names = kim.page, kim.page.locator(".next li h2")
        await expect(page.locator(".together")).to_contain_text("14 of 14 at the same time")
        await expect(names).to_have_count(5)
        await expect(page.get_by_role("button", name="Show 9 more")).to_be_in_viewport(ratio=1)
        await press(page, "Show 9 more")
        await expect(names).to_have_count(14)
        await check_access(page)

        await press(page, "I’ll tell all")
        await expect(page.locator(".visit h2")).to_have_text(["Explained"])
        await expect(page.locator(".visit")).to_contain_text("and 11 more")
        await send_note(page)
        await expect(page.locator(".seat.seen")).to_have_count(14)
        await expect(page.locator(".visit")).to_have_count(0)
        await work(site.client, "s3", "many", "help")
        await expect(names).to_have_text(["s3"])
    visits = [each async for each in site.client.alerts.interventions(classroom_id="many")]
    assert sorted((at.student_id, at.kind) for at in visits) == [
        (each, "guidance") for each in sorted(students)
    ]


async def test_a_request_outlasts_the_note_of_an_earlier_visit(site):
    await put_class(site, "again", "abe")
    await raise_alert(site.client, "abe", "again")

    async def has_alert_in(state):
        return state in await states_of(site, "again")

    async with board(site, "again") as kim:
        page, asked = kim.page, kim.page.locator(".next .asked h2")
        await press(page, "I’ll go")
        await until(lambda: has_alert_in(ALERT_STATE_ACKNOWLEDGED))
        await work(site.client, "abe", "again", "help")
        await expect(asked).to_have_text("abe")
        await press(page, "Explained")
        await send_note(page)
        await until(lambda: has_visit(site, "again"))
        await page.reload()
        await work(site.client, "bo", "again", "help")
        await expect(asked).to_have_text(["abe", "bo"])

        await press(page, "I’ll go")
        await press(page, "Encouraged")
        await send_note(page)
        await expect(page.locator(".seat.seen")).to_contain_text("abe")
        await expect(asked).to_have_text(["bo"])


@pytest.mark.parametrize("action", [pytest.param("Later", marks=pytest.mark.long), "No need"])
async def test_a_request_outlasts_an_action_that_was_not_sent_yet(site, action):
    classroom = action.replace(" ", "-")
    student = f"{classroom}-1"
    await put_class(site, classroom, student)
    await work(site.client, student, classroom, "help")
    async with board(site, classroom) as kim:
        await press(kim.page, action)
        await work(site.client, student, classroom, "help")
        await expect(kim.page.locator(".visit")).to_have_count(1)
        await expect(kim.page.locator(".visit")).to_have_count(0, timeout=15_000)
        await kim.page.reload()
        await expect(kim.page.locator(".next .asked h2")).to_have_text(student)


async def test_a_student_who_comes_late_can_ask(site):
    await put_class(site, "late", "lars")
    async with board(site, "late") as kim:
        await kim.page.locator(".seat a").click()
        await press(kim.page, "Away today")
        await kim.page.reload()
        await expect(kim.page.locator(".seat.away")).to_have_count(1)
        await work(site.client, "lars", "late", "help")
        await expect(kim.page.locator(".seat.asked")).to_have_count(1)


async def test_the_list_follows_the_severity_of_an_alert(site):
    await put_class(site, "follow", "fay", "flo")
    for each in ("fay", "flo"):
        await raise_alert(site.client, each, "follow")
    async with board(site, "follow") as kim:
        page, names = kim.page, kim.page.locator(".next li h2")
        await page.add_init_script(RECORD)
        await page.reload()
        await expect(names).to_have_text(["fay", "flo"])
        [snapshot] = [each for each in await page.evaluate("snapshots") if "alerts" in each]
        [alert] = [each for each in snapshot["alerts"] if each["studentId"] == "flo"]
        for severity, risk, order in (
            ("LOW", 0.9, ["fay"]),
            ("CRITICAL", 0.0, ["flo", "fay"]),
            ("MEDIUM", 0.9, ["fay", "flo"]),
        ):
            event = {"alert": alert | {"severity": f"SEVERITY_{severity}", "confidence": risk}}
            await page.evaluate(RECEIVE, {"type": "alert", "id": snapshot["id"], "event": event})
            await expect(names).to_have_text(order)


async def test_a_students_page_shows_the_statistics_of_her_app(site):
    await put_class(site, "read", "rita")
    async with site.client.metrics.reading(student_id="rita", classroom_id="read") as app:
        app.record("reading_speed", 150, round(time.time() * 1000) - 5_000)
        app.reading_speed(137)
        app.comprehension_score(12.5)
    async with board(site, "read") as kim:
        await kim.page.locator(".seat a").click()
        await expect(kim.page.locator(".statistics :is(h2, th, td)")).to_have_text(
            ["Latest from reading", "Words read a minute", "137", "Comprehension, in %", "12.5"]
        )
        await check_access(kim.page)
