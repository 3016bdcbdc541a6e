"""The output of an attempt."""

import pytest

from gaia_grpc.common.usage_bounds import MAX_OUTPUT_PIECE_BYTES
from gaia_grpc.state.base import topics
from tests.state.harness import Log
from tests.state.snapshot_checks import check_equal, restored, whole

MIB = 1 << 20


@pytest.fixture
def log():
    return Log(("task.max_mib", "16"))


@pytest.fixture
def task(log):
    log.enqueue()
    return log.claim(log.register("w", capacity=100))[0]


def write(log, task, offset, data):
    """Returns the reason of the refusal, or nothing."""
    return log.apply_fields(write_output=log.held(task, offset=offset, data=data)).refusal.reason


def read(log, task, **fields):
    return log.ask(watch_output={"task_id": task.task_id, **fields}).watch_output


def test_a_repeated_write_adds_nothing_and_a_gap_or_other_content_is_refused(log, task):
    for offset, data in ((0, b"Ice "), (0, b"Ice "), (4, b"flo"), (0, b"Ice "), (4, b"floats")):
        assert write(log, task, offset, data) == ""
    assert write(log, task, 11, b"!") == write(log, task, 4, b"sinks") == "OUTPUT_OFFSET"
    assert [read(log, task, offset=at).data for at in (0, 4, 99)] == [b"Ice floats", b"floats", b""]
    assert len(log.task(task.task_id).history) == 2
    check_equal(log.machine, restored(whole(log.machine)))


def test_a_new_attempt_starts_a_new_output_and_the_stale_worker_adds_nothing(log, task):
    write(log, task, 0, b"first")
    log.fail(task, retry_delay_ms=0)
    assert read(log, task).data == b"first"
    [again] = log.claim(task.claimed_by)
    assert write(log, task, 0, b"late") == "STALE_CLAIM"
    write(log, again, 0, b"second")
    piece = read(log, task, claim_token=task.claim_token, offset=5)
    assert (piece.restarted, piece.offset, piece.data) == (True, 0, b"second")
    assert not read(log, task, claim_token=again.claim_token).restarted
    assert restored(whole(log.machine))._tasks.size_bytes() == log.tasks().size_bytes()


def test_the_last_piece_has_the_result_and_comes_after_all_output(log, task):
    write(log, task, 0, bytes(MAX_OUTPUT_PIECE_BYTES + 1))
    assert not read(log, task, offset=1).last
    assert read(log, task, offset=1, only_existing=True).last
    log.complete(task, result=b"done")
    assert not read(log, task).last
    piece = read(log, task, offset=MAX_OUTPUT_PIECE_BYTES)
    assert (piece.data, piece.last, piece.task.result) == (b"\0", True, b"done")


def test_a_write_wakes_its_readers_and_no_watch_of_tasks(log, task):
    log.machine.take_touched()
    write(log, task, 0, b"a")
    assert log.machine.take_touched() == [topics.task_output(task.task_id)]


def test_output_is_limited_for_each_task_and_counts_towards_the_queue(log, task):
    before = log.tasks().size_bytes()
    assert write(log, task, 0, bytes(MIB)) == ""
    assert write(log, task, MIB, b"x") == "OUTPUT_TOO_LARGE"
    assert log.tasks().size_bytes() == before + MIB
    log.do(enqueue_tasks={"tasks": [{"task_type": "a"}] * 20})
    reasons = [write(log, each, 0, bytes(MIB)) for each in log.claim(task.claimed_by, 20)]
    assert reasons == [""] * 18 + ["QUEUE_FULL"] * 2
    assert log.refuse(enqueue_tasks={"tasks": [{"task_type": "a"}]}).reason == "QUEUE_FULL"


def test_output_stays_up_to_the_last_checkpoint_if_that_asks_for_it(log, task):
    write(log, task, 0, b"page 1, pa")
    for wrong in ({"checkpoint": b"1", "kept_output_bytes": 11}, {"kept_output_bytes": 8}):
        assert "kept_output_bytes" in log.refuse(extend_claim=log.held(task, **wrong)).message
    log.do(extend_claim=log.held(task, checkpoint=b"1", kept_output_bytes=8))
    log.do(extend_claim=log.held(task))
    log.fail(task, retry_delay_ms=0)
    log.machine = restored(whole(log.machine))
    [again] = log.claim(task.claimed_by)
    assert write(log, again, again.kept_output_bytes, b"page 2") == ""
    piece = read(log, task, claim_token=task.claim_token, offset=10)
    assert (piece.restarted, piece.data) == (True, b"page 1, page 2")
    log.do(extend_claim=log.held(again, checkpoint=b"2"))
    log.fail(again, retry_delay_ms=0)
    assert log.claim(task.claimed_by)[0].kept_output_bytes == len(read(log, task).data) == 0


@pytest.mark.slow
def test_the_output_of_failed_attempts_makes_room_except_what_a_checkpoint_keeps(log, task):
    log.do(enqueue_tasks={"tasks": [{"task_type": "a"}] * 30})
    tasks = log.claim(task.claimed_by, 30)
    for each in tasks:
        assert write(log, each, 0, bytes(MIB)) == ""
        log.do(extend_claim=log.held(each, checkpoint=b"1", kept_output_bytes=3))
        log.fail(each)
    assert [len(read(log, tasks[at]).data) for at in (0, -1)] == [3, MAX_OUTPUT_PIECE_BYTES]
    log.enqueue("a", payload=bytes(MIB))


@pytest.mark.parametrize("kept_bytes", [3, 4])
def test_a_task_runs_again_after_a_full_queue_has_left_only_its_kept_output(log, task, kept_bytes):
    write(log, task, 0, b"page")
    log.do(extend_claim=log.held(task, checkpoint=b"1", kept_output_bytes=kept_bytes))
    log.fail(task, retry_delay_ms=1)
    log.do(enqueue_tasks={"tasks": [{"task_type": "a"}] * 21})
    reasons = [write(log, each, 0, bytes(MIB)) for each in log.claim(task.claimed_by, 21)]
    assert (reasons[-1], read(log, task).data) == ("QUEUE_FULL", b"page"[:kept_bytes])
    log.advance(1)
    [again] = log.claim(task.claimed_by)
    assert (again.task_id, again.kept_output_bytes) == (task.task_id, kept_bytes)
