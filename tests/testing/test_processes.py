"""The processes that tests and `gaia up` start, with tiny programs in place of the real ones."""

import os
import signal
import subprocess
from contextlib import closing
from unittest.mock import Mock

import pytest

from gaia_grpc.errors import ConfigError, StartupError
from gaia_grpc.testing import WebProcess, _child, _companion, disk, web_process
from gaia_grpc.testing._child import Child
from gaia_grpc.testing.guard import Guard
from gaia_grpc.testing.process import ServerProcess
from tests.support import real_disks
from tests.support.local_cluster import until
from tests.support.patience import PATIENCE_S

PIPES = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
WRAPPER = ["sh", "-c", "exec 3<&0; cat <&3 &"]
"""It ends at once, and leaves a child that repeats the input."""


@pytest.fixture
def guard(monkeypatch):
    """Its `close` does what the end of a killed test run does."""
    with closing(Guard()) as own:
        monkeypatch.setattr(_child, "GUARD", spy := Mock(wraps=own))
        yield spy


@pytest.fixture
def server(tmp_path, guard):
    process = ServerProcess("n1", tmp_path, (1, 2))
    yield process
    process.kill()


def repeats(child):
    return child.process.communicate(b"alive")[0] == b"alive"


def test_a_process_does_not_outlive_the_test_run(guard):
    child = Child(["cat"], **PIPES)
    assert child.exit_code is None
    guard.close()
    assert not repeats(child)


@pytest.mark.parametrize("by_guard", [False, True])
async def test_the_children_of_a_wrapper_that_has_ended_are_killed_too(guard, by_guard):
    wrapper = Child(WRAPPER, is_group=True, **PIPES)
    await until(lambda: wrapper.exit_code == 0)
    if by_guard:
        guard.close()
    else:
        wrapper.stop(PATIENCE_S, signal.SIGKILL)
    assert not repeats(wrapper)


@pytest.mark.parametrize("is_group", [False, True])
def test_the_id_of_an_ended_process_is_not_used_again(guard, monkeypatch, is_group):
    """It may then belong to another process."""
    child = Child(["true"], is_group=is_group)
    assert child.wait(PATIENCE_S) == 0
    guard.forget.assert_called_once_with(-child.pid if is_group else child.pid)
    monkeypatch.setattr(os, "killpg", killpg := Mock())
    assert child.stop(PATIENCE_S) == 0
    assert (killpg.call_count, guard.forget.call_count) == (0, 1)


def test_a_process_inherits_the_environment_unless_it_gets_one(guard, monkeypatch):
    monkeypatch.setenv("WORD", "inherited")
    for environment, word in ((None, b"inherited\n"), ({"WORD": "given"}, b"given\n")):
        child = Child(["/bin/sh", "-c", "echo $WORD"], environment, **PIPES)
        assert child.process.communicate()[0] == word
        child.wait(PATIENCE_S)


def test_a_server_that_never_ran_can_be_stopped_but_has_no_id(server):
    server.send(signal.SIGSTOP)
    server.stop(PATIENCE_S)
    assert (server.running, server.paused, server.exit_code) == (False, False, None)
    with pytest.raises(ConfigError, match="does not run"):
        _ = server.pid
    with pytest.raises(ConfigError, match="never started"):
        server.wait(0)


def test_a_server_gets_sigterm_even_if_it_is_paused(server):
    server.run(["sleep", "600"], os.environ)
    server.send(signal.SIGSTOP)
    assert (server.running, server.paused, os.getsid(server.pid)) == (True, True, server.pid)
    server.stop(PATIENCE_S)
    server.send(signal.SIGSTOP)
    assert (server.running, server.paused, server.exit_code) == (False, False, -signal.SIGTERM)


async def test_a_server_that_ignores_sigterm_is_killed(server):
    server.run(["sh", "-c", "trap '' TERM; echo ready; exec sleep 20"], os.environ)
    await until(lambda: "ready" in server.log())
    server.stop(0)
    assert server.exit_code == -signal.SIGKILL


async def test_a_companion_never_gives_the_reason_of_an_earlier_run(tmp_path, monkeypatch):
    companion = _companion.Companion(tmp_path / "log")
    companion.stop()
    assert companion.why_ended() == ""
    monkeypatch.setattr(_companion, "PROGRAM", ("-S", "-c"))
    for program, reason in (("'error: no port'", "no port"), ("3", "exit code 3")):
        companion.start([f"raise SystemExit({program})"])
        await until(companion.why_ended)
        assert companion.why_ended() == reason


def test_a_web_process_that_ends_before_it_is_ready_says_why(monkeypatch):
    monkeypatch.setattr(web_process, "PROGRAM", ("-S", "-c", "raise SystemExit('no port')"))
    with pytest.raises(StartupError, match="has ended: no port"):
        WebProcess(["127.0.0.1:1"])


@pytest.fixture
def fake_program(tmp_path, monkeypatch):
    def write(name, script):
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)

    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    return write


@pytest.mark.parametrize(("script", "timeout_s"), [("exit 1", 3_600), ("exec sleep 600", 0)])
def test_a_tracer_that_ends_or_never_attaches_is_reported_and_ended(
    tmp_path, monkeypatch, fake_program, guard, script, timeout_s
):
    fake_program("strace", script)
    monkeypatch.setattr(real_disks, "ATTACH_TIMEOUT_S", timeout_s)
    with pytest.raises(TimeoutError, match="did not attach"):
        real_disks.SyncFault(os.getpid(), tmp_path / "log")
    assert guard.forget.call_args_list == guard.watch.call_args_list


def test_a_small_disk_that_is_not_mounted_is_reported_and_ended(tmp_path, fake_program, guard):
    fake_program("unshare", "echo refused; exec sleep 600")
    with pytest.raises(ConfigError, match="no tmpfs"):
        disk.SmallDisk(tmp_path / "disk", 1 << 20)
    assert guard.forget.call_args_list == guard.watch.call_args_list
