"""xAPI in `gaia replay`: the samples of the mapping, and what only a whole export tells.

The door and the JavaScript SDK are tested with the same samples. Those have no actor, id or time.
"""

import json
from pathlib import Path

import pytest

from gaia_grpc.classroom.recordings import RecordingFormat, read_recording, statements

SAMPLES = json.loads(Path(__file__).with_name("xapi_samples.json").read_text())


def answer(number, home_page="https://oak.example", **fields):
    return {
        "id": f"abcdef00-0000-4000-8000-{number:012}",
        "actor": {"account": {"homePage": home_page, "name": "17"}},
        "verb": {"id": "http://adlnet.gov/expapi/verbs/answered"},
        "result": {"success": False},
        "timestamp": "2026-03-02T09:30:00Z",
        **fields,
    }


def voiding(number):
    target = {"objectType": "StatementRef", "id": answer(number)["id"].upper()}
    return answer(99, verb={"id": "http://adlnet.gov/expapi/verbs/voided"}, object=target)


@pytest.fixture
def read(tmp_path):
    def read(*found):
        path = tmp_path / "statements.json"
        path.write_text(json.dumps(found))
        return read_recording(path, RecordingFormat.XAPI)

    return read


@pytest.mark.parametrize("sample", SAMPLES, ids=lambda sample: sample["name"])
def test_a_sample_gives_its_metrics(read, sample):
    recording = read(
        *[answer(number, result=None) | each for number, each in enumerate(sample["statements"])]
    )
    assert [[each.metric_type, each.value] for each in recording.metrics] == sample["metrics"]


def test_of_statements_with_one_id_the_first_counts(read, monkeypatch):
    monkeypatch.setattr(statements, "IN_MEMORY", 2)
    right = {"success": True}
    recording = read(
        answer(2, result=right), answer(1), answer(2), answer(3, id=None), answer(3, id=None)
    )
    assert [each.metric_type for each in recording.metrics] == ["correct", *["error"] * 3]
    assert recording.notes == ["1 row skipped: a statement before it has the same id (statement 3)"]


def test_answers_of_one_time_are_no_burst(read):
    time = answer(1)["timestamp"]
    quiz = [answer(each, timestamp=time, object={"id": f"urn:q{each}"}) for each in range(3)]
    first, *later = [each.at_ms for each in read(*quiz).metrics]
    assert [each - first for each in later] == [35_000, 70_000]


def test_voided_statements_do_not_count(read):
    marked = [{"voided": voided, "statement": answer(3 + voided)} for voided in (False, True)]
    recording = read(voiding(1), answer(1), answer(2), voiding(2), *marked)
    assert (recording.rows_used, recording.rows_skipped["it is voided"]) == (1, 3)


def test_accounts_of_two_systems_are_two_students(read):
    assert read(answer(1), answer(2, "http://Oak.example/")).students == ["17"]
    recording = read(answer(1), answer(2, "https://elm.example"), answer(3, "https://a.example/?b"))
    assert recording.students[0].startswith("account-")
    assert recording.students[1:] == ["elm.example:17", "oak.example:17"]
    assert recording.notes == [
        "account names that several systems use get their home page in front: 1"
    ]


def test_a_duration_that_is_none_gets_a_note(read):
    recording = read(answer(1, result={"success": True, "duration": "00:30"}))
    assert recording.notes == ["durations that are not ISO 8601 give no response time: 1"]


def test_a_statement_from_before_1970_is_skipped(read):
    recording = read(answer(1, timestamp="0001-01-01T00:00:00Z"), answer(2))
    assert (recording.rows_used, recording.rows_skipped) == (1, {"timestamp is no time": 1})


def test_numbers_of_any_size_are_read(read):
    result = {"score": {"scaled": 0.5, "max": 10**400}, "extensions": {"urn:n": 2**64 - 1}}
    assert [each.value for each in read(answer(1, result=result)).metrics] == [0.5]


def test_a_number_beyond_all_limits_does_not_crash_the_parser(tmp_path):
    path = tmp_path / "statements.json"
    path.write_text(
        json.dumps([answer(1, n=0), answer(2)]).replace('"n": 0', '"n": ' + "9" * 10**6)
    )
    assert read_recording(path, RecordingFormat.XAPI).rows_used == 2
    path.write_text('[{"n": 1e99999999999999999999}]')
    assert read_recording(path, RecordingFormat.XAPI).rows_read == 1
