"""A PostgreSQL server of the test's own, on loopback."""

import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from contextlib import contextmanager
from pathlib import Path

import psycopg
import pytest

from gaia_grpc.testing.process import free_ports
from tests.support.patience import PATIENCE_S

DEBIAN = "usr/lib/postgresql/*/bin/initdb"
MAX_CONNECTIONS = 24
UNPACKED = Path(__file__).parents[3] / ".cache/readers"
AS_NOBODY = """
import os, pwd, sys
user = pwd.getpwnam("nobody")
os.setgid(user.pw_gid)
os.setuid(user.pw_uid)
os.execv(sys.argv[1], sys.argv[1:])
"""
"""With its option `user`, `subprocess` would fork, and grpcio may crash the child."""


def _programs():
    found = [*Path("/").glob(DEBIAN), *UNPACKED.glob(DEBIAN), shutil.which("initdb")]
    if not found[0]:
        pytest.skip("needs PostgreSQL")
    return Path(found[0]).resolve().parent


class Server:
    def __init__(self, programs, folder):
        [self.port] = free_ports(1)
        self.address = f"host=127.0.0.1 port={self.port} user=postgres"
        self._programs, self._folder, self._process = programs, folder, None
        self._options = {"cwd": folder, "stdout": subprocess.DEVNULL}
        self._prefix = []
        if os.geteuid() == 0:  # PostgreSQL refuses to run as root
            shutil.chown(folder, "nobody")
            self._prefix = [sys.executable, "-S", "-c", AS_NOBODY]
            if programs.is_relative_to(UNPACKED):  # that user may not reach the clone
                files = programs.relative_to(UNPACKED)
                for part in (files.parent, "usr/share/postgresql"):
                    shutil.copytree(
                        UNPACKED / part,
                        folder / part,
                        ignore=shutil.ignore_patterns("bitcode", "man"),
                    )
                self._programs = folder / files
        create = [
            *self._prefix,
            self._programs / "initdb",
            "-D",
            "data",
            "-U",
            "postgres",
            "-A",
            "trust",
        ]
        subprocess.run(
            [*create, "--no-sync", "--no-locale", "-E", "UTF8"], check=True, **self._options
        )

    def start(self):
        command = [
            *self._prefix,
            self._programs / "postgres",
            "-D",
            "data",
            "-F",
            "-p",
            str(self.port),
        ]
        command += ["-h", "127.0.0.1", "-k", "", "-N", str(MAX_CONNECTIONS)]
        self._process = subprocess.Popen(command, **self._options)
        deadline = time.monotonic() + PATIENCE_S
        while True:
            try:
                self.query("select 1")
                return
            except psycopg.OperationalError:
                if time.monotonic() > deadline or self._process.poll() is not None:
                    raise
                time.sleep(0.02)

    def stop(self):
        if self._process is not None:
            self._process.send_signal(signal.SIGINT)  # it does not wait for its clients
            self._process.wait(PATIENCE_S)

    def query(self, text):
        with psycopg.connect(self.address) as connection:
            cursor = connection.execute(text)
            return cursor.fetchone()[0] if cursor.description else None


@contextmanager
def postgresql():
    programs = _programs()
    with tempfile.TemporaryDirectory() as folder:
        server = Server(programs, Path(folder))
        try:
            server.start()
            yield server
        finally:
            server.stop()
