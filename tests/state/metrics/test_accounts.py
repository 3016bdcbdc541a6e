"""Accounts that two systems have under one name."""

import random
from collections import Counter

import pytest

from gaia_grpc.state.base.commands import ONE_PERSON_LEVEL
from gaia_grpc.state.metrics import accounts
from tests.state.access.school import APP, School, with_class
from tests.state.metrics.lessons import ROOM
from tests.state.snapshot_checks import check_frozen, check_restored
from tests.state.test_schools_apart import room, with_oak
from tests.state.test_student_export import export
from tests.support.quick_run import few

DAY_MS = 86_400_000


def send(log, home, student="17", **fields):
    """Sends a right answer; returns why it is refused."""
    event = {"source_id": "", "source_epoch": 0, "sequence": 0, "event_id": str(len(log.entries))}
    fields = event | {"account_id": home and f"{home}:{student}"} | fields
    return log.publish([("correct", 1, log.now_ms)], student=student, **fields).reason


def counts(log, classroom_id=ROOM):
    found = Counter()
    for each in log.windows(classroom_id):
        found[each.student_id] += sum(metric.count for metric in each.metrics)
    return found


def test_the_first_account_keeps_the_id_and_another_is_a_student_of_its_own():
    log = School()
    for home, student in (("oak", "17"), ("elm", "17"), ("oak", "17"), ("elm", "18"), ("", "17")):
        send(log, home, student)
    send(log, "vendor", app="math")
    assert counts(log) == {"17": 4, "elm:17": 1, "18": 1}
    log.advance(100 * DAY_MS)
    log.do(delete_student_data={"student_id": "17"})
    send(log, "elm")
    assert counts(log) == {"elm:17": 1}
    check_restored(log.entries, 6)


def test_a_secure_cluster_refuses_a_second_account_until_a_roster_has_it():
    log = with_class()
    log.add("elsewhere", APP, classroom_ids=["room-2"])
    with log.caller("tablets"):
        assert [send(log, home, "ana") for home in ("oak", "elm")] == ["", "IDS_SHARED"]
    with log.caller("elsewhere"):
        assert send(log, "elm", "ana", classroom_id="") == "NOT_YOUR_CLASS"
    log.do(change_classroom={"classroom_id": "room-2", "add_student_ids": ["elm:ana", "elm:ben"]})
    with log.caller("tablets"):
        assert send(log, "elm", "ben", classroom_id="") == "NOT_YOUR_CLASS"
    with log.caller("elsewhere"):
        assert [send(log, "elm", each, classroom_id="") for each in ("ana", "ben")] == ["", ""]
    assert (counts(log), counts(log, "room-2")) == ({"ana": 1}, {"elm:ana": 1, "elm:ben": 1})


def test_a_secure_cluster_takes_a_first_account_that_no_roster_has():
    log = with_class()
    assert (send(log, "oak"), counts(log)) == ("", {"17": 1})


def test_a_replay_takes_no_id_from_a_live_account():
    log = School()
    assert send(log, "oak", timeline_id="replay") == send(log, "elm") == ""
    assert counts(log) == {"17": 1}


def test_a_school_exports_and_deletes_only_the_account_of_its_own_student():
    log = with_oak()
    log.do(put_classroom=room("elm-1") | {"same_people": True}, school_id="elm")
    begin_at = len(log.entries) + 1
    for school, classroom_id in (("oak", "oak-5b"), ("elm", "elm-1")):
        send(log, school, app=school, classroom_id=classroom_id)
    assert [each.account_id for each in export(log, "17", school_id="oak").accounts] == ["oak:17"]
    log.do(delete_student_data={"student_id": "17"}, school_id="oak")
    assert [b"elm:17" in each for each in log.stored("account")] == [True]
    check_frozen(log.entries, begin_at, lambda: 0)


def test_the_last_account_expires_too():
    log = School(("lesson.retention", "10d"))
    send(log, "oak")
    log.advance(11 * DAY_MS)
    log.do(advance_time={})
    assert not log.stored("account")


def test_an_account_goes_with_its_classroom_with_its_records_and_at_the_bound(monkeypatch):
    log = School(("lesson.retention", "10d"))
    log.do(put_classroom={"classroom_id": "gone"})
    for student in ("1", "2"):
        send(log, "oak", student)
    send(log, "oak", "3", classroom_id="gone")
    log.do(delete_classroom={"classroom_id": "gone"})
    log.advance(9 * DAY_MS)
    send(log, "oak", "1")
    assert len(log.stored("account")) == 2
    log.advance(2 * DAY_MS)
    log.do(advance_time={})
    assert [b"oak:1" in each for each in log.stored("account")] == [True]
    monkeypatch.setattr(accounts, "MAX_ACCOUNTS", 2)
    for student in ("4", "1", "5"):
        send(log, "oak", student)
    assert [b"oak:4" in each for each in log.stored("account")] == [False, False]


@pytest.mark.parametrize("seed", few(range(20), 2))
def test_from_the_level_on_each_account_has_one_student_and_no_student_two_accounts(seed):
    draw, log, students = random.Random(seed), School(level=ONE_PERSON_LEVEL - 1), {}
    for step in range(120):
        if step == 20:
            log.do(raise_feature_level={"level": ONE_PERSON_LEVEL})
        if draw.random() < 0.1:
            log.advance(draw.choice([3_600_000, DAY_MS]))
        home, name, app = draw.choice("ab"), str(draw.randrange(6)), draw.choice(["x", "y"])
        before = counts(log)
        send(log, home, name, app=app)
        [student] = counts(log) - before
        if step >= 20:
            is_first = (app, name) not in {key[1:] for key in students}
            wanted = students.setdefault((home, app, name), name if is_first else f"{home}:{name}")
        assert student == (wanted if step >= 20 else name), step
    check_restored(log.entries, 60)
