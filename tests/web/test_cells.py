"""The pages of a platform in a real browser: classes in two cells, and a cell of replicas."""

import asyncio
from collections.abc import AsyncIterator
from dataclasses import replace
from pathlib import Path

import pytest
import pytest_asyncio

pytest.importorskip("playwright.async_api")

from playwright.async_api import Browser, expect

from gaia_grpc.raft.effects import RoleName
from gaia_grpc.testing import WebProcess
from gaia_grpc.testing.process import peer_environment
from tests.e2e.support import eventually
from tests.support.served_peer import serve_peer
from tests.support.two_cells import two_cells
from tests.web.browser import open_browser, visit
from tests.web.support import raise_alert

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def browser() -> AsyncIterator[Browser]:
    async with open_browser() as opened:
        yield opened


async def test_a_teacher_has_classes_in_two_cells(
    browser: Browser, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    environment = peer_environment({"GAIA_WEB_CELLS": "north,south"})
    monkeypatch.setattr(f"{WebProcess.__module__}.peer_environment", lambda: environment)
    async with two_cells(tmp_path) as cells:
        # The first two classes have the same id, and so have their alerts.
        for cluster, cell, school, room, student in (
            (cells.north, cells.old, "oak", "5b", "ana"),
            (cells.south, cells.new, "elm", "5b", "ben"),
            (cells.north, cells.old, "left", "6a", "cy"),
        ):
            await cell.schools.put(school)
            async with cluster.client(school=school) as client:
                await client.classrooms.put(
                    room,
                    name=f"<i>{room}",
                    teacher_ids=["kim"],
                    student_ids=[student],
                    same_people=True,
                )
                await raise_alert(client, student, room)
        await cells.old.schools.close("left")

        async def is_acknowledged() -> bool:
            return [each.acknowledged_by async for each in cells.new.alerts.list()] == ["kim"]

        with WebProcess(cells.north.addresses) as web:
            async with visit(browser, f"{web.origin}/#{web.tokens.teacher}", "kim") as kim:
                page, tabs = kim.page, kim.page.locator(".bar nav a")
                await expect(page.locator(".next .first h2")).to_have_text("ana")
                await expect(tabs).to_have_text(["<i>5b · oak", "<i>5b · elmmay need help: 1"])
                await tabs.last.click()
                await expect(page.locator(".next .first h2")).to_have_text("ben")
                await expect(tabs).to_have_text(["<i>5b · oakmay need help: 1", "<i>5b · elm"])
                await page.keyboard.press("g")
                await eventually(is_acknowledged, "the action reaches the cell of the class")
                assert {each.acknowledged_by async for each in cells.old.alerts.list()} == {""}
                await page.locator("[data-student=ben]").click()
                await expect(page).to_have_url(f"{web.origin}/class/5b/ben?cell=south")
                await page.get_by_role("link", name="The whole term").click()
                await expect(page.locator(".tiles b").nth(1)).to_have_text("0%")
                await page.get_by_role("link", name="Weeks").click()
                await expect(page.locator(".students tbody th")).to_have_text(["ben"])
                await page.get_by_role("link", name="Newest lesson").click()
                await page.reload()
                await expect(page.locator(".ways tbody th")).to_have_text(["ben"])
                await page.goto(f"{web.origin}/class/6a")
                await expect(page.locator(".notice")).to_contain_text("no longer served here")
                await page.goto(f"{web.origin}/class/5b?cell=west")
                await expect(page.locator("h1")).to_have_text("This page needs its link")


async def test_one_replica_of_two_is_enough_and_nobody_leads(browser: Browser) -> None:
    async with serve_peer() as peer:
        members = tuple(replace(each, client_address="") for each in peer.node.status().members[:2])
        peer.node.set_status(role=RoleName.REPLICA, leader="", members=members)
        with await asyncio.to_thread(WebProcess, [peer.address]) as web:
            async with visit(browser, f"{web.origin}/cluster#{web.tokens.operator}") as operator:
                page = operator.page
                await expect(page.locator("h1")).to_have_text("n2 is gone, work goes on")
                assert "lead" not in (await page.locator("main").inner_text()).lower()
                peer.node.set_status(writable=False)
                await expect(page.locator("h1")).to_contain_text("nothing can be saved")
