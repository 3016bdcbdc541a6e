"""A client of plain stubs that retries by request_id, without waiting for a slow attempt."""

import asyncio
from contextlib import suppress
from itertools import cycle
from uuid import uuid4

import grpc

from tests.chaos.caller import judge
from tests.chaos.history import Outcome
from tests.chaos.waiting_clients import METADATA, OPTIONS

DEADLINE_S = 90


class Stubs:
    def __init__(self, world, draw):
        self._world, self._draw = world, draw
        self._addresses = cycle(draw.sample(world.addresses, len(world.addresses)))
        self._closing = []
        self._channel = grpc.aio.insecure_channel(next(self._addresses), OPTIONS)

    async def call(self, stub, method, request):
        """Returns the response to the last attempt; raises a refusal by the state machine."""
        if hasattr(request, "request_id"):
            request.request_id = uuid4().hex
        while True:
            rpc = getattr(stub(self._channel), method)
            attempt = asyncio.ensure_future(rpc(request, timeout=DEADLINE_S, metadata=METADATA))
            # Nobody awaits it if this caller is cancelled.
            attempt.add_done_callback(lambda done: done.cancelled() or done.exception())
            timeout_s = self._draw.uniform(0.5, 3) + 6 * self._world.plan.step_s
            if (await asyncio.wait([attempt], timeout=timeout_s))[0]:
                error = attempt.exception()
                if error is None:
                    self._world.witness.check_acknowledged(attempt.result())
                if error is None or judge(error)[0] is Outcome.REFUSED:
                    return attempt.result()
                await asyncio.sleep(0.2)
            self._closing.append(asyncio.create_task(self._abandon(attempt, self._channel)))
            self._channel = grpc.aio.insecure_channel(next(self._addresses), OPTIONS)

    async def _abandon(self, attempt, channel):
        """A peer may learn late that its caller has left, as behind a proxy."""
        async with channel:
            with suppress(grpc.aio.AioRpcError, TimeoutError):
                await asyncio.wait_for(attempt, self._draw.choice((0.01, 1, 20, 20)))
