"""Backups and large calls fill a slow line, yet the calls beside them keep their time limits.

The simulation changes its process permanently, so the test runs it in another one.
"""

import asyncio
import os
import subprocess
import sys
from contextlib import aclosing
from pathlib import Path

import pytest

from gaia_grpc.client import Client, new_task
from tests.sim.system.checks.calls import check_calls
from tests.sim.system.checks.quiet import quiet_period
from tests.sim.system.kernel import KERNEL
from tests.sim.system.network import NAME_SERVER_TIMEOUT_S
from tests.sim.system.plan import QUEUED_BYTES, Plan
from tests.sim.system.run import found, run
from tests.sim.system.users.raw import RawClient
from tests.sim.system.users.scenario import SCENARIOS, User
from tests.sim.system.world import until

PROGRAM = """
import pathlib, sys
from tests.sim.system import stdlib
stdlib.replace_before_imports()
from tests.sim.system.test_slow_line import simulate
simulate(pathlib.Path(sys.argv[1]), sys.argv[2])
"""


@pytest.mark.parametrize("case", ["backup", "import"])
def test_large_transfers_make_no_other_call_time_out(tmp_path, case):
    run_case(tmp_path, case)


def test_a_large_call_at_a_follower_does_not_wait_for_a_slow_name_server(tmp_path):
    run_case(tmp_path, "lookup")


def run_case(tmp_path, case):
    done = subprocess.run(
        [sys.executable, "-c", PROGRAM, tmp_path, case],
        cwd=Path(__file__).parents[3],
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout[-8000:] + done.stderr


async def read_during_backup(world):
    async with aclosing(RawClient(world, world.random("reads"))) as raw:
        backup = asyncio.create_task(SCENARIOS["backup"](User(world, "backup", None, raw)))
        while not backup.done():
            await raw.call("GetLock", name="grades")
        await backup


async def back_up(world):
    await found(world)
    draw = world.random("payload")
    async with world.connect(draw) as client:
        await client.tasks.enqueue("large", draw.randbytes(3 * QUEUED_BYTES))
    world.slow_down()
    async with quiet_period(world):
        await until(world.add_user("user", read_during_backup(world)).done)
    assert world.timeline.counts["backups"] == 1


async def import_scans(world):
    """Each batch needs 3 s of the line, and an attempt has 5 s."""
    await found(world)
    draw = world.random("payload")
    batches = [[new_task("scan", draw.randbytes(100_000)) for _ in range(45)] for _ in range(4)]
    async with world.connect(draw) as client:
        await client.tasks.enqueue("first")
        asyncio.get_running_loop().machine.bytes_per_s = 1_500_000
        began_s = KERNEL.now
        await asyncio.gather(*(client.tasks.enqueue_batch(each) for each in batches))
    assert 12 < KERNEL.now - began_s < 15, "each batch must pass the line exactly once"


async def forward_large_calls(world):
    check_calls(world)
    await found(world)
    world.slow_down()
    async with quiet_period(world):
        follower = next(each for each in world.peers if each is not world.leader())
        async with Client.connect(follower.address, discover_peers=False) as client:
            for _ in range(2):
                await client.tasks.enqueue("large", bytes(600_000))


def simulate(folder, case):
    slow_line = Plan(1, bytes_per_s=347_000)
    plan, direct = {
        "backup": (slow_line, back_up),
        "import": (slow_line, import_scans),
        "lookup": (Plan(1, lookup_s=NAME_SERVER_TIMEOUT_S), forward_large_calls),
    }[case]
    result = run(plan, folder, is_verbose=True, direct=direct)
    print(result.timeline, *result.violations, sep="\n", flush=True)
    # The peers still run, so an ordinary exit would wait for them.
    os._exit(1 if result.violations else 0)
