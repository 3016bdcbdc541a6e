"""A long skip of log time erases nothing at first, and an operator can take a wrong one back."""

import pytest
from gaia.alert.v1 import alert_pb2
from gaia.command.v1.command_pb2 import CatchUp
from gaia.session.v1.session_pb2 import HEALTH_DEGRADED

from gaia_grpc.state.base.calendar import MAX_GAPS
from gaia_grpc.state.base.commands import (
    FEATURE_LEVEL,
    LATER_DAYS_LEVEL,
    PROBATION_LEVEL,
    WORKERS_LEVEL,
)
from tests.state.access.school import TEACHER, School, digest
from tests.state.answers.quiz import Quiz
from tests.state.harness import START_MS
from tests.state.metrics.lessons import ROOM
from tests.state.snapshot_checks import check_restored

MINUTE, HOUR, DAY = 60_000, 3_600_000, 86_400_000
WEEKEND = 64 * HOUR


class Clocked(Quiz):
    """A class with a written answer, a lesson, past windows, an alert and a replay."""

    outage_ms = 2 * HOUR + 13_000
    """Too short to be on probation, or to explain any lead of log time in these tests."""

    def __init__(self, *settings, **level):
        retention = ("alert.retention", "20d"), ("lesson.retention", "20d")
        super().__init__(("answer.retention", "7d"), *retention, *settings, **level)
        self.secure()
        self.learn()
        self.publish([("keypress", 1, 5)], timeline_id="replay", sent_at_ms=5)

    @property
    def log_ms(self):
        return self.now_ms - self.machine.calendar.taken_back_ms

    @property
    def clock(self):
        return self.machine.clock_status()

    def learn(self, student="ana"):
        self.submit(student=student)
        self.errors(0, 0, 0, 0, 0, student=student)

    def clocks_show(self, time_ms, *, running=False, agreed=True):
        """As a leader does, it proposes only what changes something."""
        body = {"to_ms": time_ms, "clocks": 2, "agreed": agreed, "while_running": running}
        is_needed = self.machine.needs(CatchUp(**body), self.now_ms)
        if is_needed:
            self.do(catch_up=body)
        self.now_ms = max(self.now_ms, self.machine.stamp_ms)
        self.run_for(0)
        return is_needed

    def skip(self, length_ms, **options):
        self.clocks_show(self.log_ms + length_ms, **options)

    def run_for(self, length_ms):
        self.advance(length_ms)
        self.do(advance_time={})

    def lessons(self):
        return self.ask(list_lessons={"classroom_id": ROOM}).list_lessons.lessons

    def kept(self):
        history = self.query(get_history={"student_id": "ana", "app_name": "reading"})
        found = {
            "answers": self.answers(),
            "lessons": self.lessons(),
            "alerts": self.alerts(student_id="ana"),
            "history": history.get_history.windows,
        }
        return {name for name, records in found.items() if records}

    def told(self):
        alerts = self.alerts(kind=alert_pb2.ALERT_KIND_OPERATIONAL)
        found = [each for each in alerts if each.pattern.startswith("clock")]
        return {each.pattern: each.explanation for each in found if not each.resolved_at_ms}

    def token(self, name, lifetime_ms):
        self.do(put_principal={"principal_id": name, "role": TEACHER})
        self.issue(name, name, lifetime_ms=lifetime_ms)

    def works(self, token):
        with self.caller(token):
            return not self.query(get_settings={}).refusal.reason


ALL = {"answers", "lessons", "alerts", "history"}


# --- probation ------------------------------------------------------------------------------------


def test_a_majority_of_clocks_ends_tokens_at_once_and_erases_after_72_hours_of_running():
    school = Clocked()
    school.token("sub", 30 * DAY)
    school.skip(100 * DAY)
    assert (school.works("sub"), school.kept()) == (False, ALL)
    assert school.windows(timeline_id="replay")
    [held] = school.clock.held_skips
    assert (held.length_ms, held.left_ms, held.reported) == (100 * DAY, 72 * HOUR, True)
    school.run_for(7 * HOUR)
    assert school.kept() == ALL
    school.run_for(65 * HOUR - 1)
    assert school.kept() == ALL - {"history"}  # its own 8 hours are over
    school.run_for(1)
    assert (school.kept(), school.told(), list(school.clock.held_skips)) == (set(), {}, [])
    check_restored(school.entries, len(school.entries) // 2)


def test_an_operator_confirms_a_skip_and_it_erases_at_once():
    school = Clocked()
    school.skip(100 * DAY)
    school.do(confirm_skips={})
    assert (school.kept(), school.told()) == (set(), {})
    assert not school.query(list_aggregates={"timeline_id": "replay"}).list_aggregates.aggregates


@pytest.mark.parametrize(
    ("length_ms", "running", "is_told"),
    [
        (WEEKEND, False, False),
        (7 * DAY, False, False),
        (8 * DAY, False, True),
        (2 * HOUR, True, True),
    ],
)
def test_operators_are_told_of_a_skip_of_over_a_week_or_of_running_peers(
    length_ms, running, is_told
):
    school = Clocked()
    school.skip(length_ms, running=running)
    assert len(school.clock.held_skips) == 1
    assert bool(school.told()) == is_told


def test_the_alert_says_what_will_be_erased_and_when():
    school = Clocked()
    school.skip(100 * DAY, running=True)
    text = school.told()["clock_skipped"]
    for part in ("100d while", "Written answers", "for 3d", "at 2024-02-25 22:13 UTC"):
        assert part in text


@pytest.mark.parametrize("hours_a_week", [1, 8, 40])
def test_a_series_of_outages_does_not_put_erasing_off_for_ever(hours_a_week):
    school = Clocked()
    for _ in range(2 * 72 // hours_a_week):
        school.skip(7 * DAY - hours_a_week * HOUR)
        school.run_for(hours_a_week * HOUR)
        assert len(school.machine.calendar.gaps) <= MAX_GAPS
    assert "answers" not in school.kept()


@pytest.mark.parametrize("level", [LATER_DAYS_LEVEL - 1, FEATURE_LEVEL])
@pytest.mark.parametrize(("period_ms", "on_ms"), [(7 * DAY, 45 * MINUTE), (DAY, 8 * HOUR)])
def test_a_probation_ends_on_the_third_later_day_on_which_the_cluster_runs(level, period_ms, on_ms):
    school, kept = Clocked(level=level), []
    school.skip(100 * DAY)
    for _ in range(3):
        school.run_for(on_ms)
        school.skip(period_ms - on_ms)
        school.run_for(MINUTE)
        kept.append("answers" in school.kept())
    assert kept == [True, True, level < LATER_DAYS_LEVEL]
    check_restored(school.entries, len(school.entries) // 2)


@pytest.mark.parametrize(("length_ms", "running"), [(HOUR, False), (30 * DAY, True)])
def test_restarts_on_one_day_and_further_jumps_of_the_clocks_end_no_probation(length_ms, running):
    school = Clocked()
    school.skip(100 * DAY)
    for _ in range(10):
        school.skip(length_ms, running=running)
        school.run_for(MINUTE)
    assert "answers" in school.kept()


def test_outages_do_not_count_while_the_clocks_are_behind():
    school = ahead_by(100 * DAY)
    left_ms = school.clock.held_skips[0].left_ms
    for _ in range(4):
        school.clocks_show(school.log_ms - 93 * DAY)
    assert school.clock.held_skips[0].left_ms == left_ms
    assert len(school.clock.held_skips) == 5


def test_an_upgrade_lengthens_the_probation_unless_an_operator_chose_it():
    for settings, expected in (((), "3d"), ((("clock.erase_after", "5h"),), "5h")):
        school = School(*settings, level=WORKERS_LEVEL)
        school.do(raise_feature_level={"level": PROBATION_LEVEL})
        found = school.ask(get_settings={}).get_settings.settings.settings
        assert {each.name: each.value for each in found}["clock.erase_after"] == expected


# --- log time is ahead ----------------------------------------------------------------------------


def ahead_by(wrong_ms, outage_ms=0):
    """Returns a school whose clocks were wrong for a minute."""
    school = Clocked()
    school.token("old", 30 * DAY)
    school.skip(outage_ms + wrong_ms)
    school.run_for(MINUTE)
    school.clocks_show(school.log_ms - wrong_ms)
    return school


def test_nothing_is_erased_by_a_skip_while_the_clocks_are_behind_it():
    school = ahead_by(100 * DAY)
    school.run_for(5 * DAY)
    assert school.kept() == ALL - {"history"}
    assert school.refuse(confirm_skips={}).reason == "FAILED_PRECONDITION"
    assert school.told().keys() == {"clock_wrong", "clock_skipped"}
    assert not school.clocks_show(school.log_ms - 100 * DAY), "it proposes the same again"


@pytest.mark.parametrize("wrong_ms", [100 * DAY, 3 * DAY - HOUR])
def test_while_log_time_is_ahead_a_token_ends_by_the_real_time(wrong_ms):
    """With the second lead, the outage takes the clocks past log time."""
    school = ahead_by(wrong_ms)
    school.token("sub", 12 * HOUR)
    school.token("intern", 4 * DAY)
    school.clocks_show(school.log_ms - wrong_ms + 3 * DAY)
    assert (school.works("sub"), school.works("intern")) == (False, True)


def test_clocks_that_are_behind_move_nothing_and_heal():
    school = Clocked()
    school.token("sub", 12 * HOUR)
    start_ms = school.log_ms
    for behind_ms in (400 * DAY, 100 * DAY):
        school.clocks_show(start_ms - behind_ms)
        assert (school.clock.ahead_ms, school.clock.ahead_since_ms) == (behind_ms, 0)
        assert "no skip explains" in school.refuse(take_back_skips={}).message
    school.clocks_show(start_ms)
    assert (school.log_ms, school.told(), school.works("sub")) == (start_ms, {}, True)
    assert "not ahead" in school.refuse(take_back_skips={}).message


@pytest.mark.parametrize("wrong_ms", [-400 * DAY, 400 * DAY])
def test_nights_that_wrong_clocks_hid_do_not_shorten_the_retention(wrong_ms):
    school = Clocked()
    school.skip(wrong_ms)
    school.learn("ben")
    school.skip(2 * DAY, running=True)
    school.run_for(7 * DAY - 1)
    assert school.answers(student_id="ben")
    school.run_for(1)
    assert not school.answers(student_id="ben")


@pytest.mark.parametrize("outage_ms", [0, WEEKEND])
def test_after_the_way_back_dates_are_true_and_tokens_have_their_real_time(outage_ms):
    wrong_ms = 100 * DAY + 12_345
    school = ahead_by(wrong_ms, outage_ms)
    school.clocks_show(school.log_ms - wrong_ms + 14 * HOUR)  # a night
    school.learn("ben")
    school.token("sub", 12 * HOUR)
    real_ms = school.log_ms - wrong_ms
    assert not school.works("old")
    school.do(take_back_skips={}, request_id="once")
    school.do(take_back_skips={}, request_id="once")

    assert (school.log_ms, school.told(), school.clock.ahead_ms) == (real_ms, {}, 0)
    [answer] = school.answers(student_id="ben")
    [alert] = school.alerts(student_id="ben")
    assert answer.submit_ms == alert.detected_at_ms == real_ms
    assert sorted(each.start_ms for each in school.lessons()) == [START_MS, real_ms]
    assert [each.length_ms for each in school.clock.held_skips] == [outage_ms][: bool(outage_ms)]
    assert school.works("old")
    assert not school.clocks_show(real_ms)
    school.run_for(12 * HOUR - 1)
    assert school.works("sub")
    school.run_for(1)
    assert not school.works("sub")
    assert school.log_ms == real_ms + 12 * HOUR


def test_each_metric_counts_once_in_the_past_windows_after_the_way_back():
    school = ahead_by(100 * DAY)
    school.errors(0, 0)
    school.run_for(20 * MINUTE)
    school.do(take_back_skips={})
    school.errors(0)
    school.run_for(20 * MINUTE)
    past = school.ask(get_history={"student_id": "ana", "app_name": "reading"}).get_history.windows
    counts = [metric.count for each in past for metric in each.aggregate.metrics]
    assert sum(counts) == 5 + 1 + 2 + 1, "with the hand-in"
    assert max(each.aggregate.window_end_ms for each in past) < school.log_ms


def test_clocks_that_are_behind_and_come_back_in_steps_leave_log_time_and_tokens_alone():
    school = Clocked()
    school.skip(WEEKEND)
    school.token("sub", 12 * HOUR)
    real_ms = school.log_ms
    for behind_ms in (49 * HOUR, HOUR, 0, DAY):
        school.clocks_show(real_ms - behind_ms, running=True)
    school.clocks_show(real_ms + MINUTE)  # after a restart
    assert (school.log_ms, school.works("sub"), school.told()) == (real_ms + MINUTE, True, {})


@pytest.mark.parametrize(
    ("outage_ms", "since_ms"), [(0, 0), (0, START_MS - DAY), (14 * HOUR, START_MS - DAY)]
)
def test_the_way_back_blames_the_wrong_skip_and_not_the_night_after_it(outage_ms, since_ms):
    school = Clocked()
    school.skip(outage_ms + 3 * HOUR)
    school.run_for(HOUR)
    school.learn("ben")
    school.skip(14 * HOUR)
    school.clocks_show(school.log_ms - 3 * HOUR, running=True)
    school.do(take_back_skips={"since_ms": since_ms})
    times_ms = sorted(each.submit_ms - START_MS for each in school.answers())
    assert times_ms == [0, outage_ms + HOUR]


def test_a_confirmed_outage_can_be_taken_back_too():
    school = ahead_by(100 * DAY)
    school.skip(200 * DAY)
    school.do(confirm_skips={})
    school.clocks_show(START_MS + MINUTE)
    school.do(take_back_skips={})
    assert school.log_ms == START_MS + MINUTE + 90_000  # the rest is within the tolerance


def test_a_replay_between_two_joined_skips_ends_at_the_same_time_on_a_restored_peer():
    school = Clocked()
    replay = {"timeline_id": "second", "sent_at_ms": 5}
    for number in range(MAX_GAPS + 1):
        school.skip(2 * DAY)
        school.run_for(1_000)
        if number == 1:
            school.publish([("keypress", 1, 5)], **replay)
    school.run_for(62 * MINUTE)
    school.publish([("keypress", 1, 5)], **replay)
    restored_at = len(school.entries)
    school.run_for(4 * HOUR)
    check_restored(school.entries, restored_at)


def test_two_wrong_skips_are_both_taken_back():
    school = Clocked()
    for student in ("ben", "cem"):
        school.skip(50 * DAY)
        school.run_for(HOUR)
        school.learn(student)
    school.clocks_show(START_MS + 2 * HOUR)
    school.do(take_back_skips={})
    times_ms = sorted(each.submit_ms - START_MS for each in school.answers())
    assert times_ms == [0, HOUR, 2 * HOUR]


def test_a_cluster_that_was_created_with_a_wrong_clock_goes_back_from_a_named_time():
    school, real_ms = Clocked(), START_MS - 400 * DAY
    school.clocks_show(real_ms)
    assert school.refuse(take_back_skips={"since_ms": real_ms + 1}).field == "since_ms"
    school.do(take_back_skips={"since_ms": real_ms - DAY})
    assert school.answers()[0].submit_ms == school.log_ms == real_ms
    school.advance(DAY)
    assert school.session(school.grader).health == HEALTH_DEGRADED


# --- log time is far behind -----------------------------------------------------------------------


@pytest.mark.parametrize(
    "confirmation",
    [
        {"confirm_skips": {}},
        {"update_settings": {"changes": [{"name": "clock.max_skip", "value": "132d"}]}},
    ],
)
def test_work_before_a_long_outage_is_confirmed_is_a_lesson_of_its_own_true_day(confirmation):
    school = Clocked()
    school.token("sub", 30 * DAY)
    school.do(invite_peer={"secret_sha256": digest("join"), "lifetime_ms": HOUR})
    school.skip(130 * DAY)
    school.run_for(1_000)
    school.learn("ben")
    real_ms = START_MS + 130 * DAY + 1_000
    assert school.log_ms + school.clock.behind_ms == real_ms
    school.clocks_show(real_ms + WEEKEND)
    assert school.clock.behind_ms // DAY == 129
    school.do(**confirmation)
    school.clocks_show(real_ms + WEEKEND)
    assert sorted(each.start_ms for each in school.lessons()) == [START_MS, real_ms]
    assert school.answers(student_id="ben")[0].submit_ms == real_ms
    assert (school.log_ms, school.told(), school.kept()) == (real_ms + WEEKEND, {}, ALL)
    assert (school.works("sub"), school.find("join").invitation) == (False, False)


def test_a_restore_confirms_the_age_of_its_backup():
    school = Clocked()
    body = {"cluster_id": "new", "source_cluster_id": "c-test", "renewal": {"number_floor": 10**9}}
    school.do(restore_cluster=body)
    school.skip(130 * DAY)
    assert (school.log_ms, school.kept(), school.told()) == (START_MS + 130 * DAY, ALL, {})
    school.do(invite_peer={"secret_sha256": digest("join"), "lifetime_ms": HOUR})
    school.skip(130 * DAY)
    assert school.clock.behind_ms > 120 * DAY
