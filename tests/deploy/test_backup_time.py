"""The nightly backup is due at a time that every day has: systemd and Kubernetes skip any other."""

import re
from datetime import UTC, datetime, timedelta
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

DEPLOY = Path(__file__).parents[2] / "deploy"
ZONES = (
    "Europe/London", "Europe/Berlin", "Europe/Helsinki", "America/New_York", "America/Santiago",
    "Australia/Sydney", "Pacific/Chatham",
)  # fmt: skip


@pytest.mark.parametrize(
    ("name", "pattern"),
    [
        ("systemd/gaia-backup.timer", r"OnCalendar=\*-\*-\* (?P<hour>\d+):(?P<minute>\d+)"),
        ("kubernetes/gaia.yaml", r'schedule: "(?P<minute>\d+) (?P<hour>\d+) \* \* \*"'),
    ],
)
def test_daylight_saving_time_skips_no_backup(name, pattern):
    found = re.search(pattern, (DEPLOY / name).read_text())
    for zone in map(ZoneInfo, ZONES):
        first = datetime(2027, 1, 1, int(found["hour"]), int(found["minute"]), tzinfo=zone)
        for due in (first + timedelta(days) for days in range(365)):
            assert due.astimezone(UTC).astimezone(zone).time() == due.time(), due
