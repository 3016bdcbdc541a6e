"""A lesson on the students' page, the board and the projector together, in Chromium."""
# ruff: noqa: F811

import time

import pytest

pytest.importorskip("playwright.async_api")

from playwright.async_api import expect

from gaia_grpc.testing import Cluster, WebProcess
from tests.web.browser import visit
from tests.web.join.room import join_in
from tests.web.join.test_page import REFUSALS, hand_in
from tests.web.sets.ice import QUESTIONS, SETTINGS, make_room
from tests.web.sets.test_lesson_pages import PHONE, cells, phone, press, school  # noqa: F401

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]

NAMES = ["Ben", "Cem", "Dua"]
NUMBER = QUESTIONS[2]
# Safari counts no taps, so each click of a finger has the `detail` 1.
COUNT_NO_TAPS = "Object.defineProperty(UIEvent.prototype, 'detail', { get: () => 1 })"


async def open_code(room):
    return (await room.client.joining.open(room.classroom_id)).code


async def middle_of(locator):
    box = await locator.bounding_box()
    return {"x": box["x"] + box["width"] / 2, "y": box["y"] + box["height"] / 2}


@pytest.mark.parametrize("pointer", [pytest.param("mouse", marks=pytest.mark.long), "finger"])
async def test_a_double_tap_on_go_records_no_visit(school, pointer):
    room = await make_room(school.client, pointer, NAMES, [NUMBER])
    await room.record("Ben", "help")
    async with school.teach(f"/class/{room.classroom_id}", pointer, has_touch=True, **PHONE) as kim:
        page, start_s = kim.page, time.time()
        device = await kim.context.new_cdp_session(page)

        async def tap(point, count, after_s):
            if pointer == "mouse":
                return await page.mouse.click(**point) if count == 1 else await again(count)
            for kind, points in (("touchStart", [point]), ("touchEnd", [])):
                event = {"type": kind, "touchPoints": points, "timestamp": start_s + after_s}
                await device.send("Input.dispatchTouchEvent", event)

        async def again(count):
            await page.mouse.down(click_count=count)
            await page.mouse.up(click_count=count)

        if pointer == "finger":
            await page.evaluate(COUNT_NO_TAPS)
        await page.evaluate("addEventListener('pointerup', () => (window.ups = ~~window.ups + 1))")
        point = await middle_of(page.get_by_role("button", name="I’ll go"))
        await tap(point, 1, 0)
        title = page.locator(".visit h2")
        await expect(title).to_have_text("You are with Ben")
        under = "({ x, y }) => document.elementFromPoint(x, y).closest('.chips button')?.innerText"
        choice = await page.evaluate(under, point)
        assert choice
        await tap(point, 2, 0.15)
        await page.wait_for_function("window.ups === 2")
        await page.evaluate("new Promise(requestAnimationFrame)")
        assert await title.inner_text() == "You are with Ben"
        await tap(point, 1, 2)
        await expect(title).to_have_text(choice)


async def test_each_quick_click_on_a_step_counts(school):
    room = await make_room(school.client, "steps", NAMES, QUESTIONS[:4])
    await open_code(room)
    ids = f"{room.classroom_id}/{room.set_id}"
    async with school.teach(f"/projector/{ids}", "steps") as kim:
        page = kim.page
        await page.get_by_role("button", name="Question 1").click(click_count=3)
        await expect(page.locator("h1")).to_have_text(QUESTIONS[2].text)
        await page.goto(page.url.replace("/projector/", "/edit/"))
        await page.get_by_role("button", name="Move down").click(click_count=2)
        await expect(page.locator(".order li").nth(2)).to_contain_text(QUESTIONS[0].text)


async def test_a_lesson_right_after_another_lists_its_students(school):
    room = await make_room(school.client, "twice", NAMES, [NUMBER, NUMBER])
    await room.join(*NAMES)
    for name in NAMES:
        await room.hand_in(name, 1, "0.92")
    async with school.teach(f"/class/{room.classroom_id}", "twice") as kim:
        page = kim.page
        for button in ("End the lesson", "End it now"):
            await press(page, button)
        await expect(page.locator("#next")).to_have_text("Last lesson")
        await room.join(*NAMES)
        for text in "12345":
            for name in ("Ben", "Cem"):
                await room.hand_in(name, 2, text)
        await room.record("Dua", "help")
        for name in NAMES:
            await expect(page.locator(".next li h2", has_text=name)).to_be_visible()
        await expect(page.locator("#next")).to_have_text("Who next")
        await expect(page.locator(".summary")).to_have_count(0)


async def test_a_student_can_ask_again_once_her_request_is_closed(school):
    room = await make_room(school.client, "again", NAMES, [NUMBER])
    board = f"/class/{room.classroom_id}"
    async with (
        phone(school, await open_code(room), "Ben") as ben,
        school.teach(board, "again") as kim,
    ):
        for outcome in ("No help needed", "Explained"):
            await press(ben, "I need help")
            await press(kim.page, "I’ll go")
            await ben.reload()
            await expect(ben.locator("footer")).to_contain_text("You asked for help")
            await press(kim.page, outcome)
            await kim.page.evaluate(
                "dispatchEvent(new Event('pagehide'))"
            )  # ends the time for Undo
            await expect(ben.locator("footer")).to_have_text("I need help")


async def test_a_student_learns_that_her_request_was_refused(school):
    room = await make_room(school.client, "refused", NAMES, [NUMBER])
    async with visit(school.browser, f"{school.web.origin}/join", **PHONE) as ben:
        page = ben.page
        await join_in(page, await open_code(room), "Ben")

        async def spoil(route):
            body = route.request.post_data.replace('"help"', '""')
            await route.continue_(post_data=body)

        await page.route("**/PublishMetrics", spoil, times=1)
        await press(page, "I need help")
        await expect(page.locator("footer")).to_contain_text("did not arrive")
        await press(page, "I need help")
        await expect(page.locator("footer p")).to_contain_text("You asked for help")
        ben.errors[:] = [each for each in ben.errors if not REFUSALS.search(each)]


async def test_the_projector_stays_at_the_question_of_the_devices_after_a_reload(school):
    room = await make_room(school.client, "wall", NAMES, QUESTIONS[:3])
    await open_code(room)
    async with school.teach(f"/projector/{room.classroom_id}/{room.set_id}", "wall") as kim:
        page = kim.page
        for button in ("Question 1", "Question 2"):
            await press(page, button)
        await page.locator("header button").first.click()
        await expect(page.locator("header mark")).to_contain_text("question 2")
        await page.reload()
        await expect(page.locator("h1")).to_have_text(QUESTIONS[1].text)
        for button in ("Answers by name", "Let students join"):
            await press(page, button)
        await expect(page.locator(".code")).to_be_visible()


async def test_a_choice_that_is_not_handed_in_is_called_no_text(school):
    room = await make_room(school.client, "choice", NAMES, QUESTIONS[:1])
    code, grid = await open_code(room), f"/sets/{room.classroom_id}/{room.set_id}"
    async with phone(school, code, "Ben") as ben, school.teach(grid, "choice") as kim:
        await ben.get_by_role("radio", name="Ice").check()
        await expect(cells(kim.page, "Ben")).to_have_text(["choosing…"])
        await school.client.sets.lead(room.classroom_id, room.set_id, paused=True)
        await expect(ben.locator(".unsent")).to_contain_text("Your answer is saved")


async def test_a_phone_shows_a_long_name_of_the_summary_whole(school):
    names = ["Maximiliana-Wilhelmina", "Ben"]
    room = await make_room(school.client, "long", names, [NUMBER])
    await room.record(names[0], "help")
    await school.client.lessons.end(room.classroom_id)
    async with school.teach(f"/class/{room.classroom_id}", "long", **PHONE) as kim:
        name = kim.page.locator(".summary dt mark")
        await expect(name).to_have_text(names[0])
        assert await name.evaluate("(each) => each.getClientRects().length") == 1


async def test_a_lesson_goes_on_after_the_loss_of_the_leader_and_says_if_nothing_is_saved(school):
    async with Cluster(3, settings=SETTINGS) as cluster, cluster.client() as client:
        room = await make_room(client, "kim", NAMES, [NUMBER, QUESTIONS[0]])
        code, ids = await open_code(room), f"{room.classroom_id}/{room.set_id}"
        with WebProcess(cluster.addresses) as web:
            teacher = f"{web.origin}/%s#{web.tokens.teacher}"
            async with (
                visit(school.browser, f"{web.origin}/join", **PHONE) as ben,
                visit(school.browser, teacher % f"class/{room.classroom_id}", "kim") as board,
                visit(school.browser, teacher % f"projector/{ids}", "kim") as wall,
            ):
                await join_in(ben.page, code, "Ben")
                await press(wall.page, "Question 1")
                await expect(board.page.locator(".seat small").first).to_have_text("question 1")

                first = await cluster.aio.leader()
                await cluster.aio.kill(first)
                await hand_in(ben.page, "7")
                await press(ben.page, "I need help")
                await expect(ben.page.locator(".outcome")).to_contain_text("Not yet")
                await expect(board.page.locator(".next .asked h2")).to_have_text("Ben")
                await expect(wall.page.get_by_role("status").first).to_contain_text("1 of 3")

                await cluster.aio.kill(await cluster.aio.leader())
                await press(wall.page, "Pause")
                await expect(wall.page.get_by_role("alert")).to_contain_text("can’t save")
                await cluster.aio.restart(first)
                await expect(ben.page.locator(".paused")).to_be_visible()
                await expect(wall.page.get_by_role("alert")).to_have_count(0)

                assert [each.text async for each in client.answers.list(room.classroom_id)] == ["7"]
                assert (ben.loads, board.loads, wall.loads) == (1, 1, 1)
                ben.errors[:] = [each for each in ben.errors if not REFUSALS.search(each)]
        await cluster.aio.heal()
