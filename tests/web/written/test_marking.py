"""Written answers in Chromium after `gaia up`, with the grader that it starts."""

import asyncio
import re
from types import SimpleNamespace

import pytest
import pytest_asyncio

pytest.importorskip("playwright.async_api")

from gaia.answer.v1 import answer_pb2
from playwright.async_api import expect

from gaia_grpc.classroom.papers import write_papers
from gaia_grpc.client import Client
from tests.cli.test_up import READY, forked_up, free_base_port
from tests.support.patience import PATIENCE_S
from tests.support.ports import free_port
from tests.support.worker_process import graded
from tests.web.browser import check_access, open_browser, visit
from tests.web.lesson import until

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]

CORRECT, WRONG = answer_pb2.VERDICT_CORRECT, answer_pb2.VERDICT_WRONG
WICKED = "<img src=x onerror=document.title='broken'>"


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def school(tmp_path_factory):
    port = free_base_port()
    options = ["--peers", "1", "--data-dir", str(tmp_path_factory.mktemp("up"))]
    with forked_up(*options, "--base-port", str(port), "--web-port", str(free_port())) as running:
        async with open_browser() as browser:
            printed = await asyncio.to_thread(running.read_until, READY)
            [(origin, token)] = re.findall(r"^teachers  (\S+)/#(\S+)$", printed, re.M)
            async with Client.connect(f"127.0.0.1:{port}") as client:
                yield SimpleNamespace(
                    client=client,
                    browser=browser,
                    teach=lambda path, **more: visit(
                        browser, f"{origin}{path}#{token}", "kim", **more
                    ),
                )


async def expect_marks(client, classroom, *wanted):
    """Waits until the answers have these verdicts; 0 is none."""

    async def are_there():
        return tuple([each.mark.verdict async for each in client.answers.list(classroom)]) == wanted

    await until(are_there)


async def test_as_the_teacher_marks_others_are_marked_and_the_app_gets_each_verdict(school):
    client = school.client
    papers = write_papers(1, 30, [f"a-{number}" for number in range(30)])
    truth = {each.text: each.correct for each in papers}
    async with school.teach("/class/5a") as kim:
        page = kim.page
        await page.get_by_role("link", name="Answers").click()
        await page.locator("[name=text]").fill(papers[0].topic.question)
        await page.locator("[name=reference]").fill(papers[0].topic.reference)
        await page.locator("[name=hint]").fill(papers[0].topic.hint)
        await expect(page.locator(".honesty")).to_contain_text("For practice, not for grades")
        await check_access(page)
        await page.get_by_role("button", name="Add the question").click()
        await expect(page.locator(".to-mark")).to_contain_text("No answer yet")

        [question] = await client.questions.texts("5a")
        hand_ins = [
            await client.answers.submit(
                "5a", each.student_id, "app", question.question_id, each.text
            )
            for each in papers
        ]
        await expect(page.locator("#open")).to_have_text("To mark 30")
        by_hand = set()
        while text := await oldest_open(client, "5a"):
            by_hand.add(text)
            card = page.locator(".to-mark .answer", has=page.get_by_text(text, exact=True))
            await card.locator(".correct" if truth[text] else ".wrong").click()
            await until(lambda text=text: has_teachers_mark(client, "5a", text))
        await expect(page.locator("#open")).to_have_text("To mark 0")

        marks = [await client.answers.get_mark(*each[:4], wait=PATIENCE_S) for each in hand_ins]
        for paper, mark in zip(papers, marks, strict=True):
            assert mark.state == answer_pb2.ANSWER_STATE_MARKED
            assert mark.hint == (paper.topic.hint if mark.verdict == WRONG else "")
            if paper.text in by_hand:
                assert mark.verdict == (CORRECT if paper.correct else WRONG)
        automatic = sum(each.marker == answer_pb2.MARKER_EMBEDDED for each in marks)
        assert automatic >= 5
        await page.reload()
        await expect(page.locator("#automatic")).to_have_text(f"Marked automatically {automatic}")
        [question] = [each async for each in client.questions.list("5a")]
        agreed = f"in {question.counts.agreed} of {question.counts.compared} case"
        await expect(page.locator(".agreed")).to_contain_text(agreed)

        # The teacher has the last word.
        card = page.locator(".automatic .answer").first
        text = await card.locator(".text").inner_text()
        await card.locator("[aria-pressed=false]").click()
        await until(lambda: has_teachers_mark(client, "5a", text))


async def oldest_open(client, classroom):
    await graded(client)
    found = client.answers.list(classroom, state=answer_pb2.ANSWER_STATE_OPEN)
    return next(iter([each.text async for each in found]), "")


async def has_teachers_mark(client, classroom, text):
    found = [each.mark.marker async for each in client.answers.list(classroom) if each.text == text]
    return answer_pb2.MARKER_TEACHER in found


async def test_only_equal_texts_share_a_key_and_a_mark_can_be_undone(school):
    client = school.client
    await client.classrooms.put("5b", teacher_ids=["kim"], student_ids=["ana", "ben", "eva", "jo"])
    await client.questions.put("5b", "ice", WICKED, ["It is less dense."], teacher_marks_all=True)
    texts = {"jo": WICKED, "ana": "it floats on water", "ben": " it  floats on water\n"}
    for student, text in {**texts, "eva": "it never floats on water"}.items():
        await client.answers.submit("5b", student, "app", "ice", text)
    async with school.teach("/class/5b") as kim:
        page = kim.page
        await page.get_by_role("link", name="Answers 4 to mark").click()
        await expect(page.locator("h1")).to_have_text(WICKED)
        similar, others = (page.locator(".pile").nth(at).locator(".text") for at in (0, 1))
        await expect(similar).to_have_text(["it floats on water", "it never floats on water"])
        await expect(others).to_have_text([WICKED])
        await expect(page.locator(".chosen .writers")).to_have_text("2\u00d7 ana, ben")

        await page.keyboard.press("1")
        await page.keyboard.press("1")
        await expect_marks(client, "5b", 0, CORRECT, CORRECT, CORRECT)
        await page.keyboard.press("z")
        await expect_marks(client, "5b", 0, CORRECT, CORRECT, 0)
        await expect(page.locator(".chosen .writers")).to_have_text("eva")
        await page.keyboard.press("3")
        await page.get_by_label("Your hint").fill("Put it in a pond, 1 or 2 times.")
        await page.keyboard.press("Enter")
        await expect_marks(client, "5b", 0, CORRECT, CORRECT, WRONG)
        await expect(page.locator(".hint")).to_have_text("Hint: Put it in a pond, 1 or 2 times.")
        await page.locator(".answer", has_text="never").get_by_role("button", name="Right").click()
        await expect_marks(client, "5b", 0, CORRECT, CORRECT, CORRECT)
        await page.get_by_role("button", name="Undo").click()  # back to her own mark, not to none
        await expect_marks(client, "5b", 0, CORRECT, CORRECT, WRONG)
        await check_access(page)

        await page.keyboard.press("p")
        await expect(page.locator(".cover")).to_be_visible()
        assert not re.search("eva|floats", await page.inner_text("body") + await page.title())
        await page.keyboard.press("p")
        await page.get_by_role("button", name="Edit").click()
        page.once("dialog", lambda dialog: dialog.accept())
        await page.get_by_role("button", name="Delete").click()
        await expect(page.locator("h1")).to_have_text("New question")
        await expect_marks(client, "5b")


async def test_a_card_says_that_a_proposal_is_unsure_and_shows_no_guess(school):
    await school.client.questions.put("5f", "ice", "Why?", ["Ice is less dense than water."])
    sources = {
        "because ice is less dense than water": "Unsure proposal: right",
        "ice is more dense than water": "No proposal",
        "ice has a lower density": "No proposal",
    }
    for student, text in enumerate(sources):
        await school.client.answers.submit("5f", f"s{student}", "app", "ice", text)
    await graded(school.client)
    async with school.teach("/class/5f/answers") as kim:
        for text, source in sources.items():
            card = kim.page.locator(".answer", has_text=text)
            await expect(card.locator(".source")).to_have_text(source)
        for text in sources:
            await kim.page.locator(".answer", has_text=text).locator(".correct").click()
        await expect_marks(school.client, "5f", CORRECT, CORRECT, CORRECT)
        await kim.page.reload()
        await expect(kim.page.locator(".agreed")).to_contain_text("in 1 of 1 case")


async def test_an_answer_of_many_lines_is_shown_whole_and_leaves_room_for_others(school):
    await school.client.questions.put("5d", "ice", "Why?", ["So."], teacher_marks_all=True)
    await school.client.answers.submit("5d", "ana", "app", "ice", "\u202e" + "x\n" * 999)
    async with school.teach("/class/5d/answers") as kim:
        text = kim.page.locator(".answer .text")
        shown = await text.inner_text()
        assert (shown.count("x"), "\u202e" in shown) == (999, False)
        assert (await text.bounding_box())["height"] < 1_500


async def test_a_run_of_wrong_answers_reaches_the_board_of_a_student_called_answers(school):
    client = school.client
    await client.classrooms.put("5c", teacher_ids=["kim"], student_ids=["answers"])
    await client.questions.put("5c", "sum", "2 + 2?", ["4"], teacher_marks_all=True)
    for text in "356":
        # In an app that has had a right answer, so quick a run is left to the other patterns.
        hand_in = await client.answers.submit("5c", "answers", "new-app", "sum", text)
        await client.answers.mark("5c", [hand_in.answer_id], False)
    async with school.teach("/class/5c/answers") as kim:
        page = kim.page
        await page.get_by_role("link", name="Who next").click()  # it was the student's page
        await expect(page.locator(".next .first")).to_contain_text(
            "The last 3 handed-in answers marked wrong"
        )
        await page.locator(".to-answers[href$='~']").click()
        await expect(page.locator("h1")).to_have_text("2 + 2?")
