"""The benchmarks give figures on a slow machine, and on a system other than Linux."""

import os
import shutil
import time
from types import SimpleNamespace

import pytest

from gaia_grpc.common import syncing
from gaia_grpc.testing import Cluster
from tools.benchmarks import figures
from tools.benchmarks.bed import make_bed
from tools.benchmarks.queue import register_session
from tools.benchmarks.run import measure_sync


async def test_a_session_stays_alive_in_a_case_that_outlasts_the_timeouts():
    short = {"session.degraded_after": "50ms", "session.failed_after": "100ms"}
    async with make_bed(Cluster(1, settings=short), quick=True) as bed:
        session_id = await register_session(bed)
        await bed.client.tasks.enqueue("late", delay=1.0)
        assert len((await bed.client.tasks.claim(session_id, wait=30)).tasks) == 1


def test_the_disk_is_measured_without_fdatasync(monkeypatch):
    monkeypatch.delattr(os, "fdatasync", raising=False)
    monkeypatch.setattr(syncing, "sys", SimpleNamespace(platform="freebsd14"))
    monkeypatch.setattr(os, "fsync", (synced := []).append)
    assert len(measure_sync(2)) == len(synced) == 2


@pytest.fixture
def without_proc(tmp_path, monkeypatch):
    monkeypatch.setattr(figures, "PROC", tmp_path / "proc")


@pytest.mark.skipif(not shutil.which("ps"), reason="needs ps")
def test_cpu_time_and_memory_are_measured_without_proc(without_proc):
    before_s = time.process_time()
    # The `ps` of Linux prints whole seconds.
    assert before_s - 1.1 <= figures.cpu_seconds(os.getpid()) <= time.process_time() + 1
    assert figures.resident_bytes(os.getpid()) > 10 << 20
    assert figures.peak_resident_mb([os.getpid()]) > 10


@pytest.mark.parametrize(
    ("output", "seconds", "size"),
    [(" 61:02.25  2048", 3_662.25, 2 << 20), ("1-01:00:02 1", 90_002, 1_024), ("", 0, 0)],
    ids=["macOS", "POSIX", "exited"],
)
def test_the_formats_of_ps_are_parsed(without_proc, tmp_path, monkeypatch, output, seconds, size):
    (tmp_path / "ps").write_text(f"#!/bin/sh\necho '{output}'\n")
    (tmp_path / "ps").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    assert (figures.cpu_seconds(1), figures.resident_bytes(1)) == (seconds, size)
