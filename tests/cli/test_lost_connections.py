"""Commands that keep running report each loss and each return, and each only once."""

from contextlib import asynccontextmanager
from types import SimpleNamespace

from gaia.alert.v1 import alert_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.cli import alerts, follow, up

NOTES = [
    "connection lost; trying all peers ...",
    "reconnected to a:1; nothing was missed",
] * 2


class Stream:
    """It is interrupted twice, and then has a message."""

    address, cursor, interrupted = "a:1", 0, False

    def __init__(self, message):
        self._states, self._message = [False, True, True, False, False, True, True, False], message

    async def next(self, timeout):
        self.interrupted = self._states.pop(0)
        return None if self._states else self._message


@asynccontextmanager
async def giving(value):
    yield value


def test_a_watch_of_tasks_or_sessions(monkeypatch, capsys):
    monkeypatch.setattr(follow, "connect", giving)
    stream = Stream(task_pb2.WatchTasksResponse())
    follow.follow("", lambda _: giving(stream), "task", (), tuple, count=1, json_output=True)
    assert capsys.readouterr().err.splitlines() == NOTES


async def test_a_watch_of_alerts(capsys):
    events = alerts._with_notes(Stream(alert_pb2.AlertEvent()), clock="")
    await anext(events)
    await events.aclose()
    assert capsys.readouterr().err.splitlines() == ["waiting for alerts ... (Ctrl-C stops)", *NOTES]


def test_a_local_cluster_that_loses_its_majority(capsys):
    cluster = SimpleNamespace(majority=2, peers=[], newly_ended=list)
    counts = [3, 2, 1, 1, 2, 3, 1, 1]

    def wait(seconds):
        if not counts:
            return True
        living = counts.pop(0)
        cluster.peers = [SimpleNamespace(running=place < living) for place in range(3)]
        return False

    assert up._watch_peers(cluster, None, SimpleNamespace(wait=wait), restart=False) == 0
    lines = capsys.readouterr().out.splitlines()
    assert [line.partition(":")[0] for line in lines] == ["1 of 3 peers left, 2 are needed"] * 2
