"""Where the focus goes when its control is gone. `visit` checks that no page loses it."""

import pytest

pytest.importorskip("playwright.async_api")

from playwright.async_api import expect

from tests.web.sets.ice import QUESTIONS, make_room
from tests.web.sets.test_lesson_pages import phone, press, school  # noqa: F401

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]


def enter(page, name):
    return page.get_by_role("button", name=name, exact=True).press("Enter")


async def test_the_focus_goes_to_a_dialogs_button_or_an_outcome_and_to_no_other_control(school):  # noqa: F811
    room = await make_room(school.client, "focus", ["Ana"], QUESTIONS[:1])
    both = f"{room.classroom_id}/{room.set_id}"
    async with school.teach(f"/edit/{both}", "focus") as kim:
        page, focused = kim.page, kim.page.locator(":focus")
        await enter(page, "Paste or import")
        await page.locator("[name=pasted]").fill("Ice floats. {T}")
        await enter(page, "Preview")
        await enter(page, "Add the questions")
        await expect(page.locator("button:focus")).to_have_text("Paste or import")
        await enter(page, "Save")
        await expect(focused).to_have_text("Saved")

        await page.goto(f"{school.web.origin}/projector/{both}")
        await enter(page, "Question 2")
        await expect(page.locator("footer:focus")).to_be_visible()
        await page.keyboard.press("Tab")
        await expect(page.locator("footer :focus")).to_be_visible()
        await expect(page.locator("[data-resting]")).to_have_count(0)


async def test_after_a_pause_a_student_types_on_where_she_was(school):  # noqa: F811
    room = await make_room(school.client, "cursor", ["Ana"], QUESTIONS[4:])
    code = (await school.client.joining.open(room.classroom_id)).code
    async with phone(school, code, "Ana") as ana:
        field = ana.get_by_label("Your answer")
        await field.fill("The water")
        for _ in "water":
            await field.press("ArrowLeft")
        for paused in (True, False):
            await school.client.sets.lead(room.classroom_id, room.set_id, paused=paused)
            await expect(field).to_have_count(0 if paused else 1)
        await ana.keyboard.type("salt ")
        await expect(field).to_have_value("The salt water")
        await press(ana, "Hand in")
        await expect(ana.locator(".outcome:focus")).to_contain_text("The salt water")
