"""Three secure peers with bugs in apply serve again by the steps of docs/operators/recovery.md."""

import re
import shlex
import threading
from contextlib import contextmanager, suppress
from itertools import count

import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.client import connect_blocking
from gaia_grpc.errors import GaiaError
from gaia_grpc.testing import Cluster
from tests.support.buggy_peer import POISON, STUDENT, plant
from tests.support.patience import PATIENCE_S


class Operator:
    """Has the `gaia` command, the peers' logs, and a way to start and stop the peers."""

    def __init__(self, cluster, capsys):
        self.cluster, self.capsys = cluster, capsys

    def gaia(self, *words, exit_code=0):
        self.capsys.readouterr()
        code = main([str(word) for word in words])
        said = "".join(self.capsys.readouterr())
        assert code == exit_code, said
        return said

    def repair(self):
        """Steps 1 to 3; returns the last `apply_failed` of a log, and what the repair printed."""
        cluster = self.cluster
        peers = [cluster.peer(name) for name in cluster.node_ids]
        stopped = next(peer for peer in peers if not peer.running)
        for peer in peers:
            peer.stop(PATIENCE_S)
        line, entry = re.findall(r"(apply_failed entry=(\S+).*)", stopped.log())[-1]
        said = self.gaia("doctor", "--data-dir", stopped.data_dir, "--timeout", 0.1, exit_code=1)
        assert f"stops at entry {entry} " in said
        said = ""
        for flags in ((), ("--yes",)):
            for peer in peers:
                said += self.gaia("repair", entry, "--data-dir", peer.data_dir, *flags)
        return line, said

    def remove_cause(self, said):
        """Steps 5 to 7; returns the output of the command that the repair has printed."""
        names = self.cluster.node_ids
        assert "TIMERS ARE HELD at n1, n2, n3" in self.start(names, "--hold-timers")
        assert "FIX  timers: held at n1, n2, n3" in self.gaia("doctor", exit_code=1)
        output = self.gaia(*shlex.split(re.search(r"then run: +gaia (.*)", said)[1]))
        for name in names:
            self.cluster.terminate(name, PATIENCE_S)
            status = self.start([name])
        assert "HELD" not in status
        return output

    def start(self, names, *options):
        for name in names:
            self.cluster.respawn(name, *options)
        self.cluster.wait_ready(PATIENCE_S)
        return self.gaia("status", "--wait", int(PATIENCE_S))


@contextmanager
def writing_until_a_peer_stops(cluster, acknowledged):
    """Yields a client, while another one adds tasks. Both have ended afterwards."""
    before, ending = len(acknowledged), threading.Event()

    def write(client):
        for number in count(before):
            if ending.is_set():
                return
            payload = f"{STUDENT} {number}".encode()
            with suppress(GaiaError):
                acknowledged[client.tasks.enqueue("essay", payload).task.task_id] = payload
            ending.wait(0.01)

    def has_stopped():
        return not all(cluster.peer(name).running for name in cluster.node_ids)

    with connect_blocking(credentials=cluster.credentials, timeout=2) as client:
        writer = threading.Thread(target=write, args=(client,))
        writer.start()
        try:
            cluster.wait_until(lambda: len(acknowledged) > before + 5, "writes", PATIENCE_S)
            yield client
        finally:
            try:
                until(has_stopped)
            finally:
                ending.set()
                writer.join()


def until(condition):
    never = threading.Event()
    assert any(condition() or never.wait(0.02) for _ in range(int(PATIENCE_S / 0.02)))


@pytest.fixture
def cluster(monkeypatch):
    plant(monkeypatch.setattr)  # the operator's `gaia` has the same bugs
    with Cluster(3, secure=True, program=("-m", "tests.support.buggy_peer")) as cluster:
        monkeypatch.setenv("GAIA_CREDENTIALS", cluster.credentials)
        yield cluster


def test_a_cluster_survives_a_bug_in_a_command_in_a_timer_and_in_a_schedule(cluster, capsys):
    operator, acknowledged = Operator(cluster, capsys), {}
    cluster_id = cluster.status("n1").cluster_id

    with writing_until_a_peer_stops(cluster, acknowledged) as client, pytest.raises(GaiaError):
        client.tasks.enqueue(POISON, STUDENT.encode())
    line, said = operator.repair()
    assert "command=enqueue_tasks timer=none" in line
    assert "buggy_peer.py" in line
    assert "stop that program" in said  # step 4; it has ended above
    operator.start(cluster.node_ids)

    with writing_until_a_peer_stops(cluster, acknowledged) as client:
        doomed_id = client.tasks.enqueue("essay", b"late", deadline=1).task.task_id
        acknowledged[doomed_id] = b"late"
    line, said = operator.repair()
    assert "command=advance_time timer=deadline.task:" in line
    assert doomed_id in operator.remove_cause(said)

    with writing_until_a_peer_stops(cluster, acknowledged):
        operator.gaia("schedules", "put", "nightly", "--type", "report", "--every", "1s")
    line, said = operator.repair()
    assert "command=run_schedule" in line
    assert "nightly" in operator.remove_cause(said)

    with connect_blocking(credentials=cluster.credentials) as client:
        found = {task_id: client.tasks.get(task_id).task.payload for task_id in acknowledged}
        delayed = client.tasks.enqueue("delayed", delay=0.1).task
        until(lambda: client.tasks.get(delayed.task_id).task.state != delayed.state)
    assert found == acknowledged
    cluster.assert_equal_logs_and_hashes(PATIENCE_S)
    assert {each.cluster_id for each in cluster.statuses().values()} == {cluster_id}
    assert not any(STUDENT in cluster.log(name) for name in cluster.node_ids)
