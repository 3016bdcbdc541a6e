"""In the programs that host it, the SDK works or names the cause at once."""

import subprocess
import sys
from pathlib import Path

from gaia_grpc.cli.main import main
from gaia_grpc.client import connect_blocking
from gaia_grpc.testing import peer_environment
from tests.support.patience import PATIENCE_S

APPS = Path(__file__).with_name("hosted_apps.py")


def run(name, cluster, code=0):
    command = [sys.executable, "-P", APPS, name, cluster.addresses[0]]
    done = subprocess.run(
        command, env=peer_environment(), capture_output=True, text=True, timeout=PATIENCE_S
    )
    assert done.returncode == code, done.stderr
    return done


def test_under_gevent_nghttp2_works_and_grpcio_is_refused(cluster1, transport):
    wanted = {"nghttp2": "green", "grpcio": "grpcio hangs under gevent"}
    assert run("under_gevent", cluster1).stdout.startswith(wanted[transport])


def test_a_handler_can_end_its_pool(cluster1, monkeypatch):
    monkeypatch.setenv("GRPC_ENABLE_FORK_SUPPORT", "0")  # as the manual says
    assert run("with_a_pool", cluster1).stdout == "completed 1\n"


def test_a_fork_that_grpcio_may_crash_is_named_at_once(cluster1, transport, monkeypatch):
    monkeypatch.delenv("GRPC_ENABLE_FORK_SUPPORT", raising=False)
    said = run("with_a_fork", cluster1).stderr
    assert ("GRPC_ENABLE_FORK_SUPPORT=0" in said) == (transport == "grpcio")


def test_a_handler_that_ignores_its_cancellation_does_not_keep_the_process(cluster1):
    done = run("with_a_stubborn_handler", cluster1, code=1)
    assert done.stdout == "completed 0\n"
    assert "ignores its cancellation" in done.stderr


def test_the_closed_client_of_a_lifespan_is_no_leak(cluster1):
    assert run("in_a_lifespan", cluster1).stdout == "hosted\n"


def test_a_secure_test_cluster_starts_from_a_secure_backup(gaia_cluster, tmp_path):
    old, file = gaia_cluster(1, secure=True), tmp_path / "old.backup"
    with connect_blocking(old.addresses, credentials=old.credentials) as client:
        task_id = client.tasks.enqueue("grade", b"essay").task.task_id
    assert main(["backup", str(file), "--credentials", old.credentials]) == 0
    new = gaia_cluster(2, secure=True, backup=file)
    with connect_blocking(new.addresses[1], credentials=new.credentials) as client:
        assert client.tasks.get(task_id).task.payload == b"essay"
