"""What the command, the SDK and the doctor advise about schedules."""

import asyncio
import re
from datetime import UTC, datetime
from itertools import takewhile

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.cli.upkeep.queue import check_queue
from gaia_grpc.client import connect_blocking
from gaia_grpc.client._tasks._schedules import step_warning
from gaia_grpc.services.due_times import times_after
from tests.client.recording_peer import RecordingPeer
from tests.support.local_cluster import until
from tests.support.patience import PATIENCE_S


@pytest.mark.parametrize(
    ("cron", "interval"),
    [("0/45 * * * *", "45m"), ("0 */18 * * *", "18h")],
)
def test_a_step_that_is_no_interval_gets_a_warning(cron, interval):
    assert f"--every {interval}" in step_warning(cron)


@pytest.mark.parametrize(
    "cron",
    [
        "*/15 */24 * * *",
        "*/0 * * * *",
        "0 8-18/5 */2 * *",
        "0 0 * * */2",
        "0 0 1 * MON",
        "0 0 */1 * MON",
        "@daily",
        "",
    ],
)
def test_other_expressions_get_none(cron):
    assert not step_warning(cron)


def days_in_2027(cron):
    begin, end = (int(datetime(year, 1, 1, tzinfo=UTC).timestamp()) * 1000 for year in (2027, 2028))
    times = times_after(task_pb2.Schedule(cron=cron), begin - 1)
    return [datetime.fromtimestamp(due / 1000, UTC) for due in takewhile(end.__gt__, times)]


@pytest.mark.parametrize(
    ("cron", "dates", "weekdays"),
    [("0 0 */2 * MON", range(1, 32, 2), [1]), ("0 0 13 * */3", [13], [3, 6, 7])],
)
def test_a_step_that_makes_both_day_fields_count_gets_a_warning(cron, dates, weekdays):
    def matching(combine):
        days = days_in_2027("@daily")
        return [day for day in days if combine((day.day in dates, day.isoweekday() in weekdays))]

    advised = re.search("must match both .* write `(.+)` and `(.+)`", step_warning(cron))
    either = f"0 0 {advised[1]} * {advised[2]}"
    assert days_in_2027(cron) == matching(all)
    assert (days_in_2027(either), step_warning(either)) == (matching(any), "")


def test_the_command_and_the_sdk_warn_and_create_the_schedule(gaia, shared_cluster, caplog):
    code, _, error = gaia("schedules", "put", "slow", "--type", "slow", "--cron", "*/45 * * * *")
    with connect_blocking(shared_cluster.addresses) as client:
        client.schedules.put("slow", "slow", cron="*/45 * * * *")
        client.schedules.delete("slow")
    assert (code, "--every 45m" in error, "every=2700" in caplog.text) == (0, True, True)


def test_a_step_beyond_its_field_creates_no_schedule(gaia):
    code, _, error = gaia("schedules", "put", "odd", "--type", "odd", "--cron", "*/90 * * * *")
    assert (code, "--every 90m" in error, "odd" in gaia("schedules")[1]) == (1, True, False)


def test_the_doctor_does_not_advise_cancelling_a_finished_task(gaia, shared_cluster):
    def advice():
        return str(asyncio.run(check_queue(shared_cluster.addresses, PATIENCE_S)))

    with connect_blocking(shared_cluster.addresses) as client:
        client.schedules.put("stuck", "stuck", every=1)
        try:
            asyncio.run(until(lambda: any(s.status.skipped_total for s in client.schedules.list())))
            status = client.schedules.put("stuck", "stuck", cron="0 0 29 2 *").schedule.status
            assert status.last_task_id in advice()
            client.tasks.cancel(status.last_task_id)
            assert "stuck" not in advice()
            assert gaia("tasks", "delete", status.last_task_id, "--yes")[0] == 0
            assert status.last_task_id not in advice()
        finally:
            client.schedules.delete("stuck")


async def test_the_doctor_names_each_schedule_that_does_not_run_and_its_remedy():
    statuses = {
        "running": {},
        "resting": {"paused": True},
        "orphan": {"paused": True, "stop_reason": "its creator is gone"},
        "slow": {"last_skip_reason": "t-000000000007 was unfinished"},
    }
    schedules = [{"name": name, "status": status} for name, status in statuses.items()]
    with RecordingPeer() as peer:
        peer.responses["ListSchedules"] = [task_pb2.ListSchedulesResponse(schedules=schedules)]
        resting, orphan, slow = await check_queue([peer.address], PATIENCE_S)
    assert "`gaia schedules resume resting`" in resting.text
    assert "orphan is stopped, as its creator is gone" in orphan.text
    assert "`gaia tasks explain t-000000000007`" in slow.text
