"""One set over two lessons with a night between: a class on a secure cluster of three peers.

With GAIA_LONG=1 it has 30 students instead of 15, every student has Chromium, and the clocks also
move on to the evening.
"""

import asyncio
from contextlib import suppress
from datetime import UTC, datetime

import pytest

pytest.importorskip("playwright.async_api")

import httpx
from gaia.access.v1 import access_pb2
from gaia.answer.v1 import answer_pb2
from playwright.async_api import expect

from gaia_grpc.testing import web_process
from gaia_grpc.testing.process import peer_environment
from tests.support.doors import open_doors
from tests.support.forked_commands import gaia_program
from tests.support.patience import PATIENCE_S
from tests.support.ports import free_port
from tests.web.browser import open_browser
from tests.web.join.room import ON, pick
from tests.web.lesson import until
from tests.web.sets.two_lessons import figures, script
from tests.web.sets.two_lessons.devices import Chromium, Program, press
from tests.web.sets.two_lessons.figures import shows
from tests.web.sets.two_lessons.script import DRAFTS, EVENING, LONG, NAMES, PLANS, QUESTIONS
from tests.web.sets.weekly import SHIFTED

pytestmark = [pytest.mark.e2e, pytest.mark.timeout(900)]

IN_CHROMIUM = NAMES if LONG else ("Amelie", "Lena", "Tariq")
AT_ONCE = 6 if LONG else len(NAMES)
"""Students whom the test moves at a time. All their browsers share one machine."""
SETTINGS = ON | {"detector.min_activity": "1h"}
"""Otherwise the detector's estimates would begin on a slow machine, and not on a quick one."""
WEB_AHEAD = """
import os, runpy, sys, time
real_ns, ahead_ns = time.time_ns, int(os.environ["AHEAD_MS"]) * 1_000_000
time.time_ns = lambda: real_ns() + ahead_ns
def seconds():  # gRPC compares its deadlines with the real clock
    is_ours = sys._getframe(1).f_globals.get("__name__", "").startswith("gaia_grpc.web")
    return (real_ns() + ahead_ns * is_ours) / 1e9
time.time = seconds
runpy.run_module("gaia_grpc", run_name="__main__")
"""
GO = """(address) => {
    history.pushState(null, "", address);
    dispatchEvent(new PopStateEvent("popstate"));
}"""
FIRST_DAY = [name for name in NAMES if PLANS[name][0]]


class School:
    """The servers, the devices, and the ledger of what was done on them."""

    def __init__(self, doors, browser, http):
        self.doors, self.browser, self.http = doors, browser, http
        self.origin, self.ahead_ms = str(http.base_url), 0
        self.zone = f"Etc/GMT{datetime.now(UTC).hour - 12:+}"  # where it is noon
        self.ledger, self.errors, self.laptop = script.Ledger(), [], Chromium(self)
        self.devices = {e: (Chromium if e in IN_CHROMIUM else Program)(self) for e in FIRST_DAY}

    async def begin(self):
        client = self.doors.client
        self.id = await client.own_classes.create(figures.TITLE, NAMES[::-1], teacher_id="kim")
        self.ids = {e.name: e.student_id for e in (await client.joining.get(self.id)).members}
        self.set = await client.sets.put(
            self.id, "Ice", list(QUESTIONS.values()), state=answer_pb2.SET_STATE_OPEN
        )
        token = await self.doors.add("kim", access_pb2.ROLE_TEACHER, teacher_id="kim")
        await self.doors.start_web(port=self.http.base_url.port)
        await self.laptop.open(f"/class/{self.id}#{token}", width=1366)
        await expect(self.laptop.page.locator(".seat")).to_have_count(len(NAMES))

    async def show(self, page, *parts):
        """Goes to a page of the class as a link does, without a reload."""
        await self.laptop.page.evaluate(GO, "/".join(["", page, self.id, *parts]))
        return self.laptop.page

    async def show_code(self):
        page = await self.show("projector")
        await press(page, "Let students join")
        return await page.locator(".code").inner_text()

    async def work(self, name):
        for number, text in PLANS[name][self.ledger.day]:
            left = script.MOST_TRIES[number] - len(self.ledger.tries(name=name, number=number))
            await self.devices[name].hand_in(self.ledger.add(name, number, text), left)

    async def go(self, name, number):
        await self.devices[name].go(number)
        self.ledger.at[name] = number

    async def switch_devices_off(self):
        await asyncio.gather(*(each.switch_off() for each in set(self.devices.values())))

    async def end_lesson(self):
        page = await self.show("class")
        for button in ("End the lesson", "End it now"):
            await press(page, button)
        await expect(page.locator(".said")).to_contain_text(["The lesson is over"])
        self.ledger.at, self.ledger.writing = {}, set()
        stored = [each async for each in self.doors.client.answers.list(self.id)]
        assert len(stored) == len(self.ledger.log)
        minutes = {(each.student_id, each.text): each.submit_ms // 60_000 for each in stored}
        for each in self.ledger.log:
            each.minute = minutes[self.ids[each.name], each.text]

    async def switch_off_until(self, hours):
        """All starts again with clocks that are so far ahead."""
        cluster, self.ahead_ms = self.doors.cluster, hours * 3_600_000
        await self.laptop.switch_off()
        await asyncio.to_thread(self.doors.webs[-1].stop)
        for node_id in cluster.node_ids:
            cluster.set_environment(node_id, {"PEER_WALL_SHIFT_S": str(hours * 3_600)})
        await asyncio.to_thread(cluster.restart, *cluster.node_ids, timeout=PATIENCE_S)
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(web_process, "PROGRAM", ("-c", WEB_AHEAD))
            patch.setenv("AHEAD_MS", str(self.ahead_ms))
            await self.doors.start_web(port=self.http.base_url.port)

        async def has_caught_up():
            return (await self.doors.client.cluster.status()).elapsed_ms > self.ahead_ms

        await until(has_caught_up)
        await self.laptop.open(f"/class/{self.id}")
        await self.laptop.page.locator(".summary").wait_for()


async def each_of(names, act):
    turns = asyncio.Semaphore(AT_ONCE)

    async def one(name):
        async with turns:
            await act(name)

    async with asyncio.TaskGroup() as group:
        for name in names:
            group.create_task(one(name))


async def first_lesson(school):
    cluster, ledger, code = school.doors.cluster, school.ledger, await school.show_code()
    await each_of(FIRST_DAY, lambda name: school.devices[name].join(code, name))
    await school.work("Lena")
    grid = await school.show("sets", school.set.set_id)
    # Places are reported once a second, so a page that closes sooner never counts as offline.
    await expect(grid.locator(".sheet tbody tr", has_text="Lena")).to_contain_text("question")
    await school.devices["Lena"].switch_off()  # and she never finds it again
    ledger.at["Lena"] = None
    leader = await cluster.aio.leader(PATIENCE_S)

    async def work(name):
        await school.work(name)
        if name == "Émile":  # he has one answer, so those of others are on their way
            await cluster.aio.kill(leader)
        if name in DRAFTS:
            await school.go(name, 4)
            await school.devices[name].page.get_by_role("textbox").fill(DRAFTS[name])
            ledger.writing.add(name)

    await each_of([name for name in FIRST_DAY if name != "Lena"], work)
    await figures.check_grid(school)
    await figures.check_board(school)
    await figures.check_projector(school, with_answers=False)
    await school.end_lesson()
    await school.switch_devices_off()


async def evening(school):
    page = await school.show("sets", school.set.set_id)
    await shows(page, ".state > p", [f"Open · {school.ledger.who_is_in()}"])
    await press(page, "Close the set")
    await page.get_by_role("link", name=QUESTIONS[3].text).click()
    for text, (mark, words) in EVENING.items():
        card = page.locator(".to-mark .answer", has_text=text)
        await press(card, "Wrong, with a hint" if words else "Right")
        if words:
            await page.get_by_label("Your hint for this answer").fill(words)
            await press(page.locator("dialog"), "Wrong, with a hint")
        for each in school.ledger.tries(text=text):
            each.mark, each.words = mark, words
    await figures.check_grid(school, is_open=False)


async def go_on_elsewhere(school, name):
    """On a device that is not hers, she has her tries at once and her texts after the tap."""
    device, [earlier] = school.devices[name], school.ledger.tries(name=name, number=3)
    await device.check_lacks([earlier.text, earlier.words, "Your answer:", *DRAFTS.values()])
    await school.work(name)
    await school.go(name, 3)
    outcome = device.page.locator(".outcome")
    await expect(outcome).to_contain_text("Ask your teacher to show it")
    await expect(outcome).not_to_contain_text(earlier.text)
    await shows(school.laptop.page, ".confirm button", [f"Confirm {name}"])
    await press(school.laptop.page, f"Confirm {name}")
    await expect(outcome).to_contain_text(f"{earlier.text}Hint: {earlier.words}")


async def share_the_tablet(school, code):
    tablet = school.devices["Zoë"] = school.devices["Tariq"]
    await tablet.join(code, "Zoë")
    await tablet.check_lacks(["Tariq", DRAFTS["Tariq"], script.COLD, "Hint:", "Your answer:"])
    await school.work("Zoë")
    for button in ("Not Zoë?", "Sign out"):
        await press(tablet.page, button)
    del school.ledger.at["Zoë"]
    await pick(tablet.page, "Tariq")
    await go_on_elsewhere(school, "Tariq")


async def second_lesson(school):
    ledger, devices, code = school.ledger, school.devices, await school.show_code()
    ledger.day = 1
    with_own_device = [name for name in FIRST_DAY if name not in ("Lena", "Tariq")]

    async def come_back(name):
        last = ledger.counted(name=name)
        await devices[name].read_closed_set(last, any(each.text in EVENING for each in last))

    async def work(name):
        await school.go(name, 4)
        if name in DRAFTS:
            await expect(devices[name].page.get_by_role("textbox")).to_have_value(DRAFTS[name])
        await school.work(name)

    await each_of(with_own_device, lambda name: devices[name].join(code, name))
    grid = await school.show("sets", school.set.set_id)
    await expect(grid.locator(".confirm mark")).to_contain_text(f"{len(with_own_device)} students")
    await press(grid, "Confirm all")
    await expect(grid.locator(".confirm")).to_have_count(0)
    await each_of(with_own_device, come_back)
    await press(grid, "Open for students")
    await shows(school.laptop.page, ".state > p b", ["Open"])
    devices["Lena"] = Chromium(school)
    await devices["Lena"].join(code, "Lena")
    await go_on_elsewhere(school, "Lena")
    await share_the_tablet(school, code)
    await each_of(with_own_device, work)
    await figures.check_grid(school)
    await figures.check_board(school)
    await figures.check_projector(school)
    await school.end_lesson()


async def check_records(school):
    await figures.check_summaries(school)
    await figures.check_weeks(school)
    await figures.check_files_of_the_set(school)


async def export_amelie(school):
    """She joins on the tablet, so she has a hold and a place beside her remembered phone."""
    await school.devices["Amelie"].switch_off()
    school.devices["Amelie"] = school.devices["Tariq"]
    await school.devices["Amelie"].join(await school.show_code(), "Amelie")
    await school.go("Amelie", 3)

    def export():
        return school.doors.client.classrooms.export_student_data(school.ids["Amelie"])

    async def has_her_place():
        place = (await export()).memberships[0].place
        return place.online and place.question_id == school.set.question_ids[2]

    await until(has_her_place)
    data, tries = await export(), school.ledger.tries
    [member] = data.memberships
    assert (member.typed_name, member.remembers_device) == ("Amelie", True)
    assert member.HasField("hold")
    assert sorted((e.question, e.answer.text, e.answer.mark.hint) for e in data.answers) == sorted(
        (QUESTIONS[each.number].text, each.text, each.words) for each in tries(name="Amelie")
    )
    lessons = sorted(data.lessons, key=lambda each: each.start_ms)
    assert [(each.right, each.wrong) for lesson in lessons for each in lesson.students] == [
        script.marks(tries(name="Amelie", day=day)) for day in (0, 1)
    ]
    assert [name for name in NAMES if school.ids[name] in str(data)] == ["Amelie"]


def on_disks(cluster, student_id, texts):
    """Returns the peers with what they have of these. Only the audit log may keep the id."""
    found = set()
    for node_id in cluster.node_ids:
        folder = cluster.peer(node_id).data_dir
        for file in folder.rglob("*"):
            with suppress(FileNotFoundError, IsADirectoryError):
                data, is_audit = file.read_bytes(), file.is_relative_to(folder / "audit")
                wanted = texts if is_audit else [student_id, *texts]
                found |= {(node_id, each) for each in wanted if each.encode() in data}
    return found


async def delete_amelie(school):
    cluster, her_id = school.doors.cluster, school.ids["Amelie"]
    texts = ["Amelie", script.PENGUINS, EVENING[script.PENGUINS][1], script.ICEBERGS]
    await cluster.aio.wait_applied_equal(PATIENCE_S)
    assert len(on_disks(cluster, her_id, texts)) == 3 * len([her_id, *texts])
    page = await school.show("sets", school.set.set_id)
    await expect(page.locator(".sheet")).to_contain_text(script.PENGUINS)
    command = await asyncio.create_subprocess_exec(
        gaia_program(), "classrooms", "forget-student", her_id, "--yes",
        "--cluster", ",".join(cluster.addresses),
        env=peer_environment({"GAIA_CREDENTIALS": str(cluster.credentials)}),
    )  # fmt: skip
    assert await command.wait() == 0
    school.ledger.forget("Amelie")

    await shows(school.devices["Amelie"].page, ".names button", school.ledger.names)
    await figures.check_grid(school)
    await page.get_by_role("link", name=QUESTIONS[3].text).click()
    await expect(page.locator(".lists")).to_contain_text(script.COLD)
    await expect(page.locator(".lists")).not_to_contain_text(script.PENGUINS)
    await shows(await school.show("sets"), ".members li", school.ledger.names)
    await figures.check_projector(school)
    await check_records(school)

    async def is_erased():
        return not on_disks(cluster, her_id, texts)

    with suppress(TimeoutError):
        await until(is_erased)
    assert on_disks(cluster, her_id, texts) == set()


@pytest.mark.long
async def test_a_class_goes_on_the_next_day_and_each_figure_agrees_with_its_hand_ins():
    options = {"peers": 3, "webs": 0, "program": SHIFTED, "settings": SETTINGS}
    # A kept connection may be closed just when it is used; a browser then asks again by itself.
    calls = {"limits": httpx.Limits(max_keepalive_connections=0), "timeout": PATIENCE_S}
    origin = f"http://127.0.0.1:{free_port()}"
    async with (
        open_browser() as browser,
        open_doors(secure=True, **options) as doors,
        httpx.AsyncClient(base_url=origin, trust_env=False, **calls) as http,
    ):
        school = School(doors, browser, http)
        try:
            await school.begin()
            await first_lesson(school)
            if LONG:
                await school.switch_off_until(hours=7)
            await evening(school)
            await school.switch_off_until(hours=21)
            await figures.check_summaries(school)
            await second_lesson(school)
            await check_records(school)
            await export_amelie(school)
            await delete_amelie(school)
        finally:
            await school.switch_devices_off()
        assert school.errors == []
