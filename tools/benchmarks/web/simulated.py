"""A browser that costs little, and sends metrics by the rules of the JavaScript SDK."""

import asyncio
import gzip
import re
import secrets
import time
from collections.abc import Callable, Sequence
from typing import cast

from gaia_grpc.client.buffer import URGENT_TYPES
from gaia_grpc.errors import GaiaError
from tools.benchmarks.stream import now_ms

PUBLISH = "/api/gaia.metrics.v1.MetricsService/PublishMetrics"
HEAD = (
    "POST {path} HTTP/1.1\r\nHost: gaia.school.example\r\nConnection: keep-alive\r\n"
    'sec-ch-ua-platform: "Chrome OS"\r\nAuthorization: Bearer {token}\r\n'
    "User-Agent: Mozilla/5.0 (X11; CrOS x86_64 14541.0.0) AppleWebKit/537.36 (KHTML, like Gecko) "
    "Chrome/140.0.0.0 Safari/537.36\r\n"
    'sec-ch-ua: "Chromium";v="140", "Not=A?Brand";v="24"\r\nContent-Type: application/json\r\n'
    "sec-ch-ua-mobile: ?0\r\nAccept: */*\r\nOrigin: https://math.example\r\n"
    "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: cors\r\nSec-Fetch-Dest: empty\r\n"
    "Referer: https://math.example/\r\nAccept-Encoding: gzip, deflate, br, zstd\r\n"
    "Accept-Language: en-US,en;q=0.9\r\nContent-Length: {length}\r\n\r\n"
)
"""As many headers as a browser sends: each costs the server time."""
BATCH = '{"sourceId":"%s","sourceEpoch":1,"sequence":%d,"sentAtMs":%d,"metrics":[%s]}'
METRIC = '{"metricType":"%s","value":1,"eventTimeMs":%d}'
BATCH_AFTER_S = 0.95
"""The SDK waits 1 s. The cases record once a second, which must not race with this timer."""
SEND_AGAIN = b""
LAST_CHUNK = b"\r\n0\r\n\r\n"
RETRY_S = 1.0
_LENGTH = re.compile(rb"content-length: (\d+)", re.IGNORECASE)
_TURN = re.compile(rb"gaia-turn: (\d+)/(\d+)")


def _join_chunks(body: bytes) -> bytes:
    size, _, rest = body.partition(b"\r\n")
    length = int(size, 16)
    return rest[:length] + _join_chunks(rest[length + 2 :]) if length else b""


class Browser(asyncio.Protocol):
    """One connection with one call at a time. An HTTP library costs more than the server."""

    def __init__(self) -> None:
        self.student_id = ""
        self.token = ""
        self.recorded = 0
        self.on_stored: Callable[[float], object] = bool
        """Gets the age of each stored batch's first metric."""
        self._source_id = secrets.token_hex(12)
        self._sequence = 0
        self._metrics: list[str] = []
        self._first_s = self._turn_s = self._period_s = 0.0
        self._timer: asyncio.TimerHandle | None = None
        self._outbox: list[tuple[int, str, float]] = []
        """Each batch's sequence number, its metrics, and the time of the first."""
        self._sending: asyncio.Task[None] | None = None
        self._received = self._head = b""
        self._answer: asyncio.Future[bytes] | None = None

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = cast(asyncio.Transport, transport)

    def connection_lost(self, error: Exception | None) -> None:
        if self._answer is not None and not self._answer.done():
            self._answer.set_exception(GaiaError("the web process closed a connection"))

    def data_received(self, data: bytes) -> None:
        self._received += data
        head, ended, body = self._received.partition(b"\r\n\r\n")
        if not ended or self._answer is None or self._answer.done():
            return
        length = _LENGTH.search(head)
        is_chunked = length is None and b"chunked" in head
        if body.endswith(LAST_CHUNK) if is_chunked else not length or len(body) >= int(length[1]):
            self._received, self._head = b"", head
            body = _join_chunks(body) if is_chunked else body
            body = gzip.decompress(body) if b"content-encoding: gzip" in head else body
            if head.startswith(b"HTTP/1.1 200"):
                self._answer.set_result(body)
            elif head.startswith((b"HTTP/1.1 429", b"HTTP/1.1 503")):
                self._answer.set_result(SEND_AGAIN)
            else:
                self._answer.set_exception(GaiaError(f"a call was refused: {body!r}"))

    async def post(self, path: str, body: str, headers: str = "") -> bytes:
        """Returns the body of the answer. Like the SDK, it tries again if the server says so."""
        head = HEAD.format(path=path, token=self.token, length=len(body))
        head = head.replace("\r\n", f"\r\n{headers}", 1)
        while True:
            self._answer = asyncio.get_running_loop().create_future()
            self.transport.write((head + body).encode())
            if (answer := await self._answer) != SEND_AGAIN:
                return answer
            await asyncio.sleep(RETRY_S)

    async def record(self, metric_types: Sequence[str]) -> None:
        """Sends urgent metrics now, and others in the next turn. Waits for no response."""
        at_ms, now_s = now_ms(), time.monotonic()
        if not self._metrics:
            self._first_s = now_s
        self._metrics += [METRIC % (each, at_ms) for each in metric_types]
        self.recorded += len(metric_types)
        if not URGENT_TYPES.isdisjoint(metric_types):
            self._seal()
        elif self._timer is None:
            wait_s = (self._turn_s - now_s) % self._period_s if self._period_s else BATCH_AFTER_S
            self._timer = asyncio.get_running_loop().call_later(wait_s, self._seal)

    async def publish(self, metric_types: Sequence[str] = ()) -> None:
        """Sends these and all recorded metrics now, and waits until they are stored."""
        await self.record(metric_types)
        self._seal()
        if self._sending is not None:
            await self._sending

    def close(self) -> None:
        for each in (self._timer, self._sending):
            if each is not None:
                each.cancel()
        self.transport.close()

    def _seal(self) -> None:
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None
        if self._metrics:
            self._sequence += 1
            self._outbox.append((self._sequence, ",".join(self._metrics), self._first_s))
            self._metrics = []
            # A task that has failed stays, so that `publish` raises its error.
            self._sending = self._sending or asyncio.create_task(self._send())

    async def _send(self) -> None:
        while self._outbox:
            batches, self._outbox, at_ms = self._outbox, [], now_ms()
            texts = [BATCH % (self._source_id, number, at_ms, text) for number, text, _ in batches]
            body = await self.post(PUBLISH, f'{{"batches":[{",".join(texts)}]}}')
            # A repeated call may find its batches stored.
            if body.count(b"STATUS_ACCEPTED") + body.count(b"STATUS_DUPLICATE") != len(batches):
                raise GaiaError(f"a batch was not stored: {body!r}")
            now_s, turn = time.monotonic(), _TURN.search(self._head)
            in_ms, every_ms = map(int, turn.groups() if turn else (0, 0))
            self._turn_s, self._period_s = now_s + in_ms / 1000, every_ms / 1000
            for _, _, first_s in batches:
                self.on_stored(now_s - first_s)
        self._sending = None
