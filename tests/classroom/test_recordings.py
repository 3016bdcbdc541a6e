"""Recorded logs are read as metrics sorted by time."""

import gzip
import json
from pathlib import Path

import pytest

from gaia_grpc.classroom.recordings import RecordedMetric, RecordingFormat, read_recording
from gaia_grpc.classroom.replay import (
    PAUSE_MS,
    PAUSE_WAIT_MS,
    ReplayCounts,
    count_result,
    cut,
)
from gaia_grpc.errors import InvalidArgumentError
from tests.support.recorded_data import DATA
from tests.support.saved_files import saved_forms

SAMPLE = DATA / "cognitive_tutor_algebra_2006_07_sample.tsv.gz"
needs_sample = pytest.mark.skipif(
    not SAMPLE.exists(), reason="the recorded log of real students is not on this machine"
)

TUTOR_HEADER = (
    "Row\tAnon Student Id\tStep Start Time\tFirst Transaction Time\tStep End Time\tIncorrects\t"
    "Hints\tCorrects"
)


def tutor_log(path: Path, *rows: str) -> Path:
    path.write_text("\n".join([TUTOR_HEADER, *rows]) + "\n")
    return path


def test_a_step_of_the_tutor_gives_errors_hints_a_success_and_a_response_time(
    tmp_path: Path,
) -> None:
    log = tutor_log(
        tmp_path / "log.tsv",
        "1\tana\t2006-10-26 09:51:58.0\t2006-10-26 09:52:30.0\t2006-10-26 09:53:30.0\t2\t1\t1",
    )
    recording = read_recording(log, RecordingFormat.COGNITIVE_TUTOR)
    found = [(each.at_ms, each.metric_type, each.value) for each in recording.metrics]
    first_ms = 1_161_856_350_000  # 2006-10-26 09:52:30 UTC
    assert found == [
        (first_ms, "error", 1.0),
        (first_ms, "response_time", 32_000.0),
        (first_ms + 15_000, "error", 1.0),
        (first_ms + 30_000, "hint", 1.0),
        (first_ms + 60_000, "correct", 1.0),
    ]
    assert {each.student_id for each in recording.metrics} == {"ana"}


def test_students_are_merged_in_the_order_of_time(tmp_path: Path) -> None:
    log = tutor_log(
        tmp_path / "log.tsv",
        "1\tana\t\t2006-10-26 10:00:05\t2006-10-26 10:00:05\t0\t0\t1",
        "2\tben\t\t2006-10-26 10:00:01\t2006-10-26 10:00:01\t0\t0\t1",
    )
    recording = read_recording(log, RecordingFormat.COGNITIVE_TUTOR)
    assert [each.student_id for each in recording.metrics] == ["ben", "ana"]


def test_rows_that_cannot_be_used_are_counted_by_reason(tmp_path: Path) -> None:
    log = tutor_log(
        tmp_path / "log.tsv",
        "1\tana\t\tyesterday\t2006-10-26 10:00:05\t0\t0\t1",
        "2\ta*b\t\t2006-10-26 10:00:01\t2006-10-26 10:00:01\t0\t0\t1",
        "3\tana\t\t2006-10-26 10:00:01\t2006-10-26 10:00:01\tmany\t0\t1",
        "4\tana\t\t2006-10-26 10:00:01\t2006-10-26 10:00:01\t0\t0\t1",
    )
    recording = read_recording(log, RecordingFormat.COGNITIVE_TUTOR)
    assert (recording.rows_read, recording.rows_used) == (4, 1)
    assert recording.rows_skipped == {
        "First Transaction Time is no time": 1,
        "Anon Student Id malformed": 1,
        "Incorrects is no number": 1,
    }


def test_assistments_has_an_order_and_response_times_only(tmp_path: Path) -> None:
    path = tmp_path / "log.csv"
    path.write_text(
        "user_id,correct,attempt_count,ms_first_response,hint_count\n"
        "7,1,1,20000,0\n7,0,3,30000,1\n9,0,1,5000,0\n"
    )
    recording = read_recording(path, RecordingFormat.ASSISTMENTS)
    begin_ms = recording.first_ms - 5_000
    of_7 = [
        (each.at_ms - begin_ms, each.metric_type)
        for each in recording.metrics
        if each.student_id == "user-7"
    ]
    assert of_7 == [
        (20_000, "response_time"),
        (20_000, "correct"),
        (50_000, "response_time"),
        (50_000, "error"),
        (50_000, "error"),
        (50_000, "hint"),
    ]
    of_9 = [each.metric_type for each in recording.metrics if each.student_id == "user-9"]
    assert of_9 == ["response_time", "error"]


def test_csv_takes_metrics_as_they_are(tmp_path: Path) -> None:
    path = tmp_path / "log.csv.gz"
    with gzip.open(path, "wt") as log:
        log.write(
            "student_id,app_name,metric_type,value,event_time_ms\n"
            "ana,math,error,1,2000\nana,math,error,nan,2000\nana,m*th,error,1,1\n"
            "ana,math,correct,0.5,1000\n"
        )
    recording = read_recording(path, RecordingFormat.CSV)
    assert list(recording.metrics) == [
        RecordedMetric(1_000, "ana", "math", "correct", 0.5),
        RecordedMetric(2_000, "ana", "math", "error", 1.0),
    ]
    assert recording.rows_skipped == {
        "value is no number": 1,
        "app_name malformed": 1,
    }


def test_csv_takes_iso_times_and_names_a_bad_field(tmp_path: Path) -> None:
    path = tmp_path / "log.csv"
    path.write_text(
        "student_id,app_name,metric_type,value,event_time_ms\n"
        "ana,math,error,1,1970-01-01T00:00:02Z\n"
        "ana,math,error,1,1970-01-01 02:00:03.5+02:00\n"
        "ana,math,error,1,1970-01-01T00:00:04\n"
        "ana,math,error,1,yesterday\n"
        "ana,math,error,1,-5\n"
    )
    recording = read_recording(path, RecordingFormat.CSV)
    assert [metric.at_ms for metric in recording.metrics] == [2_000, 3_500, 4_000]
    assert recording.rows_skipped == {"event_time_ms is no time": 2}


@pytest.mark.parametrize(
    ("name", "content", "text"),
    [
        ("log.tsv", b"a\tb\n1\t2\n", "lacks the columns Anon Student Id, Step Start Time, First"),
        ("log.tsv", b"", "is empty"),
        ("log.tsv.gz", b"this is not gzip", "lacks the columns"),
        (
            "cut.tsv.gz",
            gzip.compress(TUTOR_HEADER.encode() * 1_000, mtime=0)[:60],
            "can't be unpacked",
        ),
    ],
)
def test_a_file_of_another_form_is_refused(
    tmp_path: Path, name: str, content: bytes, text: str
) -> None:
    path = tmp_path / name
    path.write_bytes(content)
    with pytest.raises(InvalidArgumentError, match=text):
        read_recording(path, RecordingFormat.COGNITIVE_TUTOR)


def test_a_file_that_ends_in_the_middle_is_refused(tmp_path: Path) -> None:
    row = "1\tana\t\t2006-10-26 10:00:01\t2006-10-26 10:00:01\t0\t0\t1"
    rows = "\n".join([TUTOR_HEADER, *(f"{row}{number}" for number in range(50_000))])
    path = tmp_path / "log.tsv.gz"
    path.write_bytes(gzip.compress(rows.encode())[:20_000])
    with pytest.raises(InvalidArgumentError, match="can't be unpacked"):
        read_recording(path, RecordingFormat.COGNITIVE_TUTOR)


TABLES = {
    RecordingFormat.CSV: """
      student_id,app_name,metric_type,value,event_time_ms
      pupil-17,math,error,1,2026-03-02 09:30:00
      José,math,response_time,1234.5,2026-03-02 09:30:05
    """,
    RecordingFormat.COGNITIVE_TUTOR: """
      Anon Student Id,Step Start Time,First Transaction Time,Step End Time,Incorrects,Hints,Corrects
      Zoë,2026-03-02 09:30:00,2026-03-02 09:30:10,2026-03-02 09:30:40,1,0,1
      Stu_1,2026-03-02 09:31:00,2026-03-02 09:31:10,2026-03-02 09:31:10,0,0,1
    """,
    RecordingFormat.ASSISTMENTS: """
      order_id,user_id,correct,attempt_count,ms_first_response,hint_count,skill_name
      12,71,1,1,20000,0,Médian
      11,71,0,2,30000,1,Table
    """,
    RecordingFormat.DATASHOP: """
      Row,Sample Name,Anon Student Id,Time,Duration (sec),Outcome,Attempt At Step
      1,All Data,Zoë,2026-03-02 09:30:10,10.5,INCORRECT,1
      2,All Data,Zoë,2026-03-02 09:30:20,10,HINT,2
      3,All Data,Stu_2,2026-03-02 09:30:30,.,CORRECT,1
    """,
}
FOUND = {
    RecordingFormat.CSV: ["error", "response_time"],
    RecordingFormat.COGNITIVE_TUTOR: [
        "error", "response_time", "correct", "correct", "response_time",
    ],
    RecordingFormat.ASSISTMENTS: ["response_time", "error", "hint", "response_time", "correct"],
    RecordingFormat.DATASHOP: ["error", "response_time", "hint", "correct"],
}  # fmt: skip


@pytest.mark.parametrize("log_format", TABLES)
def test_a_log_says_the_same_however_it_was_saved(
    tmp_path: Path, log_format: RecordingFormat
) -> None:
    cells = [line.split(",") for line in map(str.strip, TABLES[log_format].strip().splitlines())]
    expected: list[RecordedMetric] = []
    for form, name, content in saved_forms(cells):
        path = tmp_path / name
        path.write_bytes(content)
        found = read_recording(path, log_format)
        expected = expected or list(found.metrics)
        assert [each.metric_type for each in found.metrics] == FOUND[log_format], form
        assert list(found.metrics) == expected, form


STATEMENTS = [
    {
        "actor": {"mbox": "mailto:ana@school.example"},
        "verb": {"id": "http://adlnet.gov/expapi/verbs/answered"},
        "result": {"success": False, "duration": "PT1M2.5S"},
        "timestamp": "2026-03-02T09:30:00Z",
    },
    {
        "actor": {"account": {"name": "ben", "homePage": "http://school.example"}},
        "verb": {"id": "http://adlnet.gov/expapi/verbs/answered/"},
        "result": {"score": {"scaled": 1}},
        "timestamp": "2026-03-02T10:31:00+01:00",
        "context": {"platform": "quiz"},
    },
    {
        "actor": {"mbox": "mailto:ana@school.example"},
        "verb": {"id": "http://adlnet.gov/expapi/verbs/launched"},
        "timestamp": "2026-03-02T09:29:00Z",
    },
]


@pytest.mark.parametrize(
    "text",
    [
        json.dumps(STATEMENTS),
        json.dumps({"statements": STATEMENTS, "more": ""}),
        "\n".join(map(json.dumps, STATEMENTS)),
        json.dumps([{"_id": "1", "statement": each} for each in STATEMENTS]),
    ],
    ids=["array", "answer", "lines", "Learning Locker"],
)
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_xapi_statements_are_answers_and_hints(tmp_path: Path, text: str, encoding: str) -> None:
    path = tmp_path / "statements.json"
    path.write_text(text, encoding=encoding)
    recording = read_recording(path, RecordingFormat.XAPI)
    begin_ms = 1_772_443_800_000  # 2026-03-02 09:30:00 UTC
    assert list(recording.metrics) == [
        RecordedMetric(begin_ms, "ana@school.example", "xapi", "error", 1.0),
        RecordedMetric(begin_ms, "ana@school.example", "xapi", "response_time", 62_500.0),
        RecordedMetric(begin_ms + 60_000, "ben", "quiz", "correct", 1.0),
    ]
    assert recording.rows_skipped == {"its verb is neither `answered` nor a hint": 1}


def metric(at_ms: int) -> RecordedMetric:
    return RecordedMetric(at_ms, "ana", "math", "error", 1.0)


def test_slices_are_cut_by_event_time_and_pauses_cost_a_second() -> None:
    times = [1_000, 1_001, 1_500, 2_000, 2_001, 2_001 + PAUSE_MS + 5_000]
    slices = list(cut([metric(at_ms) for at_ms in times]))
    assert [part.at_ms for part in slices] == [1_000, 2_000, 3_000, 3_000 + PAUSE_MS + 5_000]
    assert [[each.at_ms for each in part.metrics] for part in slices] == [
        [1_000],
        [1_001, 1_500, 2_000],
        [2_001],
        [2_001 + PAUSE_MS + 5_000],
    ]
    assert [part.wait_ms for part in slices] == [0, 1_000, 2_000, 2_000 + PAUSE_WAIT_MS]
    assert list(cut([])) == []


def test_no_metric_is_ahead_of_its_slice() -> None:
    for part in cut([metric(at_ms) for at_ms in range(1, 10_000, 37)]):
        assert all(part.at_ms - 1_000 < each.at_ms <= part.at_ms for each in part.metrics)


def test_every_outcome_of_a_batch_is_counted() -> None:
    from gaia.metrics.v1 import metrics_pb2

    counts = ReplayCounts()
    count_result(
        counts,
        10,
        metrics_pb2.BatchResult(
            status=metrics_pb2.BATCH_STATUS_ACCEPTED,
            accepted_count=7,
            late_count=2,
            rejected=[metrics_pb2.RejectedMetric(index=3, reason="TIME_IN_FUTURE")],
        ),
    )
    count_result(
        counts,
        4,
        metrics_pb2.BatchResult(status=metrics_pb2.BATCH_STATUS_REFUSED, reason="OUT_OF_RANGE"),
    )
    count_result(
        counts,
        3,
        metrics_pb2.BatchResult(status=metrics_pb2.BATCH_STATUS_DUPLICATE, accepted_count=3),
    )
    assert (counts.sent, counts.accepted, counts.late) == (17, 10, 2)
    assert (counts.rejected, counts.refused, counts.duplicate_batches) == (1, 4, 1)
    assert counts.reasons == {"TIME_IN_FUTURE": 1, "OUT_OF_RANGE": 4}


@needs_sample
def test_the_sample_of_real_students_is_read_whole() -> None:
    recording = read_recording(SAMPLE, RecordingFormat.COGNITIVE_TUTOR)
    assert (recording.rows_read, recording.rows_used) == (18_220, 18_220)
    assert len(recording.students) == 11
    times = [each.at_ms for each in recording.metrics]
    assert times == sorted(times)
    slices = list(cut(recording.metrics))
    assert sum(len(part.metrics) for part in slices) == len(recording.metrics)
    assert slices[-1].wait_ms < 70 * 3_600_000
