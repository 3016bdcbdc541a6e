"""The students' page in a real browser, at a secure cluster."""

import asyncio
import re
import time
from contextlib import asynccontextmanager
from functools import partial
from pathlib import Path
from types import SimpleNamespace

import pytest
import pytest_asyncio

pytest.importorskip("playwright.async_api")

from gaia.access.v1 import access_pb2
from gaia.answer.v1 import answer_pb2
from playwright.async_api import expect

from gaia_grpc.testing import Cluster, WebProcess
from gaia_grpc.testing._principals import keep_principal
from gaia_grpc.web.access import load_tokens
from gaia_grpc.web.doors.passes import Pass, Seal
from gaia_grpc.web.join.codes import scan_path
from tests.support.ports import free_port
from tests.support.quick_run import few
from tests.web.browser import block_third_parties, find_violations, open_browser, visit
from tests.web.join.room import FREE, NUMBER, ON, TEXT, WICKED, join_in, open_room, pick
from tests.web.lesson import app_site, until

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]

PHONE = {"width": 320, "height": 568}
DOORS = """public_url = "http://127.0.0.1:{port}"
[lti.lms]
issuer = "http://localhost:{lms}"
client_id = "gaia"
deployments = ["1"]
auth_url = "http://127.0.0.1:{lms}/auth"
token_url = "http://127.0.0.1:{lms}/token"
keys_url = "http://127.0.0.1:{lms}/keys"
"""
FIRST_FORMAT = """(questionId) => {
    const key = "gaia.join.seats";
    const [{ pass, name, title, classKey, week, endMs }] = JSON.parse(localStorage[key]);
    localStorage.clear();
    localStorage[key] = JSON.stringify([{ pass, name, title, classKey, week, endMs }]);
    localStorage[`gaia.join.notes.${pass.slice(-16)}.draft.${questionId}`] = '"half a thought"';
}"""
REFUSALS = re.compile(r"Failed to load resource|^GAIA: ")


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def school(tmp_path_factory):
    file = tmp_path_factory.mktemp("join") / "door.json"
    async with open_browser() as browser, Cluster(1, secure=True, settings=ON) as cluster:
        door = access_pb2.PutPrincipalRequest(principal_id="door", role=access_pb2.ROLE_DOOR)
        await keep_principal(Path(cluster.credentials), door, file)
        port, doors = free_port(), file.with_name("doors.toml")
        with app_site() as (lms, pages):
            doors.write_text(DOORS.format(port=port, lms=lms.rpartition(":")[2]))
            with WebProcess(cluster.addresses, port=port, credentials=file, doors=doors) as web:
                async with cluster.client() as client:
                    found = SimpleNamespace(browser=browser, cluster=cluster, client=client)
                    found.origin, found.key = web.origin, load_tokens(web.secret_file).pass_key
                    found.lms, found.lms_pages = lms, pages
                    yield found


@asynccontextmanager
async def phone(school, path="/join", **options):
    async with visit(school.browser, school.origin + path, viewport=PHONE, **options) as child:
        yield child.page
        child.errors[:] = [each for each in child.errors if not REFUSALS.search(each)]


async def press(page, name):
    await page.get_by_role("button", name=name).click()


async def hand_in(page, text):
    await page.get_by_role("textbox").fill(text)
    await page.locator("form .main").click()


async def stored(page):
    return await page.evaluate("JSON.stringify([{ ...localStorage }, { ...sessionStorage }])")


async def check_screen(page):
    found = await find_violations(page)
    assert [(each["id"], each["nodes"][0]["html"]) for each in found] == []
    assert await page.evaluate("document.documentElement.scrollWidth") == PHONE["width"]


async def test_a_held_enter_key_sends_the_code_once(school):
    async with phone(school) as page:
        await page.locator("#code").fill("BBBBBBBB")
        await page.evaluate("window.sent = 0; addEventListener('submit', () => sent++, true)")
        for _ in range(5):
            await page.keyboard.down("Enter")
        assert await page.evaluate("sent") == 1


async def test_a_lesson_from_the_code_to_the_marks(school):
    wicked = answer_pb2.Question(text=WICKED, references=["No"], hint=WICKED)
    room = await open_room(school.client, [NUMBER, wicked], ["Ben", f"<b>{WICKED[:30]}"])
    async with phone(school) as page:
        asked = []
        page.on("request", lambda request: asked.append(request.url.rpartition("/")[2]))
        outcome, refusal = page.locator(".outcome"), page.locator(".refusal")
        for typed, told in (("BKT", "has 8 letters"), ("BBBBBBBB", "does not work")):
            await hand_in(page, typed)
            await expect(refusal).to_contain_text(told)
            await expect(page.get_by_role("textbox")).to_have_value(typed)
        await join_in(page, room.code.lower(), "Ben")
        loaded = (
            "performance.getEntries().reduce((sum, each) => sum + (each.decodedBodySize ?? 0), 0)"
        )
        assert 50_000 < await page.evaluate(loaded) < 150_000

        await hand_in(page, "0.92 kg")
        await expect(refusal).to_have_text("Give your answer in g/cm³. You have not lost a try.")
        await page.reload()
        await expect(page.get_by_role("textbox")).to_have_value("0.92 kg")
        await hand_in(page, "92")
        await expect(outcome).to_have_text(re.compile("Not yet.*92.*Divide the mass"))
        await hand_in(page, "92")
        await expect(refusal).to_contain_text("handed in this answer already")
        await expect(page.locator("form")).to_contain_text("4 tries left")
        await page.get_by_label("Question 2").click()  # a refusal that was seen does not follow
        await expect(page.locator(".lost")).to_be_empty()
        await page.get_by_label("Question 1").click()
        await hand_in(page, "0,92")
        await expect(outcome).to_contain_text("Right")

        await press(page, "Next question")
        await expect(page.get_by_role("heading")).to_have_text(WICKED)
        await expect(page.get_by_role("heading")).to_be_focused()
        await hand_in(page, WICKED)
        await expect(outcome).to_contain_text("Handed in")
        await school.client.answers.mark(room.id, [(await room.answers())[-1].answer_id], False)
        await expect(outcome).to_contain_text(f"{WICKED}Hint: {WICKED}Marked by your teacher.")
        assert await page.locator("img").count() == 0

        await school.client.sets.remove_answers(room.id, room.set.set_id, room.students["Ben"])
        await expect(outcome).to_be_empty()
        await hand_in(page, WICKED)  # after "Start again" the same text is a new answer
        await expect(outcome).to_contain_text("Handed in")
        await press(page, "Change my answer")

        await press(page, "I need help")
        await expect(page.locator("footer")).to_contain_text("You asked for help.")
        [alert] = [each async for each in school.client.alerts.list(classroom_id=room.id)]
        assert alert.student_id == room.students["Ben"]

        await page.get_by_role("textbox").fill("half a thought")
        await school.client.joining.free(room.id, everybody=True)
        await expect(refusal).to_contain_text("You were signed out")
        await expect(page.get_by_role("heading")).to_have_text("Who are you?")
        assert "thought" not in await page.content()
        assert "GetMark" not in asked
        assert asked.count("GetWork") < 30


async def test_the_responses_of_a_proxy_lose_no_name_and_no_text(school):
    room = await open_room(school.client, [FREE, TEXT])
    async with phone(school, scan_path(school.key, room.code)) as page:

        async def respond_once(path, **response):
            await page.route(f"**/{path}", lambda route: route.fulfill(**response), times=1)

        await respond_once("join/take", status=200, json={"login": "required"})
        await respond_once("GetWork", status=403, json={"code": "permission_denied"})
        await respond_once("SubmitAnswer", status=404, body="404 page not found")
        await respond_once("SubmitAnswer", status=200, body="<h1>Welcome</h1>")
        await pick(page, "Ben")
        await hand_in(page, "That it floats")
        await expect(page.get_by_label("Question 1: Handed in")).to_be_visible()
        assert [each.text for each in await room.answers()] == ["That it floats"]


async def test_without_a_network_no_text_and_no_try_is_lost(school):
    room = await open_room(school.client, [FREE, TEXT])
    async with phone(school, scan_path(school.key, room.code)) as page:

        async def lose_the_answer(route):
            await route.fetch()
            await route.abort()

        await page.route("**/join/take", lose_the_answer, times=1)
        await pick(page, "Ben")
        assert page.url == f"{school.origin}/join"
        await page.route("**/api/**", lambda route: route.abort())
        await hand_in(page, "That it floats")
        await expect(page.locator(".outcome")).to_contain_text("saved on this device")
        await press(page, "Next question")
        await page.get_by_role("textbox").fill("It is cold")
        await page.reload()
        await expect(page.locator(".banner")).to_contain_text("No connection")
        await page.unroute("**/api/**")
        await expect(page.get_by_role("textbox")).to_have_value("It is cold")
        await expect(page.get_by_label("Question 1: Handed in")).to_be_visible()

        await page.route("**/SubmitAnswer", lambda route: route.abort())
        await press(page, "Hand in")
        await school.client.sets.set_state(room.id, room.set.set_id, answer_pb2.SET_STATE_CLOSED)
        await expect(page.locator(".closed")).to_contain_text("On its way")
        await page.unroute("**/SubmitAnswer")
        await expect(page.locator(".unsent")).to_have_text(re.compile("were closed.*It is cold"))
        await page.reload()
        await expect(page.locator(".unsent")).to_have_text(re.compile("were closed.*It is cold"))
        assert [each.text for each in await room.answers()] == ["That it floats"]

        await school.client.sets.set_state(room.id, room.set.set_id, answer_pb2.SET_STATE_OPEN)
        await page.route("**/SubmitAnswer", lambda route: route.abort())
        await hand_in(page, "It has air")
        await school.client.joining.free(room.id, everybody=True)
        await expect(page.locator(".refusal")).to_contain_text("It is saved here")
        await until_forgotten(page, "gaia.answer")
        await pick(page, "Ben")
        await expect(page.get_by_role("textbox")).to_have_value("")  # it may be another child
        members = (await school.client.joining.get(room.id)).members
        await school.client.joining.confirm(room.id, [each for each in members if each.waits])
        await expect(page.get_by_role("textbox")).to_have_value("It has air")
        await expect(page.locator(".refusal")).to_contain_text("You can hand it in now")


async def confirm_all(room):
    members = (await room.client.joining.get(room.id)).members
    assert await room.client.joining.confirm(room.id, [each for each in members if each.waits])


async def next_lesson(room, page, name, next_room=None, **joining):
    await room.client.lessons.end(room.id)
    await page.get_by_role("button", name="Go on").wait_for()
    room = next_room or room
    room.code = (await room.client.joining.open(room.id, **joining)).code
    await join_in(page, room.code, name)


async def test_her_own_device_goes_on_and_another_one_has_her_tries_until_the_tap(school):
    room = await open_room(school.client, [NUMBER, TEXT])
    async with phone(school) as page:
        await join_in(page, room.code, "Ben")
        await hand_in(page, "54")
        await expect(page.locator(".outcome")).to_contain_text("Not yet")
        await page.get_by_role("textbox").fill("0.9")
        await room.until_places(Ben="at 1 writing 1")
        await next_lesson(room, page, "Ben", week=True)
        await expect(page.locator("section")).to_have_text(re.compile("Not yet.*54.*4 tries left"))
        await expect(page.get_by_role("textbox")).to_have_value("0.9")
        await page.get_by_label("Question 2").click()
        await room.until_places(Ben="at 2 writing 1")
    await school.client.joining.free(room.id, [room.students["Ben Okafor"]])
    async with phone(school) as page:
        await join_in(page, room.code, "Ben")
        await page.get_by_label("Question 1").click()
        section = page.locator("section")
        await expect(section).to_have_text(re.compile("Ask your teacher to show.*4 tries left"))
        await expect(section).not_to_contain_text(re.compile("54|Not yet"))
        await check_screen(page)
        await hand_in(page, "55")
        await expect(section).to_have_text(re.compile("55.*Ask your teacher.*3 tries left"))
        await confirm_all(room)
        await expect(section).not_to_contain_text("Ask your teacher")


async def test_marks_after_the_bell_arrive_and_are_new_until_she_has_seen_them(school):
    room = await open_room(school.client, [TEXT, NUMBER, FREE])

    async def mark(hint):
        ids = [each.answer_id for each in await room.answers()]
        await school.client.answers.mark(room.id, ids, False, hint=hint)

    async with phone(school) as page:
        closed, news = page.locator(".closed"), page.locator(".news")
        await join_in(page, room.code, "Ben")
        await hand_in(page, "It is cold")
        await expect(page.locator(".outcome")).to_contain_text("Handed in")
        await page.get_by_label("Question 3").click()
        await page.get_by_role("textbox").fill("half a thought")
        await mark("Why?")
        await expect(news).to_contain_text("Question 1")
        await school.client.sets.set_state(room.id, room.set.set_id, answer_pb2.SET_STATE_CLOSED)
        await expect(closed).to_have_text(re.compile("New.*cold.*No answer.*half a thought"))
        await mark(WICKED)
        await expect(closed).to_contain_text(f"Hint: {WICKED}")
        await check_screen(page)
        await press(page, "Back")
        await expect(page.locator(".earlier button")).to_have_text("Ice 0/2")

        await mark("Think of the density.")
        await expect(page.locator(".earlier button")).to_have_text("Ice New 0/2")
        await check_screen(page)
        await school.client.sets.put(room.id, "Steam", [FREE], state=answer_pb2.SET_STATE_OPEN)
        await next_lesson(room, page, "Ben", week=True)
        await check_screen(page)
        await press(page, "See your mark: Ice")
        await expect(closed).to_have_text(re.compile("New.*Think of the density.*half a thought"))
        await press(page, "To the open questions")
        await page.reload()
        await expect(page.locator("#question")).to_have_text(FREE.text)
        await expect(news).to_be_empty()


async def test_a_code_for_homework_keeps_her_in_and_a_corrected_key_is_news(school):
    sets, room = school.client.sets, await open_room(school.client, [NUMBER, FREE])
    async with phone(school) as page:
        await join_in(page, room.code, "Ben")
        await hand_in(page, "0.92")
        await page.locator(".card.right").wait_for()
        await page.get_by_label("Question 2").click()
        await page.get_by_role("textbox").fill("half a thought")
        for week in (True, False):  # the code for a lesson must not shorten her stay
            code = (await school.client.joining.open(room.id, week=week)).code
            await press(page, "Other class")
            await join_in(page, code, "Ben")
            await expect(page.locator("textarea")).to_have_value("half a thought")
        await school.client.lessons.end(room.id)
        assert await room.held() == ["Ben Okafor"]
        await expect(page.locator(".news")).to_be_empty()

        whole = await sets.get(room.id, room.set.set_id)
        whole.questions[0].references[:] = ["9.2"]
        known = {"set_id": whole.set.set_id, "version": whole.set.version, "state": whole.set.state}
        await sets.put(room.id, "Ice", whole.questions, **known)
        await press(page, "See your mark: Question 1")
        await expect(page.locator(".card.wrong")).to_contain_text("New")


async def test_the_teacher_leads_and_typed_text_outlasts_each_of_her_steps(school):
    room = await open_room(school.client, [TEXT, NUMBER])
    first, second = room.set.question_ids
    lead = partial(school.client.sets.lead, room.id, room.set.set_id)
    async with phone(school) as page:
        field, unsent = page.get_by_role("textbox"), page.locator(".unsent")

        async def shows_her_text_with(text):
            await expect(page.locator("main")).to_contain_text(text)
            await expect(unsent.get_by_text("half a thought")).to_be_visible()
            await check_screen(page)

        await join_in(page, room.code, "Ben")
        await field.fill("half a thought")
        await lead(paused=True)
        await shows_her_text_with("Paused")
        await expect(field).to_have_count(0)
        await lead(paused=False, paced_question_id=second)
        await shows_her_text_with("Question 2 of 2")
        await expect(page.locator(".steps")).to_have_count(0)
        await hand_in(page, "0.92")
        await expect(page.locator("section")).to_have_text(re.compile("Right.*Wait for your"))
        await lead(paced_question_id=first)
        await expect(field).to_have_value("half a thought")
        await lead(paced_question_id="", reveal=first)
        await shows_her_text_with("has shown the answers")
        await expect(field).to_have_count(0)

        kept = answer_pb2.Question(question_id=second)
        kept.MergeFrom(NUMBER)
        same = {"set_id": room.set.set_id, "version": room.set.version, "state": room.set.state}
        await school.client.sets.put(room.id, "Ice", [kept], **same)
        await page.reload()
        await shows_her_text_with(f"no longer open.{TEXT.text}")
        await press(page, "Put it aside")
        await page.get_by_text("Not handed in (1)").click()
        await press(page, "Delete this answer")
        assert "thought" not in await stored(page)


async def test_an_answer_that_arrives_during_a_pause_counts_after_it(school):
    room = await open_room(school.client, [NUMBER])
    async with phone(school) as page:
        await join_in(page, room.code, "Ben")
        await page.route("**/SubmitAnswer", lambda route: route.abort())
        await hand_in(page, "0.92")
        await school.client.sets.lead(room.id, room.set.set_id, paused=True)
        await page.unroute("**/SubmitAnswer")
        await expect(page.locator(".unsent")).to_contain_text("0.92")
        await school.client.sets.lead(room.id, room.set.set_id, paused=False)
        await expect(page.locator(".outcome")).to_contain_text("Right")
        assert len(await room.answers()) == 1


@pytest.mark.parametrize(
    ("first", "second", "week"),
    few([("Anna Bauer", "Anna", True), ("Anna", "Anna", False), ("Anna B", "Anna B", False)], 1),
)
async def test_a_code_asks_who_is_there_after_a_child_of_the_same_name(school, first, second, week):
    six = await open_room(school.client, [NUMBER], [first, "Ben"], week=week)
    seven = await open_room(school.client, [FREE], [second])
    async with phone(school) as page:
        await join_in(page, six.code, "Anna")
        await hand_in(page, "4711")
        await expect(page.locator(".outcome")).to_contain_text("4711")
        await press(page, "Other class")
        await join_in(page, seven.code, "Anna")
        for room in (six, seven, six):
            await press(page, "Other class")
            await expect(page.locator(".seat")).to_have_count(1)
            await hand_in(page, room.code)
            await expect(page.locator("h1")).to_have_text("Who are you?")
            await pick(page, "Anna")
        if not week:
            await expect(page.locator(".outcome")).to_contain_text("Ask your teacher")
            await confirm_all(six)
        await expect(page.locator(".outcome")).to_contain_text("4711")


@pytest.mark.parametrize("is_she", [True, False])
async def test_a_name_for_a_week_opens_at_a_tap_only_if_she_says_that_it_is_hers(school, is_she):
    homework = await open_room(school.client, [FREE], ["Mia"], week=True)
    lesson = await open_room(school.client, [TEXT], ["Mia"])
    async with phone(school) as page:
        await join_in(page, homework.code, "Mia")
        await page.get_by_role("textbox").fill("half a thought")
        await press(page, "Other class")
        await hand_in(page, lesson.code)
        for button in ("Mia", "I am Mia"):
            await page.get_by_role("button", name=button, exact=True).click()
        await expect(page.locator("h1")).to_have_text("Are you also in 6a Science?")
        await page.reload()
        await press(page, "Yes" if is_she else "No")
        await expect(page.locator("h1")).to_have_text(TEXT.text)
        await next_lesson(lesson, page, "Mia")  # she is asked only once
        await press(page, "Other class")
        await expect(page.locator(".seat")).to_have_count(1 + is_she)
        if is_she:
            await page.locator(".seat").last.click()
            await expect(page.get_by_role("textbox")).to_have_value("half a thought")
        else:
            await until_forgotten(page, "thought|leaving")
            assert await homework.held() == []


async def test_a_name_that_the_first_version_of_the_page_stored_opens_with_its_text(school):
    room = await open_room(school.client, [FREE])
    async with phone(school) as page:
        await join_in(page, room.code, "Ben")
        await page.evaluate(FIRST_FORMAT, room.set.question_ids[0])
        await page.reload()
        await expect(page.get_by_role("textbox")).to_have_value("half a thought")
        await press(page, "Other class")
        await join_in(page, room.code, "Ben")
        await confirm_all(room)
        await expect(page.get_by_label("Your answer")).to_have_value("half a thought")


async def test_two_names_that_0_12_took_for_one_child_do_not_both_open(school):
    as_0_12 = """() => {
        const key = "gaia.join.seats";
        const old = ({ owner, askedOf, ...seat }) => ({ ...seat, needsCode: false });
        localStorage[key] = JSON.stringify(JSON.parse(localStorage[key]).map(old));
    }"""
    async with phone(school) as page:
        for name in ("Anna Bauer", "Anna"):
            room = await open_room(school.client, [FREE], [name], week=True)
            await join_in(page, room.code, "Anna")
            await press(page, "Other class")
        await page.evaluate(as_0_12)
        await page.reload()
        await press(page, "Other class")
        await expect(page.locator(".seat")).to_have_count(1)


async def test_one_answer_from_two_tabs_without_a_network_is_one_try(school):
    room = await open_room(school.client, [NUMBER])
    async with phone(school) as page:
        await join_in(page, room.code, "Ben")
        tab = await page.context.new_page()
        await tab.goto(f"{school.origin}/join")
        await tab.locator("#question").wait_for()
        await page.context.set_offline(True)
        for each in (page, tab):
            await hand_in(each, "3")
            await expect(each.locator(".outcome")).to_contain_text("saved on this device")
        await page.context.set_offline(False)
        for each in (page, tab):
            await expect(each.locator(".outcome")).to_contain_text("Not yet")
        assert [each.text for each in await room.answers()] == ["3"]


async def until_forgotten(page, pattern):
    async def is_forgotten():
        return not re.search(pattern, await stored(page))

    await until(is_forgotten)


@pytest.mark.parametrize("same_class", [True, pytest.param(False, marks=pytest.mark.long)])
async def test_another_name_after_the_lesson_ends_the_last_childs_claim(school, same_class):
    room = await open_room(school.client, [NUMBER])
    async with phone(school) as page:
        await join_in(page, room.code, "Ben")
        await hand_in(page, "4711")
        await expect(page.locator(".outcome")).to_contain_text("Not yet")
        await page.get_by_role("textbox").fill("half a thought")
        [his_pass] = re.findall(r"gaiap\.\w+", await stored(page))
        await next_lesson(room, page, "Carla", room if same_class else await open_room(room.client))
        assert not re.search("4711|thought", await page.content())
        await until_forgotten(page, f"thought|{his_pass}")


async def test_a_shared_tablet_keeps_nothing_of_the_last_child_with_the_same_given_name(school):
    first = await open_room(school.client, [NUMBER, TEXT], week=True)
    second = await open_room(school.client, names=["Ben Miller"])
    async with phone(school) as page:
        await join_in(page, first.code, "Ben")
        await page.get_by_role("textbox").fill("half a thought")
        await page.get_by_label("Question 2").click()
        await page.context.route("**/SubmitAnswer", lambda route: route.abort())
        await hand_in(page, "an unsent thought")
        tab = await page.context.new_page()
        await tab.goto(school.origin + scan_path(school.key, second.code))
        await pick(tab, "Ben")
        await page.locator("#code").wait_for()
        await tab.reload()  # before the last child's answer is given up
        await until_forgotten(page, "thought|leaving")
        assert await first.held() == []


async def test_one_child_keeps_her_work_in_each_class_until_she_signs_out(school):
    homework = await open_room(school.client, [TEXT], ["Anna"], week=True)
    lesson = await open_room(school.client, [FREE])
    async with phone(school) as page:
        for room, name in ((lesson, "Anna Be."), (homework, "Anna")):
            await join_in(page, room.code, name)
            await page.get_by_role("textbox").fill(f"a thought of {name}")
            await press(page, "Other class")
        await expect(page.locator(".seat small")).to_have_text(["Anna"])
        await join_in(page, lesson.code, "Anna Be.")
        await confirm_all(lesson)
        await expect(page.get_by_role("textbox")).to_have_value("a thought of Anna Be.")
        await press(page, "Not Anna Be.?")
        await press(page, "Sign out")
        await until_forgotten(page, "thought|gaiap|Anna")
        assert [await each.held() for each in (homework, lesson)] == [[], []]


@pytest.mark.parametrize(
    "host",
    ["localhost", pytest.param("127.0.0.1", marks=pytest.mark.long)],
    ids=["other site", "same site"],
)
async def test_a_student_from_an_lms_answers_in_a_frame_also_after_a_reload(school, host):
    """This browser refuses all storage to a frame of another site."""
    room = await open_room(school.client, [NUMBER])
    seal, ids = Seal(school.key), (room.students["Carla"], room.id, "gaia")
    given = seal.close(Pass(seal.holder("", *ids), "", *ids, "", int(time.time()) + 600))
    context = await school.browser.new_context()
    course = f'<iframe src="{school.origin}/join#gaia_pass={given}"></iframe>'
    school.lms_pages["/"] = "text/html", course
    page = await context.new_page()
    await block_third_parties(page)
    await page.goto(school.lms.replace("localhost", host))
    frame = page.frames[1]
    await hand_in(frame, "92")
    await expect(frame.locator(".outcome")).to_contain_text("Not yet")
    await frame.get_by_role("textbox").fill("0.92")
    assert frame.url == f"{school.origin}/join"
    async with frame.expect_navigation():
        await frame.evaluate("location.reload()")
    await frame.locator("form .main").click()
    await expect(frame.locator(".outcome")).to_contain_text("Right")
    await room.until_places(Carla="at 1")
    assert "gaiap" not in str(await context.storage_state())
    assert [each.student_id for each in await room.answers()] == [ids[0]] * 2
    await context.close()


async def test_the_preview_and_the_old_practice_link_send_and_keep_nothing(school):
    async with phone(school, "/practice#old.tokens") as page:
        calls = []
        page.on("request", lambda request: request.method == "GET" or calls.append(request.url))
        await expect(page.locator(".banner")).to_contain_text("Nothing is sent")
        assert page.url == f"{school.origin}/practice"
        await page.goto(f"{school.origin}/join#gaia_preview")
        await page.get_by_label("Six").check()
        await press(page, "Hand in")
        await expect(page.locator(".outcome")).to_contain_text("Right")
        await press(page, "I need help")
        await expect(page.locator("footer")).to_contain_text("You asked for help.")
        assert (calls, await stored(page)) == ([], "[{},{}]")


@pytest.mark.parametrize("language", few(["de", "en", "es"], 1))
async def test_everybody_can_use_each_screen_at_320_px(school, language):
    room = await open_room(school.client, names=["Ben", "Carla", "W" * 60])
    await school.client.joining.take(room.code, room.id, room.students["Carla"], "k" * 16)
    scheme = "dark" if language == "de" else "light"
    async with phone(school, locale=language, color_scheme=scheme) as page:

        async def check(selector):
            await page.locator(selector).first.wait_for()
            await check_screen(page)

        await expect(page.locator("html")).to_have_attribute("lang", language)
        await hand_in(page, "BKT")
        await check(".refusal:not(:empty)")
        await hand_in(page, room.code)
        await check(".names")
        await pick(page, "W" * 60)
        await check(".choices")
        await page.locator(".steps button").nth(1).click()
        await hand_in(page, "92")
        await page.locator("footer button").click()
        await check(".card.wrong")
        await page.locator("header button").click()
        await check("main > .main")


async def test_a_web_process_without_a_doors_token_says_so(school, tmp_path):
    room = await open_room(school.client)
    reader = access_pb2.PutPrincipalRequest(principal_id="reader", role=access_pb2.ROLE_READER)
    await keep_principal(Path(school.cluster.credentials), reader, tmp_path / "reader.json")
    web = await asyncio.to_thread(
        WebProcess, school.cluster.addresses, credentials=tmp_path / "reader.json"
    )
    with web:
        async with phone(SimpleNamespace(browser=school.browser, origin=web.origin)) as page:
            await hand_in(page, room.code)
            await expect(page.locator(".refusal")).to_contain_text("not set up here")
        assert "--role door" in web.log()
