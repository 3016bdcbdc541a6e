"""The board of a secure cluster: what it says, and how it tells the teacher."""

import asyncio
import json
import re
from types import SimpleNamespace

import pytest
import pytest_asyncio

pytest.importorskip("playwright.async_api")

from gaia.access.v1 import access_pb2
from playwright.async_api import expect

from gaia_grpc.web.pulse import LogClock
from gaia_grpc.web.signin.names import Names
from gaia_grpc.web.signin.tokens import sign_in
from gaia_grpc.web.topics.classroom import ClassroomFeed
from tests.support.doors import open_doors
from tests.web.browser import check_access, open_browser, visit
from tests.web.lesson import until
from tests.web.support import raise_alert, work

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]

# Records what a headless browser can't let anybody hear or feel.
DEVICE = """
    window.told = { tones: 0, pulses: 0, locks: 0 };
    const start = OscillatorNode.prototype.start;
    OscillatorNode.prototype.start = function (at) { told.tones++; start.call(this, at); };
    navigator.vibrate = () => told.pulses++;
    navigator.wakeLock.request = async () => (told.locks++, { release: () => told.locks-- });
    // Chromium deletes a notification that is listed while it is about to be shown.
    window.notifications = [];
    const show = ServiceWorkerRegistration.prototype.showNotification;
    ServiceWorkerRegistration.prototype.showNotification = async function (...values) {
        await show.apply(this, values);
        notifications = (await this.getNotifications()).map((each) => [each.title, each.body]);
    };
"""


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def school(tmp_path_factory):
    folder = tmp_path_factory.mktemp("school")
    (folder / "names.csv").write_text("id,name\ns-1,Ana Berg\ns-2,Ana Cruz\ns-3,Ben Ott\n")
    (folder / "doors.toml").write_text('names = "names.csv"')
    async with open_browser() as browser, open_doors(secure=True, peers=1, webs=0) as doors:
        await doors.start_web(doors=folder / "doors.toml")

        async def add_class(classroom, teacher, *students):
            """Returns the teacher's token."""
            await doors.client.classrooms.put(
                classroom, teacher_ids=[teacher], student_ids=students
            )
            return await doors.add(teacher, access_pb2.ROLE_TEACHER, teacher_id=teacher)

        yield SimpleNamespace(
            browser=browser, client=doors.client, origin=doors.web.origin, add_class=add_class
        )


async def relay(page, change):
    """Passes each message of the server through `change`, which may return None to hold it back."""

    def connect(route):
        def pass_on(text):
            if (message := change(json.loads(text))) is not None:
                route.send(json.dumps(message))

        route.connect_to_server().on_message(pass_on)

    await page.route_web_socket("**/ws", connect)


async def test_a_new_student_has_no_past_and_any_id_works(school):
    room, students = "2026/7c", ["..", "__proto__", "constructor"]
    token = await school.add_class(room, "ida", *students)
    await work(school.client, "constructor", room, "Right", *["incorrect"] * 6)
    await work(school.client, "..", room, "help", "help")
    await school.client.classrooms.put("art", teacher_ids=["ida"], student_ids=["__proto__"])
    await work(school.client, "__proto__", "art", "keypress")
    await school.client.alerts.intervene("feedback", student_id="__proto__", teacher_id="ida")
    async with visit(school.browser, f"{school.origin}/class/2026%2F7c") as ida:
        page = ida.page
        await expect(page.locator("h1")).to_have_text("This page needs its link")
        await page.get_by_label("Your link").fill(f"{school.origin}/#{token}")
        await page.keyboard.press("Enter")
        await expect(page.locator(".next .first h2")).to_have_text("..")
        assert token not in page.url
        await expect(page.locator(".next .first .why")).to_have_text("")
        await expect(page.locator(".next .row p")).to_contain_text("6 of 7 answers wrong")
        for student, facts in (
            ("..", ["no answers", "0"]),
            ("constructor", ["6 of 7", " sec", "0"]),
        ):
            await page.locator(f'[data-student="{student}"]').click()
            await page.reload()
            await expect(page.locator(".who h1")).to_have_text(student)
            await expect(page.locator(".facts td")).to_have_count(len(facts))
            await expect(page.locator(".facts td")).to_contain_text(facts)
        await page.locator("[data-student=__proto__]").click()
        await expect(page.locator(".log")).to_contain_text("Gave feedback")  # in the other class


async def test_a_student_who_goes_on_to_another_class_keeps_the_chart(school):
    for room in ("first", "second"):
        await school.client.classrooms.put(room, teacher_ids=["max"], student_ids=["mo"])
    await work(school.client, "mo", "first", "correct")
    clock = LogClock()
    clock.observe((await school.client.metrics.aggregate("mo", "math")).aggregate.window_end_ms)
    feed = ClassroomFeed(school.client, "first", clock, Names())

    async def charts():
        await feed._read_classroom()
        await feed._read_lessons()
        return list(feed.read(0)[0]["lessons"])

    assert await charts() == ["mo"]
    await work(school.client, "mo", "second", "correct")
    assert await charts() == ["mo"]
    await school.client.classrooms.put("first", teacher_ids=["max"], student_ids=[])
    assert await charts() == []


async def test_two_teachers_share_a_browser(school):
    tokens = [await school.add_class(f"of-{name}", name, f"{name}-1") for name in ("kim", "lee")]
    for name in ("kim", "lee"):
        await work(school.client, f"{name}-1", f"of-{name}", "help")
    async with visit(school.browser, f"{school.origin}/#{tokens[0]}") as kim:
        await expect(kim.page.locator(".next .first h2")).to_have_text("kim-1")
        lee = await kim.context.new_page()
        await lee.goto(f"{school.origin}/#{tokens[1]}")
        await expect(lee.locator(".next .first h2")).to_have_text("lee-1")
        await kim.page.reload()
        await expect(kim.page.locator(".next .first h2")).to_have_text("kim-1")
        await lee.goto(f"{school.origin}/class/of-kim")
        await expect(lee.locator("h1")).to_have_text("You are not a teacher of this class")


async def test_nothing_is_said_before_the_alerts_have_come(school):
    token = await school.add_class("slow", "sam", "sue")
    await raise_alert(school.client, "sue", "slow")
    has_room, has_beat = asyncio.Event(), asyncio.Event()

    def without_alerts(message):
        if has_room.is_set() and message["type"] == "progress":
            has_beat.set()
        if "aggregates" in message:
            has_room.set()
        return None if "cursor" in message else message

    async with visit(school.browser, f"{school.origin}/about") as sam:
        await relay(sam.page, without_alerts)
        await sam.page.goto(f"{school.origin}/class/slow#{token}")
        await has_beat.wait()
        assert await sam.page.inner_text("body") == "Connecting…"


async def test_the_teacher_is_told_without_a_name_until_the_class_falls_silent(school):
    students = ["tia", "tom", "tove", "tudor"]
    token = await school.add_class("5t", "tess", *students)
    for student in students:
        await work(school.client, student, "5t", "correct")
    ahead_ms = 0

    def later(message):
        return (
            message | {"now_ms": message["now_ms"] + ahead_ms} if "now_ms" in message else message
        )

    link = f"{school.origin}/about"
    async with (
        open_browser(full=True) as browser,  # the headless shell shows no notifications
        visit(browser, link, permissions=["notifications"]) as tess,
    ):
        page = tess.page
        await page.add_init_script(DEVICE)
        await relay(page, later)
        await page.goto(f"{school.origin}/class/5t#{token}")
        await page.get_by_role("button", name="More").click()
        for way in ("Play a sound", "Vibrate", "Show a notification"):
            await page.get_by_label(way).click()
        await until_told(page, ["5t", "You will be told like this."])
        await page.get_by_role("button", name="Close").click()
        await until(lambda: page.evaluate("told.tones === 2 && told.locks === 1"))

        await work(school.client, "tom", "5t", *["error"] * 3)  # listed, but not pushed
        await expect(page.locator(".next .first h2")).to_have_text("tom")
        # Timers fire in order, so a signal for that alert would have come before this one.
        await page.evaluate("new Promise((resolve) => setTimeout(resolve, 300))")
        await work(school.client, "tia", "5t", "help")
        await until_told(page, ["5t", "A student has asked for help."])
        assert await page.evaluate("told") == {"tones": 4, "pulses": 2, "locks": 1}

        ahead_ms = 130_000
        await expect(page.locator(".next .said")).to_contain_text("Nothing new since")
        await expect(page.locator(".seat.still")).to_have_count(2)
        await expect(page.locator(".next .row").first).to_contain_text("Asked for help")
        await expect(page.locator(".notice")).to_have_count(0)
        await until(lambda: page.evaluate("told.locks === 0"))
        await check_access(page)


async def test_names_and_seats_are_on_each_device_until_the_teacher_signs_out(school):
    await school.client.classrooms.put("8a", teacher_ids=["uma"], student_ids=["s-1", "s-2", "s-3"])
    link = f"{school.origin}/class/8a#{await sign_in(school.client, 'uma', 'once')}"
    async with (
        visit(school.browser, f"{school.origin}/about") as laptop,
        visit(school.browser, f"{school.origin}/about") as phone,
    ):
        # What the browser holds from before the cluster knew seats.
        await laptop.page.evaluate(
            """localStorage["gaia.names"] = '{"s-3": "Benny"}';
            localStorage["gaia.rooms"] = '{"8a": {"seats": ["s-3", null, "s-1", "s-2"]}}'"""
        )
        await laptop.page.goto(link)
        await expect(laptop.page.locator(".seat a")).to_have_text(["Benny", "Ana B.", "Ana C."])
        await until(lambda: laptop.page.evaluate("localStorage['gaia.rooms'] === '{}'"))

        page = phone.page
        await page.goto(link)
        await expect(page.locator(".seat a")).to_have_text(["Ben", "Ana B.", "Ana C."])
        await page.get_by_role("button", name="More").click()
        await page.get_by_role("button", name="Move seats").click()
        for name in ("Ana C.", "Ben"):
            await page.get_by_role("button", name=name).click()
        await page.get_by_role("button", name="Done").click()

        moved = {0: "s-2", 2: "s-1", 3: "s-3"}

        async def is_saved():
            plan = (await school.client.classrooms.get_seats("8a")).plan
            return {each.place: each.student_id for each in plan.seats} == moved

        await until(is_saved)
        await page.get_by_role("button", name="More").click()
        await page.get_by_role("button", name="Sign out").click()
        await page.wait_for_url(f"{school.origin}/")
        await expect(page.locator("h1")).to_have_text("This page needs its link")
        assert not re.search("Ana|gaia_", await page.evaluate("JSON.stringify(localStorage)"))
        await laptop.page.reload()
        await expect(laptop.page.locator("h1")).to_have_text("This page needs its link")


async def until_told(page, notification):
    async def is_shown():
        return await page.evaluate("notifications") == [notification]

    await until(is_shown)
