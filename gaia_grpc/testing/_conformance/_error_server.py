"""An HTTP/2 server that gives every request the same response, like a proxy without a route.

It writes the frames itself (RFC 9113): grpcio can't send an HTTP error, and ngh2 is optional.
"""

import socketserver
import struct
import threading
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress

NOT_FOUND = {":status": "404", "content-type": "text/plain"}, b"404 page not found\n"
"""The headers and the body that Traefik sends."""

_PREFACE_BYTES = 24
_FRAME_HEADER = struct.Struct(">3sBBI")
_DATA, _HEADERS, _RST_STREAM, _SETTINGS, _PING, _WINDOW_UPDATE = 0, 1, 3, 4, 6, 8
_ACK, _END_STREAM, _END_HEADERS = 1, 1, 4
_POLL_S = 0.02


@contextmanager
def serve_error(headers: Mapping[str, str], body: bytes = b"") -> Iterator[str]:
    """Yields the server's address. A header's name and value must each be under 127 bytes."""
    block = b"".join(
        b"\0%c%s%c%s" % (len(name), name.encode(), len(value), value.encode())
        for name, value in headers.items()
    )

    class Handler(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            with suppress(OSError, struct.error):  # the client has closed the connection
                self.rfile.read(_PREFACE_BYTES)
                self.send(_SETTINGS, 0, 0)
                while True:
                    self.respond_to_frame()

        def respond_to_frame(self) -> None:
            size, kind, flags, stream = _FRAME_HEADER.unpack(self.rfile.read(_FRAME_HEADER.size))
            payload = self.rfile.read(int.from_bytes(size))
            if kind == _HEADERS:
                self.send(_HEADERS, _END_HEADERS | (0 if body else _END_STREAM), stream, block)
                if body:
                    self.send(_DATA, _END_STREAM, stream, body)
                self.send(_RST_STREAM, 0, stream, bytes(4))  # NO_ERROR: stop sending the request
            elif kind == _DATA and payload:
                self.send(_WINDOW_UPDATE, 0, 0, len(payload).to_bytes(4))
            elif kind in (_SETTINGS, _PING) and not flags & _ACK:
                self.send(kind, _ACK, 0, payload if kind == _PING else b"")

        def send(self, kind: int, flags: int, stream: int, payload: bytes = b"") -> None:
            header = _FRAME_HEADER.pack(len(payload).to_bytes(3), kind, flags, stream)
            self.wfile.write(header + payload)

    with _Server(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(_POLL_S,), daemon=True).start()
        try:
            yield f"127.0.0.1:{server.server_address[1]}"
        finally:
            server.shutdown()


class _Server(socketserver.ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = 128
