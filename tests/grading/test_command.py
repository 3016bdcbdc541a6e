"""`gaia worker`: a module of the user's, signals, and what it says if it can't start."""

import signal
import sys
from contextlib import aclosing

import pytest
from gaia.session.v1 import session_pb2

from gaia_grpc.cli.main import main
from gaia_grpc.cli.workers import choices, running
from gaia_grpc.grading.model import EXAMPLE, EXAMPLE_ANSWER
from tests.support.patience import PATIENCE_S
from tests.support.stand_in import APIS, KEY, Says, StandIn
from tests.support.worker_process import worker_process

pytestmark = pytest.mark.slow

LOOPBACK = "--base-url http://127.0.0.1:1"
MODULE = """
import asyncio

async def setup(worker: Unknown, client: Unknown):
    @worker.task("shout")
    async def shout(job: Unknown):
        print("shouting", flush=True)
        while not job.stopping:
            await asyncio.sleep(0.01)
        return job.payload.upper()
"""


@pytest.fixture
def refusal(capsys, monkeypatch, tmp_path):
    """Runs a worker that must not start; returns its exit code and its one line."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(sys, "path", list(sys.path))
    monkeypatch.setattr(running, "configure_logs", lambda *_: None)

    def run(*arguments, cluster=("127.0.0.1:1",)):
        code = main(["worker", *arguments, "--cluster", ",".join(cluster)])
        [line] = capsys.readouterr().err.splitlines()
        assert KEY not in line
        return code, line

    return run


@pytest.mark.e2e
async def test_a_module_runs_and_finishes_its_task_on_sigterm(cluster1, tmp_path):
    (tmp_path / "myapp").mkdir()
    (tmp_path / "myapp" / "tasks.py").write_text(MODULE)
    options = ("--name", "own", "--concurrency", "3", "--limit", "own", "--estimate", "8,2,0.5")
    async with (
        cluster1.client(timeout=PATIENCE_S) as client,
        worker_process(cluster1, "myapp.tasks", *options, cwd=tmp_path) as worker,
    ):
        [session] = [each async for each in client.sessions.list() if each.name == "own"]
        assert (session.max_concurrent_tasks, session.limit) == (3, "own")
        assert session.estimate.cost_micros == 500_000
        task = (await client.tasks.enqueue("shout", b"hello")).task
        await worker.read_until("shouting")
        worker.process.send_signal(signal.SIGTERM)
        assert await worker.finish() == 0
        note = "waiting up to 30 s for 1 task; a second Ctrl-C stops the worker now"
        assert worker.text == f"own runs myapp.tasks\n{running.READY}\nshouting\n{note}\nstopped\n"
        assert (await client.tasks.get(task.task_id)).task.result == b"HELLO"
        health = [each.health async for each in client.sessions.list() if each.name == "own"]
        assert session_pb2.HEALTH_HEALTHY not in health


STUBBORN = """
import asyncio, logging
from gaia_grpc.app import App
from gaia_grpc.client import worker

worker.CANCEL_S = 0.2
app = App()

@app.task("stubborn")
async def stubborn(points: int) -> None:
    logging.warning("got %d", points, extra={"essay": "e1"})
    while True:
        try:
            await asyncio.Event().wait()
        except asyncio.CancelledError:
            pass
"""


@pytest.mark.e2e
async def test_an_app_logs_its_task_id_and_exits_despite_a_stuck_handler(cluster1, tmp_path):
    (tmp_path / "essays.py").write_text(STUBBORN)
    async with (
        cluster1.client(timeout=PATIENCE_S) as client,
        worker_process(cluster1, "essays.py:app", "--grace", "0s", cwd=tmp_path) as worker,
    ):
        task = (await client.tasks.enqueue("stubborn", b"7")).task
        await worker.read_until(f"got 7 logger=root essay=e1 task_id={task.task_id}")
        worker.process.send_signal(signal.SIGTERM)
        assert await worker.finish() == 1
        assert "a handler ignores its cancellation" in worker.text
        await client.tasks.cancel(task)


@pytest.mark.e2e
@pytest.mark.parametrize(("options", "grace_s"), [("", 20), ("--grace 30s", 30), ("--grace 0s", 0)])
def test_grace_in_kubernetes(cluster1, monkeypatch, options, grace_s):
    found = []

    async def hire_only(cluster, hire):
        async with cluster1.client(timeout=PATIENCE_S) as client:
            found.extend(worker._grace for worker in await hire(client))

    monkeypatch.setenv("KUBERNETES_SERVICE_HOST", "127.0.0.1")
    monkeypatch.setattr(running, "configure_logs", lambda *_: None)
    monkeypatch.setattr(running, "_serve", hire_only)
    assert main(["worker", "--limit", "shared", *options.split()]) == 0
    assert found == [grace_s, grace_s]


@pytest.mark.e2e
@pytest.mark.parametrize(("name", "start"), [("at_import", ""), ("in_setup", "def setup(w): ")])
def test_an_os_error_of_the_module_keeps_its_traceback(refusal, cluster1, tmp_path, name, start):
    (tmp_path / f"{name}.py").write_text(f"{start}open('absent')")
    with pytest.raises(RuntimeError, match=f"{name} failed to start") as raised:
        refusal(name, cluster=cluster1.addresses)
    assert isinstance(raised.value.__cause__, FileNotFoundError)


POOLED = """
import multiprocessing
from grpc._cython import cygrpc

def setup(worker, client):
    @worker.task("pooled")
    def pooled(job):
        with multiprocessing.get_context("fork").Pool(2) as pool:
            return f"{pool.map(abs, [-1, -2])} {cygrpc.is_fork_support_enabled()}".encode()
"""


@pytest.mark.e2e
async def test_a_handler_can_use_multiprocessing(cluster1, tmp_path, monkeypatch):
    monkeypatch.delenv("GRPC_ENABLE_FORK_SUPPORT", raising=False)
    (tmp_path / "pooled.py").write_text(POOLED)
    async with (
        cluster1.client(timeout=PATIENCE_S) as client,
        worker_process(cluster1, "pooled", cwd=tmp_path) as worker,
    ):
        assert await client.tasks.run("pooled", timeout=PATIENCE_S) == b"[1, 2] False"
        worker.process.send_signal(signal.SIGTERM)
        assert await worker.finish() == 0
        assert "fork" not in worker.text.lower(), "the SDK warns if grpcio's fork support is on"


@pytest.mark.e2e
async def test_a_signal_ends_a_worker_that_waits_for_its_name(cluster1):
    async with cluster1.client(timeout=PATIENCE_S) as client:
        await client.sessions.register("taken")
    async with worker_process(cluster1, "--name", "taken", until="taken grades") as worker:
        worker.process.send_signal(signal.SIGTERM)
        assert await worker.finish() == 0
        assert worker.text == "taken grades with the embedded grader\nstopped\n"


@pytest.mark.parametrize(
    ("arguments", "cause"),
    [
        ("absent.tasks", "there is no module absent.tasks in"),
        ("needs_more", "needs_more imports absent_package, which is not installed"),
        ("no_setup.py", "no_setup.py has no function setup(worker)"),
        ("app/jobs/relative.py", "run `gaia worker app.jobs.relative` in /"),
        ("app/absolute.py", "imports its own package: run `gaia worker app.absolute` in /"),
        ("no_setup.py:app", "no_setup.py has no gaia_grpc.app.App named app"),
        ("json:loads", "has no gaia_grpc.app.App named loads"),
        ("app/absolute.py:app", "run `gaia worker app.absolute:app` in /"),
        ("--grace soon", "--grace"),
        ("evaluate . --grace 0s", "--grace is not for evaluate"),
        (".tasks", "is neither a module"),
        ("one two", "runs one module"),
        ("evaluate", "name the folder"),
        ("evaluate . --name x", "--name is not for evaluate"),
        ("--json", "--json is only for evaluate"),
        ("--trust", "--trust needs --model"),
        ("--estimate 1,2", "is not like 800,200,0.01"),
        (f"tasks --model openai:m {LOOPBACK}", "--model is for a grader"),
        ("--model llama3:8b", "neither anthropic:NAME nor openai:NAME"),
        ("--model openai:m", "needs --base-url"),
        ("--model openai:m --base-url 127.0.0.1:1", "--base-url is no address"),
        (f"--model openai:m --base-url http://me:{KEY}@127.0.0.1:1", "no password"),
        (f"--model openai:m {LOOPBACK}?api-version=1&key={KEY}", "no query but"),
        (f"--model openai:m {LOOPBACK} --call-timeout 0s", "must be longer than 0"),
        ("--max-tokens 9", "--max-tokens needs --model"),
        (f"--model openai:m {LOOPBACK} --key-file two-keys", "must hold the key and nothing else"),
        (f"--model anthropic:m {LOOPBACK}", "needs --price"),
        (f"--model anthropic:m {LOOPBACK} --price 0,10,0,50", "is not like 1.00,5.00"),
        (f"--model anthropic:m {LOOPBACK} --price nan,-1", "is not like 1.00,5.00"),
    ],
)
def test_a_mistake_gets_one_sentence(refusal, tmp_path, arguments, cause):
    (tmp_path / "needs_more.py").write_text("import absent_package")
    (tmp_path / "no_setup.py").write_text("")
    (tmp_path / "app/jobs").mkdir(parents=True)
    (tmp_path / "app/__init__.py").write_text("")
    (tmp_path / "app/jobs/relative.py").write_text("from . import other")
    (tmp_path / "app/absolute.py").write_text("from app import jobs")
    (tmp_path / "two-keys").write_text(f"{KEY}\n{KEY}\n")
    code, line = refusal(*arguments.split())
    assert (code, cause in line) == (2, True), line


@pytest.mark.parametrize("api", APIS)
def test_a_missing_extra_is_named(refusal, stand_in, monkeypatch, api):
    monkeypatch.setitem(sys.modules, api, None)
    assert refusal(*stand_in.options(api))[1].endswith(f"pip install 'gaia-grpc[{api}]'")


def test_a_missing_key_is_named(refusal, stand_in, monkeypatch):
    monkeypatch.delenv("ANTHROPIC_API_KEY")
    assert "set ANTHROPIC_API_KEY, or use --key-file" in refusal(*stand_in.options("anthropic"))[1]


@pytest.mark.e2e
@pytest.mark.parametrize("api", APIS)
def test_a_model_that_fails_the_example_does_not_start(refusal, cluster1, stand_in, api):
    stand_in.script = [Says(status=401), Says("Correct!"), Says(end="cut"), Says(status=529)]
    for code, cause in (
        (2, f"refuses the key (HTTP 401); it comes from {api.upper()}_API_KEY or --key-file"),
        (2, "not the JSON asked for"),
        (2, f"may need --max-tokens, or --reasoning {'none' if api == 'openai' else 'low'}"),
        (1, "is overloaded (HTTP 529)"),
    ):
        found = refusal(*stand_in.options(api), cluster=cluster1.addresses)
        assert (found[0], found[1].endswith(cause)) == (code, True), found


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("options", "note"),
    [
        ("", "without --price this worker grades only for accounts that have no budget"),
        ("--price 0,0", ""),
        ("--price 1,5", "no budget caps this model's cost"),
        ("--price 1,5 --estimate 600,60,0", "a call can cost 0.02324, more than --estimate"),
        ("--price 1,5 --estimate 600,60,0.001", "a call can cost 0.02324, more than --estimate"),
    ],
)
def test_a_budget_that_can_not_apply_is_named_at_the_start(
    cluster1, stand_in, monkeypatch, capsys, options, note
):
    async def start_only(cluster, hire):
        async with cluster1.client(timeout=PATIENCE_S) as client:
            await hire(client)

    monkeypatch.setattr(running, "configure_logs", lambda *_: None)
    monkeypatch.setattr(running, "_serve", start_only)
    assert main(["worker", *stand_in.options("openai")[:4], *options.split()]) == 0
    notes = [line for line in capsys.readouterr().err.splitlines() if "budget" in line]
    assert [note in line for line in notes] == [True] * bool(note)


@pytest.mark.parametrize("api", APIS)
def test_a_variable_never_stands_for_the_base_url(refusal, stand_in, monkeypatch, api):
    monkeypatch.setenv(f"{api.upper()}_BASE_URL", stand_in.url)
    assert "--base-url" in refusal("--model", f"{api}:m", "--price", "1,1")[1]


@pytest.mark.parametrize("api", APIS)
async def test_answers_go_only_where_the_options_say(stand_in, monkeypatch, tmp_path, api):
    file = tmp_path / "key"
    file.write_text("from-file\r\n", encoding="utf-8-sig")

    async def ask(url, proxy):
        grader = choices.model(f"{api}:m", "1,1", url, file, proxy)
        async with aclosing(grader.provider):
            assert (await grader.grade(EXAMPLE, (), EXAMPLE_ANSWER)).mark

    with StandIn() as other:
        for name in (f"{api.upper()}_BASE_URL", "HTTP_PROXY", "http_proxy", "ALL_PROXY"):
            monkeypatch.setenv(name, other.url)
        for name in ("NO_PROXY", "no_proxy"):
            monkeypatch.delenv(name, raising=False)
        await ask(stand_in.base_url(api), None)
        assert (len(stand_in.calls), other.calls) == (1, [])
        assert "from-file" in str(stand_in.calls[0].headers)
        await ask(stand_in.base_url(api), other.url)
        assert len(stand_in.calls) == 1
        assert other.calls[0].path.startswith(stand_in.url)
