"""The counters and times of each task type."""

import pytest
from gaia.command.v1.snapshot_pb2 import TaskTypeTotals

from gaia_grpc.state.base.commands import TYPE_TOTALS_LEVEL
from gaia_grpc.state.limits.usage import MOST_IN_A_SUM
from gaia_grpc.state.tasks.type_totals import MOST_TYPES, Totals
from tests.state.snapshot_checks import busy_log, check_frozen, check_restored
from tests.state.tasks.metered import MeteredLog

DAY_MS = 86_400_000


def totals(log):
    return {each.task_type: each for each in log.ask(count_records={}).count_records.task_types}


def run(log, session, task_type):
    log.enqueue(task_type)
    log.complete(log.claim(session)[0])


def test_times_leave_out_delays_and_outages_and_survive_a_snapshot_at_any_entry():
    log = MeteredLog()
    session = log.worker("", cost_micros=7)
    log.enqueue("mark", delay_ms=60_000)
    log.advance(60_020)
    log.off_for(3_600_000)
    log.advance(30)
    [task] = log.claim(session)
    log.advance(900)
    log.do(extend_claim=log.held(task))
    log.off_for(3_600_000)
    log.advance(101)
    log.fail(task)
    log.advance(1_000)
    log.finish(log.claim(session)[0], cost_micros=30)
    assert totals(log) == {
        "mark": TaskTypeTotals(
            task_type="mark",
            completed=1,
            failed_attempts=1,
            cost_micros=37,
            queue_ms=50,
            queue_counts=[1, 1, *[0] * 10],
            work_ms=1_001,
            work_counts=[1, 0, 0, 0, 1, *[0] * 7],
        )
    }
    for index in range(1, len(log.entries)):
        check_restored(log.entries, index)
    assert check_frozen(log.entries, 1, lambda: 1)


@pytest.mark.parametrize("seed", range(3))
def test_the_types_add_up_to_the_totals_of_the_queue(seed):
    log = busy_log(seed, 400)
    stats, types = log.stats(), totals(log).values()
    assert stats.claims_total > 0
    for name in ("completed", "failed_attempts", "dead_letters"):
        assert sum(getattr(each, name) for each in types) == getattr(stats, f"{name}_total")
    assert sum(each.cost_micros for each in types) == stats.usage_total.cost_micros
    assert sum(sum(each.queue_counts) for each in types) == stats.claims_total
    assert sum(sum(each.work_counts) for each in types) == stats.claims_total - stats.claimed


def test_further_types_share_one_place_until_a_type_has_no_tasks():
    log = MeteredLog()
    session = log.worker("")
    names = [f"type-{number:02}" for number in range(MOST_TYPES)]
    for name in names:
        if name not in names[7:9]:
            log.enqueue(name, delay_ms=9 * DAY_MS)
        run(log, session, name)
    for name in ("late", "later", "late"):
        run(log, session, name)
    before = {name: each.completed for name, each in totals(log).items()}
    assert before == {"*": 3, **dict.fromkeys(names, 1)}
    middle = len(log.entries)
    log.advance(3 * DAY_MS)
    assert log.stats().completed == 0
    assert totals(log).keys() == before.keys()
    run(log, log.worker(""), "late")
    del before[names[7]]
    assert {name: each.completed for name, each in totals(log).items()} == before | {"late": 1}
    check_restored(log.entries, middle)


def test_a_claim_from_before_the_level_has_no_time():
    log = MeteredLog(level=TYPE_TOTALS_LEVEL - 1)
    session = log.worker("")
    run(log, session, "old")
    log.enqueue("mark")
    [task] = log.claim(session)
    log.enqueue("queued")
    assert totals(log) == {}
    log.do(raise_feature_level={"level": TYPE_TOTALS_LEVEL})
    log.complete(task)
    assert totals(log) == {"mark": Totals("mark", completed=1).message()}
    log.complete(log.claim(session)[0])
    queued = totals(log)["queued"]
    assert (sum(queued.queue_counts), sum(queued.work_counts)) == (0, 1)


def test_a_sum_never_overflows_its_field():
    message = Totals("mark", cost_micros=1 << 70, queue_ms=1 << 70, work_ms=1 << 70).message()
    assert {message.cost_micros, message.queue_ms, message.work_ms} == {MOST_IN_A_SUM}
