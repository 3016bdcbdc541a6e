"""A worker that makes the next part of a task, and stops. It runs with any release's SDK.

Arguments: the cluster's address, and the worker's name. It prints its paid calls.
"""

import asyncio
import sys
from contextlib import suppress

from pydantic import BaseModel

from gaia_grpc.app import App, step
from gaia_grpc.client import Client, Worker

PARTS = 3


class Page(BaseModel):
    author: str


async def work(address, name):
    app, calls, is_done = App(), [], asyncio.Event()

    async def write(title) -> Page:
        calls.append(title)
        return Page(author=name)

    async def review(part) -> Page:
        return await step(f"notes {part}", write, f"notes {part}")

    async def load_hints() -> str:
        raise LookupError

    async def stop() -> None:
        worker.request_stop()
        is_done.set()

    @app.task("shared")
    async def shared(_: None) -> list[str]:
        authors = []
        for part in range(PARTS):
            with suppress(LookupError):
                authors.append(await step(f"hints {part}", load_hints))
            pages = await asyncio.gather(
                step(f"draft {part}", write, f"draft {part}"), step(f"review {part}", review, part)
            )
            authors += [each.author for each in pages]
            await step(f"stop {part}", stop)
        return authors

    async with Client.connect(address) as client:
        await app.register(worker := Worker(client, name=name))
        async with worker:
            await is_done.wait()
    return sorted(calls)


if __name__ == "__main__":
    print(asyncio.run(work(*sys.argv[1:])))
