"""Which set the students' page shows, and whose it is, when there are homework and links."""
# ruff: noqa: F811

import secrets
import time

import pytest
import pytest_asyncio

pytest.importorskip("playwright.async_api")

from gaia.answer.v1.answer_pb2 import SET_STATE_CLOSED
from playwright.async_api import expect

from tests.web.browser import check_access
from tests.web.join.homework import RIGHT, WRONG, ClassWithLinks, answer, expect_question, scan
from tests.web.join.room import pick
from tests.web.sets.test_lesson_pages import press, school  # noqa: F401

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]


@pytest_asyncio.fixture(loop_scope="module")
async def room(school):
    made = ClassWithLinks(school.client, school.web, school.browser)
    return await made.create(["Ana", "Ben"], f"teacher-{secrets.token_hex(4)}")


async def test_a_link_opens_what_is_due_first_and_each_set_leads_to_the_next(room):
    for title, days in (("Later", 3), ("Soon", 1), ("Last", 5), ("Quiz", 0)):
        await room.open_set(title, due_in_days=days)
    async with room.device(room.links["Ana"]) as page:
        await expect_question(page, "Soon 1")
        await page.locator("select").select_option(label="Homework: Last")
        await page.reload()
        await expect_question(page, "Last 1")
        await scan(page, room.links["Ana"])
        await answer(page, "Soon 1")
        await expect(page.locator("section")).to_contain_text("You have finished this set.")
        await scan(page, room.links["Ana"])
        await answer(page, "Later 1", WRONG)
        await press(page, "Go to your homework: Last")
        await answer(page, "Last 1")
        await press(page, "Go on with: Quiz")
        await answer(page, "Quiz 1")
        await expect(page.locator("section")).to_contain_text("You have answered all questions.")


async def test_in_class_new_classwork_takes_the_screen_and_new_homework_does_not(room):
    await room.open_set("Quiz")
    await room.open_set("Later", due_in_days=3)
    async with room.device(await room.show_code()) as page:
        await pick(page, "Ana")
        await expect_question(page, "Quiz 1")
        await room.open_set("Soon", due_in_days=1)
        await expect(page.locator("option")).to_have_count(3)
        await expect_question(page, "Quiz 1")
        await page.goto("about:blank")
        await room.open_set("Last", due_in_days=5)
        await page.goto(f"{room.web.origin}/join")
        await answer(page, "Quiz 1")
        await press(page, "Go to your homework: Soon")
        await room.open_set("Review")
        await expect_question(page, "Review 1")


async def test_a_code_asks_who_has_a_device_of_a_link_and_its_owner_keeps_the_link(room):
    await room.open_set("Sums", due_in_days=1)
    async with room.device(room.links["Ana"]) as page:
        await page.get_by_role("textbox").fill("12")
        await scan(page, await room.show_code())
        await expect(page.get_by_role("heading")).to_have_text("Who are you?")
        await page.reload()
        await pick(page, "Ana")
        await room.client.lessons.end(room.id)
        await page.reload()
        await expect(page.get_by_role("textbox")).to_have_value("12")

        await scan(page, await room.show_code())
        await pick(page, "Ben")
        await expect(page.get_by_role("textbox")).to_have_value("")
        await answer(page, "Sums 1")
    assert [at.student_id async for at in room.client.answers.list(room.id)] == [room.ids["Ben"]]


async def test_a_tablet_that_wakes_after_its_week_lets_the_cluster_decide(room):
    await room.open_set("Quiz")
    async with room.device(await room.show_code(week=True)) as page:
        await pick(page, "Ana")
        await page.goto("about:blank")
        await room.client.joining.close(room.id)
        await page.clock.set_system_time(time.time() + 7 * 86_400 + 20 * 60)
        await page.goto(f"{room.web.origin}/join")
        await expect_question(page, "Quiz 1")
        await room.client.joining.free(room.id, everybody=True)
        await expect(page.locator(".refusal")).to_contain_text("You were signed out")


async def test_a_link_that_has_ended_does_not_send_her_to_the_board(room):
    async with room.device(room.links["Ana"]) as page:
        await expect(page.get_by_role("heading")).to_have_text("You are in")
        await room.client.joining.free(room.id, [room.ids["Ana"]])
        await expect(page.get_by_role("heading")).to_have_text("Open your personal link")
        await scan(page, room.links["Ana"][:-3])
        await expect(page.get_by_role("heading")).to_have_text("This link does not work")
        await check_access(page)


async def test_the_help_button_comes_and_goes_with_the_lesson(room):
    await room.open_set("Sums", due_in_days=1)
    async with room.device(room.links["Ana"]) as page:
        button = page.get_by_role("button", name="I need help")
        await expect_question(page, "Sums 1")
        await expect(button).to_have_count(0)
        await room.show_code()
        await expect(button).to_be_visible()
        await room.client.lessons.end(room.id)
        await expect(button).to_have_count(0)


async def test_earlier_work_says_how_many_sets_it_leaves_out(room):
    for title in (f"Week {at}" for at in range(1, 24)):
        await room.open_set(title)
        [question_id] = room.sets[title].question_ids
        await room.client.answers.submit(room.id, room.ids["Ana"], "gaia", question_id, RIGHT)
        await room.client.sets.set_state(room.id, room.sets[title].set_id, SET_STATE_CLOSED)
    async with room.device(room.links["Ana"]) as page:
        await expect(page.locator(".earlier button")).to_have_count(20)
        await expect(page.locator(".earlier p")).to_contain_text("3 older sets are not listed.")
