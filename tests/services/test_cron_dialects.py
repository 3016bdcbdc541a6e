"""The error for a cron expression of another scheduler names the equivalent."""

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.services.due_times import check_times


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
