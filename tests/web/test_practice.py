"""The first lesson: `gaia up`, its link, five wrong answers, and the board."""

from __future__ import annotations

import asyncio
import re

import pytest
import pytest_asyncio

pytest.importorskip("playwright.async_api")

from playwright.async_api import expect

from gaia_grpc.cli.practice import STUDENTS
from tests.cli.test_up import READY, free_base_port, up
from tests.support.ports import free_port
from tests.web.browser import check_access, open_browser, visit
from tests.web.lesson import answer_practice

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def browser():
    async with open_browser() as browser:
        yield browser


@pytest.mark.long
@pytest.mark.parametrize("secure", [False, True], ids=["open", "secure"])
async def test_five_wrong_answers_bring_the_student_to_the_board(browser, tmp_path, secure):
    options = ["--peers", "1", "--data-dir", str(tmp_path), "--base-port", str(free_base_port())]
    with up(*options, "--web-port", str(free_port()), *["--secure"] * secure) as running:
        printed = await asyncio.to_thread(running.read_until, READY)
        [link] = re.findall(r"^practice  (\S+)$", printed, re.M)
        address = link.partition("#")[0]
        async with visit(browser, address, "kim") as child:
            page = child.page
            await expect(page.get_by_role("heading")).to_have_text("This page needs its link")
            await page.goto(link)
            await expect(page.get_by_role("option")).to_have_text(STUDENTS)
            await page.get_by_label("You are").select_option("Otter")
            await page.reload()
            assert page.url == address
            for _ in range(5):
                await answer_practice(page, right=False)
            await expect(page.locator("#delivery")).to_have_text("5 answers have reached GAIA")
            await page.get_by_label("You are").select_option("Panda")
            await answer_practice(page, right=True)
            await expect(page.locator("#delivery")).to_have_text("1 answer has reached GAIA")

            async with child.context.expect_page() as opened:
                await page.get_by_role("link", name="Open the teacher’s board").click()
            board = await opened.value
            await expect(board.locator(".next .first h2")).to_have_text("Otter")
            await expect(board.locator(".next .first")).to_contain_text("5 of 5 answers wrong")
            if not secure:
                await check_access(page)

            await page.goto(f"{address}#{'x' * 32}.{'y' * 32}")
            await expect(page.locator("#delivery")).to_contain_text("This link has ended")
            assert all("401" in each or "NO_PASS" in each for each in child.errors)
            await page.close()
            child.errors.clear()
