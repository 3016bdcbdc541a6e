"""The most expensive requests that we know for a pass, and a page that sends one in a loop."""

import asyncio
import gzip
import itertools
import json
import re
from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from contextlib import closing
from dataclasses import dataclass
from typing import Any, Final

from tools.benchmarks.web.simulated import PUBLISH

QUESTION: Final = "why"
CONNECTIONS: Final = 6
"""As many as a browser opens to one host."""
MINUTE_MS: Final = 60_000
DAY_MS: Final = 86_400_000
_SENT_MS: Final = 1_800_000_000_000
"""Only the age of a metric counts, so the page's clock may stand still."""
_NUMBER: Final = 987_654_321
"""Stands in a body for the number of its request, which makes sequences and ids new."""
_LENGTH: Final = re.compile(rb"content-length: (\d+)", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class Request:
    """A request with the mark `_NUMBER` in its body."""

    body: bytes
    path: str = PUBLISH
    headers: str = ""


def _json(content: Any) -> bytes:
    return json.dumps(content, separators=(",", ":")).encode()


def _publish(batches: Iterable[Iterable[tuple[str, int]]]) -> Request:
    """Returns a request with batches of metrics, each a type and an age."""
    made = [
        {
            "sourceId": f"page-{place % 100}",
            "sourceEpoch": 1,
            "sequence": _NUMBER * 10 + place // 100,
            "sentAtMs": _SENT_MS,
            "metrics": [
                {"metricType": kind, "value": 1, "eventTimeMs": _SENT_MS - age_ms}
                for kind, age_ms in metrics
            ],
        }
        for place, metrics in enumerate(batches)
    ]
    return Request(_json({"batches": made}))


def _empty_metrics(count: int) -> Request:
    """The mistake at its end makes the door parse it twice, the second time in Python."""
    return Request(b'{"batches":[{"metrics":[' + b"{}," * count + b'{"value":"x"}]}]}')


def _statements() -> Request:
    wrong = {
        "verb": {"id": "http://adlnet.gov/expapi/verbs/answered"},
        "result": {"success": False},
    }
    statements = [{"id": f"{_NUMBER}-{each}", **wrong} for each in range(1_000)]
    return Request(_json(statements), "/xapi/statements")


def _hand_in() -> Request:
    asked = {"questionId": QUESTION, "answerKey": f"{_NUMBER}", "text": "a " * 1_000}
    path = "/api/gaia.answer.v1.AnswerService/SubmitAnswer"
    return Request(_json({**asked, "deadline": "1s"}), path, "Connect-Timeout-Ms: 300000\r\n")


KINDS: Final[Mapping[str, Callable[[], Request]]] = {
    "errors, one a call": lambda: _publish([[("error", 0)]]),
    "1,000 batches of ever older errors": lambda: _publish(
        [("error", 280 * each)] for each in range(1_000)
    ),
    "10,000 errors in a batch": lambda: _publish([(("error", 25 * n) for n in range(10_000))]),
    "1,000 types in each past window": lambda: _publish(
        [(f"type-{batch % 10}-{n}", n % 11 * 5 * MINUTE_MS) for n in range(99)]
        for batch in range(100)
    ),
    "lessons of the past": lambda: _publish(
        [("correct", 7 * DAY_MS + (100 * batch + n) * 10 * MINUTE_MS) for n in range(100)]
        for batch in range(100)
    ),
    "1,000 statements": _statements,
    "long answers with a short deadline": _hand_in,
    "slow JSON, short": lambda: _empty_metrics(320),
    "slow JSON, long": lambda: _empty_metrics(20_000),
    "gzip of 100 MB": lambda: Request(
        gzip.compress(b" " * 100_000_000, 1), headers="Content-Encoding: gzip\r\n"
    ),
}


class Page:
    """Sends one request again and again on all its connections, and obeys no Retry-After."""

    def __init__(self, address: str, token: str, request: Request) -> None:
        self._host, _, self._port = address.partition(":")
        self._token = token
        self._request = request
        self._numbers = itertools.count(1)
        self.statuses: Counter[int] = Counter()
        self.answered = asyncio.Event()

    async def run(self) -> None:
        """Sends until it is cancelled."""
        await asyncio.gather(*(self._loop() for _ in range(CONNECTIONS)))

    async def _loop(self) -> None:
        while True:
            reader, writer = await asyncio.open_connection(self._host, int(self._port))
            with closing(writer):
                try:
                    while True:
                        writer.write(self._next())
                        self.statuses[await _status(reader)] += 1
                        self.answered.set()
                except OSError, asyncio.IncompleteReadError:
                    continue  # the server may close the connection of a refused body

    def _next(self) -> bytes:
        request = self._request
        body = request.body.replace(b"%d" % _NUMBER, b"%d" % next(self._numbers))
        head = (
            f"POST {request.path} HTTP/1.1\r\nHost: gaia\r\nAuthorization: Bearer {self._token}\r\n"
            f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n"
            f"{request.headers}\r\n"
        )
        return head.encode() + body


async def _status(reader: asyncio.StreamReader) -> int:
    """Reads an answer, and returns its status."""
    head = await reader.readuntil(b"\r\n\r\n")
    if length := _LENGTH.search(head):
        await reader.readexactly(int(length[1]))
    else:
        await reader.readuntil(b"0\r\n\r\n")
    return int(head.split()[1])
