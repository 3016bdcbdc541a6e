"""The scripts of a supported release keep working, and what any release stored is delivered.

A release's own script fills the browser's storage, so that is exactly what the release stored.
"""

import re
import shutil
import tarfile
from urllib.parse import urlsplit

import pytest
import pytest_asyncio

pytest.importorskip("playwright.async_api")

from playwright.async_api import expect

from gaia_grpc.testing.proxy import Proxy
from tests.compat.interface import unpack
from tests.compat.releases import (
    HERE,
    NEWEST,
    SUPPORTED,
    WITH_DEVICES,
    WITH_DOORS,
    WITH_LINKS,
    WITH_SETS,
    in_ci_for_oldest_and_newest,
    read_json,
)
from tests.support.doors import fetch, open_doors
from tests.support.pages import ROOT
from tests.support.ports import free_port
from tests.web.browser import open_browser
from tests.web.join.room import FREE, NUMBER, ON, TEXT, open_room
from tests.web.lesson import Lesson, app_site, flush, stored, timer_after_a_turn, until
from tests.web.support import open_socket

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]

NAMES = """async ([address, pass]) => {
    const module = await import(address);
    const names = (place, object) => {
        const found = [];
        for (let at = object; at && at !== Object.prototype; at = Object.getPrototypeOf(at))
            found.push(...Object.getOwnPropertyNames(at));
        return found.map((name) => `${place}.${name}: ${typeof object[name]}`);
    };
    const app = module.connect({ url: location.origin, pass });
    const refused = await app.handIn(1, 2);
    return Object.entries({ module, Gaia, gaia, app, counters: app.counters, refused })
        .flatMap(([place, object]) => names(place, object));
}"""
USE_ALL = """async () => {
    gaia.answer(true); gaia.correct(); gaia.error(); gaia.hint(); gaia.help();
    gaia.record("step", 2);
    const statement = { verb: { id: "answered" }, result: { success: false } };
    gaia.h5p({ on: (name, listener) => listener({ data: { statement } }) });
}"""
LISTEN = "window.heard = {}; void gaia.onAnswer((answer) => (heard[answer.questionId] = answer))"


def scripts_of(release):
    with tarfile.open(HERE / release / "doors.tar.xz") as archive:
        return tuple(archive.extractfile(f"sdk/gaia.{end}").read() for end in ("js", "mjs"))


def in_ci_once_for_equal_scripts():
    """Releases often have the same scripts, byte for byte. CI uses the newest of these."""
    chosen = {scripts_of(release): release for release in reversed(WITH_DOORS)}.values()
    releases = [
        pytest.param(each, marks=() if each in chosen else pytest.mark.long) for each in WITH_DOORS
    ]
    return pytest.mark.parametrize("folder", releases, indirect=True, scope="module")


with_each_script = in_ci_once_for_equal_scripts()
with_supported = pytest.mark.parametrize("folder", SUPPORTED, indirect=True, scope="module")


@pytest.fixture(scope="module", params=WITH_DOORS)
def folder(request, tmp_path_factory):
    made = tmp_path_factory.mktemp("doors")
    unpack(HERE / request.param / "doors.tar.xz", made)
    return made


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def browser():
    async with open_browser() as opened:
        yield opened


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def school(browser, folder):
    """Today's doors of an open cluster, with the secret file of the release."""
    async with open_doors(secure=False, webs=0, settings=ON) as doors:
        shutil.copy(folder / "tokens.json", doors.folder)
        await doors.start_web()
        with app_site() as site:
            yield browser, doors, site


@pytest_asyncio.fixture(loop_scope="module")
async def lesson(school):
    browser, doors, site = school
    line = Proxy(doors.web.address, free_port())
    await line.listen()
    lesson = Lesson(doors, site, await browser.new_context(), line)
    await lesson.begin()
    yield lesson
    await lesson.context.close()
    await line.close()
    assert lesson.errors == []


@pytest.fixture
def sdk(lesson, folder):
    """The address of the folder with the scripts, of `then` and of `now`."""
    for file in (folder / "sdk").glob("gaia.*"):
        lesson.files[f"/sdk/v1/{file.name}"] = "text/javascript", file.read_text("utf-8")
    return {"then": f"{lesson.origin}/sdk/v1", "now": f"{lesson.doors.web.origin}/sdk/v1"}


async def open_page(lesson, scripts, before=""):
    attributes = f'data-pass="{await lesson.get_pass(lesson.ana)}"'
    tag = f'<script src="{scripts}/gaia.js" data-url="{lesson.url}" {attributes}></script>'
    return await lesson.visit(lesson.serve(f"<script>{before}</script>{tag}"))


async def put_questions(lesson, *question_ids):
    for each in question_ids:
        await lesson.doors.client.questions.put(lesson.classroom, each, "Why?", ["Because."])


async def mark_all(lesson):
    """Marks each answer as right; returns their texts."""
    answers = lesson.doors.client.answers
    found = [each async for each in answers.list(lesson.classroom)]
    await answers.mark(lesson.classroom, [each.answer_id for each in found], True, teacher_id="kim")
    return sorted(each.text for each in found)


@in_ci_for_oldest_and_newest("folder", WITH_DOORS)
async def test_a_secret_file_keeps_its_tokens(lesson, folder):
    tokens, web = read_json(folder / "tokens.json"), lesson.doors.web
    path = "/api/gaia.cluster.v1.ClusterService/GetSettings"
    statuses = [(await fetch(web, path, {}, tokens[each])).status for each in ("operator", "app")]
    assert statuses == [200, 403]


@with_supported
async def test_every_exported_name_and_member_is_there(lesson, sdk):
    found = {}
    for age, scripts in sdk.items():
        page = await open_page(lesson, scripts)
        arguments = [f"{scripts}/gaia.mjs", await lesson.get_pass(lesson.ben)]
        found[age] = set(await page.evaluate(NAMES, arguments))
    assert {"module.connect: function", "gaia.handIn: function"} <= found["then"]
    assert found["then"] - found["now"] == set()


@with_supported
async def test_the_script_of_a_release_follows_its_time_slot(lesson, sdk):
    page = await open_page(lesson, sdk["then"])
    in_ms, every_ms, wait_ms = await timer_after_a_turn(page)
    assert wait_ms == (in_ms or every_ms)
    await flush(page)
    assert (await lesson.counts(lesson.ana))["key"] == 1


@with_supported
async def test_every_exported_type_is_there(folder):
    def exported(file):
        lists = re.findall(r"export (?:type )?\{(.*?)\}", file.read_text("utf-8"), re.DOTALL)
        return {each.split()[-1] for each in ",".join(lists).split(",") if each.strip()}

    then = exported(folder / "sdk/index.ts")
    assert "Options" in then
    assert then - exported(ROOT / "js/src/index.ts") == set()


async def assert_page_sends_metrics_and_gets_marks(lesson, scripts):
    await put_questions(lesson, "why")
    page = await open_page(lesson, scripts)
    await page.evaluate(USE_ALL)
    await page.evaluate("void (window.marked = gaia.handIn('why', 'So.'))")
    assert await flush(page) == {"recorded": 7, "acknowledged": 7}
    counts = {"correct": 2, "error": 2, "hint": 1, "help": 1, "step": 1}
    assert await lesson.counts(lesson.ana) == counts | {"hand_in": 1}
    assert await mark_all(lesson) == ["So."]
    mark = {"questionId": "why", "state": "marked", "correct": True, "markedBy": "teacher"}
    assert mark.items() <= (await page.evaluate("marked")).items()
    assert await page.evaluate("gaia.close({ forget: true, timeoutMs: 1000 })")
    assert await page.evaluate("localStorage.length") == 0


@with_supported
async def test_a_page_sends_metrics_and_gets_marks_with_the_script_of_a_release(lesson, sdk):
    await assert_page_sends_metrics_and_gets_marks(lesson, sdk["then"])


@pytest.mark.parametrize("folder", [NEWEST], indirect=True, scope="module")
async def test_the_same_page_works_with_the_script_of_today(lesson, sdk):
    await assert_page_sends_metrics_and_gets_marks(lesson, sdk["now"])


@with_supported
async def test_the_script_of_a_release_delivers_a_full_outbox_without_a_refusal(lesson, sdk):
    page = await open_page(lesson, sdk["then"])
    await lesson.go_offline()
    await page.evaluate("""() => {
        const now = Date.now;
        Date.now = () => now() - 54 * 60_000;
        for (let count = 0; count < 300; count++) gaia.error();
        Date.now = now;
        for (let count = 0; count < 9_750; count++) gaia.record("step");
    }""")
    statuses = set()
    page.on("response", lambda response: statuses.add(response.status))
    await lesson.line.listen()
    assert await page.evaluate("gaia.flush(120_000)")
    counters = {"recorded": 10_050, "acknowledged": 9_700, "late": 300, "dropped": 50}
    assert (await flush(page), statuses - {204}) == (counters, {200})


@pytest.mark.parametrize("folder", [NEWEST], indirect=True, scope="module")
async def test_the_tag_takes_its_pass_in_each_way(lesson, sdk):
    passed = await lesson.get_pass(lesson.ana)
    for attributes, fragment in (
        (f'data-pass="{passed}"', ""),
        (f'data-pass-url="{lesson.serve(passed, "text/plain")}"', ""),
        ("", f"#gaia_pass={passed}"),
    ):
        # Without data-url, the tag calls the site that it came from.
        tag = f'<script src="{sdk["now"]}/gaia.js" {attributes}></script>'
        page = await lesson.visit(lesson.serve(tag) + fragment)
        await page.evaluate("gaia.correct()")
        assert await flush(page) == {"recorded": 1, "acknowledged": 1}, attributes
        await page.close()
    assert await lesson.counts(lesson.ana) == {"correct": 3}


@with_each_script
async def test_what_the_script_of_a_release_has_stored_is_delivered(lesson, sdk):
    await put_questions(lesson, "sent", "unsent")
    page = await open_page(lesson, sdk["then"])
    await page.evaluate("void gaia.handIn('sent', 'The first.')")
    await flush(page)
    await lesson.go_offline()
    await page.evaluate("gaia.error(); void gaia.handIn('unsent', 'The second.')")
    await until(lambda: stored(page))
    # Without IndexedDB a script has only localStorage for its batches.
    other = await open_page(lesson, sdk["then"], before="indexedDB.open = () => ({})")
    await other.evaluate("gaia.hint(); gaia.hint()")
    for each in (page, other):
        await each.goto("about:blank")

    page = await open_page(lesson, sdk["now"])
    await page.wait_for_function("gaia.counters.recovered === 3")
    await page.evaluate(LISTEN)
    await lesson.line.listen()
    await lesson.wait_for_counts(lesson.ana, error=1, hint=2, hand_in=2)
    await page.wait_for_function("heard.unsent?.state === 'waiting'")
    assert await mark_all(lesson) == ["The first.", "The second."]
    await page.wait_for_function("heard.sent?.correct && heard.unsent.correct")


# --- the students' page ---------------------------------------------------------------------------


async def open_students_page(lesson, folder, fragment):
    """Opens the page with the scripts of the release, at today's address and so on its storage."""
    page, served = await lesson.context.new_page(), []

    async def serve(route):
        served.append(urlsplit(route.request.url).path[1:].replace("sdk/v1", "sdk"))
        await route.fulfill(path=folder / served[-1], content_type="text/javascript")

    await page.route(re.compile(r"\.m?js$"), serve)
    entry = {"body": 'import "./join/main.js";', "content_type": "text/javascript"}
    await page.route("**/students.bundle.js", lambda route: route.fulfill(**entry))
    await page.goto(f"{lesson.doors.web.origin}/join#{fragment}")
    assert {"static/join/device.js", "sdk/gaia.mjs"} <= set(served)
    return page


async def upgrade_page(page):
    """Loads today's scripts in the same tab. The old ones are gone before the line is back."""
    address = page.url
    await page.goto("about:blank")
    await page.unroute_all()
    await page.goto(address)


async def choose_name(page, name):
    await page.get_by_role("button", name=name, exact=True).click()
    await page.locator("footer .main").click()


async def assert_page_goes_on_after_an_upgrade(lesson, folder, way):
    doors = lesson.doors
    room = await open_room(doors.client, [FREE, NUMBER, TEXT], week=True)
    carla = room.students["Carla"]
    if way == "code":
        page = await open_students_page(lesson, folder, room.code)
        await choose_name(page, "Carla")
    else:
        passed = await doors.get_pass(doors.web.app_token, carla, room.id, "gaia")
        page = await open_students_page(lesson, folder, f"gaia_pass={passed}")
    await expect(page.get_by_role("heading")).to_have_text(FREE.text)
    await page.route("**/api/**", lambda route: route.abort())
    await page.get_by_role("textbox").fill("That it floats")
    await page.locator("form .main").click()
    await expect(page.locator(".outcome")).to_contain_text("saved on this device")
    await page.get_by_label("Question 3").click()
    await page.get_by_role("textbox").fill("half a thought")
    await page.get_by_role("button", name="I need help").click()
    assert await room.answers() == []

    await upgrade_page(page)
    await expect(page.get_by_role("heading")).to_have_text(TEXT.text)
    await expect(page.get_by_role("textbox")).to_have_value("half a thought")
    await expect(page.locator("footer")).to_contain_text("You asked for help.")
    if way == "code":
        await expect(page.locator("header")).to_contain_text("Not Carla?")
    await until(room.answers)
    [answer] = await room.answers()
    assert (answer.student_id, answer.text) == (carla, "That it floats")


@in_ci_for_oldest_and_newest("folder", WITH_SETS)
async def test_the_students_page_goes_on_where_that_of_a_release_stopped(lesson, folder):
    await assert_page_goes_on_after_an_upgrade(lesson, folder, "code")


@in_ci_for_oldest_and_newest("folder", WITH_SETS)
async def test_a_page_that_an_lms_has_opened_goes_on_too(lesson, folder):
    await assert_page_goes_on_after_an_upgrade(lesson, folder, "lms")


@in_ci_for_oldest_and_newest("folder", WITH_SETS)
async def test_the_students_page_gets_the_name_that_that_of_a_release_asked_for(lesson, folder):
    async def lose_the_answer(route):
        await route.fetch()
        await route.abort()

    room = await open_room(lesson.doors.client, [FREE])
    page = await open_students_page(lesson, folder, room.code)
    await page.route("**/join/take", lambda route: route.abort())
    await page.route("**/join/take", lose_the_answer, times=1)
    async with page.expect_event("requestfailed"):
        await choose_name(page, "Carla")
    assert await room.held() == ["Carla"]
    await upgrade_page(page)
    await expect(page.locator("header")).to_contain_text("Not Carla?")
    await expect(page.get_by_role("heading")).to_have_text(FREE.text)


@in_ci_for_oldest_and_newest("folder", WITH_DEVICES)
async def test_a_device_that_a_release_has_remembered_shows_its_answers(lesson, folder):
    client = lesson.doors.client
    room = await open_room(client, [FREE])
    page = await open_students_page(lesson, folder, room.code)
    await choose_name(page, "Carla")
    await page.get_by_role("textbox").fill("That it floats")
    await page.locator("form .main").click()
    await until(room.answers)
    await page.goto("about:blank")
    await client.lessons.end(room.id)
    assert await room.held() == []

    await page.unroute_all()
    code = (await client.joining.open(room.id, week=True)).code
    await page.goto(f"{lesson.doors.web.origin}/join#{code}")
    await choose_name(page, "Carla")
    await expect(page.locator("main")).to_contain_text("That it floats")


@in_ci_for_oldest_and_newest("folder", WITH_LINKS)
async def test_a_device_that_has_opened_a_personal_link_keeps_its_name_and_text(lesson, folder):
    room = await open_room(lesson.doors.client, [FREE])
    async with open_socket(lesson.doors.web) as socket:
        request = {"classroom_id": room.id, "address": lesson.doors.web.origin}
        await socket.send(type="act", id="a", do="issue_links", **request)
        links = (await socket.receive("done"))["links"]
    [url] = [each["url"] for each in links if each["student_id"] == room.students["Carla"]]
    page = await open_students_page(lesson, folder, urlsplit(url).fragment)
    await expect(page.get_by_role("heading")).to_have_text(FREE.text)
    await page.get_by_role("textbox").fill("half a thought")

    await upgrade_page(page)
    await expect(page.locator("header")).to_contain_text("Not Carla?")
    await expect(page.get_by_role("textbox")).to_have_value("half a thought")
