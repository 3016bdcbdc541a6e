"""At each released level, apply gives exactly the results and the state that a release gives.

Recorded logs reach only some of the old rules, so these logs are random.
"""

import json
import os
import random
import subprocess
import sys
from contextlib import ExitStack

import pytest
from gaia.command.v1.command_pb2 import Command

from gaia_grpc.common.levels import SERVED_LEVEL
from gaia_grpc.testing import peer_environment
from tests.compat import released_machine
from tests.compat.releases import HERE, NEWEST, ORACLE, level_of, read_json, released_program
from tests.state.tasks.queue_model.mix import Mix
from tests.support.quick_run import few

pytestmark = [pytest.mark.uncounted, pytest.mark.timeout(900)]

RELEASED_LEVELS = sorted({level_of(read_json(each)) for each in HERE.glob("*/answers.json")})
LEVELS = sorted({1, 14, *RELEASED_LEVELS})
"""A cluster could be pinned to level 1, and a restore raises old data to level 14."""
FIRST_LEVEL_WITH_WAITS = 29
FIRST_SEED = random.randrange(10**9) if os.environ.get("GAIA_LONG") else 0


@pytest.fixture(scope="module")
def programs():
    """The running `released_machine.py` of each judge. It has a new state machine for each log."""
    command, running = [sys.executable, "-P", released_machine.__file__], {}
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with ExitStack() as stack:
        for release in {ORACLE, NEWEST}:
            variables = peer_environment(released_program(release))
            process = stack.enter_context(subprocess.Popen(command, env=variables, **pipes))
            assert json.loads(process.stdout.readline()) == release
            running[release] = process
        yield running


def highest_level_of(release):
    return level_of(read_json(HERE / release / "answers.json"))


def judge_of(level):
    """Returns the oldest kept release that knows the level."""
    return ORACLE if level <= highest_level_of(ORACLE) else NEWEST


def checksums(entries, program):
    print(json.dumps(entries), file=program.stdin, flush=True)
    return json.loads(program.stdout.readline())


def differences(logs, release, programs):
    """Returns the first entry of each log whose result differs, by the seed."""
    found = {}
    for seed, entries in logs.items():
        expected = checksums(entries, programs[release])
        pairs = zip(released_machine.checksums(entries), expected, strict=True)
        at = next((at for at, (ours, theirs) in enumerate(pairs) if ours != theirs), None)
        if at == len(entries):
            found[seed] = "the snapshot"
        elif at is not None:
            kind = Command.FromString(bytes.fromhex(entries[at][1])).WhichOneof("body")
            found[seed] = f"entry {at + 1}, {kind}"
    return found


@pytest.mark.parametrize("level", LEVELS)
def test_histories_of_the_swarm_give_the_results_of_the_release(level, programs):
    release, root = judge_of(level), HERE.parents[1]
    # Peers of a supported release apply the same log as today's, so their levels get more seeds.
    count = len(few(range(200), 8 if level >= SERVED_LEVEL else 2))
    first = FIRST_SEED + level * 1_000
    numbers = map(str, (level, highest_level_of(release), first, count))
    printed = subprocess.check_output(
        [sys.executable, "-m", "tests.swarm.old_logs", *numbers], cwd=root, env=peer_environment()
    )
    logs = dict(map(json.loads, printed.splitlines()))
    assert len(logs) == count
    assert sum(map(len, logs.values())) > 30 * count
    assert differences(logs, release, programs) == {}


@pytest.mark.parametrize("level", [at for at in LEVELS if at >= FIRST_LEVEL_WITH_WAITS])
def test_random_mixes_of_flows_end_in_the_snapshot_of_the_release(level, programs):
    """A snapshot has the age and place of each task."""
    logs = {}
    for seed in few(range(50), 5 if level >= SERVED_LEVEL else 2):
        mix = Mix(seed, level)
        mix.run()
        logs[seed] = [(kind, data.hex()) for kind, data in mix.log.entries]
    assert differences(logs, judge_of(level), programs) == {}
