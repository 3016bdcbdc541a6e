"""The overload case reports alerts that never came apart from late ones."""

import asyncio
from contextlib import asynccontextmanager
from types import SimpleNamespace

import pytest
from gaia.alert.v1 import alert_pb2

from tools.benchmarks import devices, overload


class FakeSchool:
    """Raises an alert at once for the errors of each student in `heard`, and loses the others."""

    def __init__(self, heard):
        self._heard = heard
        self._events = asyncio.Queue()
        client = SimpleNamespace(alerts=self, cluster=self)
        self.bed = SimpleNamespace(client=client, pids=[], flood_s=60, seconds=lambda _: 0.05)

    async def take(self, count):
        return [FakeDevice(number, self) for number in range(count)]

    async def status(self):
        return SimpleNamespace(term=1)

    def report_errors(self, number):
        if number in self._heard:
            alert = alert_pb2.Alert(student_id=str(number), severity=alert_pb2.SEVERITY_HIGH)
            self._events.put_nowait(SimpleNamespace(alert=alert))

    @asynccontextmanager
    async def listen(self):
        async def events():
            while True:
                yield await self._events.get()

        yield events()


class FakeDevice:
    def __init__(self, number, school):
        self._number, self._school = number, school
        self.student_id = str(number)
        self.sent = self.acknowledged = self.open_calls = 0

    async def send(self, metric_types):
        self.sent += 1
        if metric_types == devices.STUCK:
            self._school.report_errors(self._number)


@pytest.mark.parametrize("heard", [{2, 10}, set()])
async def test_a_missing_alert_is_counted_and_is_no_delay(monkeypatch, heard):
    monkeypatch.setattr(devices, "WAIT_S", 2.0)

    # The students 2, 6, ... 26 get stuck.
    _, delay, missing = await overload.measure(FakeSchool(heard), 20, 1.5, "streams")

    assert (delay.samples, missing.value, missing.samples) == (len(heard), 7 - len(heard), 7)
    assert (delay.value < 1_900) == bool(heard), "without any alert, the goal must not be met"
    assert missing.meets(missing.first) is False
