"""The simulation's own checks notice what they are for."""

from collections import Counter

import pytest
from gaia.command.v1.snapshot_pb2 import SnapshotRecord
from google.protobuf.message import Message

from gaia_grpc.node.snapshots.contents import _records
from gaia_grpc.state.machine import StateMachine
from gaia_grpc.state.offline import OfflineState
from tests.sim.system.checks.contents import contents_of, differences
from tests.sim.system.checks.events import MANY_SEEDS, missing_events
from tests.sim.system.checks.long_logs import LOGS, STEPS, small_bounds
from tests.sim.system.checks.rare_logs import RARE_LOGS
from tests.sim.system.hunting import Hunter, read_bugs
from tests.state.harness import command
from tests.state.snapshot_checks import restored, whole

RECORDS = "gaia.command.v1."
UNFILLED = """
AddPiece.last AddPiece.oldest_number AnswerRecord.recorded AppRateRecord.outcomes
AppRateRecord.shift_micro DroppedLessons.through_ms EpisodeRecord.mixed GapRecord.lasting
HistoryRecord.since_ms HistoryTimelineRecord.floor_ms LessonRecord.at_home LessonRecord.incomplete
LessonsRecord.break_ms LessonsRecord.deleted_school_id SnapshotRecord.dropped_lessons
SnapshotRecord.ended_lessons SnapshotRecord.late_metrics StruggleRecord.timeline_id
TaskRecord.payload_evicted WindowRecord.since_ms
"""
"""No log of the simulation fills these. Fill a new field in checks/rare_logs.py."""
SIMULATION = """
import sys
from product import FAILING
first = int(sys.argv[2])
seeds = [first] if "--seeds" in sys.argv else range(first, 9)
print("seeds passed")
for seed in sorted(set(seeds) & FAILING):
    print(f"  make sim SEED={seed}  # a lost write")
"""


def test_a_lost_timer_is_a_difference_although_the_snapshots_are_equal():
    state = OfflineState()
    state.apply(command(acquire_lock={"name": "grades", "holder": "ana", "lease_ms": 1000}))
    twin = restored(whole(state.machine))
    assert not list(differences(contents_of(state.machine), contents_of(twin)))
    timers = twin._context.timers
    for timer in [*timers._in_log_time, *timers._in_work_time]:
        timers.cancel(timer)
    assert whole(twin) == whole(state.machine)
    assert list(differences(contents_of(state.machine), contents_of(twin)))


def test_many_seeds_must_have_had_each_kind_of_event():
    missing = missing_events(Counter({"fault crash": 1}), MANY_SEEDS)
    assert "fault full_disk" in missing
    assert "fault crash" not in missing
    assert missing_events(Counter(), 1) == []


@pytest.mark.parametrize(("failing", "outcome"), [("{2, 5}", "seed 5"), ("{2, 99}", "")])
def test_a_seed_that_also_fails_without_a_bug_does_not_find_it(tmp_path, failing, outcome):
    (tmp_path / "tests/sim").mkdir(parents=True)
    (tmp_path / "tests/sim/system.py").write_text(SIMULATION)
    (tmp_path / "product.py").write_text("FAILING = {2}")
    bug = {"name": "a", "path": "product.py", "old": "{2}", "new": failing, "promise": "b"}
    (tmp_path / "bugs.py").write_text(f"BUGS = [{bug}]")
    [mutant] = read_bugs(tmp_path / "bugs.py")
    assert Hunter(tmp_path, tmp_path / "cache").hunt(mutant, 0, 600).partition(",")[0] == outcome


def filled_fields(message):
    for field, value in message.ListFields():
        yield field.full_name
        if field.message_type and field.message_type.full_name.startswith(RECORDS):
            for each in [value] if isinstance(value, Message) else value:
                yield from filled_fields(each)


def declared_fields(kind):
    for field in kind.fields:
        yield field.full_name
        if field.message_type and field.message_type.full_name.startswith(RECORDS):
            yield from declared_fields(field.message_type)


def test_the_logs_of_the_simulation_fill_each_field_of_a_snapshot():
    filled = set()
    with small_bounds():
        logs = [(make(), 1) for make in RARE_LOGS] + [(make(1, STEPS), 10) for make in LOGS]
        for log, every in logs:
            machine = StateMachine()
            for index, entry in enumerate(log.entries, 1):
                machine.apply(index, *entry)
                if index % every == 0:
                    filled.update(*map(filled_fields, _records([whole(machine)])))
    missing = set(declared_fields(SnapshotRecord.DESCRIPTOR)) - filled
    assert {name.removeprefix(RECORDS) for name in missing} <= set(UNFILLED.split())
