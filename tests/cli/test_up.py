"""`gaia up` as a process: starts a cluster, reports ended peers, and continues with old data."""

import http.client
import itertools
import json
import os
import random
import re
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager
from functools import partial
from pathlib import Path
from unittest.mock import MagicMock

import pytest
from gaia.answer.v1 import answer_pb2

from gaia_grpc.classroom.papers import TOPICS, write_papers
from gaia_grpc.cli.main import main
from gaia_grpc.cli.up import StopRequest
from gaia_grpc.client import Client
from gaia_grpc.client.process.signals import on_stop_signals
from gaia_grpc.errors import UnavailableError
from gaia_grpc.testing.process import PORT_RANGE
from tests.support.forked_commands import gaia_program, start_python, start_usual_python
from tests.support.lazy_names import replace_everywhere
from tests.support.patience import PATIENCE_S
from tests.support.worker_process import graded

READY = "ready; Ctrl-C stops the cluster"


def free_base_port() -> int:
    """Returns a port; the others that `gaia up` derives from it are free too."""
    import socket

    for _ in range(100):
        # Below the ports of other tests, whose clusters could take one before `gaia up` does.
        base = random.SystemRandom().randrange(10_000, PORT_RANGE[0] - 200)
        try:
            for port in (
                *range(base, base + 3),
                *range(base + 100, base + 103),
                *range(base + 150, base + 156),
            ):
                with socket.socket() as probe:
                    probe.bind(("127.0.0.1", port))
        except OSError:
            continue
        return base
    pytest.skip("no free ports")


class Running:
    """A running `gaia up` and its output so far."""

    def __init__(self, arguments, start) -> None:
        self.process = start(
            *("-m", "gaia_grpc", "up", *arguments),
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            env={**os.environ, "GRPC_VERBOSITY": "NONE"},
        )
        self.text = ""

    def read_until(self, text: str) -> str:
        """Waits for a line with `text`; returns the output up to it."""
        while text not in self.text:
            line = self.process.stdout.readline() if self.process.stdout else ""
            assert line, f"ended without {text!r}: {self.text}"
            self.text += line
        return self.text

    def finish(self) -> int:
        """Reads the rest of the output; returns the exit code."""
        try:
            rest, _ = self.process.communicate(timeout=PATIENCE_S)
        except subprocess.TimeoutExpired:
            with self.process:  # or else its warnings would fail a later test
                self.process.kill()
            raise
        self.text += rest
        return self.process.returncode


@contextmanager
def up(*arguments: str, start=start_usual_python) -> Iterator[Running]:
    running = Running(arguments, start)
    try:
        yield running
    finally:
        if running.process.returncode is None:
            running.process.send_signal(signal.SIGTERM)
            running.finish()


forked_up = partial(up, start=start_python)
"""It and its servers are forks. test_pages.py starts them the usual way."""


def gaia(cluster: str, *arguments: str) -> str:
    done = subprocess.run(
        [gaia_program(), *arguments, "--cluster", cluster],
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


@pytest.mark.e2e
@pytest.mark.uncounted
def test_a_second_run_goes_on_with_the_same_data(tmp_path: Path) -> None:
    base = free_base_port()
    options = ("--base-port", str(base), "--data-dir", str(tmp_path / "data"), "--no-web")
    options += ("--no-grader",)
    cluster = ",".join(f"127.0.0.1:{base + place}" for place in range(3))
    with forked_up(*options, "--set", "task.max_retries=7") as first:
        printed = first.read_until(READY)
        assert printed.startswith("starting 3 peers ...\n")
        assert f"export GAIA_CLUSTER={cluster}" in printed
        assert re.search(rf"^n2 .*127.0.0.1:{base + 1} .*127.0.0.1:{base + 101} ", printed, re.M)
        assert printed.count("  leader") == 1
        assert "grader" not in printed.replace(str(tmp_path), "")
        task_id = gaia(cluster, "tasks", "enqueue", "keep").split()[0]
        assert gaia(cluster, "settings", "get", "task.max_retries") == "7\n"
        logs = {path: path.stat().st_size for path in (tmp_path / "data").glob("n*.log")}
        with forked_up("--base-port", str(free_base_port()), *options[2:]) as other:
            assert other.finish() == 1
        assert other.text.startswith(f"error: a cluster runs in {tmp_path / 'data'}/ already")
        assert {path: path.stat().st_size for path in logs} == logs
        first.process.send_signal(signal.SIGINT)
        assert first.finish() == 0
        assert first.text.endswith("stopped; the next `gaia up` continues with the same data\n")
    with forked_up(*options) as second:
        second.read_until(READY)
        assert task_id in gaia(cluster, "tasks", "list", "--type", "keep")
        assert gaia(cluster, "settings", "get", "task.max_retries") == "7\n"


@pytest.mark.e2e
def test_a_killed_peer_is_told_and_started_again_where_asked(tmp_path: Path) -> None:
    base = free_base_port()
    options = ("--base-port", str(base), "--data-dir", str(tmp_path / "data"), "--restart")
    with forked_up(*options) as running:
        printed = running.read_until(READY)
        assert re.search(r"^teachers  http://127.0.0.1:\d+/#", printed, re.M)
        pid = re.search(r"^n2 .* pid (\d+)", printed, re.M)
        assert pid is not None
        os.kill(int(pid[1]), signal.SIGKILL)
        running.read_until("n2 ended (signal 9)")
        running.read_until("n2 started again, pid ")


def test_a_signal_between_any_two_lines_of_a_wait_is_not_lost():
    def wait_with_a_signal_at(place):
        """Returns whether the wait had so many lines."""
        stopping, lines = StopRequest(), itertools.count()

        def trace(frame, event, argument):
            if next(lines) == place:
                signal.raise_signal(signal.SIGTERM)
            return trace

        before = sys.gettrace()
        with on_stop_signals(stopping.set):
            sys.settrace(trace)
            try:
                stopping.wait(0.001)
            finally:
                sys.settrace(before)
        was_sent = next(lines) > place
        assert stopping.is_set() == was_sent
        assert not was_sent or stopping.wait(PATIENCE_S)
        return was_sent

    assert len(list(itertools.takewhile(wait_with_a_signal_at, itertools.count()))) > 3


def test_a_wait_lasts_until_the_stop_and_no_longer():
    stopping, began_s = StopRequest(), time.monotonic()
    threading.Timer(0.02, stopping.set).start()
    assert stopping.wait(PATIENCE_S)
    assert stopping.wait(PATIENCE_S)
    assert time.monotonic() - began_s < PATIENCE_S


@pytest.fixture
def parts(monkeypatch):
    """Stands in for the processes of `gaia up`. No peer runs, so it ends once it is ready."""
    parts = MagicMock()
    parts.cluster.configure_mock(addresses=[], majority=1, metrics_port=0, authority=None)
    replace_everywhere(
        monkeypatch, "gaia_grpc.cli.local_cluster.plan_cluster", lambda *_, **__: parts.cluster
    )
    replace_everywhere(monkeypatch, "gaia_grpc.cli.local_web.LocalPages", lambda *_: parts.pages)
    replace_everywhere(
        monkeypatch, "gaia_grpc.cli.workers.local.LocalGrader", lambda *_: parts.grader
    )
    monkeypatch.setattr("gaia_grpc.cli.up.WATCH_INTERVAL_S", 0)
    return parts


def test_a_stop_during_the_start_ends_everything_and_starts_no_more(parts, tmp_path, capsys):
    parts.cluster.wait_ready.return_value = ""
    assert main(["up", "--data-dir", str(tmp_path)]) == 0
    printed = capsys.readouterr().out
    assert (READY in printed, "stopping ..." in printed) == (False, True)
    parts.grader.start.assert_not_called()
    stopped = [name for name, *_ in parts.mock_calls if name.endswith(".stop")]
    assert stopped == ["grader.stop", "pages.stop", "cluster.stop"]


def test_it_warns_if_students_cannot_join(parts, tmp_path, monkeypatch, capsys):
    async def refuse(*_):
        raise UnavailableError("no leader")

    replace_everywhere(monkeypatch, "gaia_grpc.cli.local_room._update", refuse)
    main(["up", "--data-dir", str(tmp_path)])
    assert re.search(f"students can't join yet.*{READY}", capsys.readouterr().out, re.S)


@pytest.mark.e2e
@pytest.mark.uncounted
def test_how_a_killed_peer_comes_back_and_what_the_lost_majority_means(tmp_path: Path) -> None:
    base = free_base_port()
    options = ("--base-port", str(base), "--data-dir", str(tmp_path / "data"), "--no-grader")
    with forked_up(*options, "--no-web") as running:
        printed = running.read_until(READY)
        pids = dict(re.findall(r"^(n\d) .* pid (\d+)", printed, re.M))
        os.kill(int(pids["n2"]), signal.SIGKILL)
        printed = running.read_until("n2 ended (signal 9)")
        assert "to start it again, stop with Ctrl-C and run `gaia up`" in printed
        assert "peers left" not in printed
        os.kill(int(pids["n1"]), signal.SIGKILL)
        running.read_until("1 of 3 peers left, 2 are needed: reads and writes have stopped")


@pytest.mark.e2e
def test_a_peer_that_cannot_start_ends_it_with_one_line(tmp_path: Path) -> None:
    base = free_base_port()
    options = ("--base-port", str(base), "--data-dir", str(tmp_path), "--set", "no.such=1")
    with forked_up(*options, "--peers", "1") as running:
        assert running.finish() == 1
    lines = [line for line in running.text.splitlines() if line.startswith("error: ")]
    assert len(lines) == 1
    assert "no.such" in lines[0]
    assert "Traceback" not in running.text


@pytest.mark.e2e
def test_a_secure_cluster_stays_secure(tmp_path: Path) -> None:
    data = tmp_path / "data"
    options = ("--base-port", str(free_base_port()), "--data-dir", str(data), "--no-grader")
    for more in (["--secure"], []):
        with forked_up(*options, *more) as running:
            printed = running.read_until(READY)
            assert f"export GAIA_CREDENTIALS={data / 'operator.json'}" in printed
            token = json.loads((data / "operator.json").read_text())["token"]
            assert re.search(rf"^operators  http://127.0.0.1:\d+/cluster#{token}$", printed, re.M)
            command = [gaia_program(), "status", "--credentials"]
            done = subprocess.run(
                [*command, str(data / "operator.json")], capture_output=True, text=True, check=False
            )
            assert done.returncode == 0, done.stderr
            assert "3 of 3 peers answer" in done.stdout
            address = re.findall(r"^operators  http://([^/]+)", printed, re.M)[0]
            own = json.loads((data / "web.json").read_text())["token"]
            assert whose(address, own) == (200, "ROLE_DOOR", 1)
            assert whose(address, token) == (200, "ROLE_OPERATOR", 1)
            assert whose(address, "")[0] == 401


@pytest.mark.e2e
@pytest.mark.parametrize("secure", [False, True], ids=["open", "secure"])
@pytest.mark.uncounted
async def test_its_grader_marks_answers_as_the_teacher_marks_others(tmp_path, secure):
    base, data = free_base_port(), tmp_path / "data"
    options = ["--base-port", str(base), "--data-dir", str(data), "--no-web", "--peers", "1"]
    papers = write_papers(1, 30, [f"s{number}" for number in range(30)])
    with forked_up(*options, *["--secure"] * secure) as running:
        pid = int(re.search(r"^grader .* pid (\d+)", running.read_until(READY), re.M)[1])
        credentials = data / "operator.json" if secure else None
        async with Client.connect(
            f"127.0.0.1:{base}", credentials=credentials, timeout=PATIENCE_S
        ) as client:
            await client.classrooms.put("5b", student_ids=[paper.student_id for paper in papers])
            await client.questions.put("5b", "q", TOPICS[0].question, [TOPICS[0].reference])
            keys = [
                await client.answers.submit("5b", paper.student_id, "app", "q", paper.text)
                for paper in papers
            ]
            automatic = []
            for paper, key in zip(papers, keys, strict=True):
                await graded(client)
                mark = await client.answers.get_mark(*key[:4])
                if mark.state == answer_pb2.ANSWER_STATE_OPEN:
                    await client.answers.mark("5b", [key.answer_id], paper.correct)
                    mark = await client.answers.get_mark(*key[:4])
                assert (mark.verdict == answer_pb2.VERDICT_CORRECT) == paper.correct
                automatic.append(mark.marker == answer_pb2.MARKER_EMBEDDED)
            assert not automatic[0]
            assert sum(automatic) >= 10
        if secure:
            tokens = [json.loads((data / f"{n}.json").read_text()) for n in ("grader", "operator")]
            assert tokens[0]["token"] != tokens[1]["token"]
        else:
            os.kill(pid, signal.SIGKILL)
            running.read_until("the grader ended (signal 9); `gaia worker` starts another")
    with pytest.raises(ProcessLookupError):
        os.kill(pid, 0)


def whose(address, token):
    """Returns the status of a call over HTTP, the caller's role and the number of its tokens."""
    with closing(http.client.HTTPConnection(address, timeout=PATIENCE_S)) as connection:
        headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
        connection.request("POST", "/api/gaia.access.v1.AccessService/GetPrincipal", "{}", headers)
        answer = connection.getresponse()
        principal = json.load(answer).get("principal", {})
    return answer.status, principal.get("role"), len(principal.get("credentials", ()))


@pytest.mark.e2e
@pytest.mark.uncounted
def test_a_cluster_on_jetstream_keeps_its_engine_and_data(tmp_path: Path) -> None:
    base = free_base_port()
    options = ("--base-port", str(base), "--data-dir", str(tmp_path / "my dätä"), "--no-web")
    options += ("--no-grader",)
    with forked_up(*options, "--peers", "1", "--engine", "jetstream") as first:
        assert first.read_until(READY).count("  nats-server") == 3
        task_id = gaia(f"127.0.0.1:{base}", "tasks", "enqueue", "keep").split()[0]
    with forked_up(*options, "--engine", "raft") as other:
        assert other.finish() == 2
    assert "holds a cluster on jetstream" in other.text
    with forked_up(*options, "--peers", "1") as second:
        second.read_until(READY)
        assert task_id in gaia(f"127.0.0.1:{base}", "tasks", "list")
