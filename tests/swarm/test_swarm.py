"""The state machine survives random histories, and the tester finds the bugs that it should."""

import os
import random
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path

import pytest
from gaia.command.v1 import command_pb2

from gaia_grpc.state.base.declarations import COMMANDS
from tests.support.quick_run import few
from tests.swarm import accepted
from tests.swarm.shrinking import shrink

pytestmark = [pytest.mark.uncounted, pytest.mark.timeout(900)]
ROOT = Path(__file__).parents[2]
SEEDS_A_TEST = 40
FIRST = random.randrange(10**9) if os.environ.get("GAIA_LONG") else 0


def swarm(*options, bug=None, fails=False, **environment):
    """Returns what the tester prints."""
    program = ["tests.swarm.planted", bug] if bug else ["tests.swarm"]
    paths = os.pathsep.join([str(ROOT), str(ROOT / "generated")])
    done = subprocess.run(
        [sys.executable, "-m", *program, *map(str, options)],
        cwd=ROOT,
        env=os.environ | {"PYTHONPATH": paths} | environment,
        capture_output=True,
        text=True,
    )
    assert (done.returncode, done.stderr) == (int(fails), ""), done.stdout[-8_000:] + done.stderr
    return done.stdout


@pytest.mark.parametrize("part", few(range(100), 1))
def test_no_history_has_a_fault(part):
    printed = swarm("--first", FIRST + part * SEEDS_A_TEST, "--seeds", SEEDS_A_TEST)
    assert f" {SEEDS_A_TEST} histories" in printed


def test_each_declared_command_is_accepted():
    """If this fails for a new command, see "Add an RPC" in docs/extending.md."""
    assert "never accepted" not in swarm("--cover", "--first", 10_000, "--seeds", 1_500)


def test_the_hash_seed_time_zone_and_locale_change_no_result():
    seeds = len(few(range(25), 8))

    def summary(**environment):
        printed = swarm("--first", FIRST + 20_000, "--seeds", seeds, **environment)
        pattern = rf"{seeds} histories, \d{{4,}} calls, .* hash of all logs \w+"
        return re.search(pattern, printed)[0]

    first = summary(PYTHONHASHSEED="0", TZ="UTC", LC_ALL="C")
    second = summary(PYTHONHASHSEED="4711", TZ="Asia/Kathmandu", LC_ALL="C.UTF-8", PYTHONUTF8="1")
    assert first == second


# --- the tester itself


def test_a_command_that_is_never_sent_fails_the_run():
    printed = swarm("--cover", "--area", "locks", "--first", 0, "--seeds", 3, fails=True)
    never = printed.partition("never accepted:")[2].split()
    assert "enqueue_tasks" in never
    assert "acquire_lock" not in never


def test_a_refused_command_does_not_count_even_in_an_accepted_bundle():
    commands = [command_pb2.Command(**{name: {}}) for name in ("renew_lock", "release_lock")]
    results = [command_pb2.CommandResult(**{name: {}}) for name in ("refusal", "lock")]
    bundle = command_pb2.Command(bundle={"commands": [at.SerializeToString() for at in commands]})
    result = command_pb2.CommandResult(
        bundle={"results": [at.SerializeToString() for at in results]}
    )
    counts = Counter()
    accepted.count_accepted(counts, bundle.SerializeToString(), result.SerializeToString())
    assert counts == {"bundle": 1, "release_lock": 1}


def test_a_reason_excuses_a_command_only_while_it_is_declared_and_never_accepted(monkeypatch):
    reasons = dict.fromkeys(("renew_lock", "release_lock", "gone"), "a reason")
    monkeypatch.setattr(accepted, "NEVER_ACCEPTED", reasons)
    counts = Counter(COMMANDS.keys() - {"renew_lock", "acquire_lock"})
    assert accepted.missing(counts) == ["acquire_lock"]
    assert accepted.needless_exceptions(counts) == ["release_lock", "gone"]


@pytest.mark.parametrize(
    ("bug", "fault"),
    [
        ("listing_fails", "query: ZeroDivisionError"),
        ("waits_do_not_load", "reload: ZeroDivisionError"),
        ("reload_forgets_leases", "twin: timer lock.lease"),
        ("reload_changes_holders", "twin: result of"),
        ("renewal_changes_a_running_snapshot", "slow snapshot: lock"),
    ],
)
def test_each_kind_of_fault_is_found(bug, fault):
    options = ("--area", "locks", "--first", 0, "--seeds", 500, "--until", fault)
    assert f"CPU s: {fault}" in swarm(*options, bug=bug, fails=True)


def test_the_search_goes_on_after_a_crash_and_the_printed_command_shrinks_it():
    bug = "renewal_fails_while_somebody_waits"
    printed = swarm("--area", "locks", "--first", 0, "--seeds", 40, bug=bug, fails=True)
    assert " 40 histories" in printed
    options = re.search(r"python -m tests.swarm (.*)", printed)[1].split()
    shrunk = swarm(*options, bug=bug, fails=True)
    left, steps = re.search(r"FAULT in (\d+) of (\d+) steps: apply: ZeroDivision", shrunk).groups()
    assert int(left) <= 5 < int(steps)
    assert re.search(r"(?s)AcquireLock\(.*AcquireLock\(.* wait \{.*RenewLock\(", shrunk)


@pytest.mark.parametrize("needed", [[], [0], [99], [3, 4, 50, 98]])
def test_shrinking_leaves_exactly_the_steps_that_a_fault_needs(needed):
    def run(steps):
        return steps if set(needed) <= set(steps) else None

    assert shrink(list(range(100)), run, cpu_s=60) == needed
