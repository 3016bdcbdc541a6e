"""The SDK runs on Windows and macOS too, and leaves files that all systems can read."""

import asyncio
import os
import subprocess
import sys
import time
from pathlib import Path

import pytest

from gaia_grpc.client.process.systems import elapsed_ns
from tests.client.conftest import Connect
from tests.client.fake_peer import FakePeer
from tests.client.test_buffer import Store
from tests.client.worker_queue import Queue
from tests.support.patience import PATIENCE_S

Peers = tuple[FakePeer, FakePeer]
APP = Path(__file__).parent / "other_system.py"
ROOT = Path(__file__).parents[2]
ENVIRONMENT = {**os.environ, "PYTHONPATH": f"{ROOT}:{ROOT / 'generated'}"}


@pytest.mark.slow
@pytest.mark.parametrize("system", ["windows", "macos"])
async def test_metrics_spool_and_worker_need_nothing_that_another_system_lacks(
    peers: Peers, connect: Connect, tmp_path: Path, system: str
) -> None:
    queue = Queue(peers[0], "t1")
    peers[1].answers.update(peers[0].answers)
    store = Store(*peers)
    store.fail_next = 1_000_000
    app = await asyncio.create_subprocess_exec(
        *(sys.executable, "-X", "utf8=0", str(APP), system, peers[0].address, str(tmp_path)),
        env={**ENVIRONMENT, "LC_ALL": "C"},
    )
    async with asyncio.timeout(PATIENCE_S):
        assert await app.wait() == 0
    assert queue.events[-2:] == ["completed t1 7 A", "deregistered 1"]

    store.fail_next = 0
    client = await connect(peers[1])
    spool = await client.metrics.open_spool(tmp_path)
    assert (spool.source_id, spool.damaged_bytes) == ("tablet-7", 0)
    async with asyncio.timeout(PATIENCE_S):
        while spool.counters.acknowledged < 250:
            await client.metrics.publisher.wait_call()
    assert sorted(store.metrics()) == list(range(250))


@pytest.mark.slow
@pytest.mark.parametrize("command", ["up", "serve --node-id n1 --listen :1 --data-dir d"])
def test_commands_that_run_peers_say_which_systems_they_need(command: str, tmp_path: Path) -> None:
    program = (
        "import sys; sys.modules['fcntl'] = None; from gaia_grpc.cli.main import main; "
        f"sys.exit(main({command.split()!r}))"
    )
    done = subprocess.run(
        [sys.executable, "-c", program], cwd=tmp_path, env=ENVIRONMENT, capture_output=True
    )
    assert done.returncode == 1
    assert b"peers run on Linux and macOS" in done.stderr
    assert done.stderr.count(b"\n") == 1


@pytest.mark.skipif(not hasattr(time, "CLOCK_BOOTTIME"), reason="needs the name to compare with")
def test_the_clock_needs_no_name_that_some_builds_of_python_lack(monkeypatch) -> None:
    boot_clock = time.CLOCK_BOOTTIME
    monkeypatch.delattr(time, "CLOCK_BOOTTIME")
    monkeypatch.setattr(time, "clock_gettime_ns", {boot_clock: 42}.get)
    monkeypatch.setattr(sys, "platform", "linux")
    assert elapsed_ns() == 42
