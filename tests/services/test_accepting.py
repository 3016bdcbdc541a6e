"""The server that accepts many calls at once. It relies on private methods of grpcio."""

from __future__ import annotations

import asyncio
import itertools
import time
from collections import Counter
from contextlib import asynccontextmanager
from functools import partial
from unittest.mock import Mock

import grpc
import pytest

from gaia_grpc.common.rate import Rate
from gaia_grpc.services.port import accepting
from gaia_grpc.services.port.arrivals import Arrivals
from tests.support.patience import PATIENCE_S
from tests.support.skips import needs_tested_grpcio

pytestmark = needs_tested_grpcio


class Passing(grpc.aio.ServerInterceptor):
    async def intercept_service(self, continuation, details):
        return await continuation(details)


def new_server(interceptor=Passing, own_lanes=()):
    return accepting.create_server(interceptor(), [], Arrivals(float), own_lanes)


def requests_of(server):
    return [request for each in server._server._sources.values() for request in each.requests]


@asynccontextmanager
async def serve(interceptor=Passing, own_lanes=()):
    async def echo(request, context):
        return request

    server = new_server(interceptor, own_lanes)
    server.add_registered_method_handlers("S", {"M": grpc.unary_unary_rpc_method_handler(echo)})
    server.address = f"127.0.0.1:{server.add_insecure_port('127.0.0.1:0')}"
    await server.start()
    async with grpc.aio.insecure_channel(server.address) as channel:
        yield server, channel.unary_unary("/S/M")
    await server.stop(None)


@pytest.fixture(params=[(), ("/S/M",)], ids=["generic", "registered"])
async def served(request):
    async with serve(own_lanes=request.param) as serving:
        yield serving


async def test_calls_come_through_requests_that_were_made_ahead(served):
    """Fails if a new grpcio accepts calls in another way: peers then work, but slower."""
    server, call = served
    await call(b"first", timeout=PATIENCE_S)
    assert len(requests_of(server)) >= accepting.CALLS_AHEAD
    intake = server._server.intake
    intake.admits = Mock(wraps=intake.admits)
    sent = [b"%d" % number for number in range(3 * accepting.CALLS_AHEAD)]
    assert await asyncio.gather(*(call(each, timeout=PATIENCE_S) for each in sent)) == sent
    assert intake.admits.call_count == len(sent)


async def test_calls_that_have_arrived_begin_in_one_round_of_the_loop():
    """A busy peer has a round of its log between two rounds of the loop."""
    rounds, began = 0, []

    class Noting(Passing):
        async def intercept_service(self, continuation, details):
            began.append(rounds)
            return await continuation(details)

    async with serve(Noting) as (_, call):
        await call(b"first", timeout=PATIENCE_S)
        calls = asyncio.gather(*(call(b"x", timeout=PATIENCE_S) for _ in range(40)))
        while not calls.done():
            time.sleep(0.02)  # noqa: ASYNC251  # the round of the log
            await asyncio.sleep(0)
            rounds += 1
    assert len(set(began)) < 20


async def test_a_call_is_served_whichever_request_gets_it(monkeypatch):
    """Tasks start in no promised order. Here each starts after those that were made later."""
    create_task, delays = asyncio.create_task, itertools.count(accepting.CALLS_AHEAD, -1)

    async def late(request):
        for _ in range(next(delays)):
            await asyncio.sleep(0)
        return await request

    monkeypatch.setattr(asyncio, "create_task", lambda request: create_task(late(request)))
    async with serve() as (server, call):
        assert await call(b"first", timeout=PATIENCE_S) == b"first"
    await asyncio.gather(*requests_of(server))


async def test_a_stop_during_a_burst_leaves_no_call_waiting(served):
    server, call = served
    calls = [call(b"x") for _ in range(5 * accepting.CALLS_AHEAD)]
    await calls[0]
    async with asyncio.timeout(PATIENCE_S):
        await server.stop(2 * PATIENCE_S)
        await asyncio.gather(*calls, return_exceptions=True)
        await asyncio.gather(*requests_of(server))
    assert not [task for task in asyncio.all_tasks() if "_request_" in repr(task.get_coro())]


async def test_a_flood_is_cancelled_once_it_was_told_and_others_still_get_a_status(monkeypatch):
    async def refusals(call, count):
        calls = [call(b"x", timeout=PATIENCE_S) for _ in range(count)]
        return Counter([(await each.code()).name for each in calls])

    monkeypatch.setattr(accepting, "Rate", partial(Rate, lambda: 0.0))
    monkeypatch.setattr(accepting, "STATUSES_A_SECOND", 2)
    monkeypatch.setattr(Arrivals, "admits", lambda *_: False)
    monkeypatch.setattr(Arrivals, "_is_late", lambda *_: True)
    async with serve() as (server, call):
        assert await refusals(call, 200) == {"RESOURCE_EXHAUSTED": 120, "CANCELLED": 80}
        own = [("grpc.use_local_subchannel_pool", 1)]
        async with grpc.aio.insecure_channel(server.address, own) as other:
            assert await refusals(other.unary_unary("/S/M"), 3) == {"RESOURCE_EXHAUSTED": 3}
        assert server._server.intake.refused == 203


async def test_other_servers_of_the_process_stay_as_they_are(served):
    assert not isinstance(grpc.aio.server()._server, accepting._AcceptingAhead)
