"""`make screenshots`: the pictures of the web pages in docs/images, from a simulated class.

The class runs for a minute and a leader is killed, so that the operator page has something to
show. The students do not exist.
"""

import asyncio
import base64
import tempfile
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path

from playwright.async_api import Page

from gaia_grpc.classroom.invented import write_export
from gaia_grpc.classroom.past import plan_past
from gaia_grpc.classroom.quiz import embedded_grader
from gaia_grpc.client import Client
from gaia_grpc.testing import Cluster
from gaia_grpc.testing._past import write_past
from tests.support.doors import fetch
from tests.support.failed_flow import fail_flow
from tests.web.browser import open_browser, visit
from tests.web.join.room import ON, open_room, pick
from tests.web.sets.ice import NAMES, SETTINGS, begin_ice, go_on
from tests.web.sets.weekly import WeeklyClass, past_cluster, walk
from tests.web.stage import set_stage, stage_pause, stage_quiz
from tests.web.support import WebProcess, web_processes

IMAGES = Path("docs/images")
RUNS_MS = 60_000
DRAWN_MS = 1_500


@dataclass(frozen=True, slots=True)
class Picture:
    """One page in one look."""

    name: str
    path: str
    width: int = 1440
    height: int = 900
    scheme: str = "light"
    key: str = ""
    """Pressed before the picture is taken."""
    button: str = ""


BOARD = "/class/5b"
PICTURES = (
    Picture("board", BOARD),
    Picture("board-dark", BOARD, scheme="dark"),
    Picture("board-phone", BOARD, width=390, height=844),
    Picture("student", f"{BOARD}/Ben"),
    Picture("cover", BOARD, key="p"),
    Picture("told", BOARD, width=390, height=844, button="More"),
    Picture("answers", f"{BOARD}/answers/q1"),
    Picture("cluster", "/cluster", height=1280),
)


async def take_all() -> None:
    """Takes all pictures."""
    with tempfile.TemporaryDirectory() as folder:
        async with Cluster(3) as cluster, Client.connect(cluster.addresses) as client:
            with web_processes(cluster.addresses, Path(folder)) as (web,):
                school = await set_stage(client)
                quiz = await stage_quiz(client, school)
                running = asyncio.gather(school.run(), quiz.run())
                async with embedded_grader(client), open_browser() as browser:
                    for picture in PICTURES[:-1]:
                        await take(browser, web, picture)
                    await take_join(browser, web, client)
                    await fetch(web, "/xapi/statements", [], "a-token-with-a-typing-error")
                    await take(browser, web, Picture("apps", "/cluster/apps", height=420))
                    await take(browser, web, Picture("visit", BOARD, height=620, key="g"))
                    clock = await browser.new_page()
                    await clock.wait_for_timeout(RUNS_MS / 2)
                    await cluster.aio.kill(await cluster.aio.leader())
                    await clock.wait_for_timeout(RUNS_MS / 4)
                    await cluster.aio.heal()
                    await clock.wait_for_timeout(RUNS_MS / 4)
                    async with stage_pause(client):
                        await take(browser, web, PICTURES[-1])
                    _, task_id = await fail_flow(client, 3)
                    await take(
                        browser, web, Picture("task", f"/cluster/tasks/{task_id}", height=1260)
                    )
                running.cancel()
                with suppress(asyncio.CancelledError):
                    await running


async def take_records() -> None:
    """Takes the pictures of lessons that are over, from the demo's two weeks."""
    with tempfile.TemporaryDirectory() as name:
        folder, now = Path(name), datetime.now().astimezone()
        write_past(folder / "past.gaia", plan_past(now, 1), round(now.timestamp() * 1_000))
        write_export(folder / "export")
        (folder / "doors.toml").write_text('names = "export"')
        async with Cluster(1, backup=folder / "past.gaia") as cluster, cluster.client() as client:
            lessons = [each async for each in client.lessons.list("6a")]
            busiest = max(lessons, key=lambda each: (each.totals.waited_in_vain, each.totals.stuck))
            student = next(each.student_id for each in busiest.students if each.waited_in_vain)
            with WebProcess(cluster.addresses, doors=folder / "doors.toml") as web:
                async with open_browser() as browser:
                    for picture in (
                        Picture("ended", "/class/7c", height=720),
                        Picture("lesson", f"/lesson/6a/{busiest.start_ms}", height=1200),
                        Picture("weeks", "/term/6a", height=1100),
                        Picture("term", f"/term/6a/{student}", height=1090),
                    ):
                        await take(browser, web, picture)


async def take_grid() -> None:
    """Takes the pictures of a set in progress."""
    async with Cluster(1, settings=SETTINGS) as cluster, cluster.client() as client:
        room = await begin_ice(client, "kim")
        await go_on(room)
        await client.joining.free(room.classroom_id, [room.ids["Mia"]])
        await room.join("Mia")
        await room.put_place("Mia", 4)
        await client.joining.close(room.classroom_id)
        both, second = f"{room.classroom_id}/{room.set_id}", room.question_ids[1]
        with WebProcess(cluster.addresses) as web:
            async with room.reporting(), open_browser() as browser:
                await take(browser, web, Picture("grid", f"/sets/{both}", height=900))
                await client.sets.lead(room.classroom_id, room.set_id, paced_question_id=second)
                for name in NAMES[:21]:
                    await room.put_place(name, 2)
                wall = Picture("projector", f"/projector/{both}", height=680, button="Show the")
                await take(browser, web, wall)


async def take_results() -> None:
    """Takes the pictures of a term's results, and of the cards for homework."""
    async with past_cluster() as cluster, cluster.client() as client:
        term = WeeklyClass(client)
        await term.found()
        await walk(cluster, term, stays_on=True)
        with WebProcess(cluster.addresses) as web:
            async with open_browser() as browser:
                await take(browser, web, Picture("results", f"/results/{term.id}", height=530))
                link = f"{web.origin}/links/{term.id}#{web.tokens.teacher}"
                async with visit(browser, link, viewport={"width": 720, "height": 344}) as visitor:
                    await visitor.page.locator(".rows li").first.wait_for()
                    await visitor.page.emulate_media(media="print")
                    await visitor.page.screenshot(path=IMAGES / "cards.png")


async def take(browser: object, web: WebProcess, picture: Picture) -> None:
    """Opens the page anew and saves its picture."""
    token = web.tokens.operator if picture.path.startswith("/cluster") else web.tokens.teacher
    size = {"width": picture.width, "height": picture.height}
    link = f"{web.origin}{picture.path}#{token}"
    async with visit(browser, link, "kim", viewport=size, color_scheme=picture.scheme) as visitor:
        page: Page = visitor.page
        drawn = (
            ".seat, .progress, .tiles, .verdict, .outcomes, .topic, .task, .wall, .results table"
        )
        await page.locator(drawn).first.wait_for()
        if picture.key:
            await page.keyboard.press(picture.key)
        if picture.button:
            await page.get_by_role("button", name=picture.button).click()
        await page.wait_for_timeout(DRAWN_MS)
        for block in await page.locator(".traceback pre").all():
            text = (await block.text_content()).replace(f"{Path.cwd()}/", "")
            await block.evaluate("(block, text) => { block.textContent = text; }", text)
        await page.screenshot(path=IMAGES / f"{picture.name}.png")
        print(f"{IMAGES}/{picture.name}.png")


async def take_join(browser: object, web: WebProcess, client: Client) -> None:
    """Saves three screens of the students' page side by side."""
    await client.cluster.update_settings(ON)
    names = ["Anna Berg", "Anna Braun", "Ben", "Carla", "Dario", "Elif", "Finn", "Greta"]
    room = await open_room(client, names=names)
    await client.joining.take(room.code, room.id, room.students["Carla"], "another-device-key")
    link, size = f"{web.origin}/join#{room.code}", {"width": 340, "height": 620}
    async with visit(browser, link, viewport=size) as visitor:
        page, shots = visitor.page, []
        await page.get_by_role("button", name="Ben").click()
        shots.append(await page.screenshot())
        await pick(page, "Ben")
        await page.get_by_label("It floats higher").check()
        shots.append(await page.screenshot())
        await page.get_by_role("button", name="Hand in").click()
        await page.get_by_role("button", name="Next question").click()
        await page.get_by_role("textbox").fill("92")
        await page.keyboard.press("Enter")
        await page.get_by_text("Hint:").wait_for()
        shots.append(await page.screenshot())
    sheet = await browser.new_page(viewport={"width": 1_084, "height": 652})
    images = [f'<img src="data:image/png;base64,{base64.b64encode(at).decode()}">' for at in shots]
    style = "display: flex; gap: 16px; margin: 16px; background: #d3dae1"
    await sheet.set_content(f'<body style="{style}">{"".join(images)}')
    await sheet.screenshot(path=IMAGES / "join.png")
    await client.own_classes.delete(room.id)
    print(f"{IMAGES}/join.png")


if __name__ == "__main__":
    IMAGES.mkdir(exist_ok=True)
    asyncio.run(take_all())
    asyncio.run(take_records())
    asyncio.run(take_grid())
    asyncio.run(take_results())
