"""The test cluster starts, injects faults, and leaves nothing behind."""

import os
import signal
import socket
import subprocess
import sys
from pathlib import Path

import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.client import connect_blocking
from gaia_grpc.errors import ConfigError, StartupError
from gaia_grpc.testing import Cluster, free_ports, peer_environment
from gaia_grpc.testing import cluster as cluster_module
from gaia_grpc.testing.guard import GUARD
from tests.support.patience import PATIENCE_S

pytestmark = pytest.mark.e2e


def is_alive(pid: int) -> bool:
    """Returns whether the process runs and is no zombie."""
    try:
        status = Path(f"/proc/{pid}/stat").read_text()
    except FileNotFoundError:
        return False
    return status.rpartition(")")[2].split()[0] != "Z"


def test_a_cluster_goes_away_with_everything() -> None:
    with Cluster(1) as cluster:
        process = cluster.peer("n1")
        pid, directory = process.pid, process.data_dir
        assert directory.is_dir()
        assert is_alive(pid)
    assert not is_alive(pid)
    assert not directory.parent.exists()
    cluster.stop()


def test_a_cluster_starts_on_other_ports_where_one_is_taken(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))
        taken.listen()
        clash = taken.getsockname()[1]
        answers = [[clash, free_ports(1)[0]], free_ports(2)]
        monkeypatch.setattr(cluster_module, "free_ports", lambda count: answers.pop(0))
        with Cluster(1) as cluster:
            assert cluster.leader() == "n1"
            assert str(clash) not in cluster.address("n1")
    assert not answers


@pytest.mark.long
def test_a_cluster_starts_on_other_ports_where_a_peer_of_another_has_one(cluster3, monkeypatch):
    """n1 refuses to found a cluster with that peer, before its own n2 gives up the port."""
    clash = int(cluster3.peer("n2").peer_address.rpartition(":")[2])
    first = free_ports(6)
    first[3] = clash
    answers = [first, free_ports(6)]
    monkeypatch.setattr(cluster_module, "free_ports", lambda count: answers.pop(0))
    with Cluster(3) as cluster:
        assert cluster.peer("n2").peer_address != cluster3.peer("n2").peer_address
    assert not answers


def test_a_refused_founding_is_not_repeated_if_no_port_is_taken(monkeypatch):
    class Discordant(Cluster):
        def _spawn(self, node_id):
            spawned.append(node_id)
            super()._spawn(node_id, ["--set", f"task.max_retries={node_id[1]}"])

    spawned = []
    monkeypatch.setattr(cluster_module, "CLASH_REPORT_S", 0.1)
    with pytest.raises(StartupError, match="founding refused"):
        Discordant(3).start(PATIENCE_S)
    assert spawned == ["n1", "n2", "n3"]


def test_a_cluster_that_can_not_start_says_why_and_leaves_nothing() -> None:
    cluster = Cluster(1, settings={"no.such": "1"})
    with pytest.raises(StartupError, match=r"no\.such"):
        cluster.start()
    assert cluster.node_ids == ()


async def test_faults_do_what_they_say(cluster3: Cluster) -> None:
    leader = await cluster3.aio.leader()
    follower = await cluster3.aio.follower()
    cluster3.pause(follower)
    assert follower not in cluster3.answering
    assert cluster3.peer(follower).running
    cluster3.kill(leader)
    assert cluster3.peer(leader).exit_code == -signal.SIGKILL
    assert len(cluster3.statuses()) == 1
    with pytest.raises(TimeoutError, match="no leader"):
        cluster3.leader(timeout=1)
    with pytest.raises(ConfigError, match="runs"):
        cluster3.wipe(follower)
    await cluster3.aio.heal()
    assert len(cluster3.statuses()) == 3
    await cluster3.aio.assert_equal_logs_and_hashes()


def test_logs_and_hashes_that_differ_are_found(
    cluster3: Cluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    cluster3.assert_equal_logs_and_hashes()
    entries = cluster3._probe.entries

    def forged(address: str, through_index: int) -> list[tuple[int, int, int, bytes]]:
        log = entries(address, through_index)
        if address == cluster3.addresses[2]:
            index, term, kind, _ = log[1]
            log[1] = (index, term, kind, b"other")
        return log

    monkeypatch.setattr(cluster3._probe, "entries", forged)
    with pytest.raises(AssertionError, match=r"logs differ: n1 .*n3"):
        cluster3.assert_equal_logs_and_hashes()


def test_peers_do_not_outlive_a_killed_test_run(tmp_path: Path) -> None:
    """The test run gets SIGKILL, so it can't clean up by itself."""
    directory = tmp_path / "data"
    directory.mkdir()
    program = (
        "import subprocess, sys, time\n"
        "from pathlib import Path\n"
        "from gaia_grpc.testing.guard import GUARD\n"
        "GUARD.watch(Path(sys.argv[1]))\n"
        "child = subprocess.Popen([sys.executable, '-c', 'import time; time.sleep(600)'])\n"
        "GUARD.watch(child.pid)\n"
        "print(child.pid, flush=True)\n"
        "time.sleep(600)\n"
    )
    owner = subprocess.Popen(
        [sys.executable, "-c", program, str(directory)],
        stdout=subprocess.PIPE,
        text=True,
        env=peer_environment(),
    )
    assert owner.stdout is not None
    with owner.stdout:
        child = int(owner.stdout.readline())
    assert is_alive(child)
    owner.kill()
    owner.wait()
    cluster_module.Cluster(1).wait_until(
        lambda: not is_alive(child), "the child is gone", PATIENCE_S
    )
    cluster_module.Cluster(1).wait_until(
        lambda: not directory.exists(), "its data is gone", PATIENCE_S
    )


def test_the_guard_forgets_a_process_as_soon_as_its_end_is_seen(
    cluster1: Cluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Its id may then belong to another process, which nobody may kill."""
    forgotten: list[object] = []
    monkeypatch.setattr(GUARD, "forget", forgotten.append)
    peer = cluster1.peer("n1")
    os.kill(peer.pid, signal.SIGKILL)
    cluster1.wait_until(lambda: not peer.running, "the peer has ended", PATIENCE_S)
    assert peer.exit_code == -signal.SIGKILL
    assert forgotten == [peer.pid]


def test_peers_do_not_see_the_variables_of_the_test_run(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("GAIA_CLUSTER", "elsewhere:1")
    environment = peer_environment({"EXTRA": "1"})
    assert "GAIA_CLUSTER" not in environment
    assert environment["EXTRA"] == "1"
    assert any(Path(part, "gaia").is_dir() for part in environment["PYTHONPATH"].split(os.pathsep))


def test_a_port_that_is_not_open_yet_is_not_given_out_again():
    """A proxy that got the port of its own target would connect to itself without end."""
    assert len({free_ports(1)[0] for _ in range(1_000)}) == 1_000


def test_free_ports_are_apart() -> None:
    ports = free_ports(20)
    assert len(set(ports)) == 20


FAILING = """
from gaia_grpc.testing.cluster import LIVE

class Fake:
    def logs(self):
        return "what n1 said"

    def stacks(self):
        return "where n1 was"

KEPT = Fake()

def test_that_fails():
    LIVE.add(KEPT)
    assert False
"""


def test_a_failed_test_shows_the_peers_logs(tmp_path: Path) -> None:
    (tmp_path / "test_failing.py").write_text(FAILING)
    # Without it pytest-asyncio warns, which `make race` makes an error.
    (tmp_path / "pytest.ini").write_text("[pytest]\nasyncio_default_fixture_loop_scope = function")
    done = subprocess.run(
        [sys.executable, "-m", "pytest", "-q", "-p", "gaia_grpc.testing.plugin", str(tmp_path)],
        cwd=tmp_path,
        env=peer_environment(),
        capture_output=True,
        text=True,
        timeout=3 * PATIENCE_S,
        check=False,
    )
    assert done.returncode == 1
    assert "gaia peers" in done.stdout
    assert "what n1 said" in done.stdout
    assert "where n1 was" in done.stdout


def test_a_secure_test_cluster_starts_from_a_secure_backup(gaia_cluster, tmp_path):
    old, file = gaia_cluster(1, secure=True), tmp_path / "old.backup"
    with connect_blocking(old.addresses, credentials=old.credentials) as client:
        task_id = client.tasks.enqueue("grade", b"essay").task.task_id
    assert main(["backup", str(file), "--credentials", old.credentials]) == 0
    new = gaia_cluster(2, secure=True, backup=file)
    with connect_blocking(new.addresses[1], credentials=new.credentials) as client:
        assert client.tasks.get(task_id).task.payload == b"essay"
