"""What a peer says about its disk and memory."""

from pathlib import Path

from gaia_grpc.node.resources import measure, write_times_ms
from tests.support.local_cluster import LocalCluster, running, until


def test_the_size_includes_all_files(tmp_path: Path) -> None:
    (tmp_path / "snapshots").mkdir()
    (tmp_path / "snapshots" / "one").write_bytes(b"x" * 70_000)
    (tmp_path / "log").write_bytes(b"x" * 5_000)
    found = measure(tmp_path)
    assert found.data_bytes == 75_000
    assert found.free_disk_bytes > 0


def test_a_file_that_goes_during_the_count_is_left_out(tmp_path, monkeypatch):
    (tmp_path / "log").write_bytes(b"x" * 5_000)
    monkeypatch.setattr("os.walk", lambda folder: [(folder, [], ["gone", "log"])])
    assert measure(tmp_path).data_bytes == 5_000


def test_write_times_are_the_median_and_the_longest() -> None:
    assert write_times_ms([]) == (0.0, 0.0)
    assert write_times_ms([9_000_000, 1_000_000, 2_000_000]) == (2.0, 9.0)


async def test_a_running_peer_tells_its_resources(tmp_path: Path) -> None:
    async with running(LocalCluster(tmp_path)) as cluster:
        driver = cluster.drivers[await cluster.leader()]
        await until(lambda: driver.status().resources is not None)
        resources = driver.status().resources
        assert resources is not None
        assert resources.data_bytes > 0
        assert 0 < resources.write_ms <= resources.longest_write_ms
