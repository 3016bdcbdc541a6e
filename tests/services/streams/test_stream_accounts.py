"""A stream lasts as long as its client, so its own accounts must balance while it is open."""

import asyncio

from gaia_grpc.services.batches.stream import CallStream
from tests.support.accounts import accounts_of
from tests.support.served_peer import eventually, serve_peer
from tests.support.streamed_calls import cancel, streaming

OWN = ("CallStream.", "HeldWork.", "Outbox.")
NO_ACCOUNTS = ("Outbox.sends_chunks", "Outbox.expects_pulls", "Outbox._unpulled_bytes")
"""What the client has said about itself, and a total since its last pull."""


def own_accounts(stream):
    found = accounts_of(stream).items()
    return {name: n for name, n in found if n and name.startswith(OWN) and name not in NO_ACCOUNTS}


async def test_an_idle_stream_has_the_accounts_of_a_new_one(monkeypatch):
    streams, create = [], CallStream.__init__

    def create_and_note(stream, *arguments):
        create(stream, *arguments)
        streams.append(stream)

    monkeypatch.setattr(CallStream, "__init__", create_and_note)
    async with serve_peer() as peer, streaming(peer) as client:
        [stream] = streams
        new = own_accounts(stream)
        for size_bytes in (10, 100_000, 1_000_000):
            task_id = (await client.tasks.enqueue("grade", bytes(size_bytes))).task_id
            await client.tasks.get(task_id)
            left, ended = (asyncio.create_task(client.tasks.wait(task_id)) for _ in range(2))
            await eventually(lambda: len(stream._waits) == 2)
            await cancel(left)
            await client.tasks.cancel(task_id)
            await ended
        await eventually(lambda: own_accounts(stream) == new)
        assert streams == [stream]
