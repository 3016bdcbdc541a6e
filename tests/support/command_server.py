"""Loads the code of `gaia`, and runs a program in a fork for each connection.

See `forked_commands`. The first argument is the descriptor of a listening socket. A fork is killed
when its client ends, and the server ends when its input closes.
"""

import gc
import marshal
import os
import runpy
import select
import signal
import socket
import subprocess
import sys
import traceback
from contextlib import suppress
from functools import cache
from importlib import import_module
from types import ModuleType, SimpleNamespace

import typer.main

from gaia_grpc.cli.commands import make_program
from gaia_grpc.errors import ConfigError
from gaia_grpc.testing import _child
from tests.support.command_fork import start_fork
from tests.support.fork_server import exit_quickly

MODULES = (
    "gaia_grpc.app", "gaia_grpc.client", "gaia_grpc.server.process", "gaia_grpc.tls.folder",
    "gaia_grpc.tls.ports", "gaia_grpc.web.server", "gaia_grpc.http2.channel",
    "gaia_grpc.http2.server", "uvloop", "pytest",
)  # fmt: skip


def fork_own_servers(address):
    """Makes forks of the peers, web processes and graders that a fork starts."""

    def start(command, **options):
        match command:
            case [sys.executable, "-m", "gaia_grpc", *_]:
                return start_fork(address, command[1:], **options)
        return subprocess.Popen(command, **options)

    _child.subprocess = SimpleNamespace(**{**vars(subprocess), "Popen": start})


def take_over(files, environment, folder, umask, leads_session):
    """Gives this process the client's streams, variables and folder."""
    signal.set_wakeup_fd(-1)
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    *streams, for_pid = files
    for number, stream in enumerate(streams):
        os.dup2(stream, number)
        os.close(stream)
    # The old objects remember whether the server's streams can seek.
    sys.stdin = os.fdopen(0, encoding="utf-8")
    sys.stdout = os.fdopen(1, "w", encoding="utf-8")
    sys.stderr = os.fdopen(2, "w", buffering=1, encoding="utf-8", errors="backslashreplace")
    os.environ.clear()
    os.environ.update(environment)
    os.chdir(folder)
    os.umask(umask)
    if leads_session:
        os.setsid()
    with open(for_pid, "w") as file:
        print(os.getpid(), file=file)


def run(words):
    """Does what Python does with `[-P] -m MODULE ...` or `-c CODE ...`; returns the exit code."""
    if words[0] == "-P":
        del words[0]
    else:
        sys.path.insert(0, os.getcwd())
    option, program, *arguments = words
    sys.argv[:] = [option, *arguments]
    try:
        if option == "-m":
            runpy.run_module(program, run_name="__main__", alter_sys=True)
        else:
            sys.modules["__main__"] = script = ModuleType("__main__")
            exec(program, vars(script))
    except SystemExit as end:
        if end.code is None or isinstance(end.code, int):
            return end.code or 0
        print(end.code, file=sys.stderr)
        return 1
    except BaseException:
        traceback.print_exc()
        return 1
    return 0


class Server:
    def __init__(self, listener):
        self._listener = listener
        self._forks = {}
        """The id of the running fork, by the connection of its client."""
        self._signals, self._wakeup = socket.socketpair()
        self._wakeup.setblocking(False)
        signal.set_wakeup_fd(self._wakeup.fileno())
        signal.signal(signal.SIGCHLD, lambda *_: None)

    def serve(self):
        while True:
            sources = [sys.stdin, self._listener, self._signals, *self._forks]
            readable = select.select(sources, [], [])[0]
            has_ended = sys.stdin in readable
            for connection in [each for each in self._forks if has_ended or each in readable]:
                os.kill(self._forks.pop(connection), signal.SIGKILL)
                connection.close()
            if has_ended:
                return
            if self._signals in readable:
                self._signals.recv(4_096)
                self._report_ends()
            if self._listener in readable:
                self._fork(self._listener.accept()[0])

    def _report_ends(self):
        with suppress(ChildProcessError):
            while (ended := os.waitpid(-1, os.WNOHANG))[0]:
                for connection in [each for each, pid in self._forks.items() if pid == ended[0]]:
                    del self._forks[connection]
                    with connection, suppress(OSError):
                        connection.send(b"%d" % os.waitstatus_to_exitcode(ended[1]))

    def _fork(self, connection):
        _, files, _, _ = socket.recv_fds(connection, 1, 4)
        try:
            with connection.makefile("rb") as request:
                arguments, *surroundings = marshal.load(request)
        except EOFError:  # the client was killed
            connection.close()
        else:
            self._forks[connection] = os.fork() or self._become(arguments, files, surroundings)
        for each in files:
            os.close(each)

    def _become(self, arguments, files, surroundings):
        """Runs the program in a new fork, and never returns."""
        try:
            take_over(files, *surroundings)
            for each in (self._listener, self._signals, self._wakeup, *self._forks):
                each.close()
            exit_quickly(run(arguments))
        finally:
            os._exit(1)


if __name__ == "__main__":
    listener = socket.socket(fileno=int(sys.argv[1]))
    # As in tests/conftest.py: a fork then finds the annotations of its command evaluated.
    typer.main.get_params_from_function = cache(typer.main.get_params_from_function)
    make_program()
    for module in MODULES:
        with suppress(ImportError, ConfigError):  # some need an extra
            import_module(module)
    fork_own_servers(listener.getsockname())
    gc.freeze()
    Server(listener).serve()
