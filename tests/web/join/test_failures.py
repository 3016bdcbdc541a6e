"""Joining with several web processes, a killed leader, and a second cell."""

import asyncio

import httpx
import pytest

pytest.importorskip("playwright.async_api")

from playwright.async_api import expect

from gaia_grpc.testing import Cluster, WebProcess
from gaia_grpc.testing.process import peer_environment
from tests.support.patience import PATIENCE_S
from tests.support.two_cells import two_cells
from tests.web.browser import open_browser, visit
from tests.web.join.room import FREE, ON, Device, open_room
from tests.web.support import web_processes

pytestmark = pytest.mark.e2e


async def test_one_of_two_devices_gets_a_name_and_keeps_it_over_a_killed_leader(tmp_path):
    async with open_browser() as browser, Cluster(3, settings=ON) as cluster:
        with web_processes(cluster.addresses, tmp_path, 2) as webs:
            async with (
                cluster.client() as client,
                visit(browser, f"{webs[0].origin}/join") as first,
                visit(browser, f"{webs[1].origin}/join") as second,
            ):
                room, pages = await open_room(client, [FREE]), [first.page, second.page]
                for page in pages:
                    await page.get_by_role("textbox").fill(room.code)
                    await page.keyboard.press("Enter")
                    await page.get_by_role("button", name="Ben").click()
                at_once = "document.querySelector('footer .main').click()"
                await asyncio.gather(*(page.evaluate(at_once) for page in pages))
                for page in pages:
                    await page.locator("textarea, footer .refusal:not(:empty)").wait_for()
                if await pages[0].locator("textarea").count():
                    pages.reverse()
                loser, winner = pages
                await expect(loser.locator(".refusal")).to_contain_text("has just been taken")
                await expect(loser.get_by_role("button", name="Ben")).to_be_disabled()

                await winner.get_by_role("textbox").fill("That it floats")
                await cluster.aio.kill(await cluster.aio.leader())
                await winner.reload()
                await winner.get_by_role("button", name="Hand in").click()
                await expect(winner.locator(".outcome")).to_contain_text("Handed in")
                [answer] = await room.answers()
                assert answer.student_id == room.students["Ben Okafor"]
                for each in (first, second):
                    each.errors[:] = [at for at in each.errors if "Failed to load" not in at]


async def test_a_code_and_its_pass_find_their_cell(tmp_path, monkeypatch):
    environment = peer_environment({"GAIA_WEB_CELLS": "north,south"})
    monkeypatch.setattr(f"{WebProcess.__module__}.peer_environment", lambda: environment)
    async with two_cells(tmp_path) as cells:
        await cells.new.schools.put("elm")
        await cells.new.cluster.update_settings(ON)
        with WebProcess(cells.north.addresses) as web:
            async with (
                cells.south.client(school="elm") as client,
                httpx.AsyncClient(base_url=web.origin, timeout=PATIENCE_S, trust_env=False) as http,
            ):
                room = await open_room(client, [FREE])
                ben = await Device(http).join(room.code, "Ben")
                assert await ben.post("/join/names", code="BBBBBBBB") == "NO_SUCH_CODE"
                await ben.hand_in(room.set.question_ids[0], "That it floats")
                assert "That it floats" in str(await ben.work())
                assert (await ben.ask_for_help())["results"][0]["acceptedCount"] == 1
                assert len(await room.answers()) == 1
                assert await ben.post("/join/place", questionId=room.set.question_ids[0]) == {}
                await room.until_places(Ben="at 1")
