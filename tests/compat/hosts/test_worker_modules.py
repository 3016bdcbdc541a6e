"""`gaia worker` with modules that use Sentry, an HTTP client, threads or their own event loop."""

import asyncio
import json
import signal

import pytest

from gaia_grpc.client import JSON
from gaia_grpc.errors import TaskFailedError
from tests.compat.hosts.recipes import save_recipe
from tests.support.patience import PATIENCE_S
from tests.support.worker_process import worker_process

SENTRY = """
import json, logging, os, sentry_sdk
from sentry_sdk.integrations.logging import LoggingIntegration
from gaia_grpc.app import App
from gaia_grpc.client import Fail

class InMemory(sentry_sdk.Transport):
    def capture_envelope(self, envelope):
        if event := envelope.get_event():
            events.append(event)

events, app = [], App()
sentry_sdk.init(
    dsn="http://key@127.0.0.1:9/1",
    transport=InMemory,
    integrations=[LoggingIntegration(event_level=logging.ERROR)] if os.environ["LOGS"] else [],
    auto_enabling_integrations=False,  # they would import each installed framework
)

@app.task("broken")
def broken(is_planned: bool) -> None:
    raise Fail("unreadable") if is_planned else KeyError("answer")

@app.lifespan
def print_events():
    yield
    print("events", json.dumps(events, default=str))
"""

SCOPES = """
from gaia_grpc.app import step

sentry_sdk.add_breadcrumb(message="import")
if "tag" in os.environ["SET_UP"]:
    sentry_sdk.set_tag("import", "yes")
if "hook" in os.environ["SET_UP"]:
    app.around_attempt(lambda job: sentry_sdk.isolation_scope())

@app.around_attempt
async def hook(job):
    sentry_sdk.add_breadcrumb(message="hook")
    yield

def serve(name: str) -> None:
    sentry_sdk.add_breadcrumb(message=name)
    sentry_sdk.set_tag(name, "yes")
    if name == "good":
        return sentry_sdk.set_user({"id": "ana"})
    raise KeyError(name)

app.task("plain")(serve)

@app.task("async")
async def on_loop(name: str) -> None:
    serve(name)

@app.task("step")
async def with_step(name: str) -> None:
    await step("serve", serve, name)
"""

BACKGROUND = """
import asyncio

async def refresh():
    raise ConnectionError("in the background")

@app.task("background")
async def background(_: None) -> None:
    await asyncio.wait({asyncio.create_task(refresh())})
    await asyncio.wait({asyncio.create_task(broken.handle("unknown").result())})  # the SDK's own
    sentry_sdk.set_tag("student", "ana")
    loop = asyncio.get_running_loop()
    await loop.run_in_executor(None, sentry_sdk.capture_message, "in a thread")
"""

BUSY = """
import threading

def setup(worker):
    @worker.task
    def hang(job):
        print("busy", flush=True)
        threading.Event().wait()
"""

HANGING = """
import asyncio, sys, threading
from gaia_grpc.client._handlers._executor import MAX_CALLS

async def hang():
    started = threading.Event()
    call = asyncio.create_task(asyncio.to_thread(lambda: started.set() or threading.Event().wait()))
    while not started.is_set():
        await asyncio.sleep(0.001)
    call.cancel()

def setup(worker):
    @worker.task
    async def fill(job):
        for _ in range(MAX_CALLS):
            await hang()
        while worker.counters.abandoned < MAX_CALLS:
            await asyncio.sleep(0.01)
        return await asyncio.to_thread(bytes, 1)

    @worker.task
    async def leave(job):
        await asyncio.gather(asyncio.to_thread(sys.exit, 2))
"""


def events_of(worker):
    return json.loads(worker.text.split("\nevents ")[1].splitlines()[0])


@pytest.mark.parametrize("logs", ["", "as events"])
async def test_sentry_gets_one_event_for_each_dead_letter(cluster1, tmp_path, logs):
    pytest.importorskip("sentry_sdk")
    (tmp_path / "tasks.py").write_text(SENTRY)
    async with (
        worker_process(cluster1, "tasks:app", cwd=tmp_path, LOGS=logs) as worker,
        cluster1.client() as client,
    ):
        expected = {}
        for error_type, attempts in (("KeyError", 2), ("Fail", 1)):
            task = await client.tasks.enqueue(
                "broken", error_type == "Fail", codec=JSON, max_retries=1
            )
            with pytest.raises(TaskFailedError) as failure:
                await client.tasks.result(task, timeout=PATIENCE_S)
            assert failure.value.retry_count == attempts
            expected[task.task.task_id] = error_type
        await worker.stop()
    assert "will be tried again" in worker.text
    events = events_of(worker)
    assert sorted(event["tags"]["task_id"] for event in events) == sorted(expected)
    for event in events:
        [exception] = event["exception"]["values"]
        assert (event["level"], event["tags"]["task_type"]) == ("error", "broken")
        assert exception["type"] == expected[event["tags"]["task_id"]]
        assert exception["stacktrace"]["frames"][-1]["function"] == "broken"


@pytest.mark.parametrize(
    "set_up", ["", pytest.param("tag", marks=pytest.mark.long), "tag and hook"]
)
async def test_a_sentry_event_has_the_scope_of_its_own_attempt(cluster1, tmp_path, set_up):
    pytest.importorskip("sentry_sdk")
    (tmp_path / "tasks.py").write_text(SENTRY + SCOPES)
    kinds = ["async", "plain", "step"]
    async with (
        worker_process(cluster1, "tasks:app", cwd=tmp_path, LOGS="yes", SET_UP=set_up) as worker,
        cluster1.client() as client,
    ):
        for kind in kinds:
            await client.tasks.run(kind, "good", codec=JSON, timeout=PATIENCE_S)
            with pytest.raises(TaskFailedError):
                await client.tasks.run(kind, "bad", codec=JSON, max_retries=0, timeout=PATIENCE_S)
        await worker.stop()
    events = events_of(worker)
    assert sorted(event["tags"]["task_type"] for event in events) == kinds
    for event in events:
        assert not event.get("user")
        assert set(event["tags"]) - {"task_id", "task_type", "import"} == {"bad"}
        assert ("import" in event["tags"]) == bool(set_up)
        breadcrumbs = [each for each in event["breadcrumbs"]["values"] if each["type"] != "log"]
        assert [each["message"] for each in breadcrumbs] == ["hook", "bad"]


async def test_sentrys_asyncio_integration_reports_background_errors_but_no_retry(
    cluster1, tmp_path
):
    pytest.importorskip("sentry_sdk")
    imports = "from sentry_sdk.integrations.asyncio import AsyncioIntegration"
    module = SENTRY.replace("else []", "else [AsyncioIntegration()]")
    (tmp_path / "tasks.py").write_text(imports + module + BACKGROUND)
    async with (
        worker_process(cluster1, "tasks:app", cwd=tmp_path, LOGS="") as worker,
        cluster1.client() as client,
    ):
        with pytest.raises(TaskFailedError):
            await client.tasks.run("broken", False, codec=JSON, max_retries=1, timeout=PATIENCE_S)
        await client.tasks.run("background", None, codec=JSON, timeout=PATIENCE_S)
        await worker.stop()
    dead_letter, background, message = events_of(worker)
    assert dead_letter["tags"]["task_type"] == "broken"
    assert background["exception"]["values"][0]["value"] == "in the background"
    assert (message["message"], message["tags"]["student"]) == ("in a thread", "ana")


async def test_the_first_signal_tells_what_a_busy_worker_waits_for(cluster1, tmp_path):
    (tmp_path / "tasks.py").write_text(BUSY)
    async with (
        worker_process(cluster1, "tasks", "--grace", "10m", cwd=tmp_path) as worker,
        cluster1.client() as client,
    ):
        await client.tasks.enqueue("hang")
        await worker.read_until("busy")
        worker.process.send_signal(signal.SIGINT)
        await worker.read_until("waiting up to 600 s for 1 task; a second Ctrl-C stops the worker")
        await worker.stop()
    assert worker.text.count("waiting up to") == 1


async def test_the_recipe_for_an_http_client_uses_one_connection(cluster1, tmp_path):
    pytest.importorskip("httpx")
    connections = []

    async def serve(reader, writer):
        connections.append(writer)
        while line := await reader.readline():
            if line == b"\r\n":
                writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nhi")
        writer.close()

    save_recipe("A shared HTTP client", tmp_path)
    async with (
        await asyncio.start_server(serve, "127.0.0.1", 0) as server,
        worker_process(cluster1, "recipe:app", cwd=tmp_path, NO_PROXY="*", no_proxy="*") as worker,
        cluster1.client() as client,
    ):
        url = f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}/"
        for _ in range(3):
            assert await client.tasks.run("fetch", url, codec=JSON, timeout=PATIENCE_S) == "hi"
        await worker.stop()
    assert len(connections) == 1
    assert "waiting up to" not in worker.text


async def test_hanging_threads_and_exits_leave_the_worker_usable(cluster1, tmp_path):
    (tmp_path / "tasks.py").write_text(HANGING)
    async with (
        worker_process(cluster1, "tasks", cwd=tmp_path) as worker,
        cluster1.client() as client,
    ):
        with pytest.raises(TaskFailedError, match="called for an exit"):
            await client.tasks.run("leave", max_retries=0, timeout=PATIENCE_S)
        assert await client.tasks.run("fill", timeout=PATIENCE_S) == b"\0"
        await worker.stop()
    assert "abandons a call in a thread" in worker.text
