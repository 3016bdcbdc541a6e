"""When a peer proposes the time, with stand-ins for the rest of its loop."""

import asyncio
from unittest.mock import Mock

from gaia_grpc.node.clock import MAX_ADVANCE_MS
from gaia_grpc.node.loop.leader_time import LeaderTime
from tests.support.embedded_node import HandClock


def time_with_timer(due_ms, propose=None):
    machine = Mock(stamp_ms=1_000, next_due_ms=lambda: due_ms)
    applier = Mock(machine=machine, behind=False)
    return LeaderTime(Mock(), applier, HandClock(), propose, Mock(), holds_timers=False)


def test_only_a_leader_wakes_up_for_the_next_timer():
    time = time_with_timer(1_100)
    assert time.ms_until_entry() == MAX_ADVANCE_MS
    assert time.start_if_ready()
    assert time.ms_until_entry() == 100


async def test_an_overdue_timer_gets_one_proposal_at_a_time():
    future = asyncio.get_running_loop().create_future()
    time = time_with_timer(900, propose := Mock(return_value=Mock(future=future)))
    assert time.start_if_ready()
    for _ in range(3):
        time.on_tick(can_store=True)
    assert propose.call_count == 1
    future.set_result(None)
    await asyncio.sleep(0)
    time.on_tick(can_store=True)
    assert propose.call_count == 2
