"""For each RPC and role: what a caller may not see changes no answer, and no call changes it.

The RPCs come from their declarations, so a new one is covered at once. If no request for it
succeeds, `worlds.py` needs a record for it, or `requests.py` a value. GAIA_RIGHTS_SEED=n
draws other requests.
"""

import asyncio
import difflib
import os
import random
from collections import Counter, defaultdict
from collections.abc import MutableSequence

import pytest
from gaia.cluster.v1.cluster_pb2 import ListLogEntriesRequest
from google.protobuf.message import Message

from gaia_grpc.services import waits
from gaia_grpc.services.access.rights import APP, READER, TEACHER, WORKER
from gaia_grpc.services.port.error_table import CallFailed
from gaia_grpc.services.registry import METHODS
from gaia_grpc.state.access import rules
from tests.services.test_calls_without_grpc import Headers
from tests.services.two_worlds.requests import Requests
from tests.services.two_worlds.worlds import CALLERS, PATHS, two_worlds

FIRST_SEED = int(os.environ.get("GAIA_RIGHTS_SEED", "1"))
MAX_SEEDS = 5
"""Further seeds are tried only for the RPCs that have never succeeded."""
FURTHER_CALLS = 100
"""CI makes them only until one succeeds."""
CALLS = (
    {TEACHER: 50, WORKER: 12, APP: 30, READER: 15}
    if os.environ.get("GAIA_LONG")
    else {TEACHER: 15, WORKER: 12, APP: 15, READER: 15}
)
"""For each RPC that the role may call. Every other one is tried once."""
MAX_PAGES = 6
ROUNDS_OF_A_STREAM = 30
NOT_COMPARED = ("state_hash", "last_use_time", "acknowledged_per_second")
"""A hash of the whole log, and figures from the real clock."""
DRAWN = ("gaia.join.v1.Code.code", "gaia.join.v1.GetJoinResponse.version")


def allowed_to(role):
    return [path for path, method in METHODS.items() if role in method.rights.roles]


async def answers(world, path, request, headers=None):
    """Returns all messages of one call, and its error."""
    headers, data, found = headers or Headers(CALLERS[world.role]), request.SerializeToString(), []
    try:
        if METHODS[path].descriptor.server_streaming:
            await read_stream(world, path, data, headers, found)
        else:
            found.append(await world.services.call(path)(data, headers))
    except CallFailed as failed:
        found.append(failed.wire)
    return found


async def read_stream(world, path, data, headers, found):
    """Collects what a stream sends without any time passing."""
    begun = asyncio.Event()

    async def requests():
        yield data

    async def send(message):
        found.append(message)
        begun.set()

    given = requests() if METHODS[path].descriptor.client_streaming else data
    task = asyncio.create_task(world.services.stream(path)(given, headers, send))
    task.add_done_callback(lambda _: begun.set())
    await begun.wait()
    for _ in range(ROUNDS_OF_A_STREAM):
        await asyncio.sleep(0)
    task.cancel()
    await asyncio.wait((task,))
    if not task.cancelled():
        task.result()


def comparable(answer):
    if isinstance(answer, Message):
        for field, value in answer.ListFields():
            if field.name in NOT_COMPARED or field.full_name in DRAWN:
                answer.ClearField(field.name)
            else:
                comparable(value)
    elif isinstance(answer, MutableSequence):
        for part in answer:
            comparable(part)
    return answer


def require_same(first, second, fault, path, request):
    if first != second:
        lines = difflib.unified_diff(str(first).splitlines(), str(second).splitlines(), lineterm="")
        raise AssertionError("\n".join([f"{fault}: {path}", str(request), *lines]))


async def compare(worlds, path, request):
    """Makes a call in both worlds, page by page; returns OK or the reason of its refusal."""
    for _ in range(MAX_PAGES):
        first, second = [
            [comparable(each) for each in await answers(world, path, request)] for world in worlds
        ]
        require_same(first, second, "the answer tells of hidden things", path, request)
        token = getattr(first[-1], "next_page_token", "")
        if not token:
            break
        request.page_token = token
    return "OK" if isinstance(first[-1], Message) else first[-1].reason


def is_task(record, task_id):
    return record.DESCRIPTOR.name == "Task" and record.task_id == task_id


async def explore(worlds, seed, only=()):
    """Makes every call, or `only` some, many times; returns the outcomes of each."""
    draw, world = random.Random(seed), worlds[0]
    allowed = allowed_to(world.role)
    calls = list(only) * FURTHER_CALLS or [*METHODS, *allowed * CALLS[world.role]]
    draw.shuffle(calls)
    records = world.records()
    assert records != worlds[1].records()
    requests, outcomes = Requests(draw, records), defaultdict(Counter)
    requests.learn(filter(world.may_change, records))
    for path in calls:
        if only and outcomes[path]["OK"] and not os.environ.get("GAIA_LONG"):
            continue
        request, index = requests.draw(METHODS[path]), world.node.machine.applied_index
        outcomes[path][await compare(worlds, path, request)] += 1
        if world.node.machine.applied_index != index:
            assert path in allowed
            assert not METHODS[path].reads
            before, records = records, world.records()
            kept = [[each for each in at if not world.may_change(each)] for at in (before, records)]
            if path.endswith(("/SendSignal", "/Ask")):  # a worker may send to the task of another
                kept = [[each for each in at if not is_task(each, request.task_id)] for at in kept]
            require_same(*kept, "the call changed things of others", path, request)
            own = list(filter(world.may_change, records))
            if all([await each.refill(own) for each in worlds]):
                records = world.records()
            requests.learn(filter(world.may_change, records))
    for each in worlds:
        each.node.advance(301_000)  # interventions get their figures after
    for path in calls[: len(calls) // 3]:
        if METHODS[path].reads:
            await compare(worlds, path, requests.draw(METHODS[path]))
    return outcomes


@pytest.mark.parametrize("role", CALLERS, ids=CALLERS.values())
@pytest.mark.uncounted
async def test_hidden_things_change_no_answer_and_no_call_changes_them(role, tmp_path):
    outcomes, lacking = defaultdict(Counter), []
    for seed in range(FIRST_SEED, FIRST_SEED + MAX_SEEDS):
        async with two_worlds(tmp_path, role) as worlds:
            for path, found in (await explore(worlds, seed, lacking)).items():
                outcomes[path] += found
        lacking = [path for path in allowed_to(role) if not outcomes[path]["OK"]]
        if not lacking:
            break
    for path, method in METHODS.items():
        found = outcomes[path]
        if role not in method.rights.roles:
            assert set(found) == {"ROLE"}, path
            continue
        assert found["OK"], f"no request succeeds: {path} {found}"
        assert "INTERNAL" not in found, path
        assert found["INVALID_ARGUMENT"] < found.total() / 2, f"{path} {found}"


async def test_it_finds_a_write_that_is_not_judged_by_its_records(tmp_path, monkeypatch):
    monkeypatch.setattr(rules, "RECORD_RIGHTS_LEVEL", 1_000)
    async with two_worlds(tmp_path, TEACHER) as worlds:
        with pytest.raises(AssertionError, match=r"hidden things|things of others"):
            await explore(worlds, FIRST_SEED)


async def test_a_slow_write_makes_no_difference_between_the_worlds(tmp_path, monkeypatch):
    async with two_worlds(tmp_path, READER) as worlds:
        for world, writes in zip(worlds, (1e9, 0), strict=True):
            monkeypatch.setattr(waits, "ACCEPT_WRITES", writes)
            await world._work("w1")
        request = ListLogEntriesRequest(page_size=1_000)
        assert await compare(worlds, PATHS["ListLogEntries"], request) == "OK"
