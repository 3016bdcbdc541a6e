"""What the teacher's pages say about homework, cards and totals, in Chromium."""
# ruff: noqa: F811

import time
from datetime import date

import pytest

pytest.importorskip("playwright.async_api")

from gaia.answer.v1.answer_pb2 import SET_STATE_CLOSED, SET_STATE_OPEN
from playwright.async_api import expect

from gaia_grpc.testing import Cluster, WebProcess
from gaia_grpc.web.topics.links import is_private
from tests.support.patience import PATIENCE_S
from tests.web.browser import visit
from tests.web.lesson import until
from tests.web.sets.ice import NAMES, QUESTIONS, SETTINGS, make_room
from tests.web.sets.test_lesson_pages import PHONE, press, school  # noqa: F401
from tests.web.sets.weekly import DAY_S, SHIFTED, gaia

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]

BROKEN_WORDS = """(root) => {
    const texts = document.createTreeWalker(root, NodeFilter.SHOW_TEXT), broken = [];
    while (texts.nextNode())
        for (const word of texts.currentNode.data.matchAll(/\\p{L}+/gu)) {
            const range = new Range();
            range.setStart(texts.currentNode, word.index);
            range.setEnd(texts.currentNode, word.index + word[0].length);
            if (range.getClientRects().length > 1) broken.push(word[0]);
        }
    return broken;
}"""


def grid_of(room):
    return f"/sets/{room.classroom_id}/{room.set_id}"


async def give_homework(room):
    due_ms = round(time.time() + DAY_S) * 1_000
    await room.client.sets.assign(room.classroom_id, room.set_id, due_ms=due_ms)


async def days_offered(page):
    ends = await page.locator("[name=day]").evaluate("(field) => [field.min, field.max]")
    first, last = map(date.fromisoformat, ends)
    return (last - first).days


async def make_new_cards(page, reason):
    """The warning leads to the links, and stays until the teacher acts."""
    await expect(page.locator(".reminder")).to_contain_text(reason)
    await press(page, "Print new cards")
    await expect(page.locator(".personal")).to_contain_text(reason)
    await page.reload()
    await press(page, "Make new cards")
    await page.get_by_text("These links are new").wait_for()
    await page.reload()
    await page.locator(".rows li").first.wait_for()
    await expect(page.get_by_text("These links are new")).to_have_count(0)


async def test_the_grid_of_a_homework_counts_who_is_done_and_is_live_only_in_class(school):
    room = await make_room(school.client, "done", NAMES[:6], QUESTIONS[2:4])
    await give_homework(room)
    for name in NAMES[:4]:
        await room.hand_in(name, 1, "92")
    for name in NAMES[:3]:
        await room.hand_in(name, 2, "It is cold")
    async with school.teach(grid_of(room), "done") as kim:
        page = kim.page
        live = page.locator("th.where").or_(page.get_by_role("button", name="Pause"))
        await expect(page.get_by_role("status")).to_contain_text("3 of 6 done")
        await expect(live).to_have_count(0)
        await expect(page.locator(".reminder")).to_contain_text("no working cards")
        await school.client.joining.issue_links(room.classroom_id)
        await expect(page.locator(".reminder")).to_have_count(0)
        await school.client.joining.open(room.classroom_id)
        await expect(live).to_have_count(2)
        await press(page, "Pause")
        await school.client.joining.close(room.classroom_id)
        await expect(live).to_have_count(0)
        await press(page, "Resume")
        await school.client.sets.set_state(room.classroom_id, room.set_id, SET_STATE_CLOSED)
        await expect(page.get_by_role("status")).to_have_text("Closed · 3 of 6 done")


async def test_a_page_that_is_open_at_home_leaves_the_last_lesson_on_the_board(school):
    room = await make_room(school.client, "evening", ["Ana", "Ben", "Cem"], QUESTIONS[2:4])
    await room.join("Ana", "Ben")
    for name in "Ana", "Ben":
        await room.hand_in(name, 1, "0.92")
    await school.client.joining.close(room.classroom_id)
    await school.client.lessons.end(room.classroom_id)
    await room.put_place("Cem", 1)
    async with room.reporting(), school.teach(f"/class/{room.classroom_id}", "evening") as kim:
        await expect(kim.page.locator("#room")).to_have_text("1 of 3 is in")
        await give_homework(room)
        await expect(kim.page.locator("#room")).to_have_text("2 of 3 took part")


async def test_private_addresses_are_told_from_public_ones():
    private = ["192.168.7.20:80", "10.0.0.1", "172.16.0.1", "100.64.0.1", "[fd00::1]", "127.0.0.1"]
    private += ["laptop", "Laptop.LOCAL.", "gaia.home.arpa"]
    public = ["gaia.school.example", "local.example/gaia.lan", "172.32.0.1"]
    assert [each for each in private + public if is_private(f"http://{each}")] == private


async def test_a_changed_address_or_key_and_a_new_student_need_new_cards(school):
    room = await make_room(school.client, "moved", ["Ana", "María de los Ángeles Fernández"])
    await school.client.joining.issue_links(room.classroom_id, address="https://old.example")
    async with school.teach(f"/sets/{room.classroom_id}", "moved", **PHONE) as kim:
        await make_new_cards(kim.page, "cards lead to https://old.example")
        await school.client.own_classes.change(room.classroom_id, add_names=["Ben"])
        await kim.page.get_by_text("New links: Ben.").wait_for()
        buttons = await kim.page.locator(".rows button").all()
        assert len({(await each.bounding_box())["x"] for each in buttons}) == 1
    with WebProcess(school.cluster.addresses) as web:
        link = f"{web.origin}/sets/{room.classroom_id}#{web.tokens.teacher}"
        async with visit(school.browser, link, "moved") as kim:
            await expect(kim.page.locator(".reminder")).to_contain_text("cards no longer work")


async def test_after_a_restore_at_a_private_address_the_pages_warn_of_both(school, tmp_path):
    room = await make_room(school.client, "restore", ["Ana"])
    await give_homework(room)
    await school.client.joining.issue_links(room.classroom_id)
    await gaia(school.cluster, "backup", str(tmp_path / "backup"))
    (tmp_path / "doors.toml").write_text('public_url = "https://192.168.7.20"')
    async with Cluster(1, backup=tmp_path / "backup") as restored:
        with WebProcess(restored.addresses, doors=tmp_path / "doors.toml") as web:
            link = f"{web.origin}{grid_of(room)}#{web.tokens.teacher}"
            async with visit(school.browser, link, "restore") as kim:
                warning = kim.page.get_by_text("192.168.7.20, which works only in this network")
                await press(kim.page, "Change the date")
                await expect(warning).to_be_visible()
                await press(kim.page.locator("dialog"), "Close")
                await make_new_cards(kim.page, "cards no longer work")
                await expect(warning).to_be_visible()


async def test_due_dates_leave_a_week_for_marking_and_expired_cards_are_reported(school):
    def days_ago(days):
        return {"PEER_WALL_SHIFT_S": str(-days * DAY_S)}

    cluster = Cluster(1, settings=SETTINGS, program=SHIFTED, environment_of={"n1": days_ago(181)})
    async with cluster, cluster.client(timeout=PATIENCE_S) as client:
        room = await make_room(client, "kim", ["Ana"], QUESTIONS[3:4])
        await client.joining.issue_links(room.classroom_id)
        for days in 10, 0:
            await cluster.aio.terminate("n1")
            cluster.set_environment("n1", days_ago(days))
            await cluster.aio.restart("n1")
            await room.hand_in("Ana", 1, f"Written {days} days ago")
        with WebProcess(cluster.addresses) as web:
            link = f"{web.origin}{grid_of(room)}#{web.tokens.teacher}"
            # It is about noon there, so that no day ends during the test.
            zone = f"Etc/GMT{time.gmtime().tm_hour - 12:+}"
            async with visit(school.browser, link, "kim", timezone_id=zone) as kim:
                page, dialog = kim.page, kim.page.locator("dialog")
                await press(page, "Give as homework")
                await expect(dialog).to_contain_text("first mark the answers")
                assert await days_offered(page) == 17
                ids = [each.answer_id async for each in client.answers.list(room.classroom_id)]
                await client.answers.mark(room.classroom_id, ids, True)
                await expect(dialog).not_to_contain_text("first mark the answers")
                assert await days_offered(page) == 27
                await client.cluster.update_settings({"answer.retention": "90d"})
                await expect(dialog).not_to_contain_text("a week to mark")
                assert await days_offered(page) == 60
                await client.cluster.update_settings({"answer.retention": "5d"})
                await expect(dialog).to_contain_text("less than a week")
                assert await days_offered(page) == 1
                await page.reload()
                await press(page, "Give as homework")
                await press(page, "Open it until then")
                await make_new_cards(page, "cards no longer work")


async def test_results_begin_with_the_newest_set_and_leave_running_homework_out(school):
    client, title = school.client, "Homework: Photosynthesis"
    room = await make_room(client, "fair", ["Ana", "Ben"], QUESTIONS[2:3])
    await give_homework(room)
    await room.hand_in("Ana", 1, "0.92")
    for _ in range(7):
        made = await client.sets.put(room.classroom_id, title, QUESTIONS[2:3], state=SET_STATE_OPEN)
    await client.answers.submit(room.classroom_id, room.ids["Ana"], "gaia", *made.question_ids, "9")
    paper = {"width": 700, "height": 1_000}
    async with school.teach(f"/results/{room.classroom_id}", "fair", viewport=paper) as kim:
        page = kim.page
        row = page.locator(".on-screen tbody tr").first.locator("td")
        await expect(row).to_have_text(["0/1", "1 of 7", "0/1", *["not done"] * 6, "1/1"])
        await expect(page.locator(".on-screen thead th").last).to_contain_text("not in the total")
        await page.emulate_media(media="print")
        assert await page.locator(".on-paper").evaluate(BROKEN_WORDS) == []
        overflow = "(all) => all.map((each) => each.scrollHeight - each.clientHeight)"
        assert max(await page.locator(".on-paper th").evaluate_all(overflow)) <= 1
        assert await page.evaluate("document.documentElement.scrollWidth") <= paper["width"]


@pytest.mark.parametrize("path", ["/sets/{}", "/sets/{}/{}", "/edit/{}/{}"])
async def test_opening_a_set_asks_first_if_its_right_answers_were_visible(school, path):
    sets, asked = school.client.sets, []
    room = await make_room(school.client, "seen", ["Ana"], QUESTIONS[2:3])
    await sets.set_state(room.classroom_id, room.set_id, SET_STATE_CLOSED)
    await sets.assign(room.classroom_id, room.set_id, shows_right_answers=True)

    async def refuse_once(dialog):
        state = (await sets.get(room.classroom_id, room.set_id)).set.state
        asked.append(("seen the right answers" in dialog.message, state))
        await (dialog.dismiss() if len(asked) == 1 else dialog.accept())

    async with school.teach(path.format(room.classroom_id, room.set_id), "seen") as kim:
        kim.page.on("dialog", refuse_once)
        await press(kim.page, "Open for students")
        await press(kim.page, "Open for students")
        await kim.page.get_by_role("button", name="Close the set").wait_for()
    assert asked == [(True, SET_STATE_CLOSED)] * 2


async def test_a_preview_shows_what_is_left_out_first_and_equal_notes_once(school):
    room = await make_room(school.client, "notes", ["Ana"], QUESTIONS[:1])
    bank = [f"Is $$x^{number}$$ a power? {{T}}" for number in range(108)]
    bank.append("Match them. {=a -> 1 =b -> 2 =c -> 3}")
    async with school.teach(f"/edit/{room.classroom_id}/{room.set_id}", "notes") as kim:
        await press(kim.page, "Paste or import")
        await kim.page.locator("[name=pasted]").fill("\n\n".join(bank))
        await press(kim.page, "Preview")
        remarks = kim.page.locator(".remarks li")
        await expect(remarks).to_contain_text(["217 is left out", "Lines 1, 3, 5 and 105 more"])
        await expect(remarks).to_have_count(2)


@pytest.mark.parametrize("view", ["sets", "projector"])
async def test_the_grid_and_the_projector_keep_the_screen_on_only_in_class(school, view):
    room = await make_room(school.client, f"awake-{view}", ["Ana"], QUESTIONS[2:4])
    async with school.teach(f"/{view}/{room.classroom_id}/{room.set_id}", f"awake-{view}") as kim:
        await kim.page.evaluate("""() => {
            window.locks = 0;
            navigator.wakeLock.request = async () => (locks++, { release: () => locks-- });
        }""")
        await school.client.joining.open(room.classroom_id)
        await until(lambda: kim.page.evaluate("locks === 1"))
        await school.client.joining.close(room.classroom_id)
        await until(lambda: kim.page.evaluate("locks === 0"))
