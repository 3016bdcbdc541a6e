"""One request at a door and its answer: the limits of a body, and errors as JSON."""

import asyncio
import zlib
from collections.abc import Callable, Iterable, Sequence
from typing import Final

from connectrpc.code import Code
from starlette.types import Message, Receive, Scope, Send

from gaia_grpc.errors import GaiaError, OverloadedError
from gaia_grpc.web.doors import grpc_web
from gaia_grpc.web.doors.refusals import (
    HttpError,
    code_and_status,
    error_headers,
    error_json,
    too_large,
)

MAX_BODY_BYTES: Final = 4 << 20
GZIP_RATIO: Final = 1_032
"""No gzip data unpacks to more than so many times its size."""
SMALL_BODY_BYTES: Final = 32 << 10
"""A body up to this size always finds room, so that large ones can't shut out a class."""
SHORT_BODY_BYTES: Final = 4 << 10
"""Even the worst body of this size is parsed in a few milliseconds."""
ROOM_BYTES: Final = 32 << 20
"""For all larger bodies that are being read or answered."""
BODY_TIMEOUT_S = 10.0
SLOWEST_BYTES_PER_S: Final = 32 << 10
"""Each byte that arrives lengthens the time for a body at this rate."""
WHOLE: Final = "whole"
"""Key in the state of a request whose body has arrived, so that reading it needs no timer."""
JSON: Final = "application/json"
_ENCODINGS: Final = (
    b"transfer-encoding", b"content-encoding", b"connect-content-encoding", b"grpc-encoding",
)  # fmt: skip

RawHeaders = Sequence[tuple[bytes, bytes]]


def raw_headers(headers: Iterable[tuple[str, str]]) -> list[tuple[bytes, bytes]]:
    """Returns headers in the form of ASGI."""
    return [(name.lower().encode(), value.encode()) for name, value in headers]


class Room:
    """The memory that the large bodies of one process may still take."""

    def __init__(self) -> None:
        self.free_bytes = ROOM_BYTES


class Exchange:
    """One request. A door reads it and answers, or raises a `GaiaError`."""

    __slots__ = (
        "_headers", "_held_bytes", "_room", "_route_headers", "_send", "answered",
        "most_bytes", "on_bytes", "on_release", "receive", "scope",
    )  # fmt: skip

    def __init__(
        self, scope: Scope, receive: Receive, send: Send, headers: RawHeaders, room: Room
    ) -> None:
        """`headers` go on every answer."""
        self.scope = scope
        self.receive = receive
        self._send = send
        self._route_headers = headers
        self._room = room
        self._held_bytes = 0
        self._headers: dict[bytes, bytes] = dict(scope["headers"])
        self.most_bytes = MAX_BODY_BYTES
        """Limit of the body, which a door may change before it reads."""
        self.answered = False
        """Whether the answer has begun."""
        self.on_bytes: Callable[[int], None] | None = None
        """Gets the size of all that is read or unpacked, also of a body that is then refused."""
        self.on_release: Callable[[], None] | None = None

    @property
    def method(self) -> str:
        return str(self.scope["method"])

    @property
    def path(self) -> str:
        return str(self.scope["path"])

    def header(self, name: str) -> str:
        """Returns the header with this name in lower case; empty if there is none."""
        return self._headers.get(name.encode(), b"").decode("latin-1")

    @property
    def is_short(self) -> bool:
        """Whether the headers show that the body has at most `SHORT_BODY_BYTES`, unpacked."""
        length = self._headers.get(b"content-length", b"0")
        is_plain = self._headers.keys().isdisjoint(_ENCODINGS)
        return is_plain and length.isdigit() and int(length) <= SHORT_BODY_BYTES

    def add_header(self, name: str, value: str) -> None:
        """Adds a header to the answer, whatever that will be."""
        self._route_headers = [*self._route_headers, (name.encode(), value.encode())]

    def require_method(self, *methods: str) -> None:
        """Raises `HttpError` if the request has another method."""
        if self.scope["method"] not in methods:
            self.add_header("allow", ", ".join(methods))
            raise HttpError(405, "METHOD", f"this address takes only {' and '.join(methods)}")

    async def body(self) -> bytes:
        """Reads the whole body, and unpacks it if its Content-Encoding is gzip.

        Raises:
            HttpError: it is too large, too slow, or badly packed.
            OverloadedError: too many large bodies are here already.
        """
        encoding = self._headers.get(b"content-encoding", b"identity").lower()
        if encoding not in (b"identity", b"gzip", b""):
            text = "Content-Encoding must be gzip or identity"
            raise HttpError(415, "ENCODING", text, Code.UNIMPLEMENTED)
        length = self._headers.get(b"content-length", b"")
        if length.isdigit() and int(length) > self.most_bytes:
            raise too_large(self.most_bytes)
        data = await self._read()
        return self.unpack(data) if encoding == b"gzip" and data else data

    async def _read(self) -> bytes:
        if WHOLE in self.scope["state"]:
            return await self._gather(None)
        try:
            async with asyncio.timeout(BODY_TIMEOUT_S) as limit:
                return await self._gather(limit)
        except TimeoutError:
            self.add_header("connection", "close")
            text = "the body arrives too slowly"
            raise HttpError(408, "TOO_SLOW", text, Code.DEADLINE_EXCEEDED) from None

    async def _gather(self, limit: asyncio.Timeout | None) -> bytes:
        data = bytearray()
        while True:
            message = await self.receive()
            if message["type"] != "http.request":
                raise HttpError(400, "INCOMPLETE", "the body ends early", Code.CANCELED)
            data += message["body"]
            if self.on_bytes is not None:
                self.on_bytes(len(message["body"]))
            if len(data) > self.most_bytes:
                raise too_large(self.most_bytes)
            self._hold(len(data))
            if not message.get("more_body"):
                return bytes(data)
            if limit is not None:
                limit.reschedule((limit.when() or 0) + len(message["body"]) / SLOWEST_BYTES_PER_S)

    def unpack(self, data: bytes) -> bytes:
        """Returns the content of gzip data of this request; raises like `body`."""
        reader, content = zlib.decompressobj(wbits=31), None
        try:
            content = reader.decompress(data, self.most_bytes + 1)
        except zlib.error as error:
            raise HttpError(400, "BAD_GZIP", f"the body is no gzip: {error}") from None
        finally:
            if self.on_bytes is not None:
                most = min(self.most_bytes, GZIP_RATIO * len(data))
                self.on_bytes(most if content is None else len(content))
        if len(content) > self.most_bytes:
            raise too_large(self.most_bytes)
        if not reader.eof or reader.unused_data:
            raise HttpError(400, "BAD_GZIP", "the body is not one whole gzip stream")
        self._hold(len(content))
        return content

    def _hold(self, size_bytes: int) -> None:
        """Takes room for a body of this size, until `release`."""
        more = size_bytes - self._held_bytes
        if size_bytes <= SMALL_BODY_BYTES or more <= 0:
            return
        if more > self._room.free_bytes:
            raise OverloadedError("too many large requests at once", retry_after_ms=1_000)
        self._room.free_bytes -= more
        self._held_bytes = size_bytes

    def release(self) -> None:
        """Gives back the room of the body, and what the caller holds."""
        if self.on_release is not None:
            self.on_release()
        self._room.free_bytes += self._held_bytes
        self._held_bytes = 0

    async def send(self, message: Message) -> None:
        """Sends a message of ASGI, with the headers of the route."""
        if message["type"] == "http.response.start":
            self.answered = True
            message["headers"] = [*message["headers"], *self._route_headers]
        await self._send(message)

    async def answer(
        self,
        status: int,
        body: bytes = b"",
        content_type: str = JSON,
        headers: Iterable[tuple[str, str]] = (),
    ) -> None:
        """Sends the whole answer."""
        own = raw_headers(headers)
        if status not in (204, 304):
            own.append((b"content-length", b"%d" % len(body)))
        if body:
            own.append((b"content-type", content_type.encode()))
        await self.send({"type": "http.response.start", "status": status, "headers": own})
        await self._send({"type": "http.response.body", "body": body})

    async def refuse(self, error: GaiaError) -> None:
        """Answers with an error."""
        headers = error_headers(error)
        if self.header("content-type").lower().startswith(grpc_web.BINARY):
            await self.answer(200, headers=[*headers, *grpc_web.refusal_headers(error)])
            return
        status = code_and_status(error)[1]
        if status == 401:
            headers.append(("www-authenticate", "Bearer"))
            # Some clients send a password only after this. A browser would ask the child for one.
            if not self.header("user-agent").startswith("Mozilla/"):
                headers.append(("www-authenticate", 'Basic realm="GAIA"'))
        await self.answer(status, error_json(error), headers=headers)
