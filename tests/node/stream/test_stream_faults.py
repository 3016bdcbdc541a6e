"""Replicas over a stream that loses, repeats, delays and reorders entries, by seeds.

Time is simulated. The clocks of the replicas run at different speeds.
"""

import asyncio
import itertools
from random import Random

import pytest
from gaia.cluster.v1 import cluster_pb2
from gaia.command.v1 import command_pb2, query_pb2

from gaia_grpc.errors import OutcomeUnknownError, UnavailableError
from gaia_grpc.node.api import ReadConsistency
from gaia_grpc.node.stream.log import StreamLog
from gaia_grpc.raft.types import EntryKind
from gaia_grpc.state.machine import StateMachine
from tests.chaos.linearizability import NEVER, Operation, Verdict, check
from tests.chaos.models import setting_model
from tests.support.local_cluster import enqueue
from tests.support.memory_stream import Faults, StreamServers
from tests.support.quick_run import few
from tests.support.stream_cell import StreamCell, running_cell
from tests.support.virtual_time import VirtualClock, in_virtual_time

SETTING = "session.failed_after"
QUERY = query_pb2.Query(get_settings=cluster_pb2.GetSettingsRequest()).SerializeToString()
CALLS = 40
CLIENTS = 4
MOMENTS = itertools.count()
"""The order of events. By simulated time most calls would overlap, which allows any order."""


def drawn_cell(seed: int) -> StreamCell:
    """Returns a cell that is not started, with faults and clocks by the seed."""
    random = Random(seed)
    faults = Faults(random.uniform(0, 0.3), random.uniform(0, 0.3), random.choice((0, 0.05, 0.4)))
    cell = StreamCell(StreamServers(random, faults, drops_repetitions=random.random() < 0.3))
    for name in ("n1", "n2", "n3"):
        cell.clocks[name] = VirtualClock(random.uniform(0.5, 2))
    return cell


class Client:
    """Changes and reads one setting at any replica, and records what it saw."""

    def __init__(self, cell: StreamCell, number: int, random: Random) -> None:
        self.operations: list[Operation] = []
        self._cell = cell
        self._number = number
        self._random = random
        self._version = 0

    async def run(self) -> None:
        for call in range(CALLS):
            log = self._cell.logs[self._random.choice(sorted(self._cell.logs))]
            began = next(MOMENTS)
            action: tuple[object, ...] = ("read",)
            answer: object = None
            returned = NEVER
            try:
                if self._random.random() < 0.4:
                    answer = await self._read(log)
                else:
                    action = self._new_change(call)
                    answer = await self._change(log, action, call)
                returned = next(MOMENTS)
            except UnavailableError:
                continue
            except OutcomeUnknownError:
                pass
            self.operations.append(Operation(began, returned, action, answer))

    def _new_change(self, call: int) -> tuple[object, ...]:
        value = f"{1_000 * (self._number + 1) + call}.001s"
        return ("set", value) if self._random.random() < 0.5 else ("cas", self._version, value)

    async def _change(self, log: StreamLog, action: tuple[object, ...], call: int) -> object:
        value = str(action[-1])
        body = command_pb2.UpdateSettings(
            changes=[cluster_pb2.SettingChange(name=SETTING, value=value)]
        )
        if action[0] == "cas":
            body.expected_version = self._version
        command = command_pb2.Command(
            request_id=f"{self._number}-{call}", request_digest=b"d", update_settings=body
        )
        timeout_s = 60 if self._random.random() < 0.95 else 0.3  # few: the search is exponential
        applied = await log.propose(command.SerializeToString(), timeout_s=timeout_s)
        result = command_pb2.CommandResult.FromString(applied.result)
        return result.settings.version if result.HasField("settings") else "refused"

    async def _read(self, log: StreamLog) -> object:
        answer = await log.read(QUERY, consistency=ReadConsistency.LINEARIZABLE, timeout_s=60)
        found = query_pb2.QueryResult.FromString(answer).get_settings.settings
        self._version = found.version
        return found.version, next(each.value for each in found.settings if each.name == SETTING)


def without_repetitions(servers: StreamServers) -> StateMachine:
    """Returns the state of a log in which each entry is there once."""
    machine, seen = StateMachine(), set()
    for entry in servers.entries:
        is_new = entry.identity not in seen
        seen.add(entry.identity)
        machine.apply(entry.index, EntryKind.COMMAND if is_new else EntryKind.NOOP, entry.data)
    return machine


@pytest.mark.uncounted
@pytest.mark.parametrize("seed", few(range(20), 2))
@in_virtual_time
async def test_histories_are_linearizable_and_no_fault_changes_the_state(seed: int) -> None:
    cell = drawn_cell(seed)
    async with running_cell("n1", "n2", cell=cell):
        clients = [Client(cell, number, Random(f"{seed}/{number}")) for number in range(CLIENTS)]
        late = asyncio.create_task(cell.start("n3"))
        timers = [
            cell.logs["n1"].propose(enqueue(delay_ms), timeout_s=60)
            for delay_ms in range(100, 2_000, 100)
        ]
        await asyncio.gather(late, *timers, *(client.run() for client in clients))
        state_hash = await cell.agree()
        twin = without_repetitions(cell.servers)
        assert twin.state_hash(cell.agreed_index) == (cell.agreed_index, state_hash)
    operations = [each for client in clients for each in client.operations]
    assert len(operations) > CALLS
    assert check(operations, setting_model, (0, "30s")) is Verdict.LINEARIZABLE
