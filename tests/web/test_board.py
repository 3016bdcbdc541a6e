"""The teachers' board in a real browser, with real peers."""

import asyncio
import re
from pathlib import Path

import pytest
import pytest_asyncio

pytest.importorskip("playwright.async_api")

from playwright.async_api import expect

from gaia_grpc.client import Client
from gaia_grpc.testing import Cluster
from tests.support.patience import PATIENCE_S
from tests.web import stage
from tests.web.browser import check_access, visit
from tests.web.conftest import Site
from tests.web.support import WebProcess, raise_alert, web_processes, work

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]


async def put_class(site: Site, classroom: str, *students: str, name: str = "") -> None:
    await site.client.classrooms.put(
        classroom, name=name, teacher_ids=["kim", "lee"], student_ids=students
    )


async def test_an_undone_note_is_never_sent(site: Site) -> None:
    await put_class(site, "undo", "ula")
    await raise_alert(site.client, "ula", "undo")
    async with visit(site.browser, site.link("/class/undo"), "kim") as kim:
        await expect(kim.page.locator(".next .first h2")).to_have_text("ula")
        await kim.page.get_by_role("button", name="No need").click()
        await expect(kim.page.locator(".visit h2")).to_have_text("Taken off the list")
        await kim.page.get_by_role("button", name="Undo").click()
        await expect(kim.page.locator(".next .first h2")).to_have_text("ula")
        await kim.page.keyboard.press("g")
        await kim.page.get_by_role("button", name="I’m not going").click()
        await expect(kim.page.locator(".next .first h2")).to_have_text("ula")
        await kim.page.keyboard.press("g")
        await kim.page.get_by_role("button", name="Did it together").click()
        await kim.page.get_by_role("button", name="Undo").click()
        await kim.page.get_by_role("button", name="Encouraged").click()
        await kim.page.get_by_role("button", name="Add a note").click()
        await kim.page.get_by_label("Note").fill("<b>tired</b>")
        await kim.page.keyboard.press("Enter")
        await kim.page.get_by_role("link", name="ula").click()
        await expect(kim.page.locator(".log")).to_contain_text("Encouraged")
        await expect(kim.page.locator(".log")).to_contain_text("<b>tired</b>")
    found = [each async for each in site.client.alerts.interventions(classroom_id="undo")]
    assert [each.kind for each in found] == ["encouragement"]


async def test_text_of_users_stays_text(site: Site) -> None:
    wicked = "<img src=x onerror=document.title='broken'><script>document.title='broken'</script>"
    await put_class(site, "text", "tom", name=wicked)
    await raise_alert(site.client, "tom", "text")
    async with visit(site.browser, site.link("/class/text"), "kim") as kim:
        await kim.page.get_by_role("button", name="More").click()
        await kim.page.get_by_role("textbox", name="Names").fill(f"tom, {wicked}")
        # The page draws itself anew each second, and must keep the text.
        await kim.page.wait_for_timeout(1_500)
        await kim.page.get_by_role("button", name="Save").click()
        await expect(kim.page.locator(".next .first h2")).to_have_text(wicked)
        await expect(kim.page.locator(".bar nav")).to_contain_text(wicked)
        assert await kim.page.locator("img, body script").count() == 0
        await kim.page.keyboard.press("p")
        await expect(kim.page.locator(".cover h1")).to_have_text(wicked)
        assert await kim.page.title() == wicked


async def test_a_covered_page_names_nobody(site: Site) -> None:
    await put_class(site, "cover", "cleo", "carl")
    await raise_alert(site.client, "cleo", "cover")
    async with visit(site.browser, site.link("/class/cover"), "kim") as kim:
        await expect(kim.page.locator(".next .first h2")).to_have_text("cleo")
        await kim.page.keyboard.press("p")
        for again in (False, True):
            if again:
                await kim.page.reload()
            await expect(kim.page.locator(".cover h1")).to_have_text("cover")
            shown = await kim.page.locator("html").aria_snapshot()
            shown += await kim.page.content() + await kim.page.title()
            assert not re.search("cleo|carl|help|alert", shown)
        await kim.page.keyboard.press("p")
        await expect(kim.page.locator(".next .first h2")).to_have_text("cleo")


async def test_keys_and_title_are_ready_as_soon_as_the_page_changes(site: Site) -> None:
    await put_class(site, "frame", "fay")
    await raise_alert(site.client, "fay", "frame")
    async with visit(site.browser, site.link("/class/frame"), "kim") as kim:
        await expect(kim.page).to_have_title("(1) frame")
        await kim.page.keyboard.press("p")
        await expect(kim.page.locator(".cover")).to_be_visible()
        # An observer runs before the browser paints, so it is earlier than any user.
        await kim.page.add_init_script("""
            new MutationObserver((_, observer) => {
              if (!document.querySelector(".cover")) return;
              observer.disconnect();
              const key = { key: "p", bubbles: true, cancelable: true };
              const handled = !document.body.dispatchEvent(new KeyboardEvent("keydown", key));
              window.first = { title: document.title, handled };
            }).observe(document, { childList: true, subtree: true });
        """)
        await kim.page.reload()
        first = await kim.page.wait_for_function("() => window.first")
        assert await first.json_value() == {"title": "frame", "handled": True}
        await expect(kim.page.locator(".next .first h2")).to_have_text("fay")


async def test_the_list_of_keys_is_in_view_and_the_cover_key_works_there(site: Site) -> None:
    await put_class(site, "keys", "kurt")
    small = {"width": 375, "height": 667}
    async with visit(site.browser, site.link("/class/keys"), "kim", viewport=small) as kim:
        page = kim.page
        await page.get_by_role("button", name="More").press("?")
        await expect(page.locator("dialog dl")).to_be_in_viewport(ratio=0.9)
        names = page.get_by_role("textbox", name="Names")
        await names.clear()
        await names.press("p")
        await expect(names).to_have_value("p")
        await page.get_by_role("button", name="Close").press("p")
        await expect(page.locator(".cover h1")).to_have_text("keys")


async def test_taps_without_a_server_are_kept(site: Site, tmp_path: Path) -> None:
    await put_class(site, "kept", "kai")
    await raise_alert(site.client, "kai", "kept")
    with web_processes(site.cluster.addresses, tmp_path) as (web,):
        link = f"{web.origin}/class/kept#{web.tokens.teacher}"
        async with visit(site.browser, link, "kim") as kim:
            await expect(kim.page.locator(".next .first h2")).to_have_text("kai")
            web.kill()
            await expect(kim.page.locator(".notice")).to_contain_text("Not live since")
            await kim.page.get_by_role("button", name="I’ll go").click()
            await kim.page.get_by_role("button", name="Encouraged").click()
            await expect(kim.page.locator(".visit")).to_contain_text("It will be sent")
            await expect(kim.page.locator(".next :is(.visit, li) button")).to_have_count(0)
            port = int(web.address.rpartition(":")[2])
            again = await asyncio.to_thread(
                WebProcess, site.cluster.addresses, web.secret_file, port
            )
            try:
                await expect(kim.page.locator(".notice")).to_have_count(0)
                async with (
                    asyncio.timeout(PATIENCE_S),
                    site.client.alerts.listen(classroom_id="kept", after_sequence=0) as events,
                ):
                    while (await anext(events)).alert.acknowledged_by != "kim":
                        pass
                await expect(kim.page.locator(".seat.seen")).to_contain_text("helped")
                await expect(kim.page.locator(".visit")).to_have_count(0)
            finally:
                await asyncio.to_thread(again.stop)
    found = [each async for each in site.client.alerts.interventions(classroom_id="kept")]
    assert [each.kind for each in found] == ["encouragement"]


async def test_axe_finds_nothing_serious_on_small_pages_and_in_empty_classes(site: Site) -> None:
    await put_class(site, "nobody")
    async with visit(site.browser, site.link("/")) as visitor:
        page = visitor.page
        for path, text in (
            ("/", "Who are you?"),
            ("/about", "About these pages"),
            ("/class/nobody", "Who are you?"),
        ):
            await page.goto(site.web.origin + path)
            await expect(page.locator("h1").first).to_have_text(text)
            await check_access(page)
        await page.get_by_role("button", name="kim").click()
        await expect(page.locator(".next h2")).to_have_text("This class has no students yet")
        await check_access(page)


async def test_axe_finds_nothing_serious_on_the_board(site: Site) -> None:
    await stage.set_stage(site.client)
    async with visit(site.browser, site.link("/class/5b"), "kim") as kim:
        page = kim.page
        await expect(page.locator(".next .first h2")).to_have_text("Lena")  # she has asked
        await check_access(page, also_wide=True)
        await page.get_by_role("button", name="More").click()
        await check_access(page)
        await page.get_by_role("button", name="Close").click()
        await page.locator(".seat a", has_text="Ben").click()
        await expect(page.locator(".who h1")).to_have_text("Ben")
        await check_access(page)
        await page.keyboard.press("p")
        await expect(page.locator(".cover")).to_be_visible()
        await check_access(page)


@pytest_asyncio.fixture(loop_scope="module")
async def site_of_three(site):
    """The same browser, with three peers and no web process."""
    async with Cluster(3) as cluster, Client.connect(cluster.addresses) as client:
        yield Site(cluster, client, None, site.browser)


async def test_a_visit_takes_two_taps_and_other_teachers_see_it(site_of_three, tmp_path):
    """Meanwhile the leader and the web process of one teacher are killed; no page is reloaded."""
    site, client = site_of_three, site_of_three.client
    await put_class(site, "tap", "ana", "ben", "coco", name="Tap class")
    await work(client, "ana", "tap", "correct")
    with web_processes(site.cluster.addresses, tmp_path, 2) as webs:
        links = [f"{each.origin}/class/tap#{each.tokens.teacher}" for each in webs]
        async with (
            visit(site.browser, links[0], "kim") as kim,
            visit(site.browser, links[1], "lee") as lee,
        ):
            for page in (kim.page, lee.page):
                await expect(page.locator(".next h2")).to_have_text("Nobody stands out")
            assert "#" not in kim.page.url

            await raise_alert(client, "ben", "tap")
            for page in (kim.page, lee.page):
                await expect(page.locator(".next .first h2")).to_have_text("ben")
            assert await kim.page.title() == "(1) Tap class"

            webs[0].kill()
            await site.cluster.aio.kill(await site.cluster.aio.leader())
            await kim.page.get_by_role("button", name="I’ll go").click()
            await expect(kim.page.locator(".visit h2")).to_have_text("You are with ben")
            await expect(lee.page.locator(".seat.with")).to_contain_text("kim is there")

            await kim.page.get_by_role("button", name="Explained").click()
            await expect(kim.page.locator(".visit h2")).to_have_text("Explained")
            await expect(lee.page.locator(".seat.seen")).to_contain_text("helped")
            await expect(kim.page.locator(".visit")).to_have_count(0)

            await raise_alert(client, "coco", "tap")
            for page in (kim.page, lee.page):
                await expect(page.locator(".next .first h2")).to_have_text("coco")
            assert (kim.loads, lee.loads) == (1, 1)
    await site.cluster.aio.heal()
    found = [each async for each in client.alerts.interventions(classroom_id="tap")]
    assert [(each.student_id, each.kind) for each in found] == [("ben", "guidance")]
