"""A TCP proxy that can hold back, delay, slow down or drop the data of each direction.

A broken network loses packets, not bytes: TCP sends them again until the network works. So a cut
flow keeps its data and delivers it later, in order. That is also how very old messages reach a
peer. Data that must never arrive is dropped, and then its connection must be broken too.
"""

import asyncio
from contextlib import suppress
from dataclasses import dataclass, field

from gaia_grpc.common.addresses import split_address

CHUNK_BYTES = 65_536
MAX_CHUNKS = 64
"""Limit for data that a cut flow keeps. After that the sender's own buffers fill up."""
CONNECT_TIMEOUT_S = 5.0


@dataclass(slots=True)
class Line:
    """A line of limited speed, which all flows that have it share. Each connection gets its turn,
    one chunk at a time."""

    bytes_per_s: float
    _free_s: float = 0.0

    async def carry(self, size_bytes: int) -> None:
        """Returns once the line has carried so many bytes."""
        now_s = asyncio.get_running_loop().time()
        self._free_s = max(now_s, self._free_s) + size_bytes / self.bytes_per_s
        await asyncio.sleep(self._free_s - now_s)


@dataclass(slots=True)
class Flow:
    """One direction of a proxy, over all its connections. Use it only on the proxy's loop."""

    delay_s: float = 0.0
    discarding: bool = False
    passed_bytes: int = 0
    held_bytes: int = 0
    """Bytes that arrived while the flow was cut."""
    discarded_bytes: int = 0
    _open: asyncio.Event = field(default_factory=asyncio.Event)
    line: Line | None = None
    """Without one, data passes at any speed."""

    def __post_init__(self) -> None:
        self._open.set()

    @property
    def is_cut(self) -> bool:
        """Whether data is held back now."""
        return not self._open.is_set()

    def cut(self) -> None:
        """Holds back all data from now on."""
        self._open.clear()

    def heal(self) -> None:
        """Delivers the data that was held back; ends delays, limits and losses."""
        self.delay_s = 0.0
        self.line = None
        self.discarding = False
        self._open.set()

    async def carry(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Copies data until the end of `reader`, and passes that on too."""
        loop = asyncio.get_running_loop()
        chunks: asyncio.Queue[tuple[float, bytes]] = asyncio.Queue(MAX_CHUNKS)

        async def read() -> None:
            data = b"-"
            while data:
                try:
                    data = await reader.read(CHUNK_BYTES)
                except OSError:
                    data = b""
                if self.is_cut:
                    self.held_bytes += len(data)
                if self.line is not None:
                    await self.line.carry(len(data))
                await chunks.put((loop.time() + self.delay_s, data))

        reading = asyncio.create_task(read())
        try:
            while True:
                due_s, data = await chunks.get()
                await asyncio.sleep(max(0.0, due_s - loop.time()))
                await self._open.wait()
                if not data:
                    break
                if self.discarding:
                    self.discarded_bytes += len(data)
                    continue
                writer.write(data)
                await writer.drain()
                self.passed_bytes += len(data)
        except OSError:
            pass  # the other side has closed, and its own flow closes this side
        finally:
            reading.cancel()
            await asyncio.wait([reading])
            with suppress(OSError, RuntimeError):
                writer.write_eof()


class Proxy:
    """Listens on a port of its own and forwards every connection to `target` (host:port)."""

    def __init__(self, target: str, port: int = 0) -> None:
        """Port 0 is any free port. If you use `refuse`, choose one by `free_ports`."""
        self.target = target
        self.forward = Flow()
        """Data from clients to the target."""
        self.backward = Flow()
        """Data from the target to clients."""
        self.connections = 0
        """Number of accepted connections."""
        self._port = port
        self._closed = False
        self._server: asyncio.Server | None = None
        self._tasks: set[asyncio.Task[None]] = set()
        self._writers: set[asyncio.StreamWriter] = set()

    @property
    def address(self) -> str:
        """The address to connect to. It stays the same after `refuse` and `listen`."""
        return f"127.0.0.1:{self._port}"

    async def listen(self) -> None:
        """Accepts connections; idempotent."""
        if self._server is None:
            self._server = await asyncio.start_server(self._accept, "127.0.0.1", self._port)
            self._port = self._server.sockets[0].getsockname()[1]

    async def refuse(self) -> None:
        """Refuses connections, as if the target's process had ended."""
        server, self._server = self._server, None
        if server is not None:
            # Python forgets a connection that it has accepted in this turn of the loop if the
            # server is closed at once, and the client would wait.
            for each in server.sockets:
                asyncio.get_running_loop().remove_reader(each.fileno())
            await asyncio.sleep(0)
            server.close()

    async def reset(self) -> None:
        """Breaks all connections."""
        for writer in list(self._writers):
            writer.transport.abort()

    async def close(self) -> None:
        """Refuses new connections and breaks all others; idempotent."""
        self._closed = True
        await self.refuse()
        await self.reset()
        tasks = list(self._tasks)
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
        # Tasks that were cancelled before their first step have not closed their connection.
        await self.reset()
        self._writers.clear()

    def _accept(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        if self._closed:  # the connection came while the proxy was closing
            writer.transport.abort()
            return
        self.connections += 1
        self._writers.add(writer)
        task = asyncio.create_task(self._serve(reader, writer))
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    async def _serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        host, port = split_address(self.target)
        outward: asyncio.StreamWriter | None = None
        try:
            async with asyncio.timeout(CONNECT_TIMEOUT_S):
                inward, outward = await asyncio.open_connection(host, port)
            self._writers.add(outward)
            async with asyncio.TaskGroup() as group:
                group.create_task(self.forward.carry(reader, outward))
                group.create_task(self.backward.carry(inward, writer))
        except OSError, TimeoutError:
            pass  # nobody listens at the target: the client sees its connection close
        finally:
            for side in (writer, outward):
                if side is not None:
                    side.transport.abort()
                    self._writers.discard(side)
