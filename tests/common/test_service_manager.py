"""What systemd hears of a peer."""

import asyncio
import os
import socket
from collections.abc import Iterator
from pathlib import Path

import pytest

from gaia_grpc.common import service_manager
from tests.support.patience import PATIENCE_S


@pytest.fixture
def manager(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[socket.socket]:
    monkeypatch.chdir(tmp_path)  # on macOS the absolute path is too long for a socket
    path = "notify"
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as listener:
        listener.bind(path)
        listener.settimeout(PATIENCE_S)
        monkeypatch.setenv("NOTIFY_SOCKET", path)
        yield listener


def test_lines_reach_the_manager(manager: socket.socket) -> None:
    service_manager.notify("READY=1", "STATUS=well")
    assert manager.recv(100) == b"READY=1\nSTATUS=well"


def test_without_a_manager_nothing_happens(monkeypatch: pytest.MonkeyPatch) -> None:
    service_manager.notify("READY=1")
    for gone in ("/nowhere/notify", "@gaia-test-of-nobody"):
        monkeypatch.setenv("NOTIFY_SOCKET", gone)
        service_manager.notify("READY=1")


async def test_the_watchdog_is_fed_while_the_loop_runs(
    manager: socket.socket, monkeypatch: pytest.MonkeyPatch
) -> None:
    await service_manager.feed_watchdog()  # the unit has none
    monkeypatch.setenv("WATCHDOG_USEC", "3000")
    monkeypatch.setenv("WATCHDOG_PID", str(os.getpid() + 1))
    await service_manager.feed_watchdog()  # it is for another process
    monkeypatch.setenv("WATCHDOG_PID", str(os.getpid()))
    feeding = asyncio.create_task(service_manager.feed_watchdog())
    for _ in range(3):
        assert await asyncio.to_thread(manager.recv, 100) == b"WATCHDOG=1"
    feeding.cancel()
