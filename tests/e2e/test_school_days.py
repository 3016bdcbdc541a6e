"""What a school does with a secure cluster, with the commands that it types."""

import json
import os
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from gaia_grpc.client import Client, Worker
from gaia_grpc.errors import NotFoundError, PermissionDeniedError, UnauthenticatedError
from gaia_grpc.testing import Cluster, peer_environment
from tests.support.forked_commands import gaia_program
from tests.support.patience import PATIENCE_S

pytestmark = pytest.mark.e2e


class Office:
    """The operator's desk: a folder with credentials files."""

    def __init__(self, cluster: Cluster, folder: Path) -> None:
        self.folder = folder
        self._variables = {"GAIA_CREDENTIALS": cluster.credentials}

    def gaia(self, *arguments: str, fails: bool = False) -> str:
        """Runs a command; returns what it prints."""
        done = subprocess.run(
            [gaia_program(), *arguments],
            env={**peer_environment(self._variables), "PATH": os.environ["PATH"]},
            capture_output=True,
            text=True,
            timeout=PATIENCE_S,
        )
        assert (done.returncode != 0) is fails, done.stderr
        return done.stderr if fails else done.stdout

    def add(self, name: str, *options: str) -> Path:
        """Adds a person or a program; returns the file for it."""
        file = self.folder / f"{name}.json"
        file.write_text(self.gaia("access", "add", name, *options))
        return file


@pytest.fixture(scope="module")
def cluster(transport: str) -> Iterator[Cluster]:
    with Cluster(3, secure=True) as found:
        yield found


@pytest.fixture
def office(cluster: Cluster, tmp_path: Path) -> Office:
    return Office(cluster, tmp_path)


async def measure(file: Path, student: str, count: int = 5) -> None:
    """Sends errors of a student with the file of an app."""
    async with Client.connect(credentials=file) as client:
        buffer = client.metrics.buffer(student_id=student, app_name="math")
        for _ in range(count):
            buffer.record("error")
        await buffer.flush()


async def test_a_new_teacher_a_substitute_and_a_lost_laptop(office: Office) -> None:
    office.gaia("classrooms", "add", "5b", "--teacher", "kim", "--student", "ana")
    await measure(office.add("tablet-1", "--role", "app", "--classroom", "5b"), "ana")
    kim = office.add("kim", "--role", "teacher", "--label", "laptop")
    office.gaia("classrooms", "add", "5b", "--teacher", "lee")
    lee = office.add("lee", "--role", "teacher", "--expires", "12h")
    for file in (kim, lee):
        async with Client.connect(credentials=file) as client:
            [alert] = [each async for each in client.alerts.list()]
            assert alert.student_id == "ana"
            with pytest.raises(PermissionDeniedError):
                await client.tasks.enqueue("grade")
    office.gaia("access", "remove", "lee")
    office.gaia("classrooms", "remove", "5b", "--teacher", "lee")
    async with Client.connect(credentials=lee, connect_timeout=0) as client:
        with pytest.raises(UnauthenticatedError):
            await client.classrooms.get("5b")
    [line] = [x for x in office.gaia("access", "list", "kim").splitlines() if " laptop " in x]
    assert re.search(r" operator +- +[-0-9]{10} [:0-9]{8}$", line), "it ends with the last use"
    office.gaia("access", "revoke", "kim", "laptop")
    kim.write_text(office.gaia("access", "renew", "kim"))
    async with Client.connect(credentials=kim) as client:
        assert (await client.classrooms.get("5b")).classroom.teacher_ids == ["kim"]


async def test_tablets_are_lost_and_move_to_another_class(office: Office) -> None:
    office.gaia("classrooms", "add", "6a", "--student", "ben")
    folder = office.folder / "tablets"
    office.gaia(
        "access", "add", "t-6a", "--role", "app", "--classroom", "6a", "--count", "2",
        "--to", str(folder),
    )  # fmt: skip
    lost, kept = sorted(folder.iterdir())
    office.gaia("access", "remove", "t-6a-01")
    await measure(kept, "ben")
    async with Client.connect(credentials=lost, connect_timeout=0) as client:
        with pytest.raises(UnauthenticatedError):
            await client.cluster.settings()
    office.gaia("classrooms", "add", "7a", "--student", "dora")
    office.gaia("access", "set", "t-6a-02", "--classroom", "7a")
    await measure(kept, "dora")


async def test_a_pupil_changes_class_and_leaves_the_school(office: Office) -> None:
    office.gaia("classrooms", "add", "8a", "--teacher", "max", "--student", "eva")
    office.gaia("classrooms", "add", "8b", "--teacher", "mia")
    app = office.add("app-8", "--role", "app", "--classroom", "8a", "--classroom", "8b")
    teachers = [office.add(name, "--role", "teacher") for name in ("max", "mia")]
    await measure(app, "eva")
    office.gaia("classrooms", "remove", "8a", "--student", "eva")
    office.gaia("classrooms", "add", "8b", "--student", "eva")
    await measure(app, "eva")
    seen = []
    for file in teachers:
        async with Client.connect(credentials=file) as client:
            try:
                seen.append((await client.metrics.aggregate("eva", "math")).aggregate.classroom_id)
            except NotFoundError:
                seen.append("")
    assert seen == ["", "8b"]
    office.gaia("classrooms", "forget-student", "eva", "--yes")
    assert "eva" not in office.gaia("classrooms", "show", "8b")
    events = json.loads(office.gaia("audit", "--target", "student:eva", "--json"))["events"]
    callers = [event["principalId"] for event in events]
    assert callers[:2] == ["max", "mia"]
    assert len(callers) == 3


async def test_a_worker_needs_only_its_file(office: Office) -> None:
    file = office.add("grader", "--role", "worker")
    async with Client.connect(credentials=file) as client:
        worker = Worker(client, name="grader-1", specialty="math")

        @worker.task("grade")
        async def grade(task: object) -> bytes:
            return b"A"

        enqueued = await client.tasks.enqueue("grade", b"essay 7", affinity="math")
        async with worker:
            assert await client.tasks.result(enqueued.task.task_id) == b"A"
    reader = office.add("screen", "--role", "reader")
    async with Client.connect(credentials=reader) as client:
        task = (await client.tasks.get(enqueued.task.task_id)).task
        assert (task.payload, task.result) == (b"", b"")
