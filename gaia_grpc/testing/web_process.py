"""`gaia web` as a child process, and the alerts that its socket sends."""

import asyncio
import json
import signal
import sys
import tempfile
import time
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple, Self

from gaia.alert.v1 import alert_pb2
from google.protobuf import json_format
lazy from websockets.asyncio.client import ClientConnection, connect
lazy from websockets.exceptions import ConnectionClosed

from gaia_grpc.errors import GaiaError, PermissionDeniedError, StartupError
from gaia_grpc.testing._child import Child
from gaia_grpc.testing.process import PATIENCE_S, PROGRAM, free_ports, peer_environment

PROTOCOL = "gaia.v1"
REFUSED = 4_400
"""Higher codes of a closed socket mean that the server does not want this client."""
RETRY_S = 0.1
POLL_S = 0.02


class PageTokens(NamedTuple):
    """The secrets in the links of the pages."""

    teacher: str
    operator: str


class WebProcess:
    """The web pages and doors of a cluster, which need the extra `web`.

    with WebProcess(cluster.addresses) as web:
        async with web.alerts(classroom_id="5b") as alerts:
            event = await alerts.next()
    """

    def __init__(
        self,
        cluster: Sequence[str],
        secret_file: Path | None = None,
        port: int | None = None,
        also: Iterable[int] = (),
        credentials: Path | None = None,
        doors: Path | None = None,
    ) -> None:
        """Starts the process and waits until it serves.

        Args:
            cluster: client addresses of peers.
            secret_file: the file with the tokens, which several processes may share.
            port: by default a free one.
            also: ports of other web processes, where open pages go on if this one ends.
            credentials: the process's own credentials file, for a secure cluster.
            doors: the file of `--doors`, for names and sign-in.
        """
        self._folder = tempfile.TemporaryDirectory(prefix="gaia-test-web-")
        self.address = f"127.0.0.1:{port or free_ports(1)[0]}"
        self.origin = f"http://{self.address}"
        self.secret_file = secret_file or Path(self._folder.name, "tokens.json")
        arguments = ["--cluster", ",".join(cluster), "--listen", self.address]
        arguments += ["--secret-file", str(self.secret_file)]
        arguments += ["--also", ",".join(f"http://127.0.0.1:{each}" for each in also)]
        if credentials is not None:
            arguments += ["--credentials", str(credentials)]
        if doors is not None:
            arguments += ["--doors", str(doors)]
        self._log = Path(self._folder.name, "log")
        command = [sys.executable, *PROGRAM, "web", *arguments]
        self._child = Child.logging_to(self._log, command, peer_environment())
        self.process = self._child.process
        self.output = ""
        """All that it has printed until it was ready, and after its end the rest too."""
        while "ready;" not in self._read_log():  # "Address already in use" has the word too
            if self._child.exit_code is not None:
                self._clean_up()
                raise StartupError(f"gaia web has ended: {self.output}")
            time.sleep(POLL_S)

    def _read_log(self) -> str:
        self.output = self._log.read_text(encoding="utf-8", errors="replace")
        return self.output

    @property
    def tokens(self) -> PageTokens:
        """The tokens that its visitors need."""
        found = json.loads(self.secret_file.read_text(encoding="utf-8"))
        return PageTokens(found["teacher"], found["operator"])

    @property
    def app_token(self) -> str:
        """The token with which apps of an open cluster send metrics and get passes."""
        return str(json.loads(self.secret_file.read_text(encoding="utf-8"))["app"])

    def log(self) -> str:
        """Returns all that it has printed so far."""
        return self._read_log() if self._log.exists() else self.output

    def alerts(self, **subject: str) -> SocketAlerts:
        """Returns a subscription to alerts, like that of an open page.

        `subject` chooses them: `classroom_id`, `teacher_id`, `student_id` or `timeline_id`.
        """
        return SocketAlerts(f"ws://{self.address}/ws", self.tokens.teacher, subject)

    def kill(self) -> None:
        """Sends SIGKILL and waits for the end."""
        self._end(signal.SIGKILL)

    def stop(self) -> int:
        """Ends it as Ctrl-C does; returns the exit code."""
        self._end(signal.SIGINT)
        return self.process.returncode

    def _end(self, number: signal.Signals) -> None:
        if self._log.exists():
            self._child.stop(PATIENCE_S, number)
            self._clean_up()

    def _clean_up(self) -> None:
        self._read_log()
        self._folder.cleanup()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: object, error: object, trace: object) -> None:
        self.stop()


class SocketAlerts:
    """Alert events from the socket of the pages, each once and in order.

    If the connection breaks, it subscribes again at its cursor, as the pages do.
    """

    def __init__(self, url: str, token: str, subject: Mapping[str, str]) -> None:
        """Does no I/O; connect it with `async with`."""
        self._url = url
        self._token = token
        self._subject = dict(subject)
        self._connection: ClientConnection | None = None
        self.cursor = ""
        """Place of the last message among the cluster's events."""
        self.unresolved: list[alert_pb2.Alert] = []
        """The alerts that were open when the subscription began."""
        self.reconnects = 0

    async def next(self, timeout: float = PATIENCE_S) -> alert_pb2.AlertEvent:
        """Returns the next event; raises `TimeoutError` if none comes."""
        async with asyncio.timeout(timeout):
            while True:
                message = await self._receive()
                if message["type"] == "alert":
                    return json_format.ParseDict(
                        message["event"], alert_pb2.AlertEvent(), ignore_unknown_fields=True
                    )

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> alert_pb2.AlertEvent:
        while True:
            with suppress(TimeoutError):
                return await self.next()

    async def _receive(self) -> dict[str, Any]:
        """Returns the next message of the subscription."""
        while True:
            if self._connection is None:
                await self._connect()
                continue
            try:
                message: dict[str, Any] = json.loads(await self._connection.recv())
            except ConnectionClosed as end:
                if end.rcvd is not None and end.rcvd.code >= REFUSED:
                    raise PermissionDeniedError(end.rcvd.reason) from end
                self._connection = None
                self.reconnects += 1
                await asyncio.sleep(RETRY_S)
                continue
            if message["type"] == "error":
                raise GaiaError(message["message"])
            if message.get("id") == "alerts":
                self.cursor = message["cursor"]
                return message

    async def _connect(self) -> None:
        try:
            connection = await connect(self._url, subprotocols=[PROTOCOL], proxy=None)  # type: ignore[list-item]
        except OSError:
            await asyncio.sleep(RETRY_S)
            return
        subscribe = {"type": "subscribe", "id": "alerts", "topic": "alerts", "after": self.cursor}
        await connection.send(json.dumps({"type": "hello", "token": self._token}))
        await connection.send(json.dumps({**subscribe, **self._subject}))
        self._connection = connection

    async def __aenter__(self) -> Self:
        """Returns when the subscription has begun; every later event arrives."""
        async with asyncio.timeout(PATIENCE_S):
            first = await self._receive()
        self.unresolved = [
            json_format.ParseDict(each, alert_pb2.Alert(), ignore_unknown_fields=True)
            for each in first["alerts"]
        ]
        return self

    async def __aexit__(self, kind: object, error: object, trace: object) -> None:
        if self._connection is not None:
            await self._connection.close()
