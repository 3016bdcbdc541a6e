"""What `gaia_grpc.testing` offers to tests of apps: students, alerts, leaks, and its first test."""

import asyncio
import re
import subprocess
import sys
import threading
from collections.abc import Callable
from pathlib import Path

import pytest
from gaia.session.v1 import session_pb2

from gaia_grpc.client import Client
from gaia_grpc.errors import PermissionDeniedError
from gaia_grpc.testing import (
    TROUBLES,
    Cluster,
    NoLeaks,
    Simulator,
    SocketAlerts,
    WebProcess,
    free_ports,
    leaks,
    peer_environment,
)
from tests.support.pages import ROOT
from tests.support.patience import PATIENCE_S

PAGE = ROOT / "docs/apps/test-your-app.md"


# --- students, sessions and tasks -----------------------------------------------------------------


@pytest.mark.e2e
async def test_students_in_trouble_raise_alerts_over_grpc_and_on_web_pages(
    cluster1: Cluster, no_leaks: None
) -> None:
    web = await asyncio.to_thread(WebProcess, cluster1.addresses)
    async with (
        Client.connect(cluster1.addresses) as client,
        client.alerts.listen(classroom_id="room") as teacher,
        web.alerts(classroom_id="room") as page,
    ):
        school = Simulator(client, classroom_id="room")
        await school.work(*(f"well-{number}" for number in range(20)))
        for trouble in TROUBLES:
            await school.struggle(trouble, trouble=trouble)
        for trouble in TROUBLES:
            event = await teacher.next(PATIENCE_S)
            assert event is not None
            assert event.alert.student_id == trouble
            assert (await page.next()).sequence == event.sequence
    await asyncio.to_thread(web.stop)


@pytest.mark.e2e
async def test_alerts_of_a_page_go_on_at_the_next_web_process(
    cluster1: Cluster, tmp_path: Path
) -> None:
    def serve() -> WebProcess:
        return WebProcess(cluster1.addresses, tmp_path / "tokens.json", port)

    [port] = free_ports(1)
    web = await asyncio.to_thread(serve)
    async with (
        Client.connect(cluster1.addresses) as client,
        web.alerts(classroom_id="next") as page,
    ):
        school = Simulator(client, classroom_id="next")
        await school.struggle("ana")
        assert (await page.next()).alert.student_id == "ana"
        web.kill()
        await school.struggle("ben")
        web = await asyncio.to_thread(serve)
        assert (await page.next()).alert.student_id == "ben"
        assert page.reconnects == 1
        with pytest.raises(PermissionDeniedError, match="valid token"):
            await SocketAlerts(f"ws://{web.address}/ws", "nonsense", {}).next()
    web.stop()


@pytest.mark.e2e
async def test_sessions_tasks_and_lessons_are_as_many_as_wanted(
    cluster1: Cluster, no_leaks: None
) -> None:
    async with Client.connect(cluster1.addresses) as client:
        school = Simulator(client, seed=3)
        async with school.sessions(2, tier=session_pb2.TIER_MANAGER) as sessions:
            assert {each.max_concurrent_tasks for each in sessions} == {5}
            tasks = await school.enqueue_tasks(12)
            claimed = await client.tasks.claim(
                sessions[0].session_id, max_tasks=5, include_unmatched=True
            )
            assert [task.priority for task in claimed.tasks] == [10, 10, 5, 5, 5]
            assert {task.task_id for task in claimed.tasks} < {task.task_id for task in tasks}
        assert await school.lesson(["ana", "ben"], seconds=0.5, rate=40) == 40


# --- leaks ----------------------------------------------------------------------------------------


def leave_thread(ending: threading.Event) -> None:
    threading.Thread(target=ending.wait, name="forgotten").start()


def leave_process(ending: threading.Event) -> None:
    program = "import sys; sys.stdin.read()"
    process = subprocess.Popen([sys.executable, "-c", program], stdin=subprocess.PIPE)

    def end() -> None:
        ending.wait()
        process.communicate()

    threading.Thread(target=end, name="asyncio_helper").start()


def leave_file(ending: threading.Event) -> None:
    file = PAGE.open()

    def end() -> None:
        ending.wait()
        file.close()

    threading.Thread(target=end, name="asyncio_helper").start()


@pytest.mark.parametrize(
    ("leave", "named"),
    [
        (leave_thread, "thread forgotten"),
        (leave_process, r"process \d+ \(.*sys.stdin.read"),
        (leave_file, r"descriptor \d+ \(.*test-your-app.md"),
    ],
)
def test_what_a_test_leaves_behind_is_named(
    leave: Callable[[threading.Event], None], named: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(leaks, "SETTLE_S", 0.1)
    ending = threading.Event()
    try:
        with pytest.raises(AssertionError, match=named), NoLeaks():
            leave(ending)
    finally:
        ending.set()


async def test_a_forgotten_task_is_named(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(leaks, "SETTLE_S", 0.1)
    with pytest.raises(AssertionError, match="task forgotten"):
        async with NoLeaks():
            task = asyncio.create_task(asyncio.Event().wait(), name="forgotten")
    task.cancel()


# --- the first test of the manual -----------------------------------------------------------------


@pytest.mark.e2e
def test_the_first_test_of_the_manual_passes(tmp_path: Path) -> None:
    """In the strict mode of pytest-asyncio. This suite has the other one, and pytest-xdist."""
    plugin, test, *_ = re.findall(r"^```python\n(.*?)^```$", PAGE.read_text("utf-8"), re.M | re.S)
    (tmp_path / "conftest.py").write_text(plugin)
    (tmp_path / "test_alerts.py").write_text(test)
    leaking = "def test_that_leaks(no_leaks):\n    global kept\n    kept = open(__file__)\n"
    (tmp_path / "test_leaking.py").write_text(leaking)
    # Without it pytest-asyncio warns, which `make race` makes an error.
    (tmp_path / "pytest.ini").write_text("[pytest]\nasyncio_default_fixture_loop_scope = function")
    done = subprocess.run(
        [sys.executable, "-m", "pytest", "-q", str(tmp_path)],
        cwd=tmp_path,
        env=peer_environment(),
        capture_output=True,
        text=True,
        timeout=3 * PATIENCE_S,
        check=False,
    )
    assert "1 failed, 1 passed" in done.stdout, done.stdout
    assert "the test leaves behind: descriptor" in done.stdout
