"""A page's alerts, when lists and events overlap and when its cursor is lost."""

import asyncio
from contextlib import asynccontextmanager
from types import SimpleNamespace

from gaia.alert.v1 import alert_pb2

from gaia_grpc import errors
from gaia_grpc.web.topics.alerts import AlertSubscription
from tests.support.virtual_time import in_virtual_time

OPEN, ACKNOWLEDGED = alert_pb2.ALERT_STATE_OPEN, alert_pb2.ALERT_STATE_ACKNOWLEDGED
RESOLVED = alert_pb2.ALERT_STATE_RESOLVED


def alert(name, state, sequence):
    return alert_pb2.Alert(alert_id=name, state=state, last_sequence=sequence)


class Alerts:
    """Lists `listed`, and its streams give the alerts or errors of `script`."""

    cluster_id = "school"

    def __init__(self, listed, script):
        self.listed, self.script, self.starts, self.cursor = listed, script, [], 0

    async def list(self, state, **_):
        for each in self.listed:
            if each.state == state:
                yield each

    @asynccontextmanager
    async def listen(self, after_sequence, **_):
        self.starts.append(after_sequence)
        yield self

    async def next(self, timeout):
        item = self.script.pop(0) if self.script else errors.PermissionDeniedError("the end")
        if isinstance(item, Exception):
            raise item
        self.cursor = item.last_sequence
        return alert_pb2.AlertEvent(sequence=self.cursor, alert=item)

    async def messages(self):
        sent = []

        async def send(message):
            sent.append(message)

        request = SimpleNamespace(text=lambda name: "")
        subscription = AlertSubscription(SimpleNamespace(alerts=self), None, request, send, 5)
        [error] = await asyncio.gather(subscription.run(), return_exceptions=True)
        assert str(error) == "the end"
        return sent


async def test_a_snapshot_has_the_newest_state_of_each_alert_in_whichever_order_it_came():
    listed = [alert("a", OPEN, 5), alert("a", ACKNOWLEDGED, 2), alert("b", OPEN, 1)]
    listed += [alert("c", OPEN, 1), alert("c", ACKNOWLEDGED, 7)]
    events = [alert("a", RESOLVED, 3), alert("b", RESOLVED, 4), alert("d", OPEN, 6)]
    [snapshot] = await Alerts(listed, [*events, alert("c", ACKNOWLEDGED, 7)]).messages()
    found = {each["alertId"]: int(each["lastSequence"]) for each in snapshot["alerts"]}
    assert (found, snapshot["cursor"]) == ({"a": 5, "c": 7, "d": 6}, "school:7")


@in_virtual_time
async def test_each_outage_continues_at_the_cursor_and_each_lost_cursor_gives_a_snapshot():
    restored = errors.FailedPreconditionError("restored", reason="CLUSTER_MISMATCH")
    script = [alert("a", OPEN, 1), errors.UnavailableError("down"), errors.OutOfRangeError("old")]
    script += [alert("b", OPEN, 2), errors.OutcomeUnknownError("lost"), restored]
    alerts = Alerts([], [*script, alert("c", OPEN, 3)])
    assert [each["type"] for each in await alerts.messages()] == ["snapshot", "alert"] * 3
    assert alerts.starts == [None, 1, None, 2, None]
