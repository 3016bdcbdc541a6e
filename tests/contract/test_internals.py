"""Internals of Python and of libraries that no other test guards; docs/architecture.md has all."""

import asyncio
import gc
import socket
import weakref

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.client._failover._lifetime import Lifetime
from gaia_grpc.client._typed.values._step_errors import _response_text
from gaia_grpc.client.calls._responses import offer_id
from gaia_grpc.common.background import background_task


def reports_of_abandoned(start):
    """Returns what a closed loop reports about a task that is freed while it waits."""
    loop, reports = asyncio.SelectorEventLoop(), []
    loop.set_exception_handler(lambda _, context: reports.append(context["message"]))

    async def begin():
        task = start()
        await asyncio.sleep(0)
        return weakref.ref(task)

    task = loop.run_until_complete(begin())
    loop.close()
    gc.collect()
    assert task() is None
    return reports


@pytest.mark.slow
@pytest.mark.parametrize(
    ("start", "count"),
    [
        (lambda: asyncio.create_task(asyncio.Event().wait()), 1),
        (lambda: background_task(asyncio.Event().wait()), 0),
        (lambda: Lifetime(None, None), 0),
    ],
    ids=["plain", "background", "lifetime"],
)
def test_asyncio_reports_no_abandoned_task_of_ours(start, count):
    assert len(reports_of_abandoned(start)) == count


def test_a_closed_transport_of_asyncio_is_freed_without_a_collection():
    loop, (ours, theirs) = asyncio.SelectorEventLoop(), socket.socketpair()

    async def connect_and_close():
        transport, _ = await loop.create_connection(asyncio.Protocol, sock=ours)
        transport.close()
        await asyncio.sleep(0)
        return weakref.ref(transport)

    gc.disable()
    try:
        assert loop.run_until_complete(connect_and_close())() is None
    finally:
        gc.enable()
        loop.close()
        theirs.close()


def test_a_generated_class_takes_a_property():
    offer_id("task", task_pb2.GetTaskResponse)
    assert task_pb2.GetTaskResponse(task={"task_id": "t-1"}).task_id == "t-1"


@pytest.mark.slow
def test_uvicorn_installs_its_signal_handlers_in_the_method_that_the_web_server_replaces():
    server = pytest.importorskip("uvicorn").Server
    assert "capture_signals" in server.serve.__code__.co_names
    assert "signal" in server.capture_signals.__wrapped__.__code__.co_names


@pytest.mark.parametrize(("content", "text"), [(False, None), (b"busy", "busy")])
def test_a_response_like_that_of_requests_is_read_only_if_it_has_arrived(content, text):
    class Response:
        _content, text = content, "busy"

    assert _response_text(Response()) == text
