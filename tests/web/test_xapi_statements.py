"""From the body of an xAPI request to batches: ids, times, students and broken statements."""

import copy
import json
from functools import partial

import pytest
from hypothesis import given
from hypothesis import strategies as st

from gaia_grpc.files import reported_together
from gaia_grpc.files.reported_together import Reported, Reports
from gaia_grpc.files.xapi import read_answer
from gaia_grpc.web.doors.statements import Sender, convert, parse
from tests.classroom.test_statements import SAMPLES
from tests.web import statements
from tests.web.statements import VERBS, answer, in_course

NOW_S = 1_800_000_000
SERVER, DEVICE = Sender("math"), Sender("math", "5b", student_id="ben")
timestamp = partial(statements.timestamp, now_s=NOW_S)


def read(*found, sender=SERVER, reports=None):
    parsed = parse(json.dumps(found).encode(), "application/json")
    return convert(parsed, sender, NOW_S * 1000, reports or Reports())


def ages_s(converted):
    batches = converted.request.batches
    return [(each.sent_at_ms - each.metrics[0].event_time_ms) / 1000 for each in batches]


@pytest.mark.parametrize("sample", SAMPLES, ids=lambda sample: sample["name"])
def test_a_sample_gives_the_metrics_that_a_replay_does(sample):
    batches = read(*sample["statements"], sender=DEVICE).request.batches
    found = [[metric.metric_type, metric.value] for each in batches for metric in each.metrics]
    assert found == sample["metrics"]


def test_only_the_account_of_a_server_names_its_system():
    def ids(actor, sender=SERVER):
        [batch] = read(answer(actor=actor, timestamp=timestamp()), sender=sender).request.batches
        return batch.student_id, batch.account_id

    account = {"account": {"homePage": "https://Oak.example/", "name": "17"}}
    assert ids(account) == ("17", "oak.example:17")
    assert ids(account, Sender("math", lms="m")) == ("m:17", "m:oak.example:17")
    assert ids(account, DEVICE) == ("ben", "")
    assert ids({"mbox": "mailto:ana@oak.example"}) == ("ana@oak.example", "")
    assert ids({"mbox": "mailto:ana@oak.example"}, Sender("math", lms="m")) == (
        "m:ana@oak.example",
        "",
    )
    assert ids(account, Sender("math", same_people=True)) == ("17", "")
    odd = [{"account": {"homePage": f"https://oak.example/?{at}", "name": "17"}} for at in "ab"]
    assert [ids(each)[1][:8] for each in odd] == ["account-"] * 2
    assert ids(odd[0]) != ids(odd[1])


def test_a_statement_is_known_by_its_id_or_else_by_its_content_and_time():
    def event(statement):
        return read(statement).request.batches[0].event_id

    same = partial(answer, id=None, timestamp=timestamp())
    assert event(same(id="A-1")) == event(same(id="a-1", success=True)) != event(same(id="a-2"))
    assert event(same()) == event(dict(reversed(same(stored=timestamp()).items())))
    others = [same(), same("ben"), same(success=True), same(timestamp=timestamp(1))]
    others += [same(object={"id": "urn:q2"}), same(timestamp=None), same(timestamp=None)]
    assert len(set(map(event, others))) == len(others)


def test_the_time_of_a_server_is_trusted():
    times = [timestamp(age_s) for age_s in (30, 55 * 60, 55 * 60 + 1, -3_600)]
    converted = read(*[answer(timestamp=each) for each in (*times, None, "noon")])
    assert ages_s(converted) == [30, 55 * 60, 0, 0]
    assert converted.skipped == {"too_old": 1, "invalid": 1}


@pytest.mark.parametrize("behind_s", [3 * 3_600, -3 * 3_600, -400 * 86_400])
def test_the_newest_statement_of_a_device_is_now(behind_s):
    left = answer(verb={"id": VERBS + "terminated"}, timestamp=timestamp(behind_s))
    times = [timestamp(behind_s + 20), timestamp(behind_s + 3_600), None]
    converted = read(left, *[answer(timestamp=each) for each in times], sender=DEVICE)
    assert ages_s(converted) == [20, 0]
    assert converted.skipped == {"no_answer": 1, "too_old": 1}


def to_question(number, age_s=30.0, student="ana", right=False):
    return answer(student, right, object={"id": f"urn:q{number}"}, timestamp=timestamp(age_s))


def test_errors_of_one_time_go_back_in_steps_for_each_student():
    quiz = [to_question(each, student=name) for name in ("ana", "ben") for each in range(3)]
    reports = Reports()
    for _ in range(2):  # a repeated request
        assert ages_s(read(*quiz, reports=reports)) == [30, 30, 65, 65, 100, 100]
    long_quiz = ages_s(read(*[to_question(each, 600) for each in range(200)]))
    assert (len(long_quiz), max(long_quiz)) == (200, 55 * 60)


@pytest.mark.parametrize(
    "actors",
    [
        [{"mbox": f"mailto:{name}@oak.example"} for name in ("ana", "ben")],
        [{"account": {"homePage": f"https://{at}.example", "name": "17"}} for at in ("oak", "elm")],
    ],
    ids=["addresses", "home pages"],
)
def test_the_quizzes_of_two_people_are_two_reports(actors):
    quiz = [to_question(each) | {"actor": actor} for each, actor in enumerate(actors * 2)]
    assert ages_s(read(*quiz)) == [30, 30, 65, 65]


def test_without_an_lms_the_address_names_the_classroom_and_not_the_course():
    course = in_course("https://oak.example/course/view.php?id=2")
    statement = answer(context=course, timestamp=timestamp())
    [batch] = read(statement, sender=Sender("math", "5b")).request.batches
    assert batch.classroom_id == "5b"


def test_a_quiz_in_single_requests_is_one_report():
    one = partial(read, sender=DEVICE, reports=Reports())
    ages = [ages_s(one(to_question(each, age_s))) for each, age_s in enumerate((9, 8.9, 9.1, 2))]
    assert ages == [[0], [35], [70], [0]]


def test_quick_tries_at_one_question_and_answers_a_second_apart_keep_their_times():
    assert ages_s(read(*[to_question(1) for _ in range(3)])) == [30] * 3
    assert ages_s(read(*[to_question(each, 30 - each) for each in range(3)])) == [30, 29, 28]


def test_reports_end_and_are_bounded(monkeypatch):
    monkeypatch.setattr(reported_together, "KEPT_REPORTS", 2)
    reports = Reports()

    def steps(student, number, time_ms):
        [found] = reports.earlier_ms([Reported(student, read_answer(to_question(number)), time_ms)])
        return found // 35_000

    first = [0, 1, 2, 3, 4, 0, 0, 0, *range(8, 20)]  # from the sixth on, three keep their time
    assert [steps("ana", each, 500 * each) for each in range(22)] == [*first, 0, 1]
    for student in ("ben", "cem"):
        steps(student, 1, 11_000)
    assert steps("ana", 99, 11_000) == 0


@pytest.mark.parametrize(
    ("right", "wrong", "burst", "in_window", "oldest_s"),
    [
        (27, 3, 2, (27, 3), 70),
        (92, 8, 2, (92, 8), 245),
        (15, 15, 2, (9, 9), 490),
        (3, 7, 5, (3, 7), 140),
        (5, 25, 5, (2, 12), 735),
    ],
)
def test_the_detector_sees_the_share_of_a_quiz_in_any_order(
    right, wrong, burst, in_window, oldest_s
):
    ordered = [True] * right + [False] * wrong
    for marks in (ordered, ordered[::-1], ordered[::2] + ordered[1::2]):
        converted = read(*[to_question(each, 0, right=mark) for each, mark in enumerate(marks)])
        kinds = [each.metrics[0].metric_type for each in converted.request.batches]
        ages = ages_s(converted)
        assert (ages == sorted(ages), ages[-1]) == (True, oldest_s)  # so it makes no second lesson
        seen = [kind for kind, age_s in zip(kinds, ages, strict=True) if age_s < 300]
        assert (seen.count("correct"), seen.count("error")) == in_window
        assert kinds[: sum(age_s < 60 for age_s in ages)].count("error") == burst


def test_a_record_of_learning_locker_and_a_time_in_lower_case_are_read():
    one = answer(timestamp=timestamp(7).replace("+00:00", "Z").lower())
    converted = read({"_id": "1", "statement": one})
    assert (converted.ids, ages_s(converted)) == ([one["id"]], [7])


def test_one_absurd_time_does_not_make_the_others_of_a_device_old():
    found = [answer(timestamp=each) for each in ("9999-01-01T00:00:00Z", timestamp(5))]
    assert ages_s(read(*found, sender=DEVICE)) == [0, 0]


@pytest.mark.parametrize(
    ("context", "classroom"),
    [
        (in_course("https://oak.example/course/view.php?id=2"), "oak:2"),
        (in_course("https://oak.example/course/course-v1:Oak+M+26"), "oak:course-v1:Oak+M+26"),
        (None, ""),
    ],
)
def test_an_lms_stands_before_student_and_course(context, classroom):
    statement = answer(17, timestamp=None, context=context)
    [batch] = read(statement, sender=Sender("math", lms="oak")).request.batches
    assert (batch.student_id, batch.classroom_id) == ("oak:17", classroom)


def test_broken_characters_and_huge_numbers_fail_nothing():
    text = json.dumps([answer(timestamp=None, a="A", b="B", c="C", id="\ud800")]).encode()
    text = text.replace(b'"A"', b'"\xff"').replace(b'"B"', b'"\n"').replace(b'"C"', b"9" * 5_000)
    assert (
        len(convert(parse(b"\xef\xbb\xbf" + text, ""), SERVER, 1, Reports()).request.batches) == 1
    )


@pytest.mark.parametrize("boundary", ["a+b", '"a+b"; charset=utf-8'])
@pytest.mark.parametrize("end", ["\r\n", "\n"])
def test_the_first_part_of_a_multipart_body_has_the_statements(boundary, end):
    sent = [answer(), answer()]
    lines = [
        "--a+b",
        "Content-Type: application/json",
        "",
        json.dumps(sent),
        "--a+b",
        "",
        "{",
        "--a+b--",
    ]
    assert parse(end.join(lines).encode(), f"multipart/mixed; boundary={boundary}") == sent


def places(value, path=()):
    yield path
    if isinstance(value, dict | list):
        for key in value if isinstance(value, dict) else range(len(value)):
            yield from places(value[key], (*path, key))


WHOLE = answer(
    timestamp=timestamp(),
    result={"score": {"min": 0, "max": 4, "raw": 3, "scaled": 0.75}, "duration": "PT4S"},
    context=in_course("https://oak.example/course/view.php?id=2"),
)
ODD = [None, True, 10**400, -1e308, 1e308, float("nan"), "", "\ud800", "x" * 200, [], [[1]], {}]
ODD += ["0001-01-01T00:00:00+23:00", "9999-12-31T23:59:59-23:00", "P" + "9" * 400 + "Y"]


@given(
    st.lists(st.tuples(st.sampled_from(list(places(WHOLE))[1:]), st.sampled_from(ODD)), max_size=3),
    st.sampled_from([SERVER, DEVICE, Sender("math", lms="oak")]),
)
def test_no_value_in_one_statement_fails_another(changes, sender):
    broken = copy.deepcopy(WHOLE)
    for (*path, last), value in sorted(changes, key=lambda change: -len(change[0])):
        inner = broken
        for key in path:
            inner = inner[key]
        inner[last] = value
    converted = read(broken, answer(timestamp=None, success=True), sender=sender)
    batches = converted.request.batches
    assert len(batches) + converted.skipped.total() == len(converted.ids) == 2
    assert batches[-1].metrics[0].metric_type == "correct"
    assert all(0 < metric.value <= 600_000 for each in batches for metric in each.metrics)


@pytest.mark.parametrize(
    ("actor", "student"),
    [
        ({"objectType": "Agent", "mbox": "mailto:ana@oak.example"}, "ana@oak.example"),
        ({"mbox": "ana@oak.example"}, "ana@oak.example"),
        ({"mbox_sha1sum": "5f" * 20}, "5f" * 20),
        ({"openid": "https://id.example/ana"}, "https://id.example/ana"),
        ({"mbox": "", "account": {"name": " ana "}}, "ana"),
        ({"account": {"name": True}}, None),
        ({"name": "Ana"}, None),
        ({"objectType": "Group", "account": {"name": "team-1"}}, None),
    ],
)
def test_the_forms_of_an_actor(actor, student):
    converted = read(answer(actor=actor, timestamp=None))
    found = [each.student_id for each in converted.request.batches]
    assert (found, converted.skipped) == (([student], {}) if student else ([], {"no_student": 1}))


@pytest.mark.parametrize(
    "times",
    [
        {"timestamp": "2027-01-15T07:59:30Z"},
        {"timestamp": "2027-01-15T07:59:30.0000000Z"},
        {"timestamp": "2027-01-15T13:29:30+05:30"},
        {"timestamp": "2027-01-14T23:59:30-0800"},
        {"timestamp": None, "stored": "2027-01-15T07:59:30Z"},
        {"timestamp": "2027-01-15T07:59:30Z", "stored": "2027-01-15T07:59:59Z"},
    ],
    ids=str,
)
def test_the_forms_of_a_time(times):
    assert ages_s(read(answer(**times))) == [30]


def test_the_type_of_a_multipart_body_may_have_any_case():
    sent = [answer()]
    body = f"--aB\r\n\r\n{json.dumps(sent)}\r\n--aB--".encode()
    assert parse(body, "Multipart/Mixed; Boundary=aB") == sent
