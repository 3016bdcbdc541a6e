"""Short runs on real peers of both transports, and on peers with a bug, which must be found.

For long runs: `make chaos MINUTES=n` (`SEED=k` repeats the schedule of one). Only those judge how
long nobody can write.
"""

import asyncio
from collections.abc import Sequence
from pathlib import Path
from random import Random

import pytest

from gaia_grpc.testing import InjuredCluster
from gaia_grpc.testing.process import PROGRAM
from tests.chaos.faults import Stage
from tests.chaos.liveness import FOLLOWER, LEADER, Liveness
from tests.chaos.nemesis import BY_KIND, possible_faults
from tests.chaos.report import describe
from tests.chaos.run import MIXED, Outcome, Run, broken_program
from tests.chaos.stream_faults import STREAM_FAULTS
from tests.support.quick_run import few

pytestmark = [pytest.mark.chaos, pytest.mark.uncounted]

FAULT_SECONDS = 13.0
BROKEN_SECONDS = 9.0
GENEROUS_WAIT_S = 45.0
"""Shorter than the 60 s after which a call that waits at the wrong peer ends by itself."""
RESULTS = Path(".cache/chaos")
NETWORK = ("kill", "pause", "isolate", "one-way out", "cut pair", "lost replies", "delay")
DISKS = ("kill all", "terminate", "slow fsync", "failed fsync", "full disk", "flipped bytes")
ONE_OF_EACH_CLASS = ("kill", "power cut", "damaged block", "mute replica")
"""Of a peer, a server, a disk and the network."""
STREAM_KINDS = list(dict.fromkeys([*ONE_OF_EACH_CLASS, *(each.kind for each in STREAM_FAULTS)]))


async def run_once(
    seed: int,
    kinds: Sequence[str],
    directory: Path,
    *,
    snapshots: bool = False,
    bug: str | None = None,
) -> Outcome:
    """Runs once; replaces faults that this machine does not allow by others."""
    possible = {fault.kind for fault in possible_faults()[0]}
    chosen = [kind for kind in kinds if kind in possible]
    program = PROGRAM if bug is None else broken_program(bug)
    await asyncio.to_thread(directory.mkdir, parents=True, exist_ok=True)
    seconds = FAULT_SECONDS if bug is None else BROKEN_SECONDS
    run = Run(
        seed,
        seconds,
        kinds=chosen,
        program=program,
        snapshots=snapshots,
        judges_time=bug is not None,
        transport=MIXED,
    )
    return await run.execute(directory)


@pytest.mark.parametrize(
    ("seed", "kinds"), [(101, NETWORK), (202, DISKS)], ids=["network", "disks"]
)
async def test_histories_under_faults_are_what_was_promised(
    seed: int, kinds: Sequence[str]
) -> None:
    directory = RESULTS / f"test-seed-{seed}"
    snapshots = kinds is NETWORK  # the other run knows the whole log
    outcome = await run_once(seed, kinds, directory, snapshots=snapshots)
    if outcome.is_void:  # nothing is wrong, but a fault had no effect: another seed
        outcome = await run_once(seed + 1, kinds, directory, snapshots=snapshots)
    text = describe(outcome)
    await asyncio.to_thread((directory / "report.txt").write_text, text, encoding="utf-8")
    assert outcome.passed, f"history, logs and report are in {directory}\n{text}"


@pytest.mark.parametrize("kind", few(STREAM_KINDS, len(ONE_OF_EACH_CLASS)))
async def test_histories_over_jetstream_are_what_was_promised(kind: str, tmp_path: Path) -> None:
    seconds = BY_KIND[kind].hold_s[1] + 2.6  # the longest wait and hold of one fault
    run = Run(1, seconds, kinds=[kind], snapshots=True, judges_time=False, engine="jetstream")
    outcome = await run.execute(tmp_path)
    print(describe(outcome))
    assert outcome.passed


@pytest.mark.parametrize(
    ("bug", "kinds", "finders"),
    [
        ("stale-reads", ("isolate",), ("linearizability", "reads")),
        ("early-ack", ("kill all",), ("log and state hash", "log places", "acked durability")),
    ],
)
async def test_a_broken_peer_is_found(
    bug: str, kinds: Sequence[str], finders: Sequence[str], tmp_path: Path
) -> None:
    outcome = await run_once(3, kinds, tmp_path, bug=bug)
    violated = {check.name for check in outcome.checks if check.violations}
    text = describe(outcome)
    # A peer that finds the log before its commit index changed ends before any check can run.
    stopped_itself = "reason=INVARIANT" in text or "the cluster did not come back" in text
    assert violated & set(finders) or stopped_itself, text
    assert not outcome.passed


async def test_each_client_gets_on_while_a_fault_lasts(tmp_path):
    lasting = [("rolled back", FOLLOWER), ("one-way out", FOLLOWER), ("isolate", LEADER)]
    async with InjuredCluster(3) as cluster:
        stage = Stage(cluster, Random(1), tmp_path, lambda node_id: None)
        check = await Liveness(stage, GENEROUS_WAIT_S).run(lasting)
    assert check.violations == []
