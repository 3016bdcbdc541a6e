"""Runs short `gaia` commands as forks of a process that has loaded their code.

Imports are most of such a command. The fork gets its caller's streams, folder and variables, but no
signals. So tests of signals, of imports and of the exit start `gaia` the usual way, and all do
with GAIA_LONG=1 or `--cover-peers`.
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

HERE = Path(__file__).parent
ENVIRONMENT = peer_environment()
"""From before any test has changed it."""
LASTING = ("bench", "conformance", "demo", "serve", "up", "web", "worker")
"""These commands handle signals, or set up their process."""


@cache
def gaia_program():
    """Returns the path of a program named `gaia`, which is alone in its folder."""
    # The usual temporary folder may be too long for the path of a socket.
    folder = Path(tempfile.mkdtemp(prefix="gaia-", dir="/tmp"))
    atexit.register(shutil.rmtree, folder)
    usual = shlex.join([sys.executable, "-P", "-m", "gaia_grpc"])
    is_usual = os.environ.get("GAIA_LONG") or "COVERAGE_PROCESS_CONFIG" in ENVIRONMENT
    forked = usual if is_usual else _start_server(str(folder / "socket"))
    program = folder / "bin/gaia"
    program.parent.mkdir()
    program.write_text(
        f'#!/bin/sh\ncase $1 in {"|".join(LASTING)}) exec {usual} "$@";; esac\nexec {forked} "$@"\n'
    )
    program.chmod(0o755)
    return str(program)


def _start_server(address):
    """Returns the command line of its client."""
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
    return shlex.join([sys.executable, "-IS", str(HERE / "command_client.py"), address])
