"""Decimal signs, tries without a mark, paper, names and dates on the pages of sets, in Chromium."""
# ruff: noqa: F811

import asyncio
import csv
import io
import re
import shutil
import subprocess
from datetime import UTC, datetime

import pytest

pytest.importorskip("playwright.async_api")

from gaia.answer.v1.answer_pb2 import QUESTION_KIND_CHOICE, QUESTION_KIND_NUMBER, Question
from playwright.async_api import expect

from gaia_grpc.common.written_numbers import read_number
from gaia_grpc.testing import Cluster, WebProcess
from tests.support.patience import PATIENCE_S
from tests.web.browser import check_access, use_sources, visit
from tests.web.lesson import until
from tests.web.sets.ice import NAMES, QUESTIONS, SETTINGS, make_room
from tests.web.sets.test_lesson_pages import GO, cells, download, phone, press, school  # noqa: F401
from tests.web.sets.weekly import SHIFTED

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]

GERMAN = ("de", "Importieren", "Vorschau", "Fragen hinzufügen", "Zahl", "Speichern")
ENGLISH = ("en", "Paste or import", "Preview", "Add the questions", "Number", "Save")


async def paste(page, language, text):
    await press(page, language[1])
    await page.locator("[name=pasted]").fill(text)
    await press(page, language[2])
    await press(page, language[3])


def save(page, language):
    return page.get_by_role("button", name=language[5], exact=True).click()


async def write_number(page, language, number):
    await page.locator(".order + p button").first.click()
    await page.locator(".kinds").get_by_role("button", name=language[4]).click()
    await page.locator("[name=text]").fill("How much?")
    await page.locator("[name=reference]").fill(number)


@pytest.mark.parametrize(
    ("language", "text", "thousands", "refusal", "sign"),
    [
        (GERMAN, "Eis schwimmt. {T}", "1.000", "auf zwei Arten", "Komma: 2,5"),
        pytest.param(
            ENGLISH,
            "question;right;wrong\nIce?;yes;no",
            "16,000",
            "in two ways",
            "Point: 2.5",
            marks=pytest.mark.long,
        ),
    ],
    ids=["de", "en"],
)
async def test_an_import_leaves_the_decimal_sign(school, language, text, thousands, refusal, sign):
    room = await make_room(school.client, "sign", ["Ana"], QUESTIONS[:1])
    async with school.teach(f"/edit/{room.classroom_id}", "sign", locale=language[0]) as kim:
        page = kim.page
        await paste(page, language, text)
        await write_number(page, language, thousands)
        await save(page, language)
        await expect(page.get_by_role("alert")).to_contain_text(refusal)
        await expect(page.locator("[name=sign] :checked")).to_have_text(sign)


async def test_numbers_keep_their_value_in_an_import_and_a_change_of_the_sign(school):
    client = school.client
    room = await make_room(client, "pi", ["Ana", "Ben"], QUESTIONS[:1])

    async def expect_saved(is_comma, *numbers):
        await save(page, GERMAN)
        await expect(page.locator(".editor > header [role=status]")).to_have_text("Gespeichert")
        found = await client.sets.get(room.classroom_id, page.url.rsplit("/", 1)[1])
        written = [(*each.references, each.number.tolerance) for each in found.questions]
        assert (found.set.decimal_comma, written) == (is_comma, list(numbers))

    async with school.teach(f"/edit/{room.classroom_id}", "pi", locale="de") as kim:
        page = kim.page
        await write_number(page, GERMAN, "2,5")
        await paste(page, GERMAN, "Pi? {#3.142:0.001}")
        await expect_saved(True, ("2,5", ""), ("3,142", "0,001"))
        await page.get_by_label("Dezimalzeichen").select_option(label="Punkt: 2.5")
        await expect_saved(False, ("2.5", ""), ("3.142", "0.001"))

        texts = ["1,234.5", "1.234,5", "1,000,000", "1.000.000", "16 000,25", "1'000.125", ".125"]
        texts += ["-0,125", "4.125e11", "4,125·10¹¹", "1 1/2", "7.125.", "１．２５０", "1٫250"]  # noqa: RUF001
        convert = """async (texts) => {
            const { withSign } = await import("/static/sets/decimals.js");
            return [false, true].map((isComma) => texts.map((each) => withSign(each, isComma)));
        }"""
        await use_sources(page)
        for text, point, comma in zip(texts, *await page.evaluate(convert, texts), strict=True):
            meant = read_number(text, decimal_comma="," in text)
            assert read_number(point) == read_number(comma, decimal_comma=True) == meant, text


async def test_an_earlier_try_without_a_mark_is_still_to_mark(school):
    client = school.client
    room = await make_room(client, "tries", ["Ana"], QUESTIONS[3:4])
    for text in ("It is lighter", "It is cold"):
        await room.hand_in("Ana", 1, text)
    first, second = [each.answer_id async for each in client.answers.list(room.classroom_id)]
    await client.answers.mark(room.classroom_id, [second], False)
    grid, results = f"/sets/{room.classroom_id}/{room.set_id}", f"/results/{room.classroom_id}"

    async def to_mark():
        table = (await download(page, "CSV")).read_text("utf-8-sig")
        return next(csv.DictReader(io.StringIO(table)))["To mark"]

    async with school.teach(grid, "tries") as kim:
        page = kim.page
        for cell, score, count in (
            ("to mark It is lighter", "not marked yet", "1"),
            (re.compile("wrong: It is cold"), "0/1", "0"),
        ):
            await expect(cells(page, "Ana")).to_have_text(cell)
            assert await to_mark() == count
            await page.evaluate(GO, results)
            await expect(page.locator(".on-screen td").last).to_have_text(score)
            assert await to_mark() == count
            await client.answers.mark(room.classroom_id, [first], False)
            await page.evaluate(GO, grid)


async def test_a_mark_can_be_undone_after_a_look_at_another_question(school):
    room = await make_room(school.client, "undo", ["Ana"], QUESTIONS[3:])
    await room.hand_in("Ana", 1, "It is lighter")

    async def is_marked():
        [answer] = [each async for each in school.client.answers.list(room.classroom_id)]
        return bool(answer.mark.verdict)

    async def is_open():
        return not await is_marked()

    async with school.teach(f"/class/{room.classroom_id}/answers", "undo") as kim:
        page = kim.page
        await press(page.locator(".answer"), "Right")
        await until(is_marked)
        for question, buttons in (QUESTIONS[4], 0), (QUESTIONS[3], 1):
            await press(page, question.text)
            await expect(page.locator("h1")).to_have_text(question.text)
            await expect(page.get_by_role("button", name="Undo")).to_have_count(buttons)
        await press(page, "Undo")
        await until(is_open)


def question_of(number):
    text = f"Which result does experiment {number} of the photosynthesis series give, and why?"
    if number % 10 == 0:
        return Question(text=text, references=["It is less dense."])
    if number % 2:
        return Question(kind=QUESTION_KIND_NUMBER, text=text, references=["0.92"])
    return Question(
        kind=QUESTION_KIND_CHOICE, text=text, choices=["Oxygen", "Nothing"], references=["Oxygen"]
    )


@pytest.mark.skipif(not shutil.which("pdftotext"), reason="needs pdftotext (poppler-utils)")
async def test_paper_has_50_questions_for_30_students_and_headings_on_each_page(school, tmp_path):
    names = [*NAMES, "Maximiliana-Wilhelmina", "Uma", "Vera", "Wim", "Xenia", "Zoe"]
    room = await make_room(school.client, "paper", names, [question_of(at + 1) for at in range(50)])
    long = "The molecules of ice are further apart than those of water, so it displaces enough. "
    for number in range(1, 51):
        await room.hand_in("Zoe", number, "Oxygen" if number % 2 == 0 else f"77{number}77")
    await asyncio.gather(*(room.hand_in(name, 10, 2 * long) for name in names[:-1]))
    async with school.teach(f"/sets/{room.classroom_id}/{room.set_id}", "paper") as kim:
        await expect(kim.page.locator("td.long mark")).to_have_count(34)
        await kim.page.pdf(path=tmp_path / "grid.pdf", format="A4")
        await expect(kim.page.locator("table")).to_have_count(1)
    command = ["pdftotext", "-raw", tmp_path / "grid.pdf", "-"]
    text = (await asyncio.to_thread(subprocess.check_output, command)).decode()
    pages = [each.split() for each in text.split("\f")[:-1]]
    headings = [{int(at) for at in re.findall(r"(\d+)\. Which", " ".join(each))} for each in pages]
    assert all(headings)
    assert all("Student" in each for each in pages)
    assert len(pages) > len({min(each) for each in headings}), "no table has a second page"
    for number in range(1, 51):
        words = [
            at for each, own in zip(pages, headings, strict=True) if number in own for at in each
        ]
        assert {"Carla", "Xenia", "photosynthesis"} <= {*words}, number
        assert number % 2 == 0 or f"77{number}77" in words
    assert text.split().count("displaces") == 2 * 29


async def test_a_rename_needs_a_name_of_its_own_and_equal_names_have_numbers(school):
    client = school.client
    room = await make_room(client, "rename", ["Anna Berg", "Ben", "Mia", "Mia"], QUESTIONS[:1])
    async with school.teach(f"/names/{room.classroom_id}", "rename") as kim:
        page = kim.page
        for name, refusal in (
            ("berg,  anna", "Another student has this name"),
            ("   ", "A name is empty"),
        ):
            await page.get_by_label("Name of Ben").fill(name)
            await press(page, "Save")
            await expect(page.get_by_role("alert")).to_contain_text(refusal)
        await check_access(page)
        await page.get_by_label("Name of Ben").fill("Benno Ott")
        await press(page, "Save")
        await page.locator(".overview").wait_for()
        for view, rows in (("results", ".on-screen tbody th"), ("links", ".rows bdi")):
            await page.evaluate(GO, f"/{view}/{room.classroom_id}")
            await expect(page.locator(rows)).to_have_text(
                ["Anna Berg", "Benno Ott", "Mia 1", "Mia 2"]
            )


async def test_a_reload_shows_a_student_her_new_name_and_keeps_an_unchanged_one(school):
    client = school.client
    room = await make_room(client, "renamed", ["Anna Berg", "Anna Braun"], QUESTIONS[:1])
    code = (await client.joining.open(room.classroom_id)).code
    version = "() => localStorage.getItem(Object.keys(localStorage).find((at) => /seats/.test(at)))"
    async with phone(school, code, "Anna Br.") as anna:
        await anna.wait_for_function(f"() => /nameVersion/.test(({version})())")
        for typed, shown in (("Anna Braun", "Anna Br."), ("Anna", "Anna"), ("Hanna Ott", "Hanna")):
            await client.own_classes.change(
                room.classroom_id, names={room.ids["Anna Braun"]: typed}
            )
            async with anna.expect_response("**/join/name") as told:
                await anna.reload()
            assert "Braun" not in await (await told.value).text()
            await expect(anna.locator("header > bdi")).to_have_text(shown)


@pytest.mark.parametrize(
    ("now", "usual", "last", "due"),
    [
        ("03-24T22:30", "03-31", "04-21", "04-21T21:59"),
        pytest.param("10-26T22:30", "11-03", "11-22", "11-22T22:59", marks=pytest.mark.long),
    ],
    ids=["spring", "autumn"],
)
async def test_a_last_day_after_a_change_of_the_clocks_ends_at_local_midnight(
    school, now, usual, last, due
):
    """In Berlin it is half an hour before or after midnight, where an hour changes the day."""

    def utc(text):
        return datetime.fromisoformat(f"2032-{text}").replace(tzinfo=UTC)

    shift = {"PEER_WALL_SHIFT_S": str(round((utc(now) - datetime.now(UTC)).total_seconds()))}
    cluster = Cluster(1, settings=SETTINGS, program=SHIFTED, environment_of={"n1": shift})
    async with cluster, cluster.client(timeout=PATIENCE_S) as client:
        room = await make_room(client, "kim", ["Ana"], QUESTIONS[:1])
        code = (await client.joining.open(room.classroom_id)).code
        with WebProcess(cluster.addresses) as web:
            link = f"{web.origin}/sets/{room.classroom_id}/{room.set_id}#{web.tokens.teacher}"
            berlin = {"timezone_id": "Europe/Berlin"}
            async with visit(school.browser, link, "kim", **berlin) as kim:
                page, day = kim.page, kim.page.locator("[name=day]")
                await press(page, "Give as homework")
                await expect(day).to_have_value(f"2032-{usual}")
                await expect(day).to_have_attribute("max", f"2032-{last}")
                await day.fill(f"2032-{last}")
                await press(page, "Open it until then")
                await expect(page.locator(".state > p")).to_contain_text(f" {last[3:]}, 23:59")
                found = await client.sets.get(room.classroom_id, room.set_id)
                assert found.set.due_ms == utc(due).timestamp() * 1_000 + 59_999
                await press(page, "Change the date")
                await expect(day).to_have_value(f"2032-{last}")
                await expect(page.locator("[name=time]")).to_have_value("23:59")
            async with visit(school.browser, f"{web.origin}/join#{code}", **berlin) as ana:
                for button in ("Ana", "I am Ana"):
                    await press(ana.page, button)
                ends = re.compile(rf" {last[3:]}\D+(23:59|11:59\sPM)")
                await expect(ana.page.locator(".due")).to_contain_text(ends)
