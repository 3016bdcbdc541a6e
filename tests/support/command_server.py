"""Loads all commands of `gaia`, and runs one in a fork for each connection.

See `forked_commands`. The first argument is the descriptor of a listening socket. The server ends
when its input closes.
"""

import gc
import marshal
import os
import select
import socket
import sys
import threading
import traceback
from contextlib import suppress
from importlib import import_module

from gaia_grpc.cli.commands import make_program
from gaia_grpc.cli.main import main
from gaia_grpc.errors import ConfigError


def end_with_client(connection):
    with suppress(OSError):
        connection.recv(1)
    os._exit(1)


def run_command(connection):
    """Takes over the client's streams, folder and variables, and sends it the exit code."""
    _, streams, _, _ = socket.recv_fds(connection, 1, 3)
    for number, stream in enumerate(streams):
        os.dup2(stream, number)
        os.close(stream)
    # The old objects remember whether the server's streams can seek.
    sys.stdin = os.fdopen(0, encoding="utf-8")
    sys.stdout = os.fdopen(1, "w", encoding="utf-8")
    sys.stderr = os.fdopen(2, "w", buffering=1, encoding="utf-8", errors="backslashreplace")
    with connection.makefile("rb") as request:
        sys.argv[1:], environment, folder = marshal.load(request)
    os.chdir(folder)
    os.environ.clear()
    os.environ.update(environment)
    threading.Thread(target=end_with_client, args=(connection,), daemon=True).start()
    code = 1
    try:
        code = main()
    except BaseException:
        traceback.print_exc()
    for stream in (sys.stdout, sys.stderr):
        with suppress(OSError):
            stream.flush()
    connection.send(bytes([code]))


if __name__ == "__main__":
    listener = socket.socket(fileno=int(sys.argv[1]))
    make_program()
    for module in ("gaia_grpc.client", "uvloop", "gaia_grpc.http2.channel"):
        with suppress(ImportError, ConfigError):  # the last two need an extra
            import_module(module)
    gc.freeze()
    while sys.stdin not in select.select([sys.stdin, listener], [], [])[0]:
        with listener.accept()[0] as accepted:
            if os.fork() == 0:
                try:
                    listener.close()
                    run_command(accepted)
                finally:
                    os._exit(0)
        with suppress(ChildProcessError):
            while os.waitpid(-1, os.WNOHANG)[0]:  # leaves no zombies
                continue
