"""Real peers whose log is on a real NATS server. `tests/chaos` has the faults of three servers."""

import json
import os
import shutil
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

import grpc
import pytest
from gaia.common.v1 import common_pb2
from gaia.task.v1 import task_pb2, task_pb2_grpc

from gaia_grpc.cli.main import main
from gaia_grpc.client import connect_blocking
from gaia_grpc.testing import JetStreamCluster, PeerProcess, free_ports, peer_environment
from gaia_grpc.testing.nats_servers import NatsServers
from tests.support.forked_commands import gaia_program
from tests.support.nats_cell import ask_nats
from tests.support.patience import PATIENCE_S

ALONE = {"GAIA_STREAM_COPIES": "1", "GAIA_STORAGE_SNAPSHOT_KEEP_ENTRIES": "1"}
WRITERS_PAUSE_S = 0 if os.environ.get("GAIA_LONG") else 0.02


@pytest.fixture
def nats(tmp_path):
    servers = NatsServers(tmp_path, free_ports(2))
    servers.start()
    yield servers
    servers.stop()


def gaia(*arguments, code=0, **variables):
    done = subprocess.run(
        [gaia_program(), *map(str, arguments)],
        env=peer_environment(ALONE | variables),
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
    )
    assert done.returncode == code, done.stderr
    assert "Traceback" not in done.stderr
    return done.stderr if code else done.stdout


def call(cluster, node_id, method, request):
    with grpc.insecure_channel(cluster.address(node_id)) as channel:
        return getattr(task_pb2_grpc.TaskServiceStub(channel), method)(request, timeout=PATIENCE_S)


def enqueue(cluster, *payloads):
    with connect_blocking(cluster.addresses, timeout=PATIENCE_S) as client:
        for payload in payloads:
            client.tasks.enqueue("grade", payload)


def stored(cluster):
    with connect_blocking(cluster.addresses, timeout=PATIENCE_S) as client:
        return [client.tasks.get(task.task_id).task.payload for task in client.tasks.list()]


def wait_for_line(cluster, text):
    for node_id in cluster.answering:
        cluster.wait_until(lambda name=node_id: text in cluster.log(name), text, PATIENCE_S)


def test_peers_come_back_without_a_disk_and_skip_what_no_peer_wrote(nats, tmp_path):
    payloads = [bytes([number]) * 200_000 for number in range(4)]  # a snapshot of several pieces
    with JetStreamCluster(nats=nats, environment=ALONE) as cluster:
        enqueue(cluster, *payloads)
        gaia("backup", tmp_path / "backup", "--cluster", cluster.addresses[0])
        ask_nats(nats, lambda jetstream: jetstream.publish("gaia.test.1.log", b"\xff no command"))
        enqueue(cluster, b"after")
        wait_for_line(cluster, "foreign_entry_skipped")
        cluster.kill("n1", "n2")
        cluster.wipe("n1")
        cluster.wipe("n2")
        cluster.heal(PATIENCE_S)
        assert stored(cluster) == [*payloads, b"after"]
        assert cluster.status("n2").snapshot_index > len(payloads)
        cluster.assert_equal_logs_and_hashes(PATIENCE_S)


def test_a_stream_that_lost_writes_stops_the_cell_and_a_restore_brings_them_back(nats, tmp_path):
    server, before, backup = nats.servers["s1"], tmp_path / "before", tmp_path / "backup"
    with JetStreamCluster(nats=nats, environment=ALONE) as cluster:
        server.kill()
        shutil.copytree(server.data_dir, before)
        nats.start()
        enqueue(cluster, b"1", b"2", b"3")
        cluster.wait_applied_equal(PATIENCE_S)
        server.kill()
        shutil.rmtree(server.data_dir)
        before.rename(server.data_dir)
        nats.start()
        wait_for_line(cluster, "state_rescued")
        with pytest.raises(grpc.RpcError, match=r"UNAVAILABLE(.|\n)*lost data.*gaia restore"):
            call(cluster, "n1", "EnqueueTask", task_pb2.EnqueueTaskRequest(task_type="grade"))
        local = task_pb2.ListTasksRequest(consistency=common_pb2.CONSISTENCY_LOCAL)
        assert len(call(cluster, "n1", "ListTasks", local).tasks) == 3

        saved = json.loads(gaia("backup", backup, "--cluster", cluster.addresses[0], "--json"))
        rescued = cluster.peer("n1").data_dir / f"rescued-{saved['index']}.backup"
        restore = ("restore", rescued, "--engine", nats.url, "--cell", "test")
        assert "--force replaces" in gaia(*restore, code=2)
        restored = json.loads(gaia(*restore, "--force", "--json"))
        assert restored["sha256"] == saved["sha256"]
        cluster.restart("n1", "n2", timeout=PATIENCE_S)
        enqueue(cluster, b"4")
        assert stored(cluster) == [b"1", b"2", b"3", b"4"]
        assert cluster.status("n1").cluster_id == restored["clusterId"] != saved["clusterId"]


def test_a_cell_changes_its_engine_by_a_backup(nats, tmp_path, gaia_cluster):
    first = gaia_cluster(1)
    enqueue(first, b"on raft")
    gaia("backup", tmp_path / "1", "--cluster", first.addresses[0])
    gaia("restore", tmp_path / "1", "--engine", nats.url, "--cell", "test")
    with JetStreamCluster(1, nats=nats, environment=ALONE) as second:
        enqueue(second, b"on jetstream")
        gaia("backup", tmp_path / "2", "--cluster", second.addresses[0])
    assert stored(gaia_cluster(1, backup=tmp_path / "2")) == [b"on raft", b"on jetstream"]


def test_a_full_bucket_stops_neither_writes_nor_backups_and_a_full_log_says_so(nats, tmp_path):
    def limit(name, **limits):
        async def update(jetstream):
            await jetstream.update_stream((await jetstream.stream_info(name)).config, **limits)

        ask_nats(nats, update)

    with JetStreamCluster(1, nats=nats, environment=ALONE) as cluster:
        limit("gaia-snapshots-test-1", max_bytes=100)
        enqueue(cluster, b"1")
        gaia("backup", tmp_path / "backup", "--cluster", cluster.addresses[0])
        assert "JetStream has no room" in cluster.log("n1")
        limit("gaia-log-test-1", max_bytes=100_000)
        large = task_pb2.EnqueueTaskRequest(task_type="grade", payload=bytes(100_000))
        with grpc.insecure_channel(cluster.addresses[0]) as channel:
            waiting = task_pb2_grpc.TaskServiceStub(channel).EnqueueTask.future(large)
            wait_for_line(cluster, "log_full")
            limit("gaia-log-test-1", max_bytes=-1)
            waiting.exception(PATIENCE_S)
        cluster.wait_until(lambda: len(stored(cluster)) == 2, "the task is stored", PATIENCE_S)
        cluster.restart("n1", timeout=PATIENCE_S)
        assert stored(cluster) == [b"1", large.payload]


def files_with(nats, text):
    found = []
    for server in nats.servers.values():
        for path in server.data_dir.rglob("*"):
            with suppress(FileNotFoundError, IsADirectoryError):
                if text.encode() in path.read_bytes():
                    found.append(path.relative_to(server.data_dir).parts[3])
    return sorted(set(found))


def test_a_deleted_student_leaves_the_servers_files_while_others_write(nats, tmp_path):
    student, done = "pupil-zebra-17", threading.Event()

    def write(client):
        count = 0
        while not done.wait(WRITERS_PAUSE_S):
            client.tasks.enqueue("grade", b"%d" % count)
            count += 1
        return count

    with (
        JetStreamCluster(nats=nats, environment={"GAIA_STREAM_COPIES": "1"}) as cluster,
        connect_blocking(cluster.addresses, timeout=PATIENCE_S) as client,
        ThreadPoolExecutor() as pool,
    ):
        client.classrooms.put("5b", teacher_ids=["kim"], student_ids=[student, "ben"])
        client.questions.put("5b", "q", "Why does ice float?", ["less dense"])
        client.answers.submit("5b", student, "math", "q", f"I am {student}")
        kept = client.answers.submit("5b", "ben", "math", "q", "it is cold")
        client.answers.mark("5b", [kept.answer_id], False, hint="weigh it")
        gaia("backup", tmp_path / "backup", "--cluster", cluster.addresses[0])
        assert files_with(nats, student) == ["gaia-log-test-1", "gaia-snapshots-test-1"]
        client.tasks.put_policy("grade", no_student_data=True)
        writing = pool.submit(write, client)
        try:
            gaia(
                "classrooms", "forget-student", student, "--yes", "--cluster", cluster.addresses[0]
            )
            assert files_with(nats, student) == []
        finally:
            done.set()
        written = writing.result()
        cluster.restart("n1", "n2", timeout=PATIENCE_S)
        assert len(list(client.tasks.list(task_type="grade"))) == written > 0
        assert [each.mark.hint for each in client.answers.list("5b")] == ["weigh it"]


def test_a_secure_cell_lets_in_only_who_has_a_credential(nats, tmp_path):
    first, second = (PeerProcess(name, tmp_path, (free_ports(1)[0], 0)) for name in ("n1", "n2"))
    options = ["--engine", nats.url, "--cell", "test", "--secure", "--bootstrap"]
    watch = JetStreamCluster()
    try:
        first.spawn(options, peer_environment(ALONE))
        watch.wait_until(lambda: "first_operator" in first.log(), "an operator", PATIENCE_S)
        second.spawn(options, peer_environment(ALONE))
        assert second.wait(PATIENCE_S) == 2
        assert "copy it from another peer" in second.log()
        without_key = shutil.ignore_patterns("peer.key")
        shutil.copytree(first.data_dir / "tls", second.data_dir / "tls", ignore=without_key)
        second.spawn(options, peer_environment(ALONE))
        watch.wait_until(lambda: "READY" in second.log(), "n2 is ready", PATIENCE_S)
        recovered = tmp_path / "operator.json"
        recovered.write_text(gaia("access", "recover", "--data-dir", second.data_dir))
        audit = Path(second.data_dir).glob("audit/*.jsonl")
        assert any("AppointOperator" in each.read_text() for each in audit)
        with connect_blocking(credentials=str(recovered), timeout=PATIENCE_S) as client:
            assert client.tasks.enqueue("grade").task.task_id
        tls = grpc.ssl_channel_credentials((first.data_dir / "tls" / "ca.pem").read_bytes())
        with (
            grpc.secure_channel(second.address, tls) as channel,
            pytest.raises(grpc.RpcError, match="UNAUTHENTICATED"),
        ):
            task_pb2_grpc.TaskServiceStub(channel).ListTasks(task_pb2.ListTasksRequest())
        open_peer = ("serve", "--node-id", "n3", "--listen", "127.0.0.1:0", *options[:4])
        assert "a secure peer can't start without it" in gaia(*open_peer, code=1)
    finally:
        first.kill()
        second.kill()


def test_without_nats_a_backup_neither_rotates_nor_counts(nats, tmp_path, monkeypatch, capsys):
    reports, folder = [], tmp_path / "backups"
    folder.mkdir()
    monkeypatch.setattr("gaia_grpc.cli.upkeep.backup._report", lambda *_: reports.append(1) or ())
    with JetStreamCluster(1, nats=nats, environment=ALONE) as cluster:
        own = ("--cluster", cluster.addresses[0])
        assert main(["backup", str(folder), "--keep", "1", *own]) == 0
        good = list(folder.iterdir())
        nats.servers["s1"].kill()
        cluster.wait_until(lambda: not cluster.status("n1").writable, "no writes", PATIENCE_S)
        monkeypatch.setattr("gaia_grpc.cli.upkeep.download.ELECTION_WAIT_S", 0)
        assert main(["backup", str(folder), "--keep", "1", *own]) == 1
        assert "could lack acknowledged" in capsys.readouterr().err
        assert main(["backup", str(tmp_path / "rescued"), *own]) == 0
        assert (list(folder.iterdir()), reports) == (good, [1])
