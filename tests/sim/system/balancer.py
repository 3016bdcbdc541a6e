"""A TCP load balancer with the rules of the HAProxy file in `deploy/`."""

import asyncio
import socket
from collections import Counter
from contextlib import suppress
from itertools import cycle

import grpc
from grpc_health.v1 import health_pb2, health_pb2_grpc

CHECK_S = 1.0
FALL = 2
ATTEMPTS = 3
PREFACE_BYTES = 24
HEADERS, SETTINGS, PING = 1, 4, 6
ACK, END_OF_HEADERS_AND_STREAM = 1, 5
STATUS_404 = b"\x8d"
"""An entry of HPACK's static table."""


async def is_serving(channel, timeout_s):
    with suppress(grpc.aio.AioRpcError):
        check = health_pb2_grpc.HealthStub(channel).Check
        response = await check(health_pb2.HealthCheckRequest(), timeout=timeout_s)
        return response.status == response.SERVING
    return False


class Balancer:
    def __init__(self, hosts, port):
        self._port = port
        self._sessions = {host: [] for host in hosts}
        self._failures = Counter()
        self._ring = cycle(hosts)
        self._has_route, self._clients = True, []

    def set_route(self, *, exists):
        """Restarts the proxy, which closes its connections."""
        self._has_route = exists
        while self._clients:
            self._clients.pop().transport.abort()

    async def run(self):
        await asyncio.start_server(self._serve, sock=socket.create_server(("", self._port)))
        await asyncio.gather(*map(self._check, self._sessions))

    async def _check(self, host):
        while True:
            async with grpc.aio.insecure_channel(f"{host}:{self._port}") as channel:
                is_up = await is_serving(channel, 2 * CHECK_S)  # to connect, and to respond
            self._failures[host] = 0 if is_up else self._failures[host] + 1
            while self._failures[host] >= FALL and self._sessions[host]:
                self._sessions[host].pop().transport.abort()
            await asyncio.sleep(CHECK_S)

    async def _serve(self, reader, writer):
        self._clients.append(writer)
        if not self._has_route:
            await _respond_with_404(reader, writer)
            return
        for _ in range(ATTEMPTS):
            if all(self._failures[host] >= FALL for host in self._sessions):
                break
            host = next(host for host in self._ring if self._failures[host] < FALL)
            with suppress(OSError):
                async with asyncio.timeout(CHECK_S):
                    from_peer, to_peer = await asyncio.open_connection(host, self._port)
                self._sessions[host] += [writer, to_peer]
                await asyncio.gather(_copy(reader, to_peer), _copy(from_peer, writer))
                break
        writer.close()


async def _copy(reader, writer):
    with suppress(OSError):
        while data := await reader.read(1 << 16):
            writer.write(data)
            await writer.drain()
    writer.close()
    with suppress(OSError):
        await writer.wait_closed()


async def _respond_with_404(reader, writer):
    """Speaks just enough HTTP/2 for that."""

    def send(kind, flags, stream=bytes(4), payload=b""):
        writer.write(len(payload).to_bytes(3) + bytes((kind, flags)) + stream + payload)

    with suppress(OSError, asyncio.IncompleteReadError):
        await reader.readexactly(PREFACE_BYTES)
        send(SETTINGS, 0)
        while head := await reader.readexactly(9):
            payload, kind = await reader.readexactly(int.from_bytes(head[:3])), head[3]
            if kind == HEADERS:
                send(HEADERS, END_OF_HEADERS_AND_STREAM, head[5:], STATUS_404)
            elif kind in (SETTINGS, PING) and not head[4] & ACK:
                send(kind, ACK, payload=payload if kind == PING else b"")
    writer.close()
    with suppress(OSError):
        await writer.wait_closed()
