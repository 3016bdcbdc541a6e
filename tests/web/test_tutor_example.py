"""examples/tutor in a browser, on three real peers. Its web app has only the role `caller`."""

import asyncio
import json
import os
import re
import subprocess
import sys
from contextlib import ExitStack
from uuid import uuid4

import httpx
import pytest

from gaia_grpc.client import JSON, Client
from tests.support.forked_commands import gaia_program, python_command
from tests.support.pages import ROOT
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import PATIENT
from tests.support.ports import free_port

pytest.importorskip("fastapi")
pytest.importorskip("playwright.async_api")

from playwright.async_api import expect

from tests.web.browser import check_access, open_browser, visit

pytestmark = [pytest.mark.e2e, pytest.mark.slow]
EXAMPLE = ROOT / "examples/tutor"
PHONE = {"width": 375, "height": 667}
MARKUP = "<img src=x onerror=alert(1)>"


class Tutor:
    """Starts the example's processes, and controls its model."""

    def __init__(self, cluster, folder, stack):
        self.cluster, self._folder, self._stack = cluster, folder, stack
        self._variables = os.environ | {
            "GAIA_CLUSTER": ",".join(cluster.addresses),
            "GAIA_CREDENTIALS": str(cluster.credentials),
            "MODEL_FOLDER": str(folder),
            "PYTHONPATH": os.pathsep.join([*sys.path, str(EXAMPLE)]),
        }
        self.held, self.site = folder / "held", folder / "site.json"
        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        rights = ["--role", "caller", "--task-type", "tutor-chat"]
        add = [gaia_program(), "access", "add", "site", *rights, "--to", folder]
        subprocess.run(add, env=self._variables, check=True)

    def _start(self, *words, **options):
        process = subprocess.Popen([sys.executable, "-m", *words], cwd=ROOT, **options)
        self._stack.enter_context(process)
        self._stack.callback(process.kill)
        return process

    def start_worker(self):
        return self._start("gaia_grpc", "worker", "tests.web.held_tutor:app", env=self._variables)

    async def replace_worker(self, worker):
        worker.kill()
        async with self.cluster.client() as client:
            # The session would fail by itself, but only after session.failed_after.
            [session] = [each async for each in client.sessions.list()]
            await client.sessions.deregister(session.session_id)
        self.start_worker()

    def start_web(self):
        variables = self._variables | {"GAIA_CREDENTIALS": str(self.site)}
        words = ["uvicorn", "tutor_web:api", f"--port={self.port}"]
        web = self._start(*words, env=variables, stderr=subprocess.PIPE)
        assert any(b"Uvicorn running" in line for line in web.stderr)
        return web

    def bill(self):
        return (self._folder / "bill").read_text().splitlines()


@pytest.fixture
def tutor(gaia_cluster, tmp_path):
    with ExitStack() as stack:
        yield Tutor(gaia_cluster(3, secure=True, settings=PATIENT), tmp_path, stack)


async def test_the_chat_survives_reloads_and_failures_and_pays_once(tutor):
    worker, web = tutor.start_worker(), tutor.start_web()
    async with open_browser() as browser, visit(browser, tutor.url) as student:
        page, replies = student.page, []

        async def begin(text):
            tutor.held.touch()
            await page.get_by_label("Your question").fill(text)
            await page.get_by_role("button", name="Send").click()
            await shows(f"About {text}:")

        async def shows(*last):
            await expect(page.locator(".reply")).to_have_text([*replies, *last])

        async def finish(reply):
            tutor.held.unlink(missing_ok=True)
            replies.append(reply)
            await expect(page.get_by_role("button", name="Send")).to_be_enabled()
            await expect(page.get_by_text("Trying again")).to_be_hidden()
            await shows()

        await begin(MARKUP)
        await finish(f"About {MARKUP}: hint 1.")

        await begin("stop")
        await page.get_by_role("button", name="Stop").click()
        await expect(page.locator(".note")).to_have_text(["", "Stopped."])
        await finish("About stop:")

        await page.reload()
        await shows()
        await begin("reload")
        await page.reload()
        await shows("About reload:")
        await finish("About reload: hint 2.")

        await begin("leader")
        tutor.cluster.kill(await asyncio.to_thread(tutor.cluster.leader))
        await finish("About leader: hint 3.")

        await begin("worker")
        await tutor.replace_worker(worker)
        await finish("About worker: hint 4.")

        await begin("web")
        web.kill()
        await expect(page.get_by_text("Trying again")).to_be_visible()
        tutor.start_web()
        await finish("About web: hint 5.")
        student.errors[:] = [each for each in student.errors if "net::ERR_" not in each]

        await check_requests(tutor.url)
        await page.reload()
        await shows("About twice: hint 6.")
        await expect(page.locator(".question").first).to_have_text(MARKUP)
        await expect(page.locator(".note").nth(1)).to_have_text("Stopped.")
        await check_access(page)
    assert tutor.bill() == [MARKUP, "stop", "reload", "leader", "worker", "worker", "web", "twice"]


async def send(page, text):
    await page.get_by_label("Your question").fill(text)
    await page.get_by_role("button", name="Send").click()


async def start_long_chat(tutor, numbers, **options):
    def exchange(number):
        message = {"id": str(uuid4()), "text": f"question {number}"}
        return {"number": number, "message": message, "reply": "reply", "outcome": "answered"}

    async with Client.connect(credentials=tutor.site) as client:
        names = {"idempotency_key": "student-17", "student_id": "student-17", **options}
        await client.tasks.enqueue("tutor-chat", [*map(exchange, numbers)], codec=JSON, **names)


async def test_on_a_phone_a_long_chat_stays_whole_and_another_tab_follows_and_stops_a_reply(tutor):
    await start_long_chat(tutor, range(4, 34))
    tutor.start_web()
    tutor.held.touch()
    async with open_browser() as browser, visit(browser, tutor.url) as student:
        await (page := student.page).set_viewport_size(PHONE)
        await expect(page.get_by_text("Older questions are no longer kept (3).")).to_be_visible()
        await send(page, "   ")
        await send(page, "unanswered")
        await expect(page.locator(".question")).to_have_count(31)
        note, form = page.locator(".note").last, page.locator("form")
        await expect(note).to_have_text("Thinking…")
        box = await note.bounding_box()
        assert 0 < box["y"] + box["height"] <= (await form.bounding_box())["y"] + 1
        await page.get_by_role("button", name="Stop").click()
        await expect(note).to_have_text("Stopping…")
        tutor.start_worker()
        await expect(note).to_have_text("Stopped.")

        await send(page, "running")
        await expect(page.locator(".reply").last).to_have_text("About running:")
        async with visit(browser, tutor.url) as other:
            await other.page.set_viewport_size(PHONE)
            await expect(other.page.locator(".reply").last).to_have_text("About running:")
            await other.page.get_by_role("button", name="Stop").click()
            await expect(note).to_have_text("Stopped.")

        await send(page, "read")
        await expect(page.locator(".reply").last).to_have_text("About read:")
        await page.evaluate("scrollTo(0, 0)")
        tutor.held.unlink()
        await expect(page.locator(".reply").last).to_have_text("About read: hint 21.")
        assert await page.evaluate("scrollY") == 0
        await page.reload()
        await expect(page.locator(".question")).to_have_count(33)
        await expect(page.locator(".reply").nth(31)).to_have_text("About running:")


async def test_an_approval_survives_reloads_and_the_loss_of_the_leader(tutor):
    tutor.start_worker(), tutor.start_web()
    async with (
        open_browser() as browser,
        visit(browser, tutor.url) as student,
        visit(browser, f"{tutor.url}/teacher") as teacher,
    ):
        await expect(teacher.page.get_by_text("Nobody is waiting.")).to_be_visible()
        await send(student.page, question := f"The solution of {MARKUP}?")
        await expect(teacher.page.locator("article p")).to_have_text(question)
        tutor.cluster.kill(await asyncio.to_thread(tutor.cluster.leader))
        for each in (student.page, teacher.page):
            await each.set_viewport_size(PHONE)
            await each.reload()
        await expect(student.page.locator(".reply")).to_contain_text("asking your teacher")
        await expect(teacher.page.locator("h2")).to_have_text("student-17")
        await check_access(teacher.page)
        await teacher.page.get_by_role("button", name="Allow").click()
        await expect(student.page.locator(".reply")).to_contain_text("allows the solution.: hint")
        await expect(teacher.page.get_by_text("Nobody is waiting.")).to_be_visible()
    assert tutor.bill() == ["The teacher allows the solution."]


async def test_a_page_can_resume_a_failed_chat_and_sends_no_erased_question_again(tutor):
    await start_long_chat(tutor, [], max_retries=1)
    tutor.start_web()
    async with open_browser() as browser, visit(browser, tutor.url) as student:
        page = student.page
        await send(page, "first")
        async with tutor.cluster.client() as client:
            session_id = (await client.sessions.register("broken")).session.session_id
            while not (await anext(client.tasks.list(task_type="tutor-chat"))).child_count:  # noqa: ASYNC110
                await asyncio.sleep(0.02)
            [chat] = (await client.tasks.claim(session_id, task_types=["tutor-chat"])).tasks
            await client.tasks.fail(chat, "a bug", permanent=True, error_type="StepChanged")
            await client.sessions.deregister(session_id)
            await expect(page.locator(".note")).to_contain_text("could not answer")
            tutor.start_worker()
            await send(page, "second")
            replies = ["About first: hint 1.", "About second: hint 2."]
            await expect(page.locator(".reply")).to_have_text(replies)

            await send(page, "The solution?")
            await expect(page.locator(".reply").last).to_contain_text("asking your teacher")
            await client.classrooms.delete_student_data("student-17")
            await expect(page.locator(".note").last).to_have_text(re.compile("not answer|Stopped"))
            assert [each async for each in client.tasks.list(student_id="student-17")] == []
        student.errors[:] = [each for each in student.errors if "409" not in each]


async def check_requests(url):
    """Repeats one request, and sends some that must be refused."""
    message = {"id": str(uuid4()), "text": "twice"}
    async with httpx.AsyncClient(base_url=url, timeout=PATIENCE_S, trust_env=False) as http:
        responses = await asyncio.gather(*(http.post("/chat", json=message) for _ in range(2)))
        assert (await http.post("/chat/stop", json=message)).status_code == 204  # too late
        for each in [*responses, await http.post("/chat", json=message)]:
            assert "hint 6." in each.text
            assert "answered" in each.text.splitlines()[-1]
        for text, status in (("another", 409), (" ", 422), ("x" * 2_001, 422)):
            assert (await http.post("/chat", json=message | {"text": text})).status_code == status
        assert (await http.get("/chat", headers={"Host": "other.test"})).status_code == 400


def test_its_unit_tests_pass():
    command = [*python_command(), "-m", "pytest", "-n0", "-pno:cacheprovider", EXAMPLE]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    assert "7 passed" in done.stdout, done


def test_one_command_starts_it():
    port = free_port()
    command = [sys.executable, ROOT / "examples/start.py", "tutor", str(port)]
    url, message = f"http://127.0.0.1:{port}/chat", {"id": str(uuid4()), "text": "Why?"}
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as example:
        try:
            assert any("Uvicorn running on http://127.0.0.1" in line for line in example.stderr)
            with httpx.Client(timeout=PATIENCE_S, trust_env=False) as http:
                http.post(url, json=message).raise_for_status()
                assert http.get(url.replace("chat", "requests")).json() == []
                reply = http.post(url, json=message).text
        finally:
            example.terminate()
            errors = example.stderr.read()
    *chunks, end = map(json.loads, reply.splitlines())
    assert "".join(each["text"] for each in chunks).startswith("You ask “Why?” What do you know")
    assert end == {"outcome": "answered"}
    assert example.returncode == 0, errors
