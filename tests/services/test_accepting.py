"""The server that accepts many calls at once. It relies on private methods of grpcio."""

import asyncio
import itertools
import time
import weakref
from collections import Counter
from contextlib import asynccontextmanager
from functools import partial
from unittest.mock import Mock

import grpc
import pytest

from gaia_grpc.common.rate import Rate
from gaia_grpc.services.overload.arrivals import Arrivals
from gaia_grpc.services.port import accepting
from tests.support.freezing import freeze, leaving_no_garbage
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import eventually
from tests.support.skips import needs_tested_grpcio

pytestmark = needs_tested_grpcio


class Passing(grpc.aio.ServerInterceptor):
    async def intercept_service(self, continuation, details):
        return await continuation(details)


def new_server(interceptor=Passing, own_lanes=()):
    return accepting.create_server(interceptor(), [], Arrivals(float), own_lanes)


def sources_of(server):
    return server._server._sources.values()


def requests_of(server):
    return [request for each in sources_of(server) for request in each.requests]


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


async def test_a_flood_reaches_the_intake_although_its_first_calls_are_all_admitted():
    """With its first requests alone, a busy peer would take so few calls that it holds none."""
    async with serve(own_lanes=("/S/M",)) as (server, call):
        await call(b"first", timeout=PATIENCE_S)
        intake = server._server.intake
        intake.hold = Mock(wraps=intake.hold)
        calls = asyncio.gather(*(call(b"x", timeout=PATIENCE_S) for _ in range(1_000)))
        while not calls.done():
            time.sleep(0.02)  # noqa: ASYNC251  # the round of the log
            await asyncio.sleep(0)
        assert intake.hold.called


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


async def test_a_stop_ends_although_each_request_has_just_got_a_call(monkeypatch):
    """Then no request is left that could fail, which is how grpcio learns of the stop."""
    arrived, begin = asyncio.Event(), accepting._Source.__init__

    def with_late_calls(source, method, request, intake):
        async def late():
            call = await request()
            arrived.set()
            await eventually(lambda: not source.is_open)
            return call

        begin(source, method, late, intake)

    monkeypatch.setattr(accepting, "MAX_CALLS_AHEAD", 1)
    monkeypatch.setattr(accepting._Source, "__init__", with_late_calls)
    async with asyncio.timeout(PATIENCE_S), serve() as (server, call):
        waiting = call(b"x")
        await arrived.wait()
        await server.stop(2 * PATIENCE_S)
        assert await waiting.code() != grpc.StatusCode.OK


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
        assert len(requests_of(server)) == accepting.MAX_CALLS_AHEAD


@pytest.fixture
def holding(monkeypatch):
    """Keeps each call in the returned list, until the test refuses it."""
    calls = []
    monkeypatch.setattr(Arrivals, "admits", lambda *_: False)
    monkeypatch.setattr(Arrivals, "hold", lambda _, method, call: calls.append(call))
    return calls


async def test_an_expired_call_uses_up_no_status(holding, monkeypatch):
    take = Mock(return_value=True)
    monkeypatch.setattr(accepting._Statuses, "take", take)
    async with serve() as (_, call):
        sent = call(b"x", timeout=PATIENCE_S)
        await eventually(lambda: holding)
        monkeypatch.setattr(accepting._HeldCall, "time_remaining", lambda _: 0)
        holding.pop().end_with(grpc.StatusCode.RESOURCE_EXHAUSTED, "busy", ())
        assert (await sent.code(), take.called) == (grpc.StatusCode.CANCELLED, False)


async def test_a_refused_call_is_freed(holding):
    async with serve() as (server, call), leaving_no_garbage():
        sent = call(b"x", timeout=PATIENCE_S)
        await eventually(lambda: holding)
        holding.pop().end_with(grpc.StatusCode.RESOURCE_EXHAUSTED, "busy", ())
        freeze()
        [refusal] = [weakref.ref(at) for each in sources_of(server) for at in each.refusals]
        assert await sent.code() is grpc.StatusCode.RESOURCE_EXHAUSTED
        await eventually(lambda: refusal() is None or refusal().done())
        await asyncio.sleep(0)
        assert refusal() is None


class Core:
    """A twin of grpcio's server, whose calls come when the test says so."""

    def __init__(self):
        self.waiting, self.has_stopped = [], False

    async def _request_call(self):
        if self.has_stopped:
            raise EOFError
        self.waiting.append(future := asyncio.get_running_loop().create_future())
        return await future

    def _make_request_call_future(self, method):
        return asyncio.ensure_future(Core._request_call(self))

    async def shutdown(self, grace):
        self.has_stopped = True

    async def arrive(self):
        """Returns a weak reference to the call."""
        await eventually(lambda: self.waiting)
        self.waiting.pop(0).set_result(call := Call())
        return weakref.ref(call)

    async def fail_requests(self):
        requests = list(self._sources[None].requests)
        while self.waiting:
            self.waiting.pop().set_exception(EOFError())
        await asyncio.gather(*requests)


class Call:
    pass


@pytest.fixture(params=["newer grpcio", "older grpcio"])
def core(request):
    core = type("Server", (accepting._AcceptingAhead, Core), {})()
    core.intake = Mock(wraps=Arrivals(float))
    if request.param == "newer grpcio":
        core.next_call = partial(core._make_request_call_future, None)
    else:
        core.next_call = lambda: asyncio.ensure_future(core._request_call())
    return core


async def test_a_stop_drops_the_calls_that_grpcio_has_not_got(core):
    """The core cancels a call only once nothing refers to it, and a stop waits for that."""
    asked = core.next_call()
    first, second = await core.arrive(), await core.arrive()
    assert await asked is first()
    assert await core.next_call() is second()
    assert core.intake.begun.call_count == 1
    unseen = await core.arrive()
    await eventually(lambda: core.intake.admits.call_count == 3)
    await core.shutdown(None)
    late = await core.arrive()
    await core.fail_requests()
    assert (unseen(), late(), core.intake.admits.call_count) == (None, None, 3)


@pytest.mark.parametrize("is_asking", [True, False])
async def test_grpcio_learns_of_the_end_of_its_core_whenever_it_asks(core, is_asking):
    asked = core.next_call()
    await core.arrive()
    await asked
    if is_asking:
        asked = core.next_call()
        await asyncio.sleep(0)
    core.has_stopped = True
    await core.fail_requests()
    done, _ = await asyncio.wait([asked if is_asking else core.next_call()], timeout=5)
    assert [type(each.exception()) for each in done] == [EOFError]


async def test_other_servers_of_the_process_stay_as_they_are(served):
    assert not isinstance(grpc.aio.server()._server, accepting._AcceptingAhead)
