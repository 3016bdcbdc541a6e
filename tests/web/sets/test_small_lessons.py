"""A lesson with two phones, a shared tablet, and the projector, in Chromium."""
# ruff: noqa: F811

import asyncio
import secrets

import pytest

pytest.importorskip("playwright.async_api")

from playwright.async_api import expect

from tests.web.browser import visit
from tests.web.join.homework import scan
from tests.web.join.room import LEAVE, join_in, pick
from tests.web.join.test_page import REFUSALS
from tests.web.sets.ice import QUESTIONS, make_room
from tests.web.sets.test_lesson_pages import PHONE, press, school  # noqa: F401

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]

NAMES = ["Ana", "Ben", "Cem", "Dan", "Eva", "Finn"]
NUMBER, TEXT = QUESTIONS[2:4]
STORED_ANSWERS = (
    "Object.entries(localStorage).filter(([at]) => at.startsWith('gaia.answer')).join()"
)


async def class_of_six(school, *questions):
    teacher = f"teacher-{secrets.token_hex(4)}"
    return await make_room(school.client, teacher, NAMES, questions), teacher


async def code_address(school, room, **options):
    code = (await school.client.joining.open(room.classroom_id, **options)).code
    return f"{school.web.origin}/join#{code}"


async def end_lesson(page):
    await press(page, "End the lesson")
    await page.locator(".ending [aria-describedby=end-help]").click()


async def test_two_students_under_a_code_have_a_summary_and_none_of_it_is_in_the_next(school):
    room, teacher = await class_of_six(school, NUMBER)
    await room.join("Ana", "Ben")
    await room.hand_in("Ana", 1, "5")
    await room.record("Ben", "help")
    async with school.teach(f"/class/{room.classroom_id}", teacher) as kim:
        page = kim.page
        for button in ("I’ll go", "Explained"):
            await press(page, button)
        await end_lesson(page)
        await expect(page.locator(".first .why")).to_contain_text("1 of 2")
        await room.join("Ben", "Cem", "Dan")
        for name in ("Ben", "Cem", "Dan"):
            await room.hand_in(name, 1, "0.92")
        await end_lesson(page)
        await expect(page.locator(".first .why")).not_to_contain_text("1 of 2")
    lessons = [each async for each in school.client.lessons.list(room.classroom_id)]
    assert [(len(at.students), at.totals.visits) for at in lessons] == [(3, 0), (2, 1)]


async def test_later_after_not_going_claims_no_visit_and_going_again_does(school):
    room, teacher = await class_of_six(school, NUMBER)
    await room.join("Dan")
    await room.record("Dan", "help")
    board = f"/class/{room.classroom_id}"
    async with school.teach(board, teacher) as kim, school.teach(board, "other") as lee:
        for button in ("I’ll go", "I’m not going", "Later"):
            await press(kim.page, button)
        await expect(lee.page.locator(".seat", has_text="Dan")).to_contain_text("later")
        await kim.page.reload()
        await expect(kim.page.locator(".seat", has_text="Dan")).to_contain_text("later")
        await expect(kim.page.get_by_text("You are with")).to_have_count(0)

        [alert] = [each async for each in school.client.alerts.list(classroom_id=room.classroom_id)]
        await school.client.alerts.acknowledge(alert.alert_id, teacher_id=teacher)
        await expect(kim.page.locator(".visit h2")).to_have_text("You are with Dan")


@pytest.mark.parametrize("way", ["scanned", "typed", "next lesson"])
async def test_a_shared_tablet_shows_the_last_childs_work_only_once_confirmed(school, way):
    room, teacher = await class_of_six(school, TEXT)
    address = await code_address(school, room)
    async with visit(school.browser, address, **PHONE) as tablet:
        page, body = tablet.page, tablet.page.locator("body")
        await pick(page, "Finn")
        await page.get_by_role("textbox").fill("my secret")
        if way == "next lesson":
            await press(page, "Hand in")
            await page.locator(".card").wait_for()
            await school.client.lessons.end(room.classroom_id)
            address = await code_address(school, room)
        if way == "typed":
            await page.locator(".class button").click()
            await page.locator("#code").fill(address.partition("#")[2])
            await page.keyboard.press("Enter")
        else:
            await scan(page, address)
        await expect(page.get_by_role("heading")).to_have_text("Who are you?")
        await page.reload()
        await pick(page, "Finn")
        await expect(body).to_contain_text("Ask your teacher")
        await expect(page.get_by_role("textbox")).to_have_value("")
        await expect(body).not_to_contain_text("my secret")

        async with school.teach(f"/sets/{room.classroom_id}/{room.set_id}", teacher) as kim:
            await expect(kim.page.locator(".confirm")).to_contain_text("a new or shared device")
            await press(kim.page, "Confirm Finn")
        if way == "next lesson":
            await expect(body).to_contain_text("my secret")
        else:
            await expect(page.get_by_role("textbox")).to_have_value("my secret")
        tablet.errors[:] = [each for each in tablet.errors if not REFUSALS.search(each)]


@pytest.mark.parametrize("way", ["same lesson", "next lesson", "still no answer"])
async def test_an_answer_that_waited_on_a_shared_tablet_is_neither_shown_nor_lost(school, way):
    room, _ = await class_of_six(school, TEXT)
    address = await code_address(school, room)
    async with visit(school.browser, address, **PHONE) as tablet:
        page, body = tablet.page, tablet.page.locator("body")
        await pick(page, "Finn")
        await page.route("**/SubmitAnswer", lambda route: route.abort())
        await page.get_by_role("textbox").fill("my secret")
        await press(page, "Hand in")
        await expect(page.locator(".outcome")).to_contain_text("saved on this device")
        await page.goto("about:blank")
        if way != "still no answer":
            await page.unroute("**/SubmitAnswer")
        if way == "next lesson":
            await school.client.lessons.end(room.classroom_id)
            address = await code_address(school, room)
        await scan(page, address)
        await pick(page, "Finn")
        await page.unroute("**/SubmitAnswer")
        await page.reload()
        await expect(page.get_by_role("textbox")).to_have_value("")
        await expect(body).not_to_contain_text("my secret")
        assert "my secret" not in await page.evaluate(STORED_ANSWERS)

        members = (await school.client.joining.get(room.classroom_id)).members
        await school.client.joining.confirm(room.classroom_id, [at for at in members if at.waits])
        if way == "same lesson":
            await expect(page.locator(".card")).to_contain_text("my secret")
        else:
            await expect(page.get_by_role("textbox")).to_have_value("my secret")
        tablet.errors[:] = [
            each for each in tablet.errors if not REFUSALS.search(each) and "ERR_FAILED" not in each
        ]


async def test_the_code_of_another_class_closes_the_last_childs_page(school):
    (first, _), (second, _) = [await class_of_six(school, TEXT) for _ in range(2)]
    async with visit(school.browser, await code_address(school, first), **PHONE) as tablet:
        await pick(page := tablet.page, "Finn")
        await scan(page, await code_address(school, second))
        await expect(page.get_by_role("heading")).to_have_text("Who are you?")
        await page.locator("header .bare").click()
        await page.locator("#code").wait_for()
        assert await page.locator(".seat").count() == 0
        await page.reload()
        await page.locator("#code").wait_for()


async def test_an_own_device_asks_for_the_name_and_goes_on_unconfirmed(school):
    room, _ = await class_of_six(school, TEXT)
    async with visit(school.browser, await code_address(school, room, week=True), **PHONE) as own:
        page = own.page
        await pick(page, "Finn")
        await page.get_by_role("textbox").fill("my text")
        await school.client.lessons.end(room.classroom_id)
        await scan(page, await code_address(school, room))
        await expect(page.get_by_role("heading")).to_have_text("Who are you?")
        await pick(page, "Finn")
        await expect(page.get_by_role("textbox")).to_have_value("my text")


async def test_after_a_sign_out_a_second_tab_claims_no_saved_text(school):
    room, _ = await class_of_six(school, TEXT)
    code = (await school.client.joining.open(room.classroom_id)).code
    async with visit(school.browser, f"{school.web.origin}/join", **PHONE) as tablet:
        page, has_heard = tablet.page, asyncio.Event()

        async def tell_of_the_end_late(route):
            response = await route.fetch(timeout=0)
            if not response.ok or route.request.url.endswith(LEAVE):
                await has_heard.wait()
            await route.fulfill(response=response)

        await page.route("**/api/**", tell_of_the_end_late)
        await join_in(page, code, "Finn")
        await page.get_by_role("textbox").fill("my text")
        second = await tablet.context.new_page()
        await second.goto(f"{school.web.origin}/join")
        await expect(second.get_by_role("textbox")).to_have_value("my text")
        await press(page, "Not Finn?")
        await press(page, "Sign out")
        await expect(notice := second.locator("#notice")).to_contain_text("is saved here")
        has_heard.set()
        await expect(notice).to_have_text(
            "You were signed out on this device. To go on, join again."
        )
        await page.unroute_all(behavior="ignoreErrors")
        tablet.errors[:] = [each for each in tablet.errors if not REFUSALS.search(each)]


async def test_the_projector_shows_a_chosen_text_at_once_and_its_answers_after_a_reload(school):
    room, teacher = await class_of_six(school, TEXT, NUMBER)
    await room.hand_in("Ana", 1, "It has air")
    ids = f"{room.classroom_id}/{room.set_id}"
    async with school.teach(f"/sets/{ids}/{room.ids['Ana']}", teacher) as kim:
        page = kim.page
        await page.locator(".try [aria-pressed]").click()
        await page.get_by_role("link", name="Projector").click()
        await expect(page.locator(".result q")).to_have_text("It has air")
        await expect(page.locator(".solution")).to_have_count(0)

        await press(page, "Question 2")
        await press(page, "Show the answers")
        await expect(page.locator(".solution")).to_contain_text("0.92")
        await page.reload()
        await expect(page.locator(".solution")).to_contain_text("0.92")
        await expect(page.get_by_text("A text shows here")).to_have_count(0)
        await press(page, "Hide the answers")
        await expect(page.locator(".solution")).to_have_count(0)
        await page.reload()
        await page.get_by_role("button", name="Show the answers").wait_for()
        await expect(page.locator(".solution")).to_have_count(0)


@pytest.mark.parametrize("first", [NUMBER, TEXT], ids=["number", "text"])
async def test_on_a_phone_a_whole_column_of_answers_is_in_view(school, first):
    room, teacher = await class_of_six(school, first, QUESTIONS[0])
    await room.join("Ana")
    await room.hand_in("Ana", 1, "0.92")
    await room.put_place("Ana", 2)
    async with school.teach(f"/sets/{room.classroom_id}/{room.set_id}", teacher, **PHONE) as kim:
        await kim.page.locator("th.where").wait_for()
        sheet = await kim.page.locator(".sheet").bounding_box()
        column = await kim.page.locator("thead :is(.brief, .long)").first.bounding_box()
        assert column["x"] + column["width"] <= sheet["x"] + sheet["width"]
