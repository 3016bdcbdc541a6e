"""Both transports give an odd call the same code and effect, but for the listed differences."""

import random
from contextlib import AsyncExitStack

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.http2.choice import TRANSPORTS, VARIABLE
from tests.http2.odd_calls import BODIES, HEADERS, MAX_BYTES, code_of, odd_call
from tests.support.quick_run import few
from tests.support.served_peer import serve_peer

HANGS = "open until its deadline"
DIFFERENCES = {
    "a space at the end": ("OK", "INTERNAL"),
    "a line break": ("OK", "INTERNAL"),
    "a header of HTTP/1": ("OK", "INTERNAL"),
    "a wrong content length": ("OK", "INTERNAL"),
    "JSON": ("OK", "INTERNAL"),
    "no content type": ("OK", "INTERNAL"),
    "no te": ("INTERNAL", "OK"),
    "another scheme": ("INTERNAL", "OK"),
    "a sign in a name": ("INTERNAL", "OK"),
    "joined base64": ("INTERNAL", "OK"),
    "no base64": ("INTERNAL", "OK"),
    "unused zstd": ("INTERNAL", "OK"),
    "zstd": ("INTERNAL", "UNIMPLEMENTED"),
    "no slash": ("UNIMPLEMENTED", "INTERNAL"),
    "an unknown flag": ("INVALID_ARGUMENT", "INTERNAL"),
    "no message": (HANGS, "UNIMPLEMENTED"),
    "half a message": (HANGS, "INTERNAL"),
}
"""The codes of grpcio and of nghttp2."""
REQUEST = task_pb2.EnqueueTaskRequest(task_type="essay", payload=b"Ice floats").SerializeToString()


@pytest.fixture
async def peers(monkeypatch):
    async with AsyncExitStack() as stack:
        found = []
        for transport in TRANSPORTS:
            monkeypatch.setenv(VARIABLE, transport)
            serving = serve_peer(max_message_size_bytes=MAX_BYTES)
            found.append(await stack.enter_async_context(serving))
        yield found


async def outcome(peer, sent):
    """Returns the code of a call, and the type and payload that it has stored."""

    async def task_ids():
        page = await peer.tasks.ListTasks(task_pb2.ListTasksRequest(page_size=1_000))
        return {task.task_id for task in page.tasks}

    before, code, stored = await task_ids(), await code_of(peer.address, sent), []
    for task_id in await task_ids() - before:
        task = (await peer.tasks.GetTask(task_pb2.GetTaskRequest(task_id=task_id))).task
        stored.append((task.task_type, task.payload))
    assert len(stored) == (code == "OK"), code
    return code, stored


@pytest.mark.parametrize("seed", few(range(30), 1))
async def test_odd_calls_end_alike(peers, seed):
    chance = random.Random(seed)

    async def same_code(names, request=REQUEST):
        sent = odd_call(names, request, chance)
        first, second = [await outcome(peer, sent) for peer in peers]
        assert first == second, (names, request)
        return first[0]

    alike = [name for name in [*HEADERS, *BODIES] if name not in DIFFERENCES]
    codes = {name: await same_code([name]) for name in alike}
    harmless = [name for name, code in codes.items() if code == "OK"]
    for _ in range(60):
        # At most one fault of the transport, since either of two may be found first.
        names = [chance.choice(list(codes)), *chance.sample(harmless, 3)]
        request = bytearray(REQUEST)
        request[chance.randrange(len(request))] = chance.randrange(256)
        await same_code(names, bytes(request))


async def test_each_difference_is_as_listed(peers):
    for name, codes in DIFFERENCES.items():
        for peer, listed in zip(peers, codes, strict=True):
            # grpcio resets a call at its deadline, or sends that status.
            hangs = listed == HANGS
            sent = odd_call([name], REQUEST, random.Random(0), "100m" if hangs else None)
            code, _ = await outcome(peer, sent)
            assert code in (("CANCELLED", "DEADLINE_EXCEEDED") if hangs else (listed,)), name
