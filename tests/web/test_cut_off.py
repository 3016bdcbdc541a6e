"""The pages, while the peer of their web process is cut off from the others."""

import asyncio
import time

import pytest
from gaia.answer.v1.answer_pb2 import SET_STATE_OPEN

pytest.importorskip("playwright.async_api")

from playwright.async_api import expect

from gaia_grpc.client import Client
from gaia_grpc.testing import InjuredCluster
from tests.e2e.support import report
from tests.support.patience import PATIENCE_S
from tests.web.browser import open_browser, visit
from tests.web.join.room import CHOICE, FREE, ON, join_in, open_room
from tests.web.support import WebProcess, work

pytestmark = pytest.mark.e2e


async def test_help_reaches_the_board_and_without_any_quorum_it_is_not_live():
    async with open_browser() as browser, InjuredCluster(3) as cluster:
        async with cluster.client() as client:
            await client.classrooms.put("5b", teacher_ids=["kim"], student_ids=["ana", "ben"])
        leader = await cluster.aio.leader()
        others = [each for each in cluster.node_ids if each != leader]
        with await asyncio.to_thread(WebProcess, [cluster.address(leader)]) as web:
            async with visit(browser, f"{web.origin}/class/5b#{web.tokens.teacher}", "kim") as kim:
                live = kim.page.locator(".live")
                await expect(live).to_have_class("live")
                cluster.network.isolate(leader, cluster.node_ids)
                began_s = time.monotonic()
                await asyncio.to_thread(
                    cluster.wait_until, lambda: cluster.leader() != leader, "a new leader"
                )
                async with Client.connect(map(cluster.address, others), timeout=PATIENCE_S) as app:
                    await work(app, "ana", "5b", "help")
                await kim.page.wait_for_function(
                    "() => document.querySelector('.next .first h2')?.textContent === 'ana'"
                )
                report(f"help was on the board {time.monotonic() - began_s:.1f} s after the cut")

                cluster.network.isolate(others[0], cluster.node_ids)
                await expect(live).to_have_class("live lost")
                cluster.network.heal()
                cluster.network.isolate(leader, cluster.node_ids)
                await expect(live).to_have_class("live")
        cluster.network.heal()


@pytest.mark.long
async def test_a_students_page_goes_on_and_without_any_quorum_says_so():
    async with open_browser() as browser, InjuredCluster(3, settings=ON) as cluster:
        leader = await cluster.aio.leader()
        others = [each for each in cluster.node_ids if each != leader]
        with await asyncio.to_thread(WebProcess, [cluster.address(leader)]) as web:
            async with cluster.client() as client, visit(browser, f"{web.origin}/join") as ben:
                room = await open_room(client, [FREE])
                await join_in(ben.page, room.code, "Ben")
                cluster.network.isolate(leader, cluster.node_ids)
                began_s = time.monotonic()
                await client.sets.put(room.id, "Salt", [CHOICE], state=SET_STATE_OPEN)
                await ben.page.locator("select").wait_for()
                report(f"the new set was on the page after {time.monotonic() - began_s:.1f} s")

                cluster.network.isolate(others[0], cluster.node_ids)
                began_s = time.monotonic()
                await expect(ben.page.locator(".banner")).to_contain_text("No connection")
                report(f"it said so {time.monotonic() - began_s:.1f} s after the second cut")
                cluster.network.heal()
                await expect(ben.page.locator(".banner")).to_be_empty()
                ben.errors[:] = [each for each in ben.errors if "Failed to load" not in each]
