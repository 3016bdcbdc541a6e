"""A peer with a damaged journal refuses each start, until the operator does what it prints."""

import shutil

import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.client import connect_blocking
from gaia_grpc.testing.disk import SmallDisk
from tests.support.patience import PATIENCE_S
from tests.support.real_disks import small_disk_missing


def damage(cluster, name):
    """Imitates a power failure and a flipped bit. Returns the ids of the acknowledged tasks."""
    with connect_blocking(cluster.addresses) as client:
        ids = [client.tasks.enqueue("essay", b"x").task_id for _ in range(10)]
    cluster.wait_applied_equal(PATIENCE_S)
    cluster.kill(name)
    folder = cluster.peer(name).data_dir
    (folder / "acknowledged.mark").write_bytes(b"")
    journal = bytearray((folder / "raft.db-wal").read_bytes())
    journal[1_000] ^= 1
    (folder / "raft.db-wal").write_bytes(journal)
    return ids


def refusal(cluster, name):
    cluster.respawn(name)
    assert cluster.peer(name).wait(PATIENCE_S) == 1
    return cluster.log(name).strip().splitlines()[-1]


def contents(folder):
    return {path.name: path.read_bytes() for path in folder.glob("raft.db*")}


def test_the_printed_remedy_works(gaia_cluster, tmp_path, capsys):
    cluster = gaia_cluster(3)
    ids, folder = damage(cluster, "n3"), cluster.peer("n3").data_dir
    before = contents(folder)
    first = refusal(cluster, "n3")
    assert "move the data directory away, remove this peer" in first
    assert main(["backup", str(tmp_path / "left.backup"), "--data-dir", str(folder)]) == 1
    assert "the journal is damaged" in capsys.readouterr().err
    assert (refusal(cluster, "n3"), contents(folder)) == (first, before)

    folder.rename(tmp_path / "damaged")
    cluster.leader(PATIENCE_S)
    cluster.remove("n3")
    cluster.join("n3")
    cluster.wait_applied_equal(PATIENCE_S)
    cluster.kill("n1")
    with connect_blocking(cluster.addresses) as client:
        assert [client.tasks.get(each).task.task_id for each in ids] == ids


def test_a_full_disk_changes_neither_the_verdict_nor_the_files(gaia_cluster, tmp_path):
    if why := small_disk_missing():
        pytest.skip(why)
    cluster = gaia_cluster(1)
    damage(cluster, "n1")
    peer = cluster.peer("n1")
    saved = shutil.copytree(peer.data_dir, tmp_path / "saved")
    disk = SmallDisk(peer.data_dir, 4 << 20)
    try:
        shutil.copytree(saved, disk.outside, dirs_exist_ok=True)
        peer.prefix = disk.prefix
        for _ in range(2):
            disk.fill()
            refusal(cluster, "n1")
        disk.free()
        assert "the journal is damaged" in refusal(cluster, "n1")
        assert contents(disk.outside) == contents(saved)
    finally:
        disk.close()
