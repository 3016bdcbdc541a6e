"""Marks, counts and notices follow a correction, an import and a new answer, in Chromium."""
# ruff: noqa: F811

import csv
import io

import pytest

pytest.importorskip("playwright.async_api")

from gaia.answer.v1.answer_pb2 import QUESTION_KIND_NUMBER, NumberRule, Question, Result
from playwright.async_api import expect

from tests.web.browser import check_access
from tests.web.sets.ice import QUESTIONS, make_room
from tests.web.sets.test_lesson_pages import GO, cells, download, press, school  # noqa: F401

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]

# The page hears nothing more of its subscriptions, but its actions are still answered.
DEAF = """() => {
    const { parse } = JSON;
    JSON.parse = (text) => {
        const message = parse(text);
        return ["changed", "snapshot"].includes(message?.type) ? { type: "progress" } : message;
    };
}"""
# The timers by which a page would poll never fire.
NO_POLLS = """{
    const start = setInterval;
    window.setInterval = (work, ms) => (ms < 10000 ? start(work, ms) : 0);
}"""


def number(right, **rule):
    return Question(
        kind=QUESTION_KIND_NUMBER, text="How much?", references=[right], number=NumberRule(**rule)
    )


def editor_of(room):
    return f"/edit/{room.classroom_id}/{room.set_id}"


async def save(page):
    await page.get_by_role("button", name="Save", exact=True).click()
    await page.get_by_text("Saved", exact=True).wait_for()


async def test_a_number_that_a_correction_leaves_open_can_be_marked_under_answers(school):
    room = await make_room(school.client, "unit", ["Ana"], [number("9", unit="cm")])
    await room.hand_in("Ana", 1, "9 cm")
    async with school.teach(editor_of(room), "unit") as kim:
        page = kim.page
        await page.get_by_label("Unit").fill("cm²")
        await save(page)
        await page.evaluate(GO, f"/class/{room.classroom_id}/answers")
        await expect(page.locator(".tally")).to_contain_text("1 to mark")
        await expect(page.locator(".to-mark .text")).to_have_text("9 cm")
        await press(page.locator(".to-mark"), "Right")
        await expect(page.locator(".tally")).to_contain_text("1 right")


async def test_an_import_reads_numbers_by_the_sign_of_its_set(school):
    room = await make_room(school.client, "import", ["Ana"], QUESTIONS[:1])
    async with school.teach(editor_of(room), "import") as kim:
        page = kim.page
        await page.get_by_label("Decimal sign").select_option(",")
        await press(page, "Paste or import")
        await page.locator("[name=pasted]").fill("Frage\trichtig\nMeter in 16 km?\t16.000")
        await press(page, "Preview")
        await expect(page.locator(".remarks")).to_contain_text("decimals like 2,5")
        await expect(page.get_by_role("button", name="Add the questions")).to_be_disabled()
        await press(page.locator("dialog"), "Back")
        await page.locator("[name=pasted]").fill("Frage\trichtig\nPi?\t3,142")
        await press(page, "Preview")
        await press(page, "Add the questions")
        await expect(page.locator(".order small").last).to_have_text("Number · 3,142")


async def test_a_gift_file_gets_advice_for_a_text_and_one_question_keeps_its_order(school):
    room = await make_room(school.client, "gift", ["Ana"], QUESTIONS[:1])
    gift = "Wer fällt? {=Zink ~Alu ~Blei}"
    async with school.teach(editor_of(room), "gift") as kim:
        page = kim.page

        def pick(encoding):
            file = {"name": "a.gift", "mimeType": "text/plain", "buffer": gift.encode(encoding)}
            return page.locator("[type=file]").set_input_files(file)

        await press(page, "Paste or import")
        await pick("cp1252")
        await expect(page.get_by_role("alert")).to_contain_text("text editor")
        await expect(page.get_by_role("alert")).not_to_contain_text("CSV")
        await pick("utf-8")
        await expect(page.locator(".preview ol bdi")).to_have_text(["Zink", "Alu", "Blei"])


async def test_a_change_of_the_decimal_sign_keeps_the_marks(school):
    names = ["Ana", "Ben", "Cem", "Dirk", "Eva", "Finn"]
    room = await make_room(school.client, "sign", names, [number("1.25")])
    texts = ["1.250", "2.5", "2.500", "2.500", "2.500", "7"]
    for name, text in zip(names, texts, strict=True):
        await room.hand_in(name, 1, text)
    async with school.teach(editor_of(room), "sign") as kim:
        page = kim.page
        await page.get_by_label("Decimal sign").select_option(",")
        await save(page)
        await press(page, "Answers by name")
        await expect(cells(page, "Ana")).to_have_text("right: 1.250")
        await expect(cells(page, "Cem")).to_have_text("wrong: 2.500")
        await expect(page.locator(".hard p")).to_contain_text("4 answered “2.500”")


async def test_results_follow_answers_marks_and_sets(school):
    client = school.client
    room = await make_room(client, "live", ["Ana"], QUESTIONS[2:4])
    async with school.teach(f"/results/{room.classroom_id}", "live") as kim:
        page, scores = kim.page, kim.page.locator(".on-screen td:not(.total, .sets-done)")
        await page.add_init_script(NO_POLLS)
        await page.reload()
        await expect(scores).to_have_text(["not done"])
        await room.hand_in("Ana", 1, "0.92")
        await room.hand_in("Ana", 2, "It is cold")
        await expect(scores).to_have_text(["1/2 1 to mark"])
        *_, last = [each.answer_id async for each in client.answers.list(room.classroom_id)]
        await client.answers.mark(room.classroom_id, [last], True)
        await expect(scores).to_have_text(["2/2"])
        due_ms = (await client.sets.get(room.classroom_id, room.set_id)).set.update_ms + 3_600_000
        await client.sets.assign(room.classroom_id, room.set_id, due_ms=due_ms)
        await expect(page.locator(".on-screen thead th").last).to_contain_text("not in the total")


async def test_results_follow_a_new_start_of_a_student_whose_texts_are_deleted(school):
    client = school.client
    room = await make_room(client, "again", ["Ana", "Ben"], QUESTIONS[2:3])
    found = (await client.sets.get(room.classroom_id, room.set_id)).set
    tally = {"question_id": found.question_ids[0], "tries": 1, "outcome": "OUTCOME_CORRECT"}
    results = [Result(student_id=each, questions=[tally]) for each in room.ids.values()]
    await client.sets.import_results(found, found, results)
    async with school.teach(f"/results/{room.classroom_id}", "again") as kim:
        page, scores = kim.page, kim.page.locator(".on-screen td:not(.total, .sets-done)")
        await page.add_init_script(NO_POLLS)
        await page.reload()
        await expect(scores).to_have_text(["1/1", "1/1"])
        await page.wait_for_timeout(1_500)  # the reads of the page's start
        await client.sets.remove_answers(room.classroom_id, room.set_id, room.ids["Ana"])
        await expect(scores).to_have_text(["not done", "1/1"])


async def test_results_show_the_figures_of_a_download(school):
    room = await make_room(school.client, "file", ["Ana"], QUESTIONS[2:4])
    async with school.teach(f"/results/{room.classroom_id}", "file") as kim:
        page, total = kim.page, kim.page.locator(".on-screen td.total")
        await page.add_init_script(NO_POLLS)
        await page.reload()
        await expect(total).to_have_text("")
        await page.evaluate(DEAF)
        await room.hand_in("Ana", 1, "0.92")
        [row] = csv.DictReader(io.StringIO((await download(page, "CSV")).read_text("utf-8-sig")))
        assert (row["Right"], row["Out of"]) == ("1", "2")
        await expect(total).to_have_text("1/2")


async def test_the_notice_about_copies_follows_the_tolerance_and_not_the_sign(school):
    room, _ = [await make_room(school.client, "copy", ["Ana"], [number("1.25")]) for _ in "ab"]
    async with school.teach(editor_of(room), "copy") as kim:
        page, notice = kim.page, kim.page.get_by_text("follow your corrections")
        await page.get_by_label("Give or take").fill("0.1")
        await save(page)
        await expect(notice).to_be_visible()
        await page.get_by_label("Give or take").fill("")
        await page.get_by_label("Decimal sign").select_option(",")
        await save(page)
        await expect(notice).to_have_count(0)


async def test_a_mark_in_the_panel_of_a_student_can_be_undone(school):
    room = await make_room(school.client, "panel", ["Ana"], QUESTIONS[2:4])
    await room.hand_in("Ana", 1, "0.92")
    await room.hand_in("Ana", 2, "It is cold")
    async with school.teach(
        f"/sets/{room.classroom_id}/{room.set_id}/{room.ids['Ana']}", "panel"
    ) as kim:
        page, panel = kim.page, kim.page.locator(".student")
        await press(panel, "Wrong")
        await expect(cells(page, "Ana").last).to_have_text("wrong: It is cold")
        await expect(panel.get_by_role("button", name="Undo")).to_have_count(1)
        await check_access(page)
        await press(panel, "Undo")
        await expect(cells(page, "Ana").last).to_have_text("to mark It is cold")


async def test_the_warning_about_unmarked_texts_leads_to_them(school):
    await school.client.cluster.update_settings({"answer.retention": "5d"})
    room = await make_room(school.client, "soon", ["Ana"], QUESTIONS[2:4])
    await room.hand_in("Ana", 2, "It is cold")
    async with school.teach(f"/sets/{room.classroom_id}/{room.set_id}", "soon") as kim:
        await press(kim.page.locator(".box.expiry"), "Answers")
        await expect(kim.page.locator(".to-mark .text")).to_have_text("It is cold")
    await school.client.cluster.update_settings({"answer.retention": "35d"})
