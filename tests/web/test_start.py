"""How the pages start, and their templates under a translator. No peer is needed."""

import re
from pathlib import Path

import pytest
import pytest_asyncio

pytest.importorskip("playwright.async_api")

from playwright.async_api import expect

from gaia_grpc.web.app import STATIC, _read_page
from tests.web.browser import open_browser, use_sources
from tests.web.support import web_processes

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]

MANUAL = Path("docs/teachers.md").read_text("utf-8")
TRANSLATED = """async (module) => {
    const { html, withName } = await import(module);
    const { render } = await import("/static/vendor/preact.mjs");
    const root = document.body.appendChild(document.createElement("div"));
    // Like Chrome's translator, this replaces text nodes with <font> elements.
    const translate = (parent) => [...parent.childNodes].forEach((node) => {
        if (!(node instanceof Text)) return translate(node);
        if (parent.translate === false) return;
        const font = document.createElement("font");
        font.append(node.data.toUpperCase());
        node.replaceWith(font);
    });
    const Roots = ({ text }) => html`<i />${text}`;
    return ["a", "b", null, "c"].map((text) => {
        render(html`<p translate=${false}>${text}</p><label>${text}<input />${[text]}</label>
            <p><${Roots} text=${text} /></p><select><option>${text}</option></select>
            <svg><text>${text}</text></svg><p>${text === "b" ? html`<b>b</b>` : text}</p>
            ${text === "a" ? html`<q translate="no">-x</q>` : html`<q>-x</q>`}
            <p>${withName((name) => ` hi ${name}`, "Mark")}</p>`, root);
        translate(root);
        if (text === "a") root.querySelector("input").focus();
        return root.contains(document.activeElement) ? root.textContent : "focus lost";
    });
}"""


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def context(tmp_path_factory):
    with web_processes(["127.0.0.1:1"], tmp_path_factory.mktemp("web")) as (web,):
        async with open_browser() as browser:
            yield await browser.new_context(base_url=web.origin, locale="fr-FR")


@pytest.mark.parametrize("module", ["/static/html.js", "/static/join/view.js"])
async def test_translated_texts_stay_current_and_names_stay_as_they_are(context, module):
    page = await context.new_page()
    await page.goto("/about")
    await use_sources(page)
    expected = [f"{each} HI Mark" for each in ("AAAAAAA-x", "BBBBBBB-X", "-X", "CCCCCCC-X")]
    assert await page.evaluate(TRANSLATED, module) == expected


@pytest.mark.parametrize(
    ("path", "people", "lost"),
    [
        ("/about", "teachers", "*.bundle.js"),
        ("/join", "students", "en.js"),
        pytest.param("/about", "teachers", "en.js", marks=pytest.mark.long),
        pytest.param("/join", "students", "*.bundle.js", marks=pytest.mark.long),
    ],
)
async def test_a_page_that_cannot_start_names_the_manuals_browsers(context, path, people, lost):
    stated = rf"{people.title()} need at least iOS ([\d.]+), Chrome (\d+) or Firefox (\d+)"
    versions = re.search(stated, MANUAL).groups()
    page = await context.new_page()
    await page.route(f"**/{lost}", lambda route: route.abort())
    async with page.expect_event("requestfailed"):
        await page.goto(path)
    message = page.get_by_text("Safari (iOS {}), Chrome {}, Firefox {}".format(*versions))
    await page.evaluate("document.getAnimations().forEach((each) => each.finish())")
    await expect(message).to_be_visible()
    await expect(message).to_have_css("opacity", "1")
    await page.unroute_all()
    await page.reload()
    await page.locator("h1").wait_for()
    assert await message.count() == 0


@pytest.mark.parametrize(
    ("path", "folder", "title"),
    [("/about", "strings", "About these pages"), ("/join", "join/words", "Type the code")],
)
async def test_an_added_language_needs_no_new_bundle(context, tmp_path, path, folder, title):
    english = (STATIC / folder / "en.js").read_text("utf-8")
    (tmp_path / "fr.js").write_text(english.replace(title, "Bonjour"), "utf-8")
    html = _read_page((STATIC / folder).with_name("index.html"), tmp_path)
    page = await context.new_page()
    await page.route(path, lambda route: route.fulfill(body=html, content_type="text/html"))
    await page.route(f"**/{folder}/fr.js", lambda route: route.fulfill(path=tmp_path / "fr.js"))
    await page.goto(path)
    await expect(page.locator("html[lang=fr] h1")).to_contain_text("Bonjour")
