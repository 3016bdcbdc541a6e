"""Typed tasks on real peers, with `gaia worker`, and the example that uses them."""

import asyncio
import json
import os
import sqlite3
import subprocess
import sys
from collections import Counter
from contextlib import ExitStack, closing
from urllib.request import ProxyHandler, Request, build_opener

import pytest

from gaia_grpc.client import connect_blocking
from tests.e2e import essay_app
from tests.support.forked_commands import gaia_program, python_command, start_python
from tests.support.pages import ROOT
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import PATIENT
from tests.support.ports import free_port

pytestmark = pytest.mark.e2e
SLOTS = 8


@pytest.fixture
def cluster(gaia_cluster, monkeypatch, tmp_path):
    cluster = gaia_cluster(3, settings=PATIENT)
    monkeypatch.setenv("GAIA_CLUSTER", ",".join(cluster.addresses))
    monkeypatch.setenv("BILL", str(tmp_path / "bill"))
    (tmp_path / "bill").touch()
    yield cluster
    essay_app.app.close()


@pytest.fixture
def start_worker(cluster):
    def start(**variables):
        words = ["-m", "gaia_grpc", "worker", "tests.e2e.essay_app:app", f"--concurrency={SLOTS}"]
        worker = start_python(*words, cwd=ROOT, env=os.environ | variables)
        stack.enter_context(worker)
        stack.callback(worker.kill)
        return worker

    with ExitStack() as stack:
        yield start


def billed(folder):
    return Counter((folder / "bill").read_text().splitlines())


def test_a_killed_worker_and_leader_repeat_only_the_steps_in_flight(
    cluster, start_worker, tmp_path
):
    worker, handle = start_worker(HANG_FROM="100"), essay_app.grade_class.enqueue_blocking(200)
    in_flight = {f"review {100 + at}" for at in range(SLOTS)}
    cluster.wait_until(lambda: in_flight <= billed(tmp_path).keys(), "all slots hang", PATIENCE_S)
    worker.kill()
    cluster.kill(cluster.leader())
    with connect_blocking() as client:
        # The session would fail by itself, but only after session.failed_after.
        client.sessions.deregister(next(client.sessions.list()).session_id)
        start_worker()
        assert handle.result_blocking(timeout=2 * PATIENCE_S) == [3 * at for at in range(200)]
        children = list(client.tasks.list(parent=handle.task_id))
    once = Counter(f"{name} {at}" for name in essay_app.STEPS for at in range(200))
    assert billed(tmp_path) == once + Counter(in_flight)
    assert {each.usage.cost_micros for each in children} == {750_000}

    async def read():
        return [each.text async for each in essay_app.grade.handle(children[100].task_id).output()]

    with asyncio.Runner(loop_factory=asyncio.new_event_loop) as runner:
        assert "".join(runner.run(read())) == "[draft][review][hint]"


FORKING = """
import multiprocessing
from tests.e2e.essay_app import large
child = multiprocessing.get_context("fork").Process(
    target=lambda: print(large.enqueue_blocking(100).result_blocking())
)
child.start()
"""


def test_a_forked_caller_a_schedule_and_the_bytes_of_many_steps(cluster, start_worker, tmp_path):
    start_worker(TICK="1")
    command = [sys.executable, "-c", FORKING]
    assert subprocess.check_output(command, cwd=ROOT, timeout=2 * PATIENCE_S) == b"None\n"
    cluster.wait_until(lambda: billed(tmp_path)["tick"] >= 2, "the schedule runs", PATIENCE_S)
    cluster.kill(leader := cluster.leader())
    with closing(sqlite3.connect(cluster.peer(leader).data_dir / "raft.db")) as log:
        assert 1e6 < log.execute("select sum(length(data)) from entries").fetchone()[0] < 1.2e6


def test_the_unit_tests_of_the_example_pass():
    command = [*python_command(), "-m", "pytest", "-n0", "-pno:cacheprovider", "examples/essays"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    assert "3 passed" in done.stdout, done


def approve_a_review(port):
    """Returns the mark that the example's web app gives after a teacher has approved its draft."""
    fetch, headers = build_opener(ProxyHandler({})).open, {"Content-Type": "application/json"}
    url, essay = f"http://127.0.0.1:{port}/reviews", {"student": "s1", "text": "Ice is cold."}
    with fetch(Request(url, json.dumps(essay).encode(), headers)) as started:
        review = f"{url}/{json.load(started)['id']}"
    with fetch(review, timeout=PATIENCE_S) as events:
        assert any(b"Draft" in line for line in events)
        fetch(Request(f"{review}/verdict", b'{"is_approved":true}', headers)).close()
        *_, mark = (json.loads(at[5:]) for at in events if at.startswith(b"data:"))
    return mark


def test_the_examples_web_app_needs_only_the_role_caller(gaia_cluster, tmp_path):
    pytest.importorskip("fastapi")
    cluster, port = gaia_cluster(1, secure=True, settings=PATIENT), free_port()

    def start(stack, name, rights, *words, **options):
        variables = {"GAIA_CLUSTER": cluster.addresses[0], "GAIA_CREDENTIALS": cluster.credentials}
        add = [gaia_program(), "access", "add", name, *rights.split()]
        subprocess.run([*add, "--to", tmp_path], env=os.environ | variables, check=True)
        variables["GAIA_CREDENTIALS"] = tmp_path / f"{name}.json"
        folder = ROOT / "examples/essays"
        process = start_python("-m", *words, cwd=folder, env=os.environ | variables, **options)
        stack.enter_context(process)
        stack.callback(process.kill)
        return process

    with ExitStack() as stack:
        start(stack, "grader", "--role worker", "gaia_grpc", "worker", "essay_tasks:app")
        rights, words = "--role caller --task-type review-essay", ["uvicorn", "essay_web:api"]
        web = start(stack, "site", rights, *words, f"--port={port}", stderr=subprocess.PIPE)
        assert any(b"Uvicorn running" in line for line in web.stderr)
        assert approve_a_review(port) == {"points": 3, "feedback": "Say why that is so."}
    forget = ["classrooms", "forget-student", "s1", "--yes", "--no-compact"]
    variables = {"GAIA_CLUSTER": cluster.addresses[0], "GAIA_CREDENTIALS": cluster.credentials}
    said = subprocess.check_output([gaia_program(), *forget], env=os.environ | variables, text=True)
    assert "3 tasks" in said  # with exit code 0: no task of the example lacks its student


def test_the_agent_recipe_repeats_no_finished_call():
    pytest.importorskip("pydantic_ai")
    command = [*python_command(), "-m", "pytest", "-n0", "-pno:cacheprovider", "examples/agent"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    assert "4 passed" in done.stdout, done


def test_one_command_starts_the_example():
    pytest.importorskip("fastapi")
    port, fetch = free_port(), build_opener(ProxyHandler({})).open
    command = [sys.executable, ROOT / "examples/start.py", "essays", str(port)]
    url, essays = f"http://127.0.0.1:{port}/classes", [{"student": "s1", "text": "Ice is cold."}]
    essays += [{"student": "s2", "text": ""}, {"student": "s3", "text": "It is, because."}]
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as example:
        try:
            assert any("Uvicorn running" in line for line in example.stderr)
            headers = {"Content-Type": "application/json"}
            with fetch(Request(url, json.dumps(essays).encode(), headers)) as started:
                task_id = json.load(started)["id"]
            with fetch(f"{url}/{task_id}", timeout=PATIENCE_S) as events:
                *chunks, summary = (json.loads(at[5:]) for at in events if at.startswith(b"data:"))
            mark = approve_a_review(port)
        finally:
            example.terminate()
            errors = example.stderr.read()
    assert "".join(each["text"] for each in chunks) == (
        "s1: Say why that is so. \ns3: You give a reason. Well done! \n"
    )
    assert summary == {"points": {"s1": 3, "s3": 3}, "unmarked": ["s2"]}
    assert example.returncode == 0, errors
    assert mark == {"points": 3, "feedback": "Say why that is so."}
