"""`gaia schools`, `--school` and `gaia status --all`, over two real cells."""

from __future__ import annotations

import asyncio
import json
import shlex
from collections.abc import Awaitable, Callable
from pathlib import Path

import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.cli.upkeep.people import check_people
from tests.support.patience import PATIENCE_S
from tests.support.two_cells import two_cells

pytestmark = pytest.mark.e2e

Run = Callable[..., Awaitable[str]]
ALL = f"status --all --timeout {PATIENCE_S}"


@pytest.fixture
def run(capsys: pytest.CaptureFixture[str]) -> Run:
    """Runs a command and checks its exit code; returns its output with single spaces."""

    async def command(line: str, code: int = 0) -> str:
        ended = await asyncio.to_thread(main, shlex.split(line))
        text = " ".join("".join(capsys.readouterr()).split())
        assert ended == code, text
        return text

    return command


async def test_an_operator_moves_a_school(
    run: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with two_cells(tmp_path) as cells:
        monkeypatch.setenv("GAIA_CLUSTER", cells.north.addresses[0])
        for school, room, student in (
            ("oak", "5b", "ana"),
            ("elm", "6a", "ben"),
            ("ash", "7c", "cy"),
        ):
            assert await run(f"schools put {school}") == f"{school}: open"
            await run(f"classrooms put {room} --students {student} --school {school}")
        await cells.new.classrooms.put("6a", student_ids=["cy"])
        assert "a classroom '6a' already" in await run("schools move elm --to south", 1)
        assert "a student 'cy' already" in await run("schools move ash --to south", 1)
        assert "does not serve" in await run("schools move yew --to south", 1)
        assert "the peers know south" in await run("schools close oak --to sooth", 2)
        assert "--for-good" in await run("schools close oak", 2)
        assert await run("schools close ash --for-good") == "ash: closed"

        await run("questions put 5b why Why? --reference so --hint think --school oak")
        assert "@north" in await run("answers submit 5b why so --student ana --wait 0 --school oak")
        await run("budgets set oak 20.5 --per 30d --school oak")
        assert await run("schools move oak --to south") == "oak: moved to south; classrooms: 1"
        assert "oak 20.50 0.00 0.00 0 30d" in await run("budgets --school oak")
        assert (await cells.new.classrooms.get("5b")).classroom.school_id == "oak"
        [question] = [each async for each in cells.new.questions.list("5b")]
        assert (question.references, question.hint, question.counts.waiting) == (["so"], "think", 0)
        await cells.new.classrooms.change("5b", add_student_ids=["new"])
        assert json.loads(await run("schools move oak --to south --json"))["cellId"] == "south"
        rooms = {each.classroom_id: each.student_ids async for each in cells.new.classrooms.list()}
        assert rooms == {"5b": ["ana", "new"], "6a": ["cy"]}
        assert f"south yes {cells.south.addresses[0]}" in await run("schools find oak")

        monkeypatch.setenv("GAIA_SCHOOL", "oak")
        assert "elm open" in await run("schools"), "it concerns the cell of --cluster"
        assert "t-000000000001@south" in await run("tasks enqueue grade")
        assert "grade" in await run("tasks get t-000000000001@south")
        assert '"schoolId": "oak"' in await run(
            """call ClassroomService/PutClassroom '{"classroomId": "8d"}'"""
        )
        assert "cell south: 1 of 1 peers answer" in await run(f"status --timeout {PATIENCE_S}")
        monkeypatch.delenv("GAIA_SCHOOL")

        assert "south raft 1 of 1 1 leader n1 2 of 2 cells accept writes" in await run(ALL)
        await cells.south.aio.kill("n1")
        shown = json.loads(await run(f"{ALL} --json", 1))["cells"]
        assert [(each["writable"], each["schools"]) for each in shown] == [(True, 1), (False, None)]


async def test_two_schools_count_their_people_from_1(run, tmp_path, monkeypatch):
    def export(school, *students):
        (folder := tmp_path / school).mkdir(exist_ok=True)
        (folder / "classes.csv").write_text(f"sourcedId,title\n{school}-5b,Class 5b\n")
        rows = "".join(f"{school}-5b,{each},student\n" for each in students)
        head = f"classSourcedId,userSourcedId,role\n{school}-5b,7,teacher\n"
        (folder / "enrollments.csv").write_text(head + rows)
        return f"classrooms import {folder} --yes --school {school}"

    async def doctor():
        found = check_people(cells.north.addresses, PATIENCE_S, has_provider=False)
        return " ".join(each.line() for each in await asyncio.to_thread(list, found))

    async with two_cells(tmp_path) as cells:
        monkeypatch.setenv("GAIA_CLUSTER", cells.north.addresses[0])
        for school in ("oak", "elm", "ash"):
            await run(f"schools put {school}")
        await run(export("oak", 17, 18))
        stopped = await run(export("elm", 17), 1)
        assert "teacher 7 (elm, oak), student 17 (elm, oak)" in stopped
        assert "no classrooms" in await run("classrooms list --school elm")

        assert "needs --school" in await run(f"classrooms import {tmp_path} --prefix-ids", 2)
        assert "more than 128" in await run(f"{export('elm', 'x' * 125)} --prefix-ids", 1)
        assert "[schools.elm]" in await run(f"{export('elm', 17)} --prefix-ids")
        assert "1 changed" in await run(export("elm", 17, 18))
        assert "elm:7 students elm:17, elm:18" in await run("classrooms show elm:elm-5b")
        assert "2 schools share no" in await doctor()

        await run(f"{export('ash', 17)} --same-people")
        assert "warning: schools share these ids: teacher 7" in await run(export("ash", 17, 19))
        assert "would share these ids: student 18 (ash, oak)." in await run(export("ash", 18), 1)
        assert "warn schools: they share 2 ids" in await doctor()
        added = await run("classrooms add ash-5b --student 18")
        assert "has these ids too: teacher 7, student 17, student 18" in added
        exported = await run("classrooms export-student 17 --school oak")
        assert ("oak-5b" in exported, "ash-5b" in exported, "warning" in exported) == (1, 0, 1)
        forgotten = await run("classrooms forget-student 17 --yes --no-compact --school oak")
        assert "1 membership warning: another school" in forgotten

        await cells.new.classrooms.put("9z", teacher_ids=["elm:7"], student_ids=["18"])
        assert "warning: the other cell has" in await run("schools move elm --to south")
        assert "1 unchanged" in await run(export("elm", 17, 18))
        assert "--same-people" in await run("schools move oak --to south", 1)
        await run("schools move oak --to south --same-people")


async def test_a_token_stays_in_its_secure_cell(
    run: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with two_cells(tmp_path, secure=True) as cells:
        monkeypatch.setenv("GAIA_CREDENTIALS", str(cells.north.credentials))
        file = f"--cells {tmp_path / 'cells.toml'}"
        await run("schools put oak")
        await run("classrooms put 5b --students ana --school oak")
        assert "@north" in await run("tasks enqueue grade --school oak")
        assert "--cells FILE" in await run("schools move oak --to south", 2)
        assert "classrooms: 1" in await run(f"schools move oak --to south {file}")
        assert "its cell is south" in await run("tasks enqueue grade --school oak", 1)
        assert "2 of 2 cells" in await run(f"{ALL} {file}")
        assert "one secure cell" in await run("web --with-cells south", 2)
        monkeypatch.setenv("GAIA_CREDENTIALS", str(cells.south.credentials))
        assert "@south" in await run("tasks enqueue grade --school oak")
        assert "credentials" in await run("tasks get t-000000000001@north --school oak", 1)
