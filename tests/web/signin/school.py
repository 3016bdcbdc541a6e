"""A secure peer, a web process with a doors' file, and Chromium without third-party cookies."""

import asyncio
import os
import re
from contextlib import asynccontextmanager
from types import SimpleNamespace

from playwright.async_api import async_playwright

from tests.support.doors import open_doors
from tests.support.patience import PATIENCE_S
from tests.web.browser import block_third_parties, find_chromium, launch


@asynccontextmanager
async def open_school(file, port, *, with_frames=False):
    """Only frames have third-party cookies, which the headless shell does not block."""
    chromium = find_chromium(full=with_frames)
    async with open_doors(secure=True, webs=0) as doors, async_playwright() as playwright:
        browser, web = await asyncio.gather(
            launch(playwright, "--test-third-party-cookie-phaseout", path=chromium),
            doors.start_web(port=port, doors=file),
        )
        yield SimpleNamespace(
            doors=doors, web=web, browser=browser, file=file, playwright=playwright
        )
        await browser.close()


@asynccontextmanager
async def new_browser(school, url, **options):
    async with await school.browser.new_context(**options) as context:
        context.set_default_timeout(PATIENCE_S * 1000)
        page = await context.new_page()
        await page.goto(url)
        yield page


@asynccontextmanager
async def light_browser(school, url):
    """Like `new_browser`, but in CI it is the headless shell, which draws no tabs and toolbars."""
    if os.environ.get("GAIA_LONG"):
        async with new_browser(school, url) as page:
            yield page
        return
    async with await launch(school.playwright) as browser:
        context = await browser.new_context()
        context.set_default_timeout(PATIENCE_S * 1000)
        page = await context.new_page()
        await block_third_parties(page)
        await page.goto(url)
        yield page


async def token_in(page):
    await page.wait_for_url(re.compile(r"//127\.0\.0\.1:\d+/(class/[^#]*)?$"))
    return await page.evaluate("localStorage['gaia.token.teachers']")


async def first_message(socket, topic, **fields):
    name = f"{topic} {fields}"
    await socket.send(type="subscribe", id=name, topic=topic, **fields)
    return await socket.receive("snapshot", "error", name=name)
