"""A teacher's two days in Chromium: a real import, provider and secure cluster, and a night off."""

import asyncio
import itertools
import re
import time
from collections import Counter
from datetime import UTC, datetime
from random import Random

import pytest

pytest.importorskip("playwright.async_api")

from gaia.access.v1 import access_pb2
from gaia.metrics.v1.metrics_pb2 import Metric, MetricBatch, PublishMetricsRequest
from playwright.async_api import expect

from gaia_grpc.client import Client
from gaia_grpc.testing import free_ports
from gaia_grpc.testing.process import peer_environment
from tests.support.doors import open_doors
from tests.support.forked_commands import gaia_program
from tests.support.patience import PATIENCE_S
from tests.web.browser import check_access, open_browser
from tests.web.lesson import until
from tests.web.sets.weekly import SHIFTED
from tests.web.signin.provider import log_in, running_provider
from tests.web.support import open_socket
from tests.web.term.pages import download, expect_rows, expect_tiles

pytestmark = pytest.mark.e2e

MINUTE_MS, DAY_MS = 60_000, 86_400_000
CLASSES = ("5b", "6a", "6b", "7a", "7c", "8a")
NAMES = {
    "ana": "Ana Berg", "anc": "Ana Cruz", "ben": "Ben Ott", "cem": "Cem Ay", "dua": "Dua Roy",
    "eli": "Eli Vo",
}  # fmt: skip
"""The students of 5b. Dua's tablet is offline, and Eli is ill."""
PRESENT = ("ana", "anc", "ben", "cem", "dua")
PHONE = {"width": 390, "height": 844}


def write_export(folder):
    users = [
        "kim,teacher,Kim,Oakley,kim@oak.example",
        "lee,teacher,Lee,Lind,lee@oak.example",
        *(f"{each},student,{name.replace(' ', ',')}," for each, name in NAMES.items()),
    ]
    members = [f"5b,{each},student" for each in NAMES]
    for room in CLASSES:
        members.append(f"{room},{'lee' if room == '8a' else 'kim'},teacher")
    for room, number in itertools.product(CLASSES[1:], range(26)):
        users.append(f"{room}-{number},student,Student,{number},")
        members.append(f"{room},{room}-{number},student")
    folder.mkdir()
    for name, lines in {
        "users": ["sourcedId,role,givenName,familyName,email", *users],
        "enrollments": ["classSourcedId,userSourcedId,role", *members],
        "classes": ["sourcedId,title", *(f"{room},Class {room}" for room in CLASSES)],
    }.items():
        (folder / f"{name}.csv").write_text("\n".join(lines) + "\n")


class Students:
    """Apps that send what the students of 5b do, and a count of it for each lesson."""

    def __init__(self, client):
        self._client, self._draw, self._sequence = client, Random(1), itertools.count(1)
        self.ahead_ms = 0
        self.done, self.unsent = [], []

    def _now_ms(self):
        return time.time_ns() // 1_000_000 + self.ahead_ms

    async def send(self, student, metrics):
        batch = MetricBatch(
            classroom_id="5b", student_id=student, app_name="math", source_id=student,
            source_epoch=1, sequence=next(self._sequence), sent_at_ms=self._now_ms(),
            metrics=metrics,
        )  # fmt: skip
        request = PublishMetricsRequest(batches=[batch])
        answer = await self._client.call(lambda peer: peer.metrics.PublishMetrics, request)
        assert answer.results[0].accepted_count + answer.results[0].late_count == len(metrics)

    async def hold_lesson(self, asking):
        """Sends the last 9 minutes. Wrong answers are early, so that only asking raises alerts."""
        self.done.append({student: Counter() for student in PRESENT})
        for student, done in self.done[-1].items():
            now_ms, metrics = self._now_ms(), []
            for ago in (8, 7, 6, *self._draw.sample(range(1, 6), self._draw.randint(2, 5)), 0):
                kinds = ["correct"] * self._draw.randint(1, 3)
                kinds += self._draw.choices(["error", "hint"], k=2) * (ago > 5)
                kinds += ["help"] * (ago == 0 and student in asking)
                at_ms = now_ms - ago * MINUTE_MS
                metrics += [Metric(metric_type=k, value=1, event_time_ms=at_ms) for k in kinds]
                done.update([*kinds, "minutes"])
            if student == "dua":
                self.unsent += metrics
            else:
                await self.send(student, metrics)

    def rows(self, day, students):
        done = self.done[day]
        kinds = ("minutes", "correct", "error", "hint")
        return [[NAMES[each], *(done[each][kind] for kind in kinds)] for each in students]

    def total(self, days, students):
        return sum((self.done[day][each] for day in days for each in students), Counter())


def share(done):
    return f"{int(100 * done['correct'] / (done['correct'] + done['error']) + 0.5)}%"


async def visit_student(page, name, what):
    await page.locator(".next li", has_text=name).get_by_role("button", name="I’ll go").click()
    await page.get_by_role("button", name=what).click()


async def expect_summary(page, **groups):
    for group, names in groups.items():
        shown = page.locator(f".summary .{group.replace('_', '-')}").locator("dt, :scope > p")
        await expect(shown).to_have_text(names)


async def first_day(page, students, client):
    await page.get_by_role("link", name="Sign in").click()
    await log_in(page, "kim@oak.example")
    await expect(page.locator("#classes a")).to_have_text([f"Class {c}" for c in CLASSES[:5]])
    await page.get_by_role("link", name="Class 5b").click()
    await expect(page.locator(".seat a")).to_have_text(
        ["Ana B.", "Ana C.", "Ben", "Cem", "Dua", "Eli"]
    )
    begin_s = time.monotonic()
    await students.hold_lesson(asking=("ana", "ben"))
    await visit_student(page, "Ana B.", "Explained")
    # That sends the note of the first visit; the second is not meant.
    await page.locator(".next li", has_text="Ben").get_by_role("button", name="I’ll go").click()
    await page.get_by_role("button", name="I’m not going").click()

    async def is_noted():
        return (await client.lessons.latest("5b")).lessons[0].totals.visits == 1

    await until(is_noted)
    wait_ms = (await client.lessons.latest("5b")).lessons[0].students[0].wait_ms
    assert 0 < wait_ms < (time.monotonic() - begin_s) * 1_000
    return wait_ms


async def second_day(page, students, wait_ms):
    # The token has ended in the night. The provider still knows the teacher.
    await page.get_by_role("link", name="Sign in").click()
    await page.get_by_role("link", name="Class 5b").click()
    await expect(page.locator(".said")).to_contain_text("The lesson ended yesterday; last work at")
    await expect(page.locator(".first .why")).to_have_text("2 of 4 were stuck.")
    await expect(page.locator("#room")).to_have_text("4 of 6 took part")
    await expect_summary(
        page,
        in_vain=["Ben"],
        helped=["Ana B."],
        unvisited=["Ana C., Ben, Cem"],
        absent=["Dua, Eli"],
    )
    wait_s = (wait_ms + 500) // 1_000
    wait = rf"{wait_s}\ssec" if wait_s < 60 else rf"{(wait_ms + 30_000) // MINUTE_MS}\smin"
    await expect(page.locator(".helped dd")).to_have_text(
        re.compile(rf"^Explained at \d\d:\d\d, after {wait}$")
    )

    await students.hold_lesson(asking=("ben", "cem"))
    await page.get_by_role("button", name="End the lesson").wait_for()
    await visit_student(page, "Ben", "Encouraged")
    await page.get_by_role("button", name="End the lesson").click()
    await page.get_by_role("button", name="End it now").click()
    await expect(page.locator(".said")).to_contain_text("The lesson is over; last work at")
    await expect_summary(page, in_vain=["Cem"], helped=["Ben"])
    await expect(page.locator(".next .row")).to_have_count(0)
    await check_access(page)

    await page.get_by_role("link", name="Previous lesson").click()
    await expect_rows(page, "ways", students.rows(0, PRESENT[:4]))
    await students.send("dua", students.unsent)
    await expect_rows(page, "ways", students.rows(0, PRESENT))
    await expect_tiles(page, "5", share(students.total([0], PRESENT)), "2", "1")
    await expect_summary(page, in_vain=["Ben"], helped=["Ana B."], absent=["Eli"])
    await check_access(page)
    await page.get_by_role("link", name="Next lesson").click()
    await expect_rows(page, "ways", students.rows(1, PRESENT))


async def read_the_term(page, students):
    await page.get_by_role("link", name="Weeks").click()
    both, date = (0, 1), re.compile(r"^\w{3} \d+$")
    await expect_tiles(page, share(students.total(both, PRESENT)), "2", re.compile(r"\d"), "3")
    helped = {"ana": "1 1 0", "anc": "0 0 0", "ben": "2 1 1", "cem": "1 0 1", "dua": "0 0 0"}
    for student, figures in helped.items():
        last = date if student in ("ana", "ben") else "none"
        cells = page.locator(".students tr", has_text=NAMES[student]).locator("td:not(.drawn)")
        await expect(cells).to_have_text(
            ["2", share(students.total(both, [student])), *figures.split(), last]
        )
    await expect(page.locator(".plot").first.locator("li .unseen")).to_contain_text(
        [f": {share(students.total([day], PRESENT))} of" for day in both]
    )
    await check_access(page)
    columns = ("name", "minutes", "right", "wrong", "hints")
    assert [[row[each] for each in columns] for row in await download(page)] == [
        list(map(str, row)) for day in (1, 0) for row in students.rows(day, PRESENT)
    ]

    await page.get_by_role("link", name="Ben Ott").click()
    await expect_tiles(page, "2", share(students.total(both, ["ben"])), "1", "1")
    await expect(page.locator(".help dd")).to_contain_text(["Encouraged, after", "Not reached"])
    minutes = [str(students.done[day]["ben"]["minutes"]) for day in both]
    await expect(page.locator(".plot").nth(1).locator("li b")).to_have_text(minutes)
    assert "Ben" not in await page.title()
    await check_access(page)


async def check_who_sees(doors):
    async def is_audited():
        request = access_pb2.ListAuditEventsRequest(target="student:dua")
        for node_id in doors.cluster.node_ids:
            address, own = doors.cluster.address(node_id), doors.cluster.credentials
            async with Client.connect([address], credentials=own) as one:
                found = await one.call(lambda peer: peer.access.ListAuditEvents, request)
            if any("ListLessons" in e.method and "kim" in e.principal_id for e in found.events):
                return True
        return False

    await until(is_audited)
    token = await doors.add("lee", access_pb2.ROLE_TEACHER, teacher_id="lee")
    async with open_socket(doors.web, token) as socket:
        for number, request in enumerate((
            {"type": "subscribe", "topic": "term"},
            {"type": "subscribe", "topic": "term", "student_id": "ben"},
            {"type": "subscribe", "topic": "lesson"},
            {"type": "act", "do": "export_lessons"},
            {"type": "act", "do": "end_lesson"},
        )):  # fmt: skip
            await socket.send(id=str(number), classroom_id="5b", **request)
            answer = await socket.receive("snapshot", "done", "error", name=str(number))
            assert not re.search("ben|ana", str(answer).lower()), answer
        assert answer["code"] == "NOT_FOUND"
    return token


async def test_a_teacher_reads_yesterdays_summary_and_each_figure_is_what_happened(
    tmp_path, peer_count
):
    port, provider_port = free_ports(2)
    origin = f"http://127.0.0.1:{port}"
    write_export(tmp_path / "export")
    (tmp_path / "secret").write_text("a secret: 100%")
    (tmp_path / "doors.toml").write_text(
        f'public_url = "{origin}"\nnames = "export"\n[signin]\nclient_id = "gaia"\n'
        f'issuer = "http://localhost:{provider_port}"\nclient_secret_file = "secret"\n'
    )
    at_noon = f"Etc/GMT{datetime.now(UTC).hour - 12:+}"
    with running_provider(provider_port, f"{origin}/signin/done"):
        async with (
            open_browser() as browser,
            open_doors(secure=True, peers=peer_count, webs=0, program=SHIFTED) as doors,
        ):
            cluster, students = doors.cluster, Students(doors.client)
            importing = await asyncio.create_subprocess_exec(
                gaia_program(), "classrooms", "import", tmp_path / "export", "--yes",
                "--cluster", ",".join(cluster.addresses),
                env=peer_environment({"GAIA_CREDENTIALS": str(cluster.credentials)}),
            )  # fmt: skip
            await doors.start_web(port=port, doors=tmp_path / "doors.toml")
            assert await importing.wait() == 0
            page = await browser.new_page(viewport=PHONE, has_touch=True, timezone_id=at_noon)
            page.set_default_timeout(PATIENCE_S * 1000)
            errors = []
            page.on("pageerror", errors.append)
            await page.goto(origin)
            wait_ms = await first_day(page, students, doors.client)

            await page.goto("about:blank")
            students.ahead_ms = DAY_MS
            for node_id in cluster.node_ids:
                cluster.set_environment(node_id, {"PEER_WALL_SHIFT_S": str(DAY_MS // 1_000)})
            await cluster.aio.restart(*cluster.node_ids)
            await page.goto(origin)
            await second_day(page, students, wait_ms)
            await read_the_term(page, students)

            await page.goto(f"{origin}/term/5b#{await check_who_sees(doors)}")
            await expect(page.locator("h1")).to_have_text("You are not a teacher of this class")
            assert errors == []
