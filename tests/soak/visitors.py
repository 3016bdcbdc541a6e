"""Devices that connect, use their stream of calls, and leave."""

import asyncio
from contextlib import AsyncExitStack, asynccontextmanager

from tests.support.streamed_calls import open_stream

AT_ONCE = 20


@asynccontextmanager
async def sdk_client(cluster):
    async with cluster.client() as client:
        await open_stream(client.connection)
        await client.tasks.stats()
        yield


@asynccontextmanager
async def visit(connect, count):
    """Keeps so many new clients connected; `connect` returns the context manager of one."""
    async with AsyncExitStack() as stack:

        async def arrive(count):
            for _ in range(count):
                await stack.enter_async_context(connect())

        async with asyncio.TaskGroup() as group:
            for first in range(AT_ONCE):
                group.create_task(arrive(len(range(first, count, AT_ONCE))))
        yield
