"""What must survive a power cut is synced, on a Mac by a full sync. A failure is reported."""

import errno
import os
from contextlib import closing
from types import SimpleNamespace

import pytest
from gaia.metrics.v1.metrics_pb2 import MetricBatch

from gaia_grpc.client.spool_files import SpoolFiles
from gaia_grpc.common import syncing
from gaia_grpc.common.private_files import write_private
from tests.support.full_sync import fail_full_sync


@pytest.fixture(params=["spool", "private file"])
def write(request, tmp_path):
    files = SpoolFiles(tmp_path, source_id="", fresh_id="new", now_ms=1, max_bytes=1 << 20)
    batch = MetricBatch(source_epoch=files.epoch, sequence=1)
    with closing(files):
        if request.param == "spool":
            yield lambda: files.append(batch, read_back=False, sync=True)
        else:
            yield lambda: write_private(tmp_path / "token", b"secret")


def test_a_failed_full_sync_is_reported_and_not_retried(write, monkeypatch):
    synced = fail_full_sync(monkeypatch, errno.EIO)
    with pytest.raises(OSError, match="Input/output"):
        write()
    assert synced == []


def test_a_file_system_without_the_full_sync_gets_a_plain_one(write, monkeypatch):
    synced = fail_full_sync(monkeypatch, errno.ENOTSUP)
    write()
    assert synced


@pytest.fixture
def syncs(monkeypatch):
    """Notes the name and the inode of each sync, as on Linux."""
    noted = []
    monkeypatch.setattr(syncing, "sys", SimpleNamespace(platform="linux"))
    for name in ("fsync", "fdatasync"):

        def sync(descriptor, name=name):
            noted.append((name, os.fstat(descriptor).st_ino))

        monkeypatch.setattr(os, name, sync, raising=False)
    return noted


def test_a_private_file_is_synced_with_its_rights_and_then_its_folder(syncs, tmp_path):
    write_private(path := tmp_path / "token", b"secret")
    assert syncs == [("fsync", path.stat().st_ino), ("fsync", tmp_path.stat().st_ino)]


def test_data_alone_gets_the_cheaper_sync_if_the_system_has_it(syncs, tmp_path, monkeypatch):
    with (tmp_path / "log").open("wb") as file:
        syncing.sync_file(file.fileno(), only_data=True)
        monkeypatch.delattr(os, "fdatasync")
        syncing.sync_file(file.fileno(), only_data=True)
    assert [name for name, _ in syncs] == ["fdatasync", "fsync"]


def test_the_sync_of_a_folder_leaves_no_descriptor_open(tmp_path, monkeypatch):
    monkeypatch.setattr(os, "fsync", (descriptors := []).append)
    syncing.sync_folder(tmp_path)
    with pytest.raises(OSError, match="Bad file descriptor"):
        os.fstat(*descriptors)
