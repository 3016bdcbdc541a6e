"""Merged calls are commands of their own, and receipts end the outcomes of numbered ones."""

import random
from collections.abc import Sequence
from typing import Any

import pytest
from gaia.command.v1 import command_pb2

from gaia_grpc.client._failover._series import Series
from gaia_grpc.state.base.commands import MERGING_LEVEL
from gaia_grpc.state.machine import MERGED_RESULTS_BYTES
from tests.state import snapshot_checks
from tests.state.harness import Log, command
from tests.state.snapshot_checks import check_frozen, check_restored, merged_calls
from tests.state.test_calendar import off_for
from tests.support.quick_run import few

ENQUEUE = {"enqueue_tasks": {"tasks": [{"task_type": "grade"}]}}
DIGEST = snapshot_checks.DIGEST
RETENTION_MS = 900_000


def results_of(result: command_pb2.CommandResult) -> list[command_pb2.CommandResult]:
    return [command_pb2.CommandResult.FromString(each) for each in result.merged.results]


def send(
    log: Log, *numbers: int, below: int = 1, kept: Sequence[int] = (), series: str = "a"
) -> list[command_pb2.CommandResult]:
    """Applies enqueues with these numbers, after a receipt."""
    receipt = {"series": series, "below": below, "kept": kept}
    merged = merged_calls([(ENQUEUE, number) for number in numbers], receipt)
    return results_of(log.do(merged_calls=merged, client_id="c1"))


def is_remembered(log: Log, request_id: str) -> bool:
    """Repeats an enqueue alone."""
    again = log.do(**ENQUEUE, request_id=request_id, request_digest=DIGEST, client_id="c1")
    return bool(again.repeated_from_index)


def outcomes(log: Log) -> int:
    return len(log.machine._requests)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(4))
def test_merged_calls_give_the_results_and_tasks_of_the_same_commands_alone(seed: int) -> None:
    """A bundle has them alone, and at the same index."""
    draw = random.Random(seed)
    merging, alone = Log(("task.claim_timeout", "3s")), Log(("task.claim_timeout", "3s"))
    for log in (merging, alone):
        session_id = log.register("worker", capacity=8)
    number = 0
    sent: list[tuple[dict[str, Any], int | str]] = []
    kinds = set()
    for _ in range(40):
        calls = []
        for _ in range(draw.randint(1, 8)):
            number += 1
            body = snapshot_checks.small_call(alone, draw, session_id)
            calls.append((body, draw.choice([number, number, f"own-{number}", ""])))
            if sent and draw.random() < 0.2:
                calls.append(draw.choice(sent))
        sent += calls
        merged = merged_calls(calls, {"series": "a", "below": 1})
        singles = [
            command(
                **body,
                client_id="c1",
                request_id=f"a.{name}" if isinstance(name, int) else name,
                request_digest=DIGEST,
            ).SerializeToString()
            for body, name in calls
        ]
        together = merging.do(merged_calls=merged, client_id="c1")
        assert together.merged.results == alone.do(bundle={"commands": singles}).bundle.results
        kinds |= {each.WhichOneof("body") for each in results_of(together)}
        step_ms = draw.randint(0, 400)
        for log in (merging, alone):
            log.beat(session_id)
            log.now_ms += step_ms
            log.do(advance_time={})
    assert kinds == {"tasks", "claim", "completions", "refusal"}
    assert merging.ask(list_tasks={}) == alone.ask(list_tasks={})
    assert merging.stats() == alone.stats()


def test_calls_are_not_merged_below_their_level() -> None:
    log = Log(level=MERGING_LEVEL - 1)
    merged = merged_calls([(ENQUEUE, 1)], {"series": "a"})
    assert log.refuse(merged_calls=merged).reason == "UNIMPLEMENTED"
    assert log.stats().enqueued_total == 0


def test_calls_after_a_large_result_are_not_applied() -> None:
    log = Log()
    session_id = log.register("worker", capacity=9)
    for _ in range(4):
        log.enqueue(payload=bytes(MERGED_RESULTS_BYTES // 2))
    claim = {"claim_tasks": {"session_id": session_id, "max_tasks": 1}}
    assert len(results_of(log.do(merged_calls=merged_calls([(claim, "")] * 4)))) == 2
    assert log.stats().claims_total == 2


def test_the_outcomes_follow_the_calls_in_flight() -> None:
    log = Log(("request.max_entries", "8"))
    for first in range(1, 400, 4):
        assert all(each.tasks.tasks for each in send(log, *range(first, first + 4), below=first))
        assert outcomes(log) == 4


def test_a_late_copy_of_an_ended_call_is_refused() -> None:
    log = Log()
    send(log, 1, 2)
    index = log.machine.applied_index
    send(log, below=2)
    ended, repeated = send(log, 1, 2)
    assert (ended.refusal.reason, repeated.repeated_from_index) == ("REQUEST_ENDED", index)
    assert (log.stats().enqueued_total, outcomes(log)) == (2, 1)


def test_a_call_that_was_given_up_before_it_came_is_applied_only_by_its_repetition() -> None:
    log = Log()
    send(log, below=2, kept=[1])
    assert send(log, 1)[0].refusal.reason == "REQUEST_ENDED"
    assert not is_remembered(log, "a.1")
    assert send(log, 1)[0].repeated_from_index
    assert log.stats().enqueued_total == 1


def test_a_call_that_was_given_up_keeps_its_15_minutes() -> None:
    log = Log()
    send(log, 1, 2, 3)
    send(log, below=4, kept=[2])
    assert outcomes(log) == 1
    log.advance(RETENTION_MS - 1)
    assert is_remembered(log, "a.2")
    log.advance(1_001)
    assert outcomes(log) == 0


@pytest.mark.parametrize("seed", range(5))
def test_lost_repeated_and_reordered_receipts_end_no_call_without_an_answer(seed: int) -> None:
    """The SDK's series against the state, over a network that does all three."""
    draw, log, series = random.Random(seed), Log(), Series()
    under_way: list[dict[str, Any]] = []
    waiting: set[int] = set()
    applied: set[int] = set()
    given_up: set[int] = set()
    for _ in range(400):
        chance = draw.random()
        if chance < 0.3 or not under_way:
            numbers = [series.open() for _ in range(draw.randint(1, 3))]
            waiting.update(numbers)
            under_way.append(merged_calls([(ENQUEUE, each) for each in numbers], series.receipt()))
        elif chance < 0.45 and waiting:
            given_up.add(number := min(waiting))
            waiting.remove(number)
            series.close(number, answered=False)
        else:
            merged = draw.choice(under_way)
            if draw.random() < 0.7:
                under_way.remove(merged)
            if draw.random() < 0.2:
                continue
            results = results_of(log.do(merged_calls=merged, client_id="c1"))
            done = {
                n for n, each in zip(merged["numbers"], results, strict=True) if each.tasks.tasks
            }
            applied |= done
            if draw.random() < 0.7:
                series.received(merged["receipt"].below)
                for number in done & waiting:
                    series.close(number, answered=True)
                waiting -= done
    assert log.stats().enqueued_total == len(applied)
    in_doubt = (given_up | waiting) & applied
    assert 10 < len(in_doubt) <= outcomes(log) < len(applied)
    assert all(is_remembered(log, f"{series.name}.{number}") for number in in_doubt)


def test_a_series_ends_15_minutes_after_its_last_use() -> None:
    log = Log()
    send(log, 1)
    log.advance(600_000)
    send(log, 2)
    log.advance(RETENTION_MS - 1)
    assert is_remembered(log, "a.2")
    log.advance(1_001)
    assert outcomes(log) == 0
    assert not log.machine._requests.series._series


def test_a_receipt_ends_only_the_calls_of_its_own_client_and_series() -> None:
    log = Log()
    send(log, 1)
    send(log, below=9, series="b")
    log.do(merged_calls=merged_calls([], {"series": "a", "below": 9}), client_id="c2")
    assert is_remembered(log, "a.1")


def test_a_receipt_far_ahead_costs_no_step_for_each_number() -> None:
    log = Log()
    send(log, 1, 2**62)
    send(log, below=2**62)
    assert outcomes(log) == 1


def test_a_night_off_does_not_count_for_a_series() -> None:
    log = Log()
    send(log, 1, 2)
    send(log, below=2, kept=[1])
    off_for(log, 50 * RETENTION_MS)
    log.advance(RETENTION_MS - 60_000)
    assert is_remembered(log, "a.1")
    assert is_remembered(log, "a.2")
    check_restored(log.entries, 5)
    log.advance(62_000)
    assert outcomes(log) == 0


def test_a_full_table_refuses_calls_until_a_receipt_makes_room() -> None:
    log = Log(("request.max_entries", "2"))
    assert [each.refusal.reason for each in send(log, 1, 2, 3)] == ["", "", "REQUEST_TABLE_FULL"]
    assert send(log, 4, below=4, kept=[3])[0].tasks.tasks
    assert log.stats().enqueued_total == 3


def test_without_room_for_its_series_a_call_is_kept_like_any_other() -> None:
    log = Log(("request.max_entries", "1"))
    send(log, series="b")
    merged = merged_calls([(ENQUEUE, 1)], {"series": "a", "below": 1})
    assert not log.do(merged_calls=merged, client_id="c1").merged.received
    send(log, below=2)
    assert is_remembered(log, "a.1")


@pytest.mark.slow
@pytest.mark.parametrize("seed", few(range(2), 1))
def test_snapshots_of_series_restore_at_any_point_and_while_applying_goes_on(seed: int) -> None:
    draw, log = random.Random(seed), Log(("request.retention", "20s"))
    belows = dict.fromkeys("abc", 1)
    for step in range(40):
        name = draw.choice("abc")
        below = belows[name] = belows[name] + draw.randint(0, 3)
        numbers = [max(below + draw.randint(-1, 4), 1) for _ in range(3)]
        send(log, *numbers, below=below, kept=[below - draw.randint(1, 2)], series=name)
        is_remembered(log, f"own-{step}")
        log.advance(draw.choice([0, 0, 500, 500, 3_000, 12_000]))
    log.advance(21_000)
    assert outcomes(log) == 0
    for begin_at in range(2 + seed, len(log.entries), 13):
        check_restored(log.entries, begin_at)
    assert check_frozen(log.entries, 4, lambda: draw.choice([1, 3, 20])) > 3
