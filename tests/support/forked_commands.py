"""Runs `gaia` commands and scripts as forks of a process that has loaded the code of `gaia`.

Imports are most of a short command, and of the start of a server. A fork gets its caller's streams,
folder and variables, but the interpreter has read those of the test run. So tests of imports and of
the exit start Python the usual way, and all do with GAIA_LONG=1 or `--cover-peers`.
"""

import atexit
import os
import shlex
import shutil
import socket
import subprocess
import sys
import tempfile
from functools import cache
from pathlib import Path

from gaia_grpc.testing import peer_environment
from tests.support.command_fork import CLIENT, start_fork

HERE = Path(__file__).parent
ENVIRONMENT = peer_environment()
"""From before any test has changed it."""
LASTING = ("conformance", "demo", "serve", "up", "web", "worker")
"""These commands handle signals, which a fork gets only through `start_python`."""


def _make_folder():
    # The usual temporary folder may be too long for the path of a socket.
    folder = Path(tempfile.mkdtemp(prefix="gaia-", dir="/tmp"))
    atexit.register(shutil.rmtree, folder)
    return folder


@cache
def server_address():
    """Starts the server; returns the path of its socket, or nothing if there are to be no forks."""
    if os.environ.get("GAIA_LONG") or "COVERAGE_PROCESS_CONFIG" in ENVIRONMENT:
        return ""
    address = str(_make_folder() / "socket")
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(address)
        listener.listen()
        server = subprocess.Popen(
            [sys.executable, "-P", HERE / "command_server.py", str(listener.fileno())],
            stdin=subprocess.PIPE,
            stdout=subprocess.DEVNULL,
            pass_fds=[listener.fileno()],
            env=ENVIRONMENT,
            start_new_session=True,
        )
    atexit.register(server.communicate)
    return address


def python_command():
    """Returns what to put before `-m` or `-c`, for a program whose signals don't matter."""
    return [*CLIENT, address, "-"] if (address := server_address()) else [sys.executable]


@cache
def gaia_program():
    """Returns the path of a program named `gaia`, which is alone in its folder."""
    usual = shlex.join([sys.executable, "-P", "-m", "gaia_grpc"])
    forked = shlex.join([*python_command(), "-P", "-m", "gaia_grpc"])
    program = _make_folder() / "gaia"
    program.write_text(
        f'#!/bin/sh\ncase $1 in {"|".join(LASTING)}) exec {usual} "$@";; esac\nexec {forked} "$@"\n'
    )
    program.chmod(0o755)
    return str(program)


def start_usual_python(*arguments, **options):
    return subprocess.Popen([sys.executable, *arguments], **options)


def start_python(*arguments, **options):
    """Like `Popen([python, *arguments], **options)`, for `-m MODULE ...` or `-c CODE ...`."""
    if address := server_address():
        return start_fork(address, arguments, **options)
    return start_usual_python(*arguments, **options)


def run_python(*arguments, timeout, **options):
    """Like `subprocess.run` for what `start_python` takes. By default it captures the text."""
    options = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True} | options
    with start_python(*arguments, **options) as process:
        try:
            printed = process.communicate(timeout=timeout)
        finally:
            process.kill()
    return subprocess.CompletedProcess(arguments, process.returncode, *printed)
