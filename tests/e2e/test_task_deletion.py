"""Deleted tasks leave the disks of real peers."""

import os

import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.client import connect_blocking, task_filter
from gaia_grpc.testing import JetStreamCluster, free_ports
from gaia_grpc.testing.nats_servers import NatsServers
from tests.support.patience import PATIENCE_S

SECRETS = [os.urandom(24) for _ in range(3)]
"""Payload, output and result. They are random, so that no compression hides them."""


def finish_task(client):
    task = client.tasks.enqueue("private", SECRETS[0])
    worker = client.worker(name="w")
    worker.task("private")(lambda job: job.write(SECRETS[1]) or SECRETS[2])
    with worker:
        client.tasks.result(task)


def stored(*folders):
    found = set()
    for path in (path for folder in folders for path in folder.rglob("*")):
        try:
            data = path.read_bytes()
        except OSError:  # a folder, or a file that was replaced meanwhile
            continue
        found |= {each for each in SECRETS if each in data}
    return found


def test_the_peers_erase_a_deleted_task_unasked(gaia_cluster):
    cluster = gaia_cluster(3)
    folders = [cluster.peer(name).data_dir for name in cluster.node_ids]
    with connect_blocking(cluster.addresses, timeout=PATIENCE_S) as client:
        finish_task(client)
        assert stored(*folders) == set(SECRETS)
        assert client.tasks.delete_all(task_filter(task_type="private")).count == 1
    cluster.wait_until(lambda: not stored(*folders), "the disks are clean", PATIENCE_S)


@pytest.mark.uncounted
def test_the_command_erases_a_task_from_the_servers_of_jetstream(tmp_path):
    nats = NatsServers(tmp_path, free_ports(2))
    nats.start()
    try:
        with JetStreamCluster(nats=nats, environment={"GAIA_STREAM_COPIES": "1"}) as cluster:
            with connect_blocking(cluster.addresses, timeout=PATIENCE_S) as client:
                finish_task(client)
            assert stored(tmp_path) == set(SECRETS)
            words = ["tasks", "delete", "--type", "private", "--yes"]
            assert main([*words, "--cluster", ",".join(cluster.addresses)]) == 0
            folders = [tmp_path, *(cluster.peer(name).data_dir for name in cluster.node_ids)]
            cluster.wait_until(lambda: not stored(*folders), "the disks are clean", PATIENCE_S)
    finally:
        nats.stop()
