"""What a user of the fixtures sees when a cluster does not start, or a test fails or hangs."""

import re
import subprocess
import sys
import time
from pathlib import Path

import psutil
import pytest

from gaia_grpc.errors import StartupError
from gaia_grpc.testing import Cluster, _diagnosis, peer_environment
from gaia_grpc.testing.guard import GUARD
from tests.support.patience import PATIENCE_S

pytestmark = pytest.mark.e2e

BLOCKING_PEER = """
import ctypes, signal, sys
from gaia_grpc.cli.main import main

def block_the_loop(*_):
    libc = ctypes.{library}(None)  # no signal interrupts the wait for a mutex
    mutex = ctypes.create_string_buffer(64)
    libc.pthread_mutex_init(mutex, None)
    libc.pthread_mutex_lock(mutex)
    print("blocking", flush=True)
    libc.pthread_mutex_lock(mutex)

signal.signal(signal.SIGUSR2, block_the_loop)
sys.exit(main())
"""
HANGING_TEST = """
import signal, pytest
from gaia_grpc.testing import cluster

cluster.STOP_TIMEOUT_S = 0

@pytest.fixture
def blocked(gaia_cluster):
    peers = gaia_cluster(1, program=("blocking_peer.py",))
    peers.peer("n1").send(signal.SIGUSR2)
    peers.wait_until(lambda: "blocking" in peers.log("n1"), "n1 blocks", 120)
    return peers

@pytest.mark.timeout(0.2, func_only=True)
def test_hangs(blocked):
    blocked.status("n1")
"""
HANGING_ASYNC_TEST = """
import asyncio, signal, sys, threading, time, pytest

def time_out_once_the_loop_waits():
    main = threading.main_thread().ident
    while sys._current_frames()[main].f_code.co_name != "select":
        time.sleep(0.01)
    signal.pthread_kill(main, signal.SIGALRM)

@pytest.mark.timeout(600, method="signal")
@pytest.mark.asyncio
async def test_hangs():
    threading.Thread(target=time_out_once_the_loop_waits).start()
    await asyncio.sleep(60)
"""
FAILING_TESTS = """
import pytest
from gaia_grpc.testing import Cluster

def test_catches_its_error():
    with pytest.raises(KeyError), Cluster(1):
        raise KeyError

def test_fails():
    with Cluster(1):
        assert False

def test_is_not_run():
    assert False
"""


def run_pytest(folder: Path, tests: str, *arguments: str) -> str:
    """Runs the tests as a project of a user. Its clusters are in `folder / "tmp"`."""
    (folder / "tmp").mkdir()
    (folder / "conftest.py").write_text('pytest_plugins = ["gaia_grpc.testing.plugin"]')
    (folder / "test_app.py").write_text(tests)
    variables = {"TMPDIR": str(folder / "tmp"), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    return subprocess.run(
        [sys.executable, "-m", "pytest", "-p", "pytest_timeout", *arguments],
        cwd=folder,
        env=peer_environment(variables),
        capture_output=True,
        text=True,
        timeout=2 * PATIENCE_S,
        check=False,
    ).stdout


def is_running(pid: int) -> bool:
    try:
        return psutil.Process(pid).status() != psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return False


def test_a_start_that_times_out_says_that_no_leader_was_elected(monkeypatch) -> None:
    monkeypatch.setattr(_diagnosis, "STACKS_TIMEOUT_S", 0)
    with pytest.raises(StartupError, match=r"did not start: no leader.*\n  n1 does not respond"):
        Cluster(1, program=("-c", "import signal; signal.pause()")).start(timeout=0.01)


def test_a_cluster_without_a_leader_gives_the_reason_of_each_peer(cluster3: Cluster) -> None:
    cluster3.kill("n1")
    cluster3.pause("n2")

    def has_lost_the_others() -> bool:
        status = cluster3.status("n3")
        return not status.leader_id and sum(member.reachable for member in status.peers) == 1

    cluster3.wait_until(has_lost_the_others, "n3 is alone", PATIENCE_S)
    with pytest.raises(TimeoutError) as raised:
        cluster3.leader(timeout=0)
    reasons = str(raised.value).partition("--- n1")[0]
    assert "n1 has ended with exit code -9" in reasons
    assert "n2 is paused" in reasons
    assert re.search(r"n3 is \w+ in term \d+; knows no leader; does not reach n1, n2", reasons)


@pytest.mark.parametrize(
    ("library", "shown"),
    [("CDLL", "in block_the_loop"), ("PyDLL", "holds the GIL. `py-spy dump --pid ")],
    ids=["without the GIL", "with the GIL"],
)
def test_a_test_that_times_out_shows_where_a_blocked_peer_is_stuck(
    tmp_path: Path, library: str, shown: str
) -> None:
    (tmp_path / "blocking_peer.py").write_text(BLOCKING_PEER.format(library=library))
    output = run_pytest(tmp_path, HANGING_TEST)
    assert "Timeout (>0.2s)" in output, output
    stacks = output.partition("gaia stacks")[2]
    assert shown in stacks, output
    assert not is_running(int(re.findall(r"n1 \(pid (\d+)\)", stacks)[0]))
    assert not list((tmp_path / "tmp").glob("gaia-*"))


def test_an_async_test_that_times_out_shows_its_own_await(tmp_path: Path) -> None:
    output = run_pytest(tmp_path, HANGING_ASYNC_TEST, "-p", "pytest_asyncio.plugin")
    line = HANGING_ASYNC_TEST.splitlines().index("    await asyncio.sleep(60)") + 1
    assert f"test_hangs (test_app.py:{line}) > sleep" in output, output


def test_the_option_keeps_only_the_failed_cluster_and_its_commands_work(tmp_path: Path) -> None:
    output = run_pytest(tmp_path, FAILING_TESTS, "--gaia-keep-cluster")
    [pid] = {int(found) for found in re.findall(r"n1: pid (\d+)", output)}
    GUARD.watch(pid)
    commands = dict(re.findall(r"^(Inspect|End) it: (.*)$", output, re.M))
    try:
        assert "1 failed, 1 passed" in output
        assert "asyncio tasks" in output
        assert "--- n1 (running) ---" in output
        assert output.count("End it:") == 1
        assert len(list((tmp_path / "tmp").glob("gaia-*"))) == 1
        inspect = [sys.executable, "-m", "gaia_grpc", *commands["Inspect"].split()[1:]]
        assert "leader" in subprocess.check_output(inspect, env=peer_environment(), text=True)
    finally:
        subprocess.run(commands["End"], shell=True, check=False)
        GUARD.forget(pid)
    deadline = time.monotonic() + PATIENCE_S
    while is_running(pid):
        assert time.monotonic() < deadline
        time.sleep(0.02)
    assert not list((tmp_path / "tmp").glob("gaia-*"))
