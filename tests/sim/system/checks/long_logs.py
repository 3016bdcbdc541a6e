"""Checks snapshots on seeded logs of hours or days, whose records a run is too short to create."""

from gaia_grpc.state.machine import StateMachine
from tests.state.answers.test_random_lessons import Lessons
from tests.state.answers.test_simulated import RandomLesson
from tests.state.locks.lock_log import lock_log
from tests.state.snapshot_checks import busy_log, check_equal, check_frozen, restored, timers, whole
from tests.state.snapshots import mixed_log
from tests.state.test_restamping import school_log

STEPS, LOADS, TURNS = 160, 8, 3


def _played(kind):
    def play(seed, steps):
        log = kind(seed)
        for _ in range(steps):
            log.step()
        return log

    return play


LOGS = (busy_log, mixed_log, school_log, lock_log, _played(Lessons), _played(RandomLesson))


def check_long_logs(seed, draw):
    for make in LOGS[seed % TURNS :: TURNS]:
        entries = make(seed, STEPS).entries
        _check_loads(entries, {*draw.sample(range(1, len(entries)), LOADS), len(entries)})
        check_frozen(entries, len(entries) // 2, lambda: draw.randrange(8))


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
