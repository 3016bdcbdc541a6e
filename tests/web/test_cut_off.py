"""The board, while the peer of its web process is cut off from the others."""

import asyncio
import time

import pytest

pytest.importorskip("playwright.async_api")

from playwright.async_api import expect

from gaia_grpc.client import Client
from gaia_grpc.testing import InjuredCluster
from tests.e2e.support import report
from tests.support.patience import PATIENCE_S
from tests.web.browser import open_browser, visit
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
