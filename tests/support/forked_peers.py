"""Starts the peers and web processes of tests as forks of a process that has loaded their code.

Imports are most of a peer's start, and the suite starts a great many. Each is still a process of
its own that runs `gaia serve`. A peer with another program, interpreter setting or namespace starts
the usual way, and so do all with GAIA_LONG=1 and in the folders of `USUAL_START`.
"""

from __future__ import annotations

import functools
import json
import os
import signal
import subprocess
import sys
import threading
import time
from contextlib import ExitStack
from importlib.util import find_spec
from pathlib import Path
from types import SimpleNamespace

import pytest

from gaia_grpc.testing import peer_environment, process, web_process
from tests.support.quick_run import is_quick

SERVERS = 3
"""The peers of a cluster come from different ones, so that their hash seeds differ; not so in the
quick run."""
USUAL_START = ("benchmarks", "server", "testing")
"""Folders of tests that are about the processes themselves."""
SERVE = [sys.executable, *process.PROGRAM, "serve", "--node-id"]
WEB = [sys.executable, *process.PROGRAM, "web"]
WITH_EXTRAS = ("server.streamed", "tls.certificates")
"""Modules that only some peers load. The quick run and the categories lack their packages."""


def _of_interpreter(environment):
    return {
        key: value for key, value in environment.items() if not key.startswith(("GAIA_", "PYTEST_"))
    }


class ForkServer(subprocess.Popen):
    def __init__(self, environment, modules):
        self._asking = threading.Lock()
        super().__init__(
            [sys.executable, "-P", str(Path(__file__).with_name("fork_server.py")), *modules],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            env=environment,
            text=True,
            start_new_session=True,  # after Ctrl-C it still tells that peers have ended
        )

    def ask(self, request):
        with self._asking:
            print(json.dumps(request), file=self.stdin, flush=True)
            return json.loads(self.stdout.readline())


class Fork:
    """The part of `Popen` that `PeerProcess` and `WebProcess` use."""

    def __init__(self, server, pid):
        self.pid, self._server, self.returncode = pid, server, None
        self._polling = threading.Lock()

    def poll(self):
        with self._polling:
            if self.returncode is None:
                self.returncode = self._server.ask(self.pid)
        return self.returncode

    def send_signal(self, number):
        with self._polling:  # the id is this peer's until a poll has seen its end
            if self.returncode is None:
                os.kill(self.pid, number)

    def terminate(self):
        self.send_signal(signal.SIGTERM)

    def kill(self):
        self.send_signal(signal.SIGKILL)

    def wait(self, timeout=process.PATIENCE_S):
        until_s = time.monotonic() + timeout
        while self.poll() is None:
            if time.monotonic() >= until_s:
                raise subprocess.TimeoutExpired("gaia serve", timeout)
            time.sleep(0.01)
        return self.returncode


@pytest.fixture(scope="session")
def fork_servers(pytestconfig):
    """Finds the server that can run a command, if any. Each starts when it is first needed."""
    environment = _of_interpreter(peer_environment())
    count, extras = (1, ()) if is_quick(pytestconfig) else (SERVERS, WITH_EXTRAS)
    extras = extras if find_spec("nats") else ()

    @functools.cache
    def started(number, *modules):
        return stack.enter_context(ForkServer(environment, modules))

    def find(command, env):
        if _of_interpreter(env) != environment:
            return None
        if command[: len(SERVE)] == SERVE:
            return started(ord(command[len(SERVE)][-1]) % count, "server.process", *extras)
        return started(0, "cli.web", "web.server") if command[: len(WEB)] == WEB else None

    with ExitStack() as stack:
        yield find


@pytest.fixture(scope="module", autouse=not os.environ.get("GAIA_LONG"))
def forked_peers(request, fork_servers):
    def start(command, *, env, stdout, **options):
        if request.path.parent.name not in USUAL_START and (server := fork_servers(command, env)):
            arguments = command[SERVE.index("serve") :]
            return Fork(server, server.ask([arguments, env, os.getcwd(), stdout.name]))
        return subprocess.Popen(command, env=env, stdout=stdout, **options)

    forking = SimpleNamespace(**{**vars(subprocess), "Popen": start})
    with pytest.MonkeyPatch.context() as patch:
        for module in (process, web_process):
            patch.setattr(module, "subprocess", forking)
        yield
