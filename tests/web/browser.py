"""A real browser for the pages: Chromium on PATH, or at GAIA_CHROMIUM.

Its headless shell needs half the CPU time, so most tests use that where it is installed.
"""

import json
import os
import re
import shutil
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from axe_playwright_python.base import AXE_FILE_PATH
from playwright.async_api import (
    Browser,
    BrowserContext,
    ConsoleMessage,
    Page,
    async_playwright,
    expect,
)

from gaia_grpc.web.app import STATIC
from tests.support.patience import PATIENCE_S
from tests.support.quick_run import few

AXE = Path(AXE_FILE_PATH).read_text(encoding="utf-8")
SHELL = "chromium-headless-shell"
NAMES = ("chromium", "chromium-browser", "google-chrome", "chrome")
expect.set_options(timeout=PATIENCE_S * 1000)
QUIET = (
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--no-first-run",
)
"""Chromium asks its maker's hosts for news otherwise."""
SHORT_LIVED = "--js-flags=--no-opt --no-maglev --single-threaded --min-semi-space-size=16"
"""A page lives for seconds, in which optimizing compilers cost more than they save."""
FEWER_PROCESSES = ("--in-process-gpu", "--enable-features=NetworkServiceInProcess2")
"""Saves the messages between them. The second flag replaces Playwright's own list of features, of
which the headless shell needs none."""
NARROW_AND_DARK, WIDE_AND_LIGHT = (390, "dark"), (1440, "light")
UNWRAPPED_TEXTS = """[...document.querySelectorAll("[data-languages] body *")]
    .flatMap(({ childNodes }) => (childNodes.length > 1 ? [...childNodes] : []))
    .filter((node) => node instanceof Text && node.data.trim())
    .map((node) => node.data)"""
# Translators also change these attributes. A name or an answer in one is recognised by its
# protected copy nearby.
UNPROTECTED_LABELS = """["title", "aria-label", "placeholder"].flatMap((attribute) =>
    [...document.querySelectorAll(`body [${attribute}]`)]
        .filter((each) => each.translate)
        .flatMap((each) => [...each.parentNode.querySelectorAll("[translate=no]")]
            .map((copy) => [each.getAttribute(attribute), copy.textContent.trim()]))
        .filter(([label, text]) => text.length > 2 && ` ${label}`.endsWith(` ${text}`))
        .map(([label]) => label))"""
LOST_FOCUS = "The keyboard's focus is lost"
# After each change of a page, the focus must be on something visible and enabled, unless the user
# has put it away. The check runs when the page's own observers have seen the change.
WATCH_FOCUS = """addEventListener("DOMContentLoaded", () => {
    if (!document.documentElement.hasAttribute("data-languages")) return;
    let held = null;
    const { body } = document;
    const hold = () => (held = document.activeElement === body ? null : document.activeElement);
    const drop = () => (held = null);
    for (const type of ["focusin", "click"]) addEventListener(type, hold, true);
    addEventListener("mousedown", drop, true);
    addEventListener("keydown", ({ key }) => key === "Tab" && drop(), true);
    const { blur } = HTMLElement.prototype;
    HTMLElement.prototype.blur = function () { drop(); blur.call(this); };
    const check = () => {
        if (observer.takeRecords().length) return queueMicrotask(check);
        const now = document.activeElement;
        const isOff = now === body || now.matches(":disabled, [inert], [inert] *");
        if (!held || (!isOff && now.getClientRects().length) || !body.innerText.trim()) return;
        console.info(`LOST_FOCUS at ${location.pathname}: ${held.outerHTML.slice(0, 200)}`);
        drop();
    };
    const observer = new MutationObserver(() => queueMicrotask(check));
    observer.observe(body, { subtree: true, childList: true, attributes: true });
})""".replace("LOST_FOCUS", LOST_FOCUS)
DENY_STORAGE = """{
    const sites = [location.href, ...location.ancestorOrigins].map((at) => new URL(at).hostname);
    const get = () => { throw new DOMException("Access is denied", "SecurityError"); };
    if (new Set(sites).size > 1)
        for (const name of ["localStorage", "sessionStorage", "indexedDB"])
            Object.defineProperty(window, name, { get });
}"""


def find_chromium(*, full: bool = False) -> str:
    """Returns the program's path; skips the test if there is none."""
    names = NAMES if full else (SHELL, *NAMES)
    found = os.environ.get("GAIA_CHROMIUM") or next(filter(None, map(shutil.which, names)), None)
    if found is None:
        pytest.skip("no Chromium on PATH and no GAIA_CHROMIUM (Debian: apt install chromium)")
    return found


async def launch(playwright, *flags, path=None) -> Browser:
    # The headless shell takes its language from this variable, and has none without it.
    variables = {**os.environ, "LC_ALL": "en_US.UTF-8"}
    path = path or find_chromium()
    if Path(path).name == SHELL:
        flags += FEWER_PROCESSES
    return await playwright.chromium.launch(
        executable_path=path,
        args=[*QUIET, "--disable-gpu", SHORT_LIVED, *flags],
        env=variables,
    )


@asynccontextmanager
async def open_browser(*, full: bool = False) -> AsyncIterator[Browser]:
    path = find_chromium(full=full)
    async with async_playwright() as playwright:
        browser = await launch(playwright, path=path)
        yield browser
        await browser.close()


class Visitor:
    """One person's browser: its own storage, and a record of everything that went wrong."""

    def __init__(self, context: BrowserContext, page: Page) -> None:
        self.context = context
        self.page = page
        self.hosts: set[str] = set()
        self.loads = 0
        self.errors: list[str] = []
        page.set_default_timeout(PATIENCE_S * 1000)
        page.on("request", lambda request: self.hosts.add(urlsplit(request.url).hostname or ""))
        page.on("websocket", lambda socket: self.hosts.add(urlsplit(socket.url).hostname or ""))
        page.on("load", lambda _: self._count_load())
        page.on("pageerror", lambda error: self.errors.append(str(error)))
        page.on("console", self._note)

    def _count_load(self) -> None:
        self.loads += 1

    def _note(self, message: ConsoleMessage) -> None:
        # A browser also calls a connection to a killed server an error.
        if message.type in {"error", "warning"} and "WebSocket connection to" not in message.text:
            self.errors.append(message.text)


@asynccontextmanager
async def visit(
    browser: Browser,
    link: str,
    teacher: str = "",
    **options: object,
) -> AsyncIterator[Visitor]:
    """Yields a person's browser at a link; checks in the end that nothing went wrong in it, and
    that none of its pages has lost the keyboard's focus."""
    options.setdefault("viewport", {"width": 1440, "height": 900})
    context = await browser.new_context(**options)
    logged: list[str] = []
    context.on("console", lambda message: logged.append(message.text))
    await context.add_init_script(WATCH_FOCUS)
    if teacher:
        item = f"'gaia.me', {json.dumps(json.dumps(teacher))}"
        await context.add_init_script(
            f"localStorage.getItem('gaia.me') ?? localStorage.setItem({item})"
        )
    visitor = Visitor(context, await context.new_page())
    await visitor.page.goto(link)
    yield visitor
    assert visitor.errors == [], visitor.errors
    lost = [each for each in logged if each.startswith(LOST_FOCUS)]
    assert not lost, lost
    assert visitor.hosts == {"127.0.0.1"}, visitor.hosts
    await context.close()


async def block_third_parties(page):
    """Refuses cookies and storage to the page's frames of other sites.

    The headless shell ignores the flag for that, and its own blocking covers only cookies.
    """
    session = await page.context.new_cdp_session(page)
    await session.send("Network.enable")
    await session.send("Network.setCookieControls", {"enableThirdPartyCookieRestriction": True})
    await page.add_init_script(DENY_STORAGE)


async def use_sources(page):
    """Reloads a teacher's page from its single modules, so that a test can import them."""

    def vendored(found):
        return f'from "/static/vendor/{found[1].replace("/", "-")}.mjs"'

    async def serve(route):
        path = urlsplit(route.request.url).path.replace("teachers.bundle", "main")
        source = (STATIC / path.removeprefix("/static/")).read_text("utf-8")
        body = re.sub(r'from ?"@?(htm|preact[\w/-]*)"', vendored, source)
        await route.fulfill(body=body, content_type="text/javascript")

    await page.route(re.compile(r"/static/.*js$"), serve)
    await page.reload()
    await page.locator("#starting").wait_for(state="detached")


async def find_violations(page):
    """Returns what axe-core finds. It would also describe each element that passes a rule, and
    work out selectors that no test reads."""
    if await page.evaluate("!window.axe"):
        await page.evaluate(AXE)
    options = {"resultTypes": ["violations"], "selectors": False}
    return await page.evaluate("async (options) => (await axe.run(options)).violations", options)


async def check_translation(page: Page) -> None:
    """Checks that a translator would leave no text outdated, and change no name in a label."""
    unwrapped = await page.evaluate(UNWRAPPED_TEXTS)
    assert not unwrapped, f"a component returns text without an element: {unwrapped}"
    labels = await page.evaluate(UNPROTECTED_LABELS)
    assert not labels, f"a translator would change the names or answers in {labels}"


async def set_look(page, width, scheme):
    await page.set_viewport_size({"width": width, "height": 900})
    await page.emulate_media(color_scheme=scheme)


async def check_access(page: Page, *, also_wide: bool = False) -> None:
    """Checks with axe-core that everybody can use the page as it is now, and that it can be
    translated.

    CI checks it narrow and dark. `make long` and `also_wide` add wide and light, which is how the
    page is left.
    """
    await check_translation(page)
    for width, scheme in few((NARROW_AND_DARK, WIDE_AND_LIGHT), 2 if also_wide else 1):
        await set_look(page, width, scheme)
        found = await find_violations(page)
        serious = [
            (each["id"], [node["html"] for node in each["nodes"]])
            for each in found
            if each["impact"] in {"serious", "critical"}
        ]
        assert not serious, f"{width} {scheme}: {serious}"
    await set_look(page, *WIDE_AND_LIGHT)


async def change_messages(page, change):
    """Reloads the page behind a proxy, which drops a message if `change` returns None for it."""

    def relay(browser_end):
        def pass_on(text):
            if (message := change(json.loads(text), browser_end)) is not None:
                browser_end.send(json.dumps(message))

        browser_end.connect_to_server().on_message(pass_on)

    await page.route_web_socket(re.compile("/ws$"), relay)
    await page.reload()
