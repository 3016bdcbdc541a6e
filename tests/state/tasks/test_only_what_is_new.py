"""A woken flow confirms its output by a checksum, and lists only the children that have changed."""

from zlib import crc32

import pytest

from gaia_grpc.state.base.commands import FEATURE_LEVEL, LONG_FLOWS_LEVEL
from tests.state.snapshot_checks import rest_of, whole
from tests.state.tasks.test_long_flows import read, sleep, start_map, write
from tests.state.tasks.test_signals import WaitLog

OUTPUT = b"one,two,three"


def woken_flow(level=FEATURE_LEVEL):
    log = WaitLog(level=level)
    write(log, flow := log.begin(), OUTPUT)
    return log, sleep(log, flow, "first")


def skip(log, flow, skipped, **fields):
    body = log.held(flow, **{"offset": len(skipped), "skipped_crc32": crc32(skipped), **fields})
    return log.apply_fields(write_output=body).refusal.reason


def output_at_end(log, flow):
    log.complete(flow)
    return read(log, flow.task_id).data


@pytest.mark.slow
def test_checksums_and_bytes_confirm_the_output_in_turns_and_may_be_repeated():
    log, flow = woken_flow()
    piece = read(log, flow.task_id)
    assert not write(log, flow, b"on")
    for skipped in (b"one,t", b"one,t", b"one", OUTPUT, OUTPUT):
        assert not skip(log, flow, skipped)
    assert not write(log, flow, b",four", len(OUTPUT))
    log.check_snapshots()
    log.complete(flow)
    piece = read(log, flow.task_id, piece)
    assert (piece.restarted, piece.data) == (False, b",four")


def test_a_checksum_confirms_only_the_bytes_that_it_covers():
    log, flow = woken_flow()
    assert not skip(log, flow, b"one,two")
    assert not skip(log, flow, b"one")
    assert output_at_end(log, flow) == b"one,two"


@pytest.mark.parametrize(
    ("skipped", "fields"),
    [
        (b"one,2wo", {}),
        (OUTPUT, {"offset": len(OUTPUT) + 1}),
        (b"one,", {"data": b"2"}),
        (b"one,", {"skipped_crc32": None}),
    ],
)
def test_a_wrong_checksum_confirms_nothing(skipped, fields):
    log, flow = woken_flow()
    assert skip(log, flow, skipped, **fields) == "OUTPUT_OFFSET"
    assert output_at_end(log, flow) == b""


@pytest.mark.parametrize(
    ("level", "skipped", "size_bytes"),
    [(FEATURE_LEVEL, OUTPUT + b"!", 13), (FEATURE_LEVEL, b"one;", 2), (30, OUTPUT + b"!", 2)],
)
def test_a_refusal_has_the_earlier_size_only_for_an_offset_beyond_it(level, skipped, size_bytes):
    log, flow = woken_flow(level)
    write(log, flow, b"on")
    body = log.held(flow, offset=len(skipped), skipped_crc32=crc32(skipped))
    details = log.apply_fields(write_output=body).refusal.details
    assert {each.key: each.value for each in details} == {"size_bytes": str(size_bytes)}


def test_a_missing_checksum_is_not_one_of_zero():
    log, data = WaitLog(), bytes.fromhex("9d0ad96d")
    assert crc32(data) == 0
    write(log, flow := log.begin(), data)
    flow = sleep(log, flow, "first")
    assert [skip(log, flow, data, skipped_crc32=at) for at in (None, 0)] == ["OUTPUT_OFFSET", ""]


def test_below_its_level_a_checksum_is_refused_and_the_bytes_still_confirm():
    log, flow = woken_flow(LONG_FLOWS_LEVEL - 1)
    assert skip(log, flow, OUTPUT) == "OUTPUT_OFFSET"
    assert not write(log, flow, OUTPUT)
    assert output_at_end(log, flow) == OUTPUT


def test_a_snapshot_that_has_begun_does_not_see_a_confirmation():
    log, flow = woken_flow()
    expected, encoder = whole(log.machine), log.machine.begin_snapshot()
    assert not skip(log, flow, b"one")
    assert rest_of(encoder) == expected


def test_a_list_may_leave_out_the_children_that_have_not_changed_since_a_time():
    log = WaitLog()
    start_map(log, flow := log.begin(), "part", 3)
    log.now_ms += 1
    log.complete(first := log.take("part"))

    def changed_since(time_ms):
        time = {"seconds": time_ms // 1_000, "nanos": time_ms % 1_000 * 1_000_000}
        page = log.ask(list_tasks={"parent_task_id": flow.task_id, "changed_since": time})
        return [each.task_id for each in page.list_tasks.tasks]

    assert len(changed_since(log.now_ms - 1)) == 3
    assert (changed_since(log.now_ms), changed_since(log.now_ms + 1)) == ([first.task_id], [])
