"""Checks snapshots on seeded logs of hours or days, whose records a run is too short to create."""

from contextlib import ExitStack, contextmanager
from unittest.mock import patch

from gaia_grpc.state.machine import StateMachine
from tests.sim.system.checks.contents import contents_of, differences
from tests.sim.system.checks.rare_logs import RARE_LOGS
from tests.state.answers.test_random_lessons import Lessons
from tests.state.answers.test_simulated import RandomLesson
from tests.state.locks.lock_log import lock_log
from tests.state.snapshot_checks import (
    busy_log,
    check_equal,
    check_frozen,
    rest_of,
    restored,
    timers,
    whole,
)
from tests.state.snapshots import mixed_log
from tests.state.test_restamping import school_log

STEPS, LOADS = 160, 5
TURNS = 5
"""So many seeds in a row take a snapshot after each entry of the rare logs."""
SMALL_BOUNDS = {
    "alerts.log.EVENTS_PER_RECORD": 2,
    "base.sorted_keys.BLOCK_KEYS": 2,
    "base.sweep.BLOCK_ITEMS": 3,
    "base.work.ENTRY_US": 400,
    "base.work.FRESH_US": 100,
    "history.snapshot.PIECE_WINDOWS": 1,
    "lessons.store.PIECE_RECORDS": 2,
    "metrics.events.CHUNK_EVENTS": 2,
    "metrics.sources.PIECE_BYTES": 32,
    "schools.roster.PIECE_MEMBERS": 2,
    "tasks.dependencies.CHILDREN_PER_ENTRY": 1,
    "tasks.dependencies.DEPENDENTS_PER_ENTRY": 2,
    "tasks.retention.STALE_AT_LEAST": 16,
    "windows.codec.PIECE_METRICS": 3,
}
"""Records are split, and entries leave work for later ones, as in a large state."""


def _played(kind):
    def play(seed, steps):
        log = kind(seed)
        for _ in range(steps):
            log.step()
        return log

    return play


LOGS = (busy_log, mixed_log, school_log, lock_log, _played(Lessons), _played(RandomLesson))


@contextmanager
def small_bounds():
    with ExitStack() as stack:
        for name, value in SMALL_BOUNDS.items():
            stack.enter_context(patch(f"gaia_grpc.state.{name}", value))
        yield


def check_long_logs(seed, draw):
    entries = LOGS[seed % len(LOGS)](seed, STEPS).entries
    _check_loads(entries, {*draw.sample(range(1, len(entries)), LOADS), len(entries)})
    check_frozen(entries, len(entries) // 2, lambda: draw.choice((0, 2, 7, 30)))
    with small_bounds():
        for make in RARE_LOGS:
            check_rare_log(make, seed % TURNS)


def _check_loads(entries, loads):
    machine, twin = StateMachine(), StateMachine()
    for index, entry in enumerate(entries, 1):
        is_same = machine.apply(index, *entry) == twin.apply(index, *entry)
        assert is_same, f"entry {index} of a long log has another result after a load"
        if index in loads:
            check_equal(machine, twin)
            twin = restored(content := whole(machine))
            assert whole(twin) == content, f"a load changes snapshot {index} of a long log"
            assert timers(twin) == timers(machine), f"a load at {index} changes a long log's timers"


def check_rare_log(make, turn):
    """Each snapshot is written while the next entries are applied, and is compared as objects."""
    machine, twin, encoder, content = StateMachine(), StateMachine(), None, b""
    for index, entry in enumerate(make().entries, 1):
        where = f"entry {index} of the log of {make.__name__}"
        is_same = machine.apply(index, *entry) == twin.apply(index, *entry)
        assert is_same, f"{where} has another result after a load"
        if index % TURNS == turn:
            assert not encoder or rest_of(encoder) == content, f"a snapshot changes before {where}"
            earlier, content = content, whole(machine)
            assert whole(twin) == content, f"{where} gives another state after a load"
            if len(content) != len(earlier):  # otherwise mostly time has passed
                twin = restored(content)
                found = list(differences(contents_of(machine), contents_of(twin)))
                assert not found, f"a load changes the state at {where}: {found!s:.500}"
            encoder = machine.begin_snapshot()
    assert rest_of(encoder) == content, f"a snapshot changes before {where}"
