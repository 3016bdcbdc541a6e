"""Homework, personal links, sets that are open for one student, and holds during a lesson."""

import pytest

from gaia_grpc.state.base.commands import FEATURE_LEVEL, HOME_LEVEL, OVERTIME_LEVEL
from tests.state.access.school import digest
from tests.state.answers.sets import CLOSED, DRAFT, NUMBER, OPEN, OwnClass

MINUTE_MS, HOUR_MS, DAY_MS = 60_000, 3_600_000, 86_400_000


@pytest.fixture
def room():
    return OwnClass()


def links_of(room, *replaced):
    """Issues the links; returns their ids by name."""
    room.do(issue_links={**room.room, "replace_student_ids": [room.ids[at] for at in replaced]})
    by_id = {at.student_id: at.link_id for at in room.ask(list_links=room.room).list_links.links}
    return {name: by_id[student_id] for name, student_id in room.ids.items()}


def key_of(room, link_id):
    """Returns the key that a device gets for a link, or the reason of the refusal."""
    with room.caller("door"):
        found = room.query(look_up_link={"link_id": link_id})
    return found.refusal.reason or found.look_up_link.hold_key


def test_homework_opens_a_set_and_closes_it_at_its_time(room):
    room.do(put_set=room.revised(state=DRAFT))
    due_ms = room.now_ms + 60 * DAY_MS
    assert room.assign(due_ms=due_ms).state == OPEN
    room.do(put_set=room.revised(hint="Divide"))
    room.snapshot()
    room.wait(60 * DAY_MS - 1)
    assert (room.work().sets[0].due_ms, room.hand_in("1")) == (due_ms, 4)
    room.wait(1)
    assert (room.hand_in("2"), room.stored_set().due_ms) == ("SET_CLOSED", 0)


@pytest.mark.parametrize("ahead_ms", [-1, 0, 62 * DAY_MS])
def test_a_due_time_that_is_past_or_too_far_ahead_is_refused(room, ahead_ms):
    assert room.assign(due_ms=room.now_ms + ahead_ms) == "BAD_DUE_TIME"


def test_a_due_time_can_be_removed_and_does_not_outlast_a_closing(room):
    room.assign(due_ms=room.now_ms + DAY_MS)
    room.assign(due_ms=0)
    room.wait(DAY_MS)
    room.assign(due_ms=room.now_ms + DAY_MS)
    for state in (CLOSED, OPEN):
        room.do(put_set=room.revised(state=state))
    room.wait(DAY_MS)
    assert room.stored_set().state == OPEN


def test_homework_counts_as_an_open_set(room):
    room.do(put_set=room.revised(state=CLOSED))
    for _ in range(10):
        room.do(put_set=room.new_set([NUMBER]))
    assert room.assign(due_ms=room.now_ms + DAY_MS) == "TOO_MANY_OPEN_SETS"


def test_a_closed_set_opens_for_one_student_without_its_right_answers(room):
    ben = room.ids["Ben"]
    assert room.assign(reopen_student_id=ben) == "FAILED_PRECONDITION"
    room.lead(reveal_question_id=room.set.question_ids[0])
    room.do(put_set=room.revised(state=CLOSED))
    assert room.assign(reopen_student_id="nobody") == "NOT_FOUND"
    room.assign(reopen_student_id=ben, shows_right_answers=True)
    room.snapshot()
    assert room.stored_set().reopened_count == 1
    assert [(each.student_id, each.reopened) for each in room.results()] == [(ben, True)]
    assert (room.hand_in("1", name="Ben"), room.hand_in("1")) == (4, "SET_CLOSED")
    work = room.work("Ben", with_closed=True)
    assert (work.sets[0].closed, work.closed_sets, room.work().sets) == (False, [], [])
    assert b"0.75" not in work.SerializeToString()
    room.assign(close_student_id=ben)
    assert room.hand_in("2", name="Ben") == "SET_CLOSED"
    room.assign(reopen_student_id=ben)
    for state in (OPEN, CLOSED):
        room.do(put_set=room.revised(state=state))
    assert room.hand_in("2", name="Ben") == "SET_CLOSED"


def test_a_link_opens_all_of_one_students_work_beside_the_device_in_class(room):
    room.join("tablet")
    room.hand_in("1")
    links = links_of(room)
    key = key_of(room, links["Ana"])
    assert (links_of(room), len({*links.values()})) == (links, 3)
    assert room.hand_in("2", hold_key_sha256=digest(key)) == 3
    assert [each.text for each in room.work(key=key).sets[0].questions[0].answers] == ["1", "2"]
    assert (room.holds(key="tablet"), room.work("Ben", key)) == (True, "NAME_FREED")
    room.report(room.place(key=key))
    assert (room.membership().place.online, room.membership().has_link) == (True, True)
    room.snapshot()


def test_a_replaced_link_ends_and_a_sign_out_keeps_the_link(room):
    old = links_of(room)
    keys = {name: key_of(room, each) for name, each in old.items()}
    new = links_of(room, "Ana")
    room.do(free_names={**room.room, "student_ids": [room.ids["Ben"]]})
    assert [name for name, key in keys.items() if room.holds(name, key)] == ["Cem"]
    assert key_of(room, old["Ana"]) == "NO_SUCH_LINK"
    assert all(room.holds(name, key_of(room, each)) for name, each in new.items())


@pytest.mark.parametrize("level", [HOME_LEVEL - 1, FEATURE_LEVEL])
def test_signing_the_room_out_leaves_devices_at_home_alone(level):
    room = OwnClass(level=level)
    key = key_of(room, links_of(room)["Ana"])
    room.join("tablet")
    room.do(free_names={**room.room, "everybody": True})
    assert (room.holds(key="tablet"), room.holds(key=key)) == (False, level >= HOME_LEVEL)


def test_links_end_half_a_year_after_the_last_homework(room):
    link = links_of(room)["Ana"]
    key = key_of(room, link)
    room.wait(100 * DAY_MS)
    room.assign(due_ms=room.now_ms + DAY_MS)
    room.wait(180 * DAY_MS - 1)
    assert room.holds(key=key)
    room.wait(1)
    assert (room.holds(key=key), key_of(room, link)) == (False, "NO_SUCH_LINK")
    assert link.encode() not in room.snapshot()
    assert links_of(room)["Ana"] != link


ENDINGS = {
    "deletion": lambda at: at.do(delete_student_data={"student_id": at.ids["Ana"]}),
    "restore": lambda at: at.do(renew_cluster={"number_floor": 1 << 40}),
    "setting": lambda at: at.do(
        update_settings={"changes": [{"name": "classroom.join_codes", "value": "off"}]}
    ),
}


@pytest.mark.parametrize("kind", ENDINGS)
def test_a_link_ends_like_a_hold(room, kind):
    link = links_of(room)["Ana"]
    room.do(put_set=room.revised(state=CLOSED))
    room.assign(reopen_student_id=room.ids["Ana"])
    with room.caller("pat"):
        ENDINGS[kind](room)
    assert (key_of(room, link), link.encode() in room.snapshot()) == ("NO_SUCH_LINK", False)
    assert (room.ids["Ana"].encode() in room.snapshot()) == (kind != "deletion")


@pytest.mark.parametrize("kind", ["restore", "setting", "expiry"])
def test_the_teacher_learns_that_the_links_have_ended(room, kind):
    def told():
        found = room.ask(get_join=room.room).get_join
        return found.links_ended, found.links_end_ms, found.links_address

    assert told() == (False, 0, "")
    room.do(issue_links={**room.room, "address": "https://school.example"})
    links_of(room, "Ana")
    room.assign(due_ms=room.now_ms + DAY_MS)
    room.snapshot()
    assert told() == (False, room.now_ms + 180 * DAY_MS, "https://school.example")
    with room.caller("pat"):
        ENDINGS.get(kind, lambda at: at.wait(180 * DAY_MS))(room)
    room.snapshot()
    assert told() == (True, 0, "")
    if kind == "restore":
        links_of(room)
        assert told() == (False, room.now_ms + 180 * DAY_MS, "")
    room.do(delete_own_class=room.room)
    assert room.room["classroom_id"].encode() not in room.snapshot()


def test_classmates_see_no_right_answers_while_a_set_is_open_for_one_student(room):
    def seen():
        work = room.work(set_id=room.set.set_id, with_closed=True)
        return list(work.sets[0].questions[0].right_answers), work.closed_sets[0].version

    room.hand_in("1")
    room.do(put_set=room.revised(state=CLOSED))
    room.assign(shows_right_answers=True, reopen_student_id=room.ids["Ben"])
    hidden = seen()
    room.do(put_own_class={**room.room, "remove_student_ids": [room.ids["Ben"]]})
    assert (hidden[0], seen()[0]) == ([], ["0.75"])
    assert hidden[1] != seen()[1]


def test_a_student_learns_how_many_closed_sets_are_not_listed(room):
    for _ in range(23):
        room.set = room.do(put_set=room.new_set([NUMBER])).question_set
        room.set_ids["set_id"] = room.set.set_id
        room.hand_in("1")
        room.do(put_set=room.revised(state=CLOSED))
    work = room.work(with_closed=True)
    assert (len(work.closed_sets), work.more_closed_sets) == (20, 3)


@pytest.mark.parametrize("level", [HOME_LEVEL - 1, FEATURE_LEVEL])
def test_a_tablet_that_sleeps_as_its_week_ends_stays_signed_in(level):
    room = OwnClass(level=level)
    room.do(open_join={**room.room, "code": "WEEK", "stay": "STAY_WEEK"})
    room.take(code="WEEK")
    room.wait(7 * DAY_MS - 2 * MINUTE_MS)
    room.report(room.place(key="key"))
    room.report(room.place(key="key", online=False))
    room.wait(12 * MINUTE_MS)
    assert room.holds() == (level >= HOME_LEVEL)
    room.do(end_lesson=room.room)
    room.wait(5 * MINUTE_MS)
    assert not room.holds()


def test_only_the_teachers_of_a_class_get_its_links(room):
    links_of(room)
    with room.caller("lee"):
        assert room.query(list_links=room.room).refusal.reason == "NOT_FOUND"
        assert room.refuse(issue_links=room.room).reason == "NOT_FOUND"
        assert room.assign(due_ms=room.now_ms + DAY_MS) == "NOT_FOUND"


@pytest.mark.parametrize("level", [OVERTIME_LEVEL - 1, FEATURE_LEVEL])
def test_no_hold_ends_during_a_lesson(level):
    room = OwnClass(("answer.max_attempts", "100"), level=level)
    room.join("ana")
    room.join("absent", "Cem")
    room.wait(3 * HOUR_MS - 4 * MINUTE_MS)
    for _ in range(10):
        room.report(room.place(key="ana"))
        for name in ("Ana", "Ben"):
            room.hand_in("1", name=name)
        room.wait(4 * MINUTE_MS)
    assert (room.holds(key="ana"), room.holds("Cem", "absent")) == (level >= OVERTIME_LEVEL, False)
    room.snapshot()
    room.wait(15 * MINUTE_MS)
    assert not room.holds(key="ana")


def test_a_student_who_types_alone_keeps_her_hold_for_at_most_four_more_hours(room):
    room.join("ana")
    room.wait(3 * HOUR_MS - 30_000)
    for _ in range(4 * 120 + 1):
        assert room.holds(key="ana")
        room.report(room.place(key="ana", writing_question_ids=room.set.question_ids[2:3]))
        room.wait(30_000)
    assert not room.holds(key="ana")


@pytest.mark.parametrize("has_answers", [False, True])
def test_unsent_text_needs_the_teachers_word_unless_the_device_is_remembered(room, has_answers):
    room.join("first")
    if has_answers:
        room.hand_in("1")
    room.do(end_lesson=room.room)
    room.do(open_join={**room.room, "code": "NEXT", "stay": "STAY_WEEK"})
    room.take(key="next", code="NEXT", earlier_key_sha256=digest("first"), has_unsent_text=True)
    assert room.work(key="next").waits == room.member().waits == (not has_answers)
    room.confirm(room.member())
    assert not room.work(key="next").waits


def test_overdue_homework_takes_no_answer_while_its_timer_is_late(room):
    room.assign(due_ms=room.now_ms + DAY_MS)
    room.now_ms += DAY_MS
    assert (room.hand_in("1"), room.stored_set().state) == ("SET_CLOSED", OPEN)
