"""The simulation of the whole system repeats exactly, and the cluster survives these plans."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.sim.system.checks.events import FREQUENT
from tests.sim.system.run import plan_of

ROOT = Path(__file__).parents[3]
EVENTS = (*FREQUENT, "stub lock", "SDK alert", "reused steps", "restores")
FAST = {
    "peers": 3,
    "seconds": 12,
    "sync_s": 0.002,
    "peer_round_trip_s": 0,
    "client_round_trip_s": 0,
    "lookup_s": 0.001,
    "users": [],
    "first_level": 0,
    "is_secure": False,
    "failed_after_s": 30,
    "responses_s": 900,
    "snapshot_every": 50_000,
    "retained": 0,
    "drills": [],
    "has_long_logs": False,
    "erases": False,
    "restores": False,
}


def simulate(seed, hash_seed=0, root=ROOT, **plan):
    """Returns the timeline, the trace and the counts."""
    return run(
        "--seed", str(seed), "--plan", json.dumps(FAST | plan), hash_seed=hash_seed, root=root
    )


def run(*options, hash_seed=0, root=ROOT):
    paths = os.pathsep.join(filter(None, (str(root), os.environ.get("PYTHONPATH"))))
    done = subprocess.run(
        [sys.executable, "-P", "-m", "tests.sim.system", *options],
        cwd=ROOT,
        env=os.environ | {"PYTHONHASHSEED": str(hash_seed), "PYTHONPATH": paths},
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout[-8000:] + done.stderr
    return done.stdout.rpartition("seeds passed")[0]


def test_a_seed_gives_the_same_timeline_and_trace_in_two_processes_and_folders(tmp_path):
    plan = {"faults": ["crash", "freeze"], "users": ["two_schools", "sdk_locks", "lessons"]}
    plan |= {"seconds": 8, "is_secure": True, "has_balancer": True}
    (link := tmp_path / "checkout").symlink_to(ROOT)
    first, second = simulate(1, 1, **plan), simulate(1, 2, link, **plan)
    assert "over: " in first
    assert first == second.replace(str(link), str(ROOT))


@pytest.mark.parametrize(("fault", "lookup_s"), [("restart", 5), ("dead_name_servers", 0.001)])
def test_peers_reconnect_while_name_servers_are_silent(fault, lookup_s):
    assert f"fault {fault}" in simulate(2, faults=[fault], lookup_s=lookup_s)


def test_acknowledged_calls_survive_power_cuts():
    users = ["controls", "queue", "registers", "settings", "metrics", "merged_calls"]
    assert "recorded calls" in simulate(4, faults=["blackout"], users=users, seconds=8)


@pytest.mark.parametrize(
    "slowness",
    [
        {"sync_s": 1, "slow_disks": 3},
        pytest.param({"peer_round_trip_s": 0.33}, marks=pytest.mark.long),
        {"peer_round_trip_s": 0.6},
    ],
)
def test_a_slow_cluster_replaces_its_leader(slowness):
    assert "fault blackout" in simulate(3, faults=["blackout"], **slowness)


def test_a_waiting_claim_leaves_a_silently_dead_connection():
    assert "silently dead" in simulate(
        3181, faults=["forgotten_connection"], users=["two_schools"], seconds=60
    )


@pytest.mark.parametrize(("slowdown", "is_shed"), [(60, True), (1, False)])
def test_a_lack_of_cpu_time_sheds_metrics_but_a_slow_disk_or_an_election_does_not(
    slowdown, is_shed
):
    plan = {"sync_s": 0.3, "slow_disks": 3, "slowdown": slowdown, "has_balancer": False}
    counts = simulate(1, users=["timers"], faults=["freeze"], seconds=8, **plan)
    assert ("shed keypress" in counts) == is_shed
    assert "stored help" in counts
    assert "shed help" not in counts


def assert_occurred(counts, *events):
    assert [at for at in events if not re.search(rf"^{at} +[1-9]", counts, re.MULTILINE)] == []


@pytest.mark.long
def test_metrics_that_are_sent_after_a_weekend_are_stored():
    counts = simulate(1, users=["timers"], faults=["weekend"], seconds=1, has_balancer=False)
    assert_occurred(counts, "metrics after a weekend")


def test_chats_continue_as_new_while_peers_crash_and_messages_arrive():
    counts = simulate(5, faults=["crash"], users=["chats"], seconds=20)
    assert_occurred(counts, "finished chats", "messages during continue_as_new")


def test_each_question_gets_one_reply_while_peers_crash_and_workers_stop():
    counts = simulate(5, faults=["crash"], users=["dialogs"], seconds=20)
    assert_occurred(counts, "replies", "repeated questions", "restarted replies", "replaced chats")
    assert_occurred(counts, "resumed chats")


@pytest.mark.timeout(900)
def test_a_fixed_seed_finds_no_fault():
    plan = json.dumps({"drills": [], "restores": True})
    assert_occurred(run("--first", "47", "--seeds", "1", "--plan", plan), *EVENTS)


@pytest.mark.long
@pytest.mark.timeout(900)
def test_fixed_seeds_find_no_fault():
    assert_occurred(run("--first", "46", "--seeds", "2", "--plan", '{"drills": []}'), *EVENTS)


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_six_whole_seeds_run_each_drill_after_random_faults():
    drills = [f"drill {name}" for seed in range(43, 49) for name in plan_of(seed).drills]
    assert_occurred(run("--first", "43", "--seeds", "6"), *EVENTS, *drills)


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_a_seed_of_21_minutes_outlasts_the_default_timers():
    assert_occurred(run("--first", "49", "--seeds", "1"), "expired claims", "expired responses")
