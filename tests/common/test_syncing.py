"""On a Mac, whatever must survive a power cut gets a full sync, and its failure is reported."""

import errno
from contextlib import closing

import pytest
from gaia.metrics.v1.metrics_pb2 import MetricBatch

from gaia_grpc.client.spool_files import SpoolFiles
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
