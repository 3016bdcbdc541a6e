"""Starts a fork of `command_server` as if it were a child. Needs only the standard library."""

import asyncio
import os
import signal
import subprocess
import sys
from contextlib import suppress

CLIENT = (sys.executable, "-IS", os.path.join(os.path.dirname(__file__), "command_client.py"))


class Fork:
    """The process of a `command_client`, with the id and the signals of its fork.

    The client ends only after the fork, and in the same way.
    """

    def __init__(self, client, pid):
        self._client, self.pid = client, pid

    def __getattr__(self, name):
        return getattr(self._client, name)

    def __enter__(self):
        return self

    def __exit__(self, *error):
        self._client.__exit__(*error)

    def send_signal(self, number):
        if isinstance(self._client, subprocess.Popen):  # asyncio notes the end by itself
            self._client.poll()
        if self._client.returncode is None:
            with suppress(ProcessLookupError):
                os.kill(self.pid, number)

    def terminate(self):
        self.send_signal(signal.SIGTERM)

    def kill(self):
        self.send_signal(signal.SIGKILL)


def start_fork(address, arguments, **options):
    """Like `Popen([python, *arguments], **options)`; `address` is the server's socket."""
    reading, writing = os.pipe()
    with open(reading, "rb") as pid:
        with open(writing, "wb"):
            command = [*CLIENT, address, str(writing), *arguments]
            client = subprocess.Popen(command, pass_fds=[writing], **options)
        return Fork(client, int(pid.readline()))


async def start_fork_async(address, arguments, **options):
    """The same for `asyncio.create_subprocess_exec`."""
    reading, writing = os.pipe()
    with os.fdopen(reading, "rb") as pid:
        with os.fdopen(writing, "wb"):
            command = [*CLIENT, address, str(writing), *arguments]
            client = await asyncio.create_subprocess_exec(*command, pass_fds=[writing], **options)
        return Fork(client, int(await asyncio.to_thread(pid.readline)))
