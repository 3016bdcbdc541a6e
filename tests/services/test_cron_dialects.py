"""The error for a cron expression of another scheduler names the equivalent."""

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.services.due_times import check_times, plan_run


def error_of(cron):
    return "".join(each.description for each in check_times(task_pb2.Schedule(cron=cron)))


@pytest.mark.parametrize(
    ("cron", "equivalent"),
    [
        ("0 9 * * SAT-SUN", "0 9 * * SAT,SUN"),
        ("0 9 * * 5-1", "0 9 * * 5-6,0-1"),
        ("0 9 * sep-jun mon-fri", "0 9 * SEP-DEC,JAN-JUN MON-FRI"),
        ("0 12,21-04/2 * * *", "0 12,21,23,1,3 * * *"),
        ("0 9 ? March Monday", "0 9 * MAR MON"),
        ("0 30 9 ? * MON *", "30 9 * * MON"),
        ("0 0 12 * * ?", "0 12 * * *"),
        ("@midnight", "@daily"),
        ("@annually", "@yearly"),
        ("@HOURLY", "@hourly"),
    ],
)
def test_the_error_names_an_expression_that_is_accepted(cron, equivalent):
    assert f"write `{equivalent}`" in error_of(cron)
    assert not error_of(equivalent)


@pytest.mark.parametrize(
    ("cron", "advice"),
    [
        ("CRON_TZ=Europe/Berlin 0 9 * * *", "--time-zone Europe/Berlin"),
        ("TZ=UTC @daily", "--time-zone UTC"),
        ("@every 90m", "--every 90m"),
        ("@reboot", "enqueue a task"),
        ("@often", "@hourly, @daily"),
        ("0 0 9 ? * 2", "needs 5"),
        ("0 12 * * ? *", "needs 5"),
        ("0 25 ? * *", "invalid hour"),
    ],
)
def test_no_expression_is_guessed_if_none_is_equivalent(cron, advice):
    assert advice in error_of(cron)
    assert "write `" not in error_of(cron)


@pytest.mark.parametrize(
    ("cron", "advice"),
    [
        ("*/90 * * * *", "--every 90m"),
        ("5,0-59/061 * * * *", "--every 61m"),
        ("*/90,5 * * * *", "--every 90m"),
        ("0 3/25 * * *", "--every 25h"),
        ("0 0 */32 * *", "--every 32d"),
        ("0 0 1 JAN-DEC/13 *", "month `JAN-DEC/13`"),
        ("0 0 * * */14", "day-of-week `*/14`"),
    ],
)
def test_a_step_beyond_its_field_is_refused(cron, advice):
    assert advice in error_of(cron)


def test_a_step_as_long_as_its_field_is_accepted():
    assert not error_of("*/60 */24 */31 */12 */7")


async def test_a_star_with_a_long_step_may_make_both_day_fields_count():
    first_monday, day_ms = "0 0 */100,1-7 * MON", 86_400_000
    assert not error_of(first_monday)
    run = await plan_run(task_pb2.Schedule(cron=first_monday), 4 * day_ms)  # 5 January 1970
    assert run.next_ms == 32 * day_ms


async def test_a_stored_schedule_with_a_step_beyond_its_field_still_runs_each_hour():
    hour_ms = 3_600_000
    run = await plan_run(task_pb2.Schedule(cron="*/90 * * * *"), hour_ms)
    assert (run.due_ms, run.next_ms) == ([hour_ms], 2 * hour_ms)
