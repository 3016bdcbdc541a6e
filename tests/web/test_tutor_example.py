"""examples/tutor in a browser, on three real peers. Its web app has only the role `caller`."""

import asyncio
import os
import subprocess
import sys
from contextlib import ExitStack
from uuid import uuid4

import httpx
import pytest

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
        self.held = folder / "held"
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
        variables = self._variables | {"GAIA_CREDENTIALS": str(self._folder / "site.json")}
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
        replies[-1] = ""  # the chat's state has no part of a stopped reply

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


async def check_requests(url):
    """Repeats one request, and sends some that must be refused."""
    message = {"id": str(uuid4()), "text": "twice"}
    async with httpx.AsyncClient(base_url=url, timeout=PATIENCE_S, trust_env=False) as http:
        responses = await asyncio.gather(*(http.post("/chat", json=message) for _ in range(2)))
        assert (await http.post("/chat/stop", json=message)).status_code == 204  # too late
        for each in [*responses, await http.post("/chat", json=message)]:
            assert "hint 6." in each.text
            assert "answered" in each.text.splitlines()[-1]
        for text, status in (("another", 409), ("", 422), ("x" * 2_001, 422)):
            assert (await http.post("/chat", json=message | {"text": text})).status_code == status
        assert (await http.get("/chat", headers={"Host": "other.test"})).status_code == 400


def test_its_unit_tests_pass():
    command = [*python_command(), "-m", "pytest", "-n0", "-pno:cacheprovider", EXAMPLE]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    assert "4 passed" in done.stdout, done


def test_one_command_starts_it():
    port = free_port()
    command = [sys.executable, ROOT / "examples/start.py", "tutor", str(port)]
    url, message = f"http://127.0.0.1:{port}/chat", {"id": str(uuid4()), "text": "Why?"}
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as example:
        try:
            assert any("Uvicorn running on http://127.0.0.1" in line for line in example.stderr)
            with httpx.Client(timeout=PATIENCE_S, trust_env=False) as http:
                http.post(url, json=message).raise_for_status()
                [exchange] = http.get(url).json()
        finally:
            example.terminate()
            errors = example.stderr.read()
    assert exchange["reply"].startswith("Question 1 is “Why?” What do you know")
    assert example.returncode == 0, errors
