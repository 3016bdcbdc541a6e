"""A lesson of 25 who only write, on the teacher's pages and on a student's."""

import asyncio
import time

import pytest

pytest.importorskip("playwright.async_api")

from playwright.async_api import expect

from gaia_grpc.client import Client
from gaia_grpc.testing import Cluster, WebProcess
from tests.support.patience import PATIENCE_S
from tests.web.browser import open_browser, visit
from tests.web.term.pages import download, expect_tiles

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio]

CLASS = [f"s{number:02}" for number in range(1, 26)]
NONE = "\N{EN DASH}"
LAPTOP = {"width": 1366, "height": 768}
FOLLOW = """async ([url, token]) => {
  const who = { studentId: "s01", classroomId: "6a", appName: "quiz" };
  const headers = { Authorization: `Bearer ${token}`, "Content-Type": "application/json" };
  const given = await fetch("/passes", { method: "POST", headers, body: JSON.stringify(who) });
  const { pass } = await given.json();
  const app = (await import("/sdk/v1/gaia.mjs")).connect({ url, pass });
  window.seen = {};
  app.onAnswer(({ questionId, state, correct }) => { seen[questionId] = correct ?? state; });
  for (const each of ["ice", "salt"]) app.handIn(each, "it is cold");
}"""


async def test_each_page_follows_hand_ins_marks_and_the_bell():
    async with open_browser() as browser, Cluster(1) as cluster:
        with WebProcess(cluster.addresses) as web:
            async with Client.connect(cluster.addresses) as client:
                await client.classrooms.put("6a", name="6a", teacher_ids=["kim"], student_ids=CLASS)
                for each in ("ice", "salt"):
                    await client.questions.put("6a", each, f"Why {each}?", ["So."])
                link = f"{web.origin}/class/6a#{web.tokens.teacher}"
                async with visit(browser, link, "kim", viewport=LAPTOP) as kim:
                    await hold_lesson(client, web, kim)


async def hold_lesson(client, web, kim):
    board, child = kim.page, await kim.context.new_page()
    await expect(board.locator(".next")).to_contain_text("No lesson at the moment")
    await child.goto(f"{web.origin}/sdk/v1/gaia.mjs")
    await child.evaluate(FOLLOW, [web.origin, web.app_token])
    for student in CLASS[1:23]:
        await client.answers.submit("6a", student, "quiz", "ice", f"says {student}")
    await expect(board.locator("#room")).to_have_text("23 of 25 at work")
    await expect(board.locator(".next")).to_contain_text("23 of 25 are at work.")
    await expect(board.locator(".seat.blank")).to_have_count(2)
    for last in (board.locator(".seat").last, board.get_by_role("button", name="End the lesson")):
        await expect(last).to_be_in_viewport(ratio=1)

    async def told(**wanted):
        while await child.evaluate("seen") != wanted:  # noqa: ASYNC110
            await asyncio.sleep(0.05)

    own = [each.answer_id async for each in client.answers.list("6a", student_id="s01")]
    seat = board.locator("[data-student=s01]")
    async with asyncio.timeout(PATIENCE_S):
        await client.answers.mark("6a", own, False)
        await told(ice=False, salt=False)
        await expect(seat).to_contain_text("0 right and 2 wrong")
        await client.answers.undo("6a", own)
        await expect(seat).to_contain_text("0 right and 0 wrong")
        await client.answers.mark("6a", own, True)
        await told(ice=True, salt=True)
        await expect(seat).to_contain_text("2 right and 0 wrong")

    await client.lessons.end("6a")
    await expect(board.locator("#room")).to_have_text("23 of 25 took part")
    await expect(board.locator(".summary .absent")).to_contain_text("s24, s25")
    await board.get_by_role("link", name="Weeks").click()
    await expect_tiles(board, "100%", "0", NONE, "23")
    await client.answers.mark("6a", own[:1], False)
    await expect_tiles(board, "50%", "0", NONE, "23")

    then_ms = round(time.time() * 1_000) - 3_600_000
    async with client.metrics.buffer(student_id="s25", app_name="quiz", classroom_id="6a") as app:
        app.record("error", 1, then_ms)
    await client.answers.mark("6a", own[:1], True)
    await expect_tiles(board, "100%", "0", NONE, "23")
    await expect(board.locator(".lone tbody th")).to_have_text(["s25"])
    rows = await download(board)
    assert [(each["student"], each["right"], each["wrong"]) for each in (rows[0], rows[-1])] == [
        ("s01", "2", "0"),
        ("s25", "0", "1"),
    ]
    assert [each["lone_work"] for each in rows] == ["no"] * 23 + ["yes"]
