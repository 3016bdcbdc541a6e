"""What a worker logs while many flows are held."""

import pytest

from gaia_grpc.app import App, Signal, step
from gaia_grpc.client import Worker
from gaia_grpc.client._worker import _hold
from tests.services.test_changed_flows import school
from tests.support.served_peer import eventually

__all__ = ["school"]

pytestmark = pytest.mark.twin_only
go = Signal("go", bool)


def app_with(address, *names):
    app = App(address, discover_peers=False)

    async def flow(number: int) -> None:
        await step(names[number], str)
        await go.wait(timeout=86_400)

    for task_type in ("flow", "other"):
        app.flow(task_type)(flow)
    return app


async def test_each_reason_is_logged_once_until_some_time_has_passed(school, caplog, monkeypatch):
    monkeypatch.setattr(_hold, "REPEAT_S", 3_600)
    flows = [await school.tasks.enqueue("flow", b"%d" % (each % 2)) for each in range(5)]
    flows.append(await school.tasks.enqueue("other", b"0"))
    await school.work_with(app_with(school.address, "a", "b"))
    for each in flows:
        await school.tasks.send_signal(each.task_id, "go", b"true")
    worker = Worker(school.client, name="w", concurrency=4)
    await app_with(school.address, "c", "d").register(worker)
    async with worker:
        await eventually(lambda: worker.counters.released == 6)
        await school.node.let_pass(20_000)
        await eventually(lambda: worker.counters.released >= 12)
        assert sorted(each.split("'")[1] for each in caplog.messages) == ["c", "c", "d"]
        assert flows[0].task_id in caplog.text
        monkeypatch.setattr(_hold, "REPEAT_S", 0)
        await school.node.let_pass(20_000)
        await eventually(lambda: len(caplog.messages) > 3)
