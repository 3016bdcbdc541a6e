"""The last day of a homework has a change of the clocks, and ends. The peer's clock is moved."""

from datetime import UTC, datetime, timedelta

import pytest

pytest.importorskip("playwright.async_api")

from playwright.async_api import expect

from gaia_grpc.testing import Cluster, WebProcess
from tests.support.patience import PATIENCE_S
from tests.web.browser import open_browser, visit
from tests.web.join.homework import RIGHT, ClassWithLinks, answer, expect_question
from tests.web.sets.ice import SETTINGS
from tests.web.sets.test_lesson_pages import press
from tests.web.sets.weekly import SHIFTED

pytestmark = [pytest.mark.e2e, pytest.mark.timeout(300)]


def clock_at(moment):
    return {"PEER_WALL_SHIFT_S": str((moment - datetime.now(UTC)).total_seconds())}


async def move_clock(cluster, moment):
    await cluster.aio.terminate("n1")
    cluster.set_environment("n1", clock_at(moment))
    await cluster.aio.restart("n1")


@pytest.mark.parametrize(
    ("zone", "last_day", "end"),
    [
        ("Europe/Berlin", "2032-03-28", "2032-03-28T22:00Z"),
        pytest.param("Europe/Berlin", "2032-10-31", "2032-10-31T23:00Z", marks=pytest.mark.long),
        ("America/Santiago", "2032-04-03", "2032-04-04T04:00Z"),
    ],
    ids=["23 hours", "25 hours", "the last hour comes twice"],
)
async def test_homework_is_open_until_its_last_day_ends(zone, last_day, end):
    midnight = datetime.fromisoformat(end)
    before = {"n1": clock_at(midnight - timedelta(days=2))}
    cluster = Cluster(1, settings=SETTINGS, program=SHIFTED, environment_of=before)
    async with cluster, cluster.client(timeout=PATIENCE_S) as client, open_browser() as browser:
        with WebProcess(cluster.addresses) as web:
            room = await ClassWithLinks(client, web, browser).create(["Ana"], "kim")
            await room.open_set("Sums", size=2)
            grid = f"{web.origin}/sets/{room.id}/{room.sets['Sums'].set_id}#{web.tokens.teacher}"
            async with visit(browser, grid, "kim", timezone_id=zone) as kim:
                state = kim.page.locator(".state > p")
                await press(kim.page, "Give as homework")
                await kim.page.locator("[name=day]").fill(last_day)
                await press(kim.page, "Open it until then")
                await expect(state).to_contain_text(f" {int(last_day[-2:])}, 23:59")

                await move_clock(cluster, midnight - timedelta(seconds=59))
                async with room.device(room.links["Ana"], timezone_id=zone) as ana:
                    await answer(ana, "Sums 1")
                    await press(ana, "Next question")
                    await expect_question(ana, "Sums 2")
                    await ana.get_by_role("textbox").fill(RIGHT)
                    await ana.route("**/SubmitAnswer", lambda route: route.abort())
                    await press(ana, "Hand in")
                    await move_clock(cluster, midnight - timedelta(seconds=3))
                    await expect(state).to_contain_text("Closed")
                    await ana.unroute("**/SubmitAnswer")
                    late = "It arrived after these questions were closed."
                    await expect(ana.locator(".unsent")).to_contain_text(late)
        found = await client.sets.get(room.id, room.sets["Sums"].set_id)
        assert 0 <= found.set.update_ms / 1_000 + 0.001 - midnight.timestamp() < PATIENCE_S
        assert len([each async for each in client.answers.list(room.id)]) == 1
