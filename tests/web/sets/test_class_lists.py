"""A teacher adds and removes students, and loses neither a name nor an answer, in Chromium."""
# ruff: noqa: F811

import asyncio

import pytest

pytest.importorskip("playwright.async_api")

from playwright.async_api import expect

from tests.web.browser import check_access
from tests.web.sets.ice import QUESTIONS, make_room
from tests.web.sets.test_lesson_pages import GO, press, school  # noqa: F401

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]

SAME, OTHERS = "Add only the new names", "Add these names again"
# The page gets a picked file only when the test calls `release`.
HOLD_FILES = """() => {
    const { readAsDataURL } = FileReader.prototype;
    const released = new Promise((resolve) => (window.release = resolve));
    FileReader.prototype.readAsDataURL = async function (file) {
        if (file.name) await released;
        readAsDataURL.call(this, file);
    };
}"""


async def names_in(room):
    members = (await room.client.joining.get(room.classroom_id)).members
    return sorted(each.name for each in members)


def pick(page, text):
    file = {"name": "names.csv", "mimeType": "text/csv", "buffer": text.encode()}
    return page.locator("[type=file]").set_input_files(file)


async def refuse(page, button):
    """Returns the question that a button asks."""
    asked = asyncio.get_running_loop().create_future()

    async def dismiss(dialog):
        await dialog.dismiss()
        asked.set_result(dialog.message)

    page.once("dialog", dismiss)
    await press(page, button)
    return await asked


async def test_an_updated_list_asks_and_adds_only_the_new_names(school):
    room = await make_room(school.client, "list", ["Anna Berg", "Ben", "Mia"], QUESTIONS[:1])
    async with school.teach(f"/names/{room.classroom_id}", "list") as kim:
        page = kim.page
        await page.get_by_label("Add students").fill("BERG Anna\nben\nMia\nMia\nZoe")
        await press(page, "Save")
        await expect(page.locator("legend")).to_contain_text("BERG Anna, ben, Mia")
        assert await names_in(room) == ["Anna Berg", "Ben", "Mia"]
        await page.get_by_label(SAME).check()
        await expect(page.locator(".seen bdi")).to_have_text(["Mia 2", "Zoe"])
        await check_access(page)
        await press(page, "Save")
        await page.locator(".overview").wait_for()
    assert await names_in(room) == ["Anna Berg", "Ben", "Mia", "Mia", "Zoe"]


async def test_a_second_student_with_a_name_needs_an_answer_about_that_name(school):
    room = await make_room(school.client, "second", ["Anna", "Ben"], QUESTIONS[:1])
    async with school.teach(f"/names/{room.classroom_id}", "second") as kim:
        page, field = kim.page, kim.page.get_by_label("Add students")
        await field.fill("Ben")
        await page.get_by_label(OTHERS).check()
        await field.fill("Anna")
        await press(page, "Save")
        await expect(page.locator("legend")).to_contain_text("Anna")
        await expect(page.get_by_label(OTHERS)).not_to_be_checked()
        await page.get_by_label(OTHERS).check()
        await press(page, "Save")
        await page.locator(".overview").wait_for()
    assert await names_in(room) == ["Anna", "Anna", "Ben"]


async def test_namesakes_keep_their_numbers_and_each_removal_counts_its_answers(school):
    client = school.client
    room = await make_room(client, "order", ["Anna", "Ben"], QUESTIONS[2:4])
    for name, number, text in ("Anna", 1, "92"), ("Anna", 1, "0.92"), ("Ben", 2, "It is cold"):
        await room.hand_in(name, number, text)
    await client.questions.put(room.classroom_id, "app", "Why?", ["Because"])
    await client.answers.submit(room.classroom_id, room.ids["Anna"], "math", "app", "No idea")
    for _ in range(9):
        await client.own_classes.change(room.classroom_id, add_names=["Anna"])
    async with school.teach(f"/names/{room.classroom_id}", "order") as kim:
        page = kim.page
        await press(page, "Remove Anna 1")
        await press(page, "Remove Anna 2")
        assert "Anna 1 (3 answers) and Anna 2 (0 answers)" in await refuse(page, "Save")
        await expect(page.locator(".typed small")).to_have_text([str(at) for at in range(1, 11)])
        assert "4 answers" in await refuse(page, "Delete the class")
        await page.evaluate(GO, f"/sets/{room.classroom_id}/{room.set_id}/{room.ids['Anna']}")
        assert "2 answers of Anna 1" in await refuse(page, "Start again")


async def test_a_file_adds_to_typed_names_and_replaces_only_another_file(school):
    async with school.teach("/names", "files") as kim:
        page, field = kim.page, kim.page.get_by_label("Students")
        for name in "Eva", "Ana Berg":
            await pick(page, name)
            await expect(field).to_have_value(name)
        await field.fill("Ana Berg\nBen")
        await pick(page, "Last,First\nBerg,Ana\nDal,Cem")
        await expect(field).to_have_value("Ana Berg\nBen\nCem Dal")
        await page.get_by_text("3 names", exact=True).wait_for()
        await pick(page, "Uczeń,Rok,Nazwisko\nDana,7,Fox\nEva,7,Ott")
        await expect(page.get_by_role("alert")).to_contain_text("can’t be added")
        await expect(field).to_have_value("Ana Berg\nBen\nCem Dal")


async def test_names_that_are_typed_while_a_file_is_read_stay(school):
    async with school.teach("/names", "slow") as kim:
        page, field = kim.page, kim.page.get_by_label("Students")
        await page.evaluate(HOLD_FILES)
        await pick(page, "Cem\nDana")
        await field.fill("Ana")
        await page.evaluate("release()")
        await expect(field).to_have_value("Ana\nCem\nDana")
