"""Unusual and faulty forms of one EnqueueTask, written frame by frame."""

import gzip
import zlib
from itertools import pairwise

import ngh2
from gaia.task.v1 import task_pb2

from gaia_grpc.http2.headers import parse_status
from tests.http2 import frames as f

ENQUEUE = "/gaia.task.v1.TaskService/EnqueueTask"
MAX_BYTES = 20_000
"""The peers' limit for a request. Twice as much fits into HTTP/2's first window."""
USUAL = {
    ":method": "POST", ":scheme": "http", ":path": ENQUEUE, ":authority": "peer",
    "content-type": "application/grpc", "te": "trailers",
}  # fmt: skip
HEADERS = {
    "usual headers": {},
    "GET": {":method": "GET"},
    "PUT": {":method": "PUT"},
    "https": {":scheme": "https"},
    "another scheme": {":scheme": "ftp"},
    "no scheme": {":scheme": None},
    "no path": {":path": None},
    "no authority": {":authority": None},
    "host for authority": {":authority": None, "host": "peer"},
    "an unknown method": {":path": ENQUEUE + "s"},
    "a query": {":path": ENQUEUE + "?a=b"},
    "no slash": {":path": ENQUEUE[1:]},
    "+proto": {"content-type": "application/grpc+proto"},
    "a charset": {"content-type": "application/grpc;charset=utf-8"},
    "JSON": {"content-type": "application/json"},
    "no content type": {"content-type": None},
    "no te": {"te": None},
    "another te": {"te": "gzip"},
    "the longest timeout": {"grpc-timeout": "99999999H"},
    "nine digits of timeout": {"grpc-timeout": "100000000m"},
    "a timeout without unit": {"grpc-timeout": "500"},
    "a negative timeout": {"grpc-timeout": "-5S"},
    "base64": {"a-bin": "YQ"},
    "padded base64": {"a-bin": "YQ=="},
    "joined base64": {"a-bin": "YQ,YQ"},
    "half of base64": {"a-bin": "a"},
    "no base64": {"a-bin": "YQ!!"},
    "an empty value": {"a": ""},
    "a value beyond ASCII": {"a": "é"},
    "a client beyond ASCII": {"gaia-client": "é"},
    "a school with a space": {"gaia-school": "a b"},
    "a space at the end": {"authorization": "Bearer "},
    "a line break": {"a": "b\nc"},
    "a capital in a name": {"A": "b"},
    "a sign in a name": {"a!": "b"},
    "a header of HTTP/1": {"connection": "keep-alive"},
    "a wrong content length": {"content-length": "1"},
    "7 KiB of metadata": {"b": "c" * 7_000},
    "15 KiB of metadata": {"b": "c" * 15_000},
    "17 KiB of metadata": {"b": "c" * 17_500},
    "a status": {"grpc-status": "5"},
    "accepts zstd": {"grpc-accept-encoding": "zstd"},
}


def padded(request, size):
    return request + task_pb2.EnqueueTaskRequest(payload=bytes(size)).SerializeToString()


BODIES = {
    "a usual body": (None, f.message),
    "identity": ("identity", f.message),
    "gzip": ("gzip", lambda r: f.message(gzip.compress(r), 1)),
    "deflate": ("deflate", lambda r: f.message(zlib.compress(r), 1)),
    "unused gzip": ("gzip", f.message),
    "unused zstd": ("zstd", f.message),
    "zstd": ("zstd", lambda r: f.message(r, 1)),
    "a flag without encoding": (None, lambda r: f.message(r, 1)),
    "an unknown flag": (None, lambda r: f.message(r, 2)),
    "no gzip": ("gzip", lambda r: f.message(r, 1)),
    "half of gzip": ("gzip", lambda r: f.message(gzip.compress(r)[:-9], 1)),
    "two members of gzip": ("gzip", lambda r: f.message(gzip.compress(r) * 2, 1)),
    "rubbish after gzip": ("gzip", lambda r: f.message(gzip.compress(r) + b"x", 1)),
    "swelling gzip": ("gzip", lambda r: f.message(gzip.compress(padded(r, 2 * MAX_BYTES)), 1)),
    "too large": (None, lambda r: f.message(padded(r, MAX_BYTES))),
    "far too large": (None, lambda r: f.message(padded(r, 2 * MAX_BYTES))),
    "an empty message": (None, lambda r: f.message(b"")),
    "no protobuf": (None, lambda r: f.message(r + b"\xff")),
    "no message": (None, lambda r: b""),
    "half a message": (None, lambda r: f.message(r)[:-1]),
    "two messages": (None, lambda r: f.message(r) * 2),
    "half a second message": (None, lambda r: f.message(r) + b"\0\0"),
}
"""The value of grpc-encoding, and what becomes of a serialized request."""


def odd_call(names, request, chance, timeout=None):
    """Returns the frames of a call with these oddities. Its body is cut into frames by chance."""
    encoding, make = next((BODIES[name] for name in names if name in BODIES), (None, f.message))
    fields = USUAL | {"grpc-encoding": encoding, "grpc-timeout": timeout}
    for name in names:
        fields |= HEADERS.get(name, {})
    sent = f.headers(1, f.block(each for each in fields.items() if each[1] is not None))
    body = make(request)
    cuts = [0, *sorted(chance.choices(range(len(body) + 1), k=chance.randrange(4)))]
    for start, end in pairwise(cuts):
        sent += f.data(1, body[start:end])
    return sent + f.data(1, body[cuts[-1] :], f.END_STREAM)


async def code_of(address, sent):
    """Returns the code that a client of gRPC would report."""
    reader = ngh2.Connection(ngh2.Role.CLIENT)  # it would refuse to send most of these calls
    reader.initiate_connection()
    reader.send_request([(key.encode(), value.encode()) for key, value in USUAL.items()])
    reader.data_to_send()
    async with f.connected(address) as wire:
        found = await wire.until(f.SETTINGS)
        wire.send(f.frame(f.SETTINGS, f.ACK) + sent)
        while found is not None and found.kind != f.GOAWAY:
            if found.kind == f.RST_STREAM:
                return "CANCELLED" if found.error_code == f.CANCEL else "INTERNAL"
            reader.receive_data(f.frame(*found))
            for event in reader.events():
                if b"grpc-status" in (fields := dict(getattr(event, "headers", ()))):
                    return parse_status(fields)[0].name
            found = await wire.next()
    return "UNAVAILABLE"
