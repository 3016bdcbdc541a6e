"""Homework with personal links, and what a student learns from a closed set, in Chromium."""
# ruff: noqa: F811

import httpx
import pytest

pytest.importorskip("playwright.async_api")

from gaia.answer.v1.answer_pb2 import SET_STATE_CLOSED, SET_STATE_OPEN
from playwright.async_api import expect

from gaia_grpc.testing import Cluster, WebProcess
from tests.e2e.support import eventually
from tests.web.browser import check_access, visit
from tests.web.join.room import Device
from tests.web.sets.ice import NAMES, QUESTIONS, SETTINGS, make_room
from tests.web.sets.test_lesson_pages import PHONE, WICKED, phone, press, school  # noqa: F401
from tests.web.support import open_socket

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]


async def hand_in(page, text):
    await page.get_by_role("textbox").fill(text)
    await page.locator("form .main").click()
    await page.locator(".outcome", has_text=f"Your answer: {text}").wait_for()


async def shown_link(page):
    link = await page.get_by_role("textbox", name="Personal link").input_value()
    await press(page.locator("dialog"), "Close")
    return link


async def test_homework_is_done_by_a_link_on_two_devices_and_a_lost_link_is_replaced(school):
    room = await make_room(school.client, "home", ["Ana Berg", WICKED], QUESTIONS[2:4])
    async with school.teach(f"/sets/{room.classroom_id}/{room.set_id}", "home") as kim:
        page = kim.page
        page.on("dialog", lambda asked: asked.accept())
        await press(page, "Give as homework")
        await check_access(page)
        await press(page, "Open it until then")
        await expect(page.get_by_role("status")).to_contain_text("Homework until")
        await expect(page.get_by_text("Each answer appears here")).to_have_count(0)
        await press(page, "Close the set")
        await expect(page.locator("dialog")).to_contain_text("Homework until")
        await press(page, "Not yet")
        await press(page, "Personal links")
        await page.get_by_text("These links are new").wait_for()
        await page.get_by_text("work only on this computer").wait_for()
        await page.emulate_media(media="print")
        await expect(page.get_by_role("img")).to_have_count(2)
        await expect(page.get_by_role("heading")).to_have_text([WICKED, "Ana Berg"])
        await page.emulate_media(media="screen")
        row = page.locator(".rows li", has_text="Ana")
        await press(row, "Show the link")
        await check_access(page)
        await press(page, "Copy the link")
        await page.get_by_text("Copied").wait_for()
        link = await shown_link(page)

        async with visit(school.browser, link, **PHONE) as one, visit(school.browser, link) as two:
            await expect(one.page.locator(".due")).to_contain_text("Homework until")
            assert "#" not in one.page.url
            await hand_in(one.page, "92")
            await two.page.locator("nav.steps [aria-label='Question 1: Not right']").wait_for()
            await one.page.reload()
            await one.page.get_by_role("textbox").fill("0.9")
            await press(row, "Show the link")
            await press(page, "Replace")
            await expect(page.get_by_role("textbox")).not_to_have_value(link)
            new_link = await shown_link(page)
            await one.page.get_by_text("open your personal link again").wait_for()
            await two.page.get_by_text("open your personal link again").wait_for()
            await two.page.goto(link)
            await two.page.get_by_text("This link does not work").wait_for()
            await one.page.goto(new_link)
            await expect(one.page.get_by_role("textbox")).to_have_value("0.9")
            for each in (one, two):
                assert all("status of 40" in error for error in each.errors)
                each.errors.clear()


async def test_the_cover_key_works_on_a_checkbox_and_in_a_dialog(school):
    room = await make_room(school.client, "hide", ["Ana"], QUESTIONS[2:4])
    async with school.teach(f"/sets/{room.classroom_id}/{room.set_id}", "hide") as kim:
        page = kim.page
        for control in (
            page.get_by_label("Students see the right answers"),
            page.get_by_role("button", name="Give as homework"),
        ):
            await control.click()
            await page.keyboard.press("p")
            await expect(page.locator(".cover")).to_be_visible()
            await expect(page.locator("dialog[open]")).to_have_count(0)
            await page.locator(".cover button").click()


async def test_siblings_on_one_device_each_find_their_own_unsent_text(school):
    room = await make_room(school.client, "siblings", ["Ana", "Ben"], QUESTIONS[3:4])
    async with open_socket(school.web) as socket:
        request = {"classroom_id": room.classroom_id, "address": school.web.origin}
        await socket.send(type="act", id="a", do="issue_links", **request)
        links = {at["student_id"]: at["url"] for at in (await socket.receive("done"))["links"]}
    async with visit(school.browser, f"{school.web.origin}/join", **PHONE) as device:
        page = device.page
        await page.locator("#code").fill(links[room.ids["Ben"]])
        await press(page, "Go on")
        await page.locator("#question").wait_for()
        for name, found in (("Ben", ""), ("Ana", ""), ("Ben", "By Ben"), ("Ana", "By Ana")):
            await page.goto(links[room.ids[name]])
            await page.get_by_role("button", name=f"Not {name}?").wait_for()
            await expect(page.get_by_role("textbox")).to_have_value(found)
            await page.get_by_role("textbox").fill(f"By {name}")
        await press(page, "Other class")
        await expect(page.locator(".seat small")).to_have_text(["Ana"])


async def test_a_link_opens_only_its_students_work_and_is_in_no_log_or_file():
    async with Cluster(1, settings=SETTINGS, log_level="debug") as cluster:
        with WebProcess(cluster.addresses) as web:
            async with cluster.client() as client, httpx.AsyncClient(base_url=web.origin) as http:
                room, other = [await make_room(client, "kim", ["Ana", "Ben"]) for _ in range(2)]
                async with open_socket(web) as socket:
                    request = {"classroom_id": room.classroom_id, "address": "https://gaia.test"}
                    await socket.send(type="act", id="a", do="issue_links", **request)
                    issued = await socket.receive("done", "error")
                urls = {each["student_id"]: each["url"] for each in issued["links"]}
                start, _, link = urls[room.ids["Ana"]].partition("#link=")
                assert (start, issued["is_local"]) == ("https://gaia.test/join", False)
                device, (link_id, tag) = Device(http), link.split(".")
                for wrong in (link_id, link[:-1], f"{link_id}.{'A' * len(tag)}", "é"):
                    assert await device.post("/join/link", link=wrong) == "NO_SUCH_LINK"
                opened = await device.post("/join/link", link=f"{link.lower().replace('o', '0')}).")
                again = await device.post("/join/link", link=link, earlier=opened["pass"])
                assert (opened["name"], again["pass"]) == ("Ana", opened["pass"])
                device.headers["Authorization"] = f"Bearer {opened['pass']}"
                assert "answerId" in await device.hand_in(room.question_ids[0], "Ice")
                assert await device.hand_in(other.question_ids[0], "Ice") == "NOT_FOUND"
                assert await device.work(studentId=room.ids["Ben"]) == "NOT_YOUR_PASS"
                assert room.ids["Ana"] not in device.told
            assert tag not in web.log().upper()
        files = [each for each in cluster.peer("n1").data_dir.rglob("*") if each.is_file()]
        stored = b"".join(each.read_bytes() for each in files)
        assert room.classroom_id.encode() in stored
        assert tag.encode() not in stored + cluster.log("n1").encode()


async def test_a_closed_set_shows_the_score_and_the_right_answers_once_allowed(school):
    room = await make_room(school.client, "learn", ["Ana", "Ben"], QUESTIONS[2:4])
    code = (await school.client.joining.open(room.classroom_id)).code
    grid = f"/sets/{room.classroom_id}/{room.set_id}/{room.ids['Ana']}"
    async with phone(school, code, "Ana") as ana, school.teach(grid, "learn") as kim:
        await hand_in(ana, "92")
        await room.hand_in("Ana", 2, "It is cold")
        await press(kim.page, "Close the set")
        await expect(ana.locator(".score")).to_have_text(
            "0 of 2 right. One answer is not marked yet."
        )
        await ana.get_by_text("Your texts will be deleted on or after").wait_for()
        await kim.page.get_by_text("The scores will be deleted on").wait_for()
        await expect(ana.locator(".solution")).to_have_count(0)
        await kim.page.get_by_label("Students see the right answers").click()
        await kim.page.get_by_role("button", name="Right", exact=True).click()
        await expect(ana.locator(".solution")).to_have_text(
            ["Right answer: 0.92 g/cm³", "A right answer: Ice is less dense than water."]
        )
        await expect(ana.locator(".score")).to_have_text("1 of 2 right.")
        await check_access(ana)
        await press(ana, "Back")
        await expect(ana.locator(".earlier .points")).to_have_text("1/2")


async def test_reopening_a_set_moves_no_classmate(school):
    client = school.client
    room = await make_room(client, "reopen", ["Ana", "Ben"], QUESTIONS[2:3])
    code = (await client.joining.open(room.classroom_id)).code
    grid = f"/sets/{room.classroom_id}/{room.set_id}/{room.ids['Ben']}"
    async with phone(school, code, "Ana") as ana, school.teach(grid, "reopen") as kim:
        await hand_in(ana, "92")
        await client.sets.set_state(room.classroom_id, room.set_id, SET_STATE_CLOSED)
        await client.sets.put(room.classroom_id, "Today", QUESTIONS[3:4], state=SET_STATE_OPEN)
        await expect(ana.locator("#question")).to_have_text(QUESTIONS[3].text)
        await press(kim.page, "Open for Ben only")
        await kim.page.get_by_text("Open for Ben", exact=True).wait_for()
        await room.hand_in("Ben", 1, "0.92")
        await press(kim.page, "Close again")
        await press(kim.page, "Open for students")
        await expect(ana.locator("select option")).to_have_count(2)
        await expect(ana.locator("#question")).to_have_text(QUESTIONS[3].text)


async def test_the_grid_groups_numbers_by_value_and_begins_on_the_screen_of_a_phone(school):
    room = await make_room(school.client, "value", NAMES[:6], QUESTIONS[2:3])
    await room.join(*NAMES[:6])
    for name, text in zip(NAMES, ["9.2", "9,2", "9.20", "9.2 g/cm³", "92", "92"], strict=False):
        await room.hand_in(name, 1, text)
    small = {"viewport": {"width": 375, "height": 667}}
    async with school.teach(f"/sets/{room.classroom_id}/{room.set_id}", "value", **small) as kim:
        await expect(kim.page.locator(".hard p")).to_contain_text("4 answered “9.2”")
        await expect(kim.page.locator("tbody th").nth(2)).to_be_in_viewport(ratio=1)


async def test_a_corrected_set_names_the_classes_whose_copy_has_the_old_key(school):
    room, copy, _ = [
        await make_room(school.client, "copies", ["Ana"], QUESTIONS[at : at + 1])
        for at in (2, 2, 3)
    ]
    async with school.teach(f"/edit/{room.classroom_id}/{room.set_id}", "copies") as kim:
        await kim.page.get_by_text("Saved", exact=True).wait_for()
        await school.client.questions.put(
            room.classroom_id, room.question_ids[0], QUESTIONS[2].text, ["0.93"]
        )
        links = kim.page.locator(".box", has_text="another right answer").get_by_role("link")
        await expect(links).to_have_count(1)
        assert (await links.get_attribute("href")).endswith(copy.set_id)


async def test_text_of_a_student_without_answers_is_hidden_until_the_teacher_confirms(school):
    client = school.client
    room = await make_room(client, "draft", ["Ana", "Ben"], QUESTIONS[3:4])
    code = (await client.joining.open(room.classroom_id)).code
    async with visit(school.browser, f"{school.web.origin}/join#{code}", **PHONE) as tablet:
        page = tablet.page
        for button in ("Ana", "I am Ana"):
            await press(page, button)
        await page.get_by_role("textbox").fill("A private thought")
        await client.joining.free(room.classroom_id, everybody=True)
        await page.get_by_text("Who are you?").wait_for()
        for button in ("Ana", "I am Ana"):
            await press(page, button)
        await page.get_by_text("typed here earlier is hidden").wait_for()
        await expect(page.get_by_role("textbox")).to_have_value("")
        members = (await client.joining.get(room.classroom_id)).members
        assert await client.joining.confirm(room.classroom_id, members) == 1
        await expect(page.get_by_role("textbox")).to_have_value("A private thought")
        tablet.errors[:] = [each for each in tablet.errors if "status of 400" not in each]


async def test_a_longer_stay_survives_the_late_write_of_her_older_tab(school):
    room = await make_room(school.client, "tabs", ["Ana"], QUESTIONS[3:4])
    code = (await school.client.joining.open(room.classroom_id)).code
    read = "JSON.parse(localStorage['gaia.join.seats'])"
    async with visit(school.browser, f"{school.web.origin}/join#{code}") as device:
        page, other = device.page, await device.context.new_page()

        async def has_the_week():
            return (await other.evaluate(read))[0]["week"]

        for button in ("Ana", "I am Ana"):
            await press(page, button)
        await page.locator("#question").wait_for()
        [old] = await page.evaluate(read)
        code = (await school.client.joining.open(room.classroom_id, week=True)).code
        await page.goto(f"{school.web.origin}/join#{code}")
        for button in ("Ana", "I am Ana"):
            await press(page, button)
        await other.goto(f"{school.web.origin}/static/icon.svg")
        await eventually(has_the_week, "the device has the longer stay")
        write = "(seat) => localStorage['gaia.join.seats'] = JSON.stringify([seat])"
        await other.evaluate(write, old | {"isOver": True})
        await eventually(has_the_week, "the device has the longer stay")
        await page.reload()
        await page.locator("#question").wait_for()
        device.errors[:] = [each for each in device.errors if "status of 400" not in each]
