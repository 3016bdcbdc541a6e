"""The web pages that `gaia up` and `gaia demo --web` start."""

import json
import signal
import socket
import subprocess
import sys
import urllib.request
from collections.abc import Iterator
from pathlib import Path

import pytest
from websockets.sync.client import connect

from gaia_grpc.cli import local_web
from gaia_grpc.cli.local_web import LocalPages
from gaia_grpc.client import connect_blocking
from gaia_grpc.testing import Cluster, _companion, free_ports, peer_environment
from tests.support.patience import PATIENCE_S

pytestmark = pytest.mark.e2e
NO_PEER = ["127.0.0.1:1"]


def test_a_taken_port_is_left_alone(tmp_path: Path) -> None:
    (port,) = free_ports(1)
    with socket.create_server(("127.0.0.1", port)):
        pages = LocalPages(tmp_path, NO_PEER, port)
        pages.start()
        try:
            pages.wait_ready(lambda: False)
            teachers, operators, *_ = pages.lines()
        finally:
            pages.stop()
    link = teachers.split()[1]
    assert int(link.split("/")[2].partition(":")[2]) > port
    assert operators.startswith("operators  http://127.0.0.1:")


def test_without_the_extra_one_line_says_how_to_get_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(local_web, "has_extra", lambda: False)
    pages = LocalPages(tmp_path, NO_PEER, 8080)
    pages.start()
    pages.wait_ready(lambda: False)
    assert pages.lines() == [
        "no web pages: web pages need more packages: pip install 'gaia-grpc[web]'"
    ]
    pages.stop()


def test_the_pages_of_a_secure_cluster_get_no_operators_file(tmp_path, monkeypatch):
    with Cluster(1, secure=True) as cluster:
        monkeypatch.setenv("GAIA_CREDENTIALS", cluster.credentials)
        # In place of `gaia web`, a program that asks whose credentials it has.
        program = "from gaia_grpc.cli.main import main; "
        program += "main(['call', 'AccessService/GetPrincipal', '--cluster', sys.argv[3]])"
        monkeypatch.setattr(_companion, "PROGRAM", ("-c", f"import sys; {program}"))
        pages = LocalPages(tmp_path, cluster.addresses, free_ports(1)[0])
        pages.start(Path(cluster.credentials))
        pages.wait_ready(lambda: False)
        pages.stop()
    assert '"role": "ROLE_DOOR"' in (tmp_path / "web.log").read_text()


@pytest.fixture
def ctrl_c() -> Iterator[None]:
    """Lets child processes receive SIGINT. A shell that starts the tests in the background has it
    ignored, and children inherit that."""
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    yield
    signal.signal(signal.SIGINT, before)


def names_at(link: str, classroom_id: str) -> dict:
    """Returns the names that a teacher's link shows in a class."""
    origin, token = link.replace("http", "ws", 1).split("/#")
    with connect(f"{origin}/ws", proxy=None) as socket:
        socket.send(json.dumps({"type": "hello", "token": token}))
        wanted = {"type": "subscribe", "id": "a", "topic": "answers", "classroom_id": classroom_id}
        socket.send(json.dumps(wanted))
        while (message := json.loads(socket.recv(PATIENCE_S))).get("id") != "a":
            pass
        return message["names"]


@pytest.mark.usefixtures("ctrl_c")
@pytest.mark.uncounted
def test_a_demo_holds_a_class_until_it_is_stopped(shared_cluster: Cluster) -> None:
    with subprocess.Popen(
        [
            sys.executable, "-u", "-X", "faulthandler", "-m", "gaia_grpc",
            "demo", "--web", "--cluster", ",".join(shared_cluster.addresses),
        ],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        env=peer_environment(),
    ) as demo:  # fmt: skip
        try:
            assert demo.stdout is not None
            text = ""
            while "Ctrl-C ends it" not in text:
                line = demo.stdout.readline()
                assert line, text
                text += line
            links = [line.split()[1] for line in text.splitlines() if line.startswith("teachers")]
            with urllib.request.urlopen(links[0], timeout=PATIENCE_S) as page:
                assert page.status == 200
            assert names_at(links[0], "5b")["s-1002"]["short"] == "Ben"
            with connect_blocking(shared_cluster.addresses) as client:
                [opened] = client.sets.list("5b")
                handed = list(client.answers.list("5b"))
                assert {each.question_id for each in handed} > {*opened.question_ids[:3]}
                answers = [each for each in handed if each.app_name != "gaia"]
                assert sum(each.teacher_id == "kim" for each in answers) == 4
                client.tasks.wait(answers[-1].task_id, timeout=PATIENCE_S)
                graded = [each for each in client.answers.list("5b") if each.app_name != "gaia"]
                assert graded[-1].proposal.grader == "embedded"
            demo.send_signal(signal.SIGINT)
            try:
                rest, _ = demo.communicate(timeout=PATIENCE_S)
            except subprocess.TimeoutExpired:
                demo.send_signal(signal.SIGABRT)  # it prints where it hangs
                pytest.fail(f"still there after Ctrl-C: {demo.communicate()[0]}")
        finally:
            demo.kill()  # does nothing if it has ended
    assert demo.returncode == 0, rest
    assert "Traceback" not in rest
