"""The directory of cells: each cell is a served peer with a log of its own."""

import asyncio
import json
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import grpc
import pytest
from gaia.school.v1 import school_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.errors import ConfigError
from gaia_grpc.files.cells import MAX_CELLS, CellEntry, read_cells
from gaia_grpc.services.schools import directory
from gaia_grpc.services.schools.cell import Cell, Page
from tests.e2e.support import eventually
from tests.support.served_peer import TIMEOUT_S, ServedPeer, failure_of, serve_peer

SILENT = "127.0.0.1:1"
"""Nothing listens there."""


@pytest.fixture(autouse=True)
def quick_directory(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(directory, "ASK_EVERY_S", 0.01)
    monkeypatch.setattr(directory, "LOOK_EVERY_S", 0.01)


def write(path: Path, **cells: Any) -> str:
    """Writes a file of cells; returns its name."""
    lines = [f"{name} = {json.dumps(value)}" for name, value in cells.items()]
    path.write_text("\n".join(["[cells]", *lines]), encoding="utf-8")
    return str(path)


@asynccontextmanager
async def platform(tmp_path: Path) -> AsyncIterator[tuple[ServedPeer, ServedPeer]]:
    """Serves the cells north and south; only north has the file."""
    async with serve_peer(cell="south") as south:
        cells = write(tmp_path / "cells.toml", north=[SILENT], south=[SILENT, south.address])
        async with serve_peer(cell="north", cells=cells) as north:
            yield north, south


async def put(peer: ServedPeer, school_id: str) -> None:
    request = school_pb2.PutSchoolRequest(school_id=school_id)
    await peer.schools.PutSchool(request, timeout=TIMEOUT_S)


async def close(peer: ServedPeer, school_id: str, to: str = "") -> None:
    request = school_pb2.CloseSchoolRequest(school_id=school_id, to_cell_id=to)
    await peer.schools.CloseSchool(request, timeout=TIMEOUT_S)


async def find(peer: ServedPeer, school_id: str) -> str:
    """Returns the cell of a school; "" if none is known."""
    request = school_pb2.FindSchoolRequest(school_id=school_id)
    try:
        return (await peer.schools.FindSchool(request, timeout=TIMEOUT_S)).cell.cell_id
    except grpc.aio.AioRpcError as error:
        if error.code() is not grpc.StatusCode.NOT_FOUND:
            raise
        return ""


async def found(peer: ServedPeer, school_id: str, cell_id: str) -> None:
    """Waits until the peer finds the school in the cell."""
    async with asyncio.timeout(TIMEOUT_S):
        while await find(peer, school_id) != cell_id:  # noqa: ASYNC110  # no event of its own
            await asyncio.sleep(0.005)


async def listed(peer: ServedPeer) -> list[school_pb2.Cell]:
    return list(
        (await peer.schools.ListCells(school_pb2.ListCellsRequest(), timeout=TIMEOUT_S)).cells
    )


async def test_a_school_is_found_wherever_it_lives(tmp_path: Path) -> None:
    async with platform(tmp_path) as (north, south):
        await put(north, "a")
        assert await find(north, "a") == "north"
        await put(south, "b")
        await found(north, "b", "south")
        assert await find(south, "b") == "south"
        assert await find(north, "c") == ""
        await close(north, "a", to="south")
        assert await find(north, "a") == "south"
        cells = await listed(north)
        assert [(cell.cell_id, cell.reachable, cell.school_count) for cell in cells] == [
            ("north", True, 0),
            ("south", True, 1),
        ]
        assert cells[1].cluster_id == south.node.machine.cluster_id
        assert await listed(south) == []


async def test_a_wrong_cell_names_the_right_one(tmp_path: Path) -> None:
    async with platform(tmp_path) as (north, south):
        await put(south, "b")
        await found(north, "b", "south")
        call = north.tasks.EnqueueTask(
            task_pb2.EnqueueTaskRequest(task_type="grade"),
            metadata=(("gaia-school", "b"),),
            timeout=TIMEOUT_S,
        )
        failure = await failure_of(call)
        assert (failure.reason, failure.metadata) == (
            "WRONG_CELL",
            {"school_id": "b", "cell_id": "south", "addresses": f"{SILENT},{south.address}"},
        )


async def test_a_school_can_not_be_put_into_two_cells(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with platform(tmp_path) as (north, south):
        await put(south, "b")
        await found(north, "b", "south")
        failure = await failure_of(put(north, "b"))
        assert (failure.code, failure.metadata) == (
            grpc.StatusCode.ALREADY_EXISTS,
            {"school_id": "b", "cell_id": "south"},
        )
        # From now on north hears of a change only if it asks for this school.
        monkeypatch.setattr(directory, "ASK_EVERY_S", 3_600.0)
        await close(south, "b", to="north")
        await put(north, "b")


@pytest.mark.parametrize("asked", ["put", "find"])
async def test_a_school_is_known_before_the_next_round_of_questions(
    asked: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(directory, "ASK_EVERY_S", 3_600.0)
    monkeypatch.setattr(directory, "NEWS_TIMEOUT_S", TIMEOUT_S)
    async with platform(tmp_path) as (north, south):

        async def has_asked() -> bool:
            return (await listed(north))[1].reachable

        await eventually(has_asked, "the first round is over")
        await put(south, "b")
        if asked == "put":
            assert (await failure_of(put(north, "b"))).code is grpc.StatusCode.ALREADY_EXISTS
        assert await find(north, "b") == "south"


async def test_a_school_may_leave_a_cell_that_is_lost(tmp_path: Path) -> None:
    async with platform(tmp_path) as (north, south):
        await put(south, "b")
        await found(north, "b", "south")
        await south.port.stop()
        await put(north, "b")
        assert await find(north, "b") == "north"


async def test_each_cell_lists_the_schools_that_have_left_it(tmp_path: Path) -> None:
    async with platform(tmp_path) as (north, south):
        for peer, school_id in ((north, "a"), (north, "closed"), (south, "moved"), (south, "b")):
            await put(peer, school_id)
        await close(north, "closed")
        await found(north, "b", "south")
        await south.port.stop()
        await put(north, "moved")
        assert [each.former_school_ids for each in await listed(north)] == [["closed"], ["moved"]]


async def test_a_changed_file_counts_at_once_and_a_bad_one_does_not(tmp_path: Path) -> None:
    async with platform(tmp_path) as (north, south):
        file = tmp_path / "cells.toml"
        file.write_text("[cells", encoding="utf-8")
        await put(south, "b")
        await found(north, "b", "south")
        write(file, north=[SILENT])
        await found(north, "b", "")
        write(file, north=[SILENT], south=south.address)
        await found(north, "b", "south")


async def test_a_silent_cell_is_not_reachable_and_keeps_its_schools(tmp_path: Path) -> None:
    async with platform(tmp_path) as (north, south):
        await put(south, "b")
        await found(north, "b", "south")
        await south.port.stop()
        async with asyncio.timeout(TIMEOUT_S):
            while (await listed(north))[1].reachable:  # noqa: ASYNC110  # no event of its own
                await asyncio.sleep(0.005)
        assert await find(north, "b") == "south"


async def test_peers_of_another_cell_are_not_taken_for_this_one(tmp_path: Path) -> None:
    """Somebody mixed up two addresses."""
    async with serve_peer(cell="south") as south:
        await put(south, "b")
        cells = write(tmp_path / "cells.toml", north=[SILENT], west=[south.address])
        async with serve_peer(cell="north", cells=cells) as north:
            assert await find(north, "b") == ""
            assert not (await listed(north))[1].reachable


def page(*schools: str, index: int, cluster_id: str = "c1", more: str = "") -> Page:
    return Page(
        schools=[school_pb2.School(school_id=school_id, open=True) for school_id in schools],
        through_index=index,
        cluster_id=cluster_id,
        next_page_token=more,
    )


async def test_a_cell_takes_changes_by_their_log_index() -> None:
    """Its peers may lag behind each other, and a restored cell counts from anew."""
    asked: list[tuple[int, str]] = []
    pages = [
        page("a", index=7, more="next"),
        page("b", index=9),  # "a" may have changed between the two pages
        page(index=5),
        page("c", index=8),
        page(index=3, cluster_id="c2"),
        page("d", index=3, cluster_id="c2"),
    ]

    async def ask(request: school_pb2.ListSchoolsRequest) -> Page:
        asked.append((request.after_index, request.page_token))
        return pages[len(asked) - 1]

    cell = Cell(CellEntry("north", ()), ask)
    known = []
    while len(asked) < len(pages):
        await cell.refresh()
        known.append("".join(cell.schools))
    assert asked == [(0, ""), (0, "next"), (7, ""), (7, ""), (8, ""), (0, "")]
    assert known == ["ab", "ab", "abc", "d"]
    assert cell.message().school_count == 1


async def test_a_late_answer_hides_no_newer_one() -> None:
    answers = [page("a", index=7), page("a", index=8)]
    answers[1].schools[0].open = False

    async def ask(request: school_pb2.ListSchoolsRequest) -> Page:
        answer = answers.pop(0)
        if answers:
            await asyncio.sleep(0)
        return answer

    cell = Cell(CellEntry("north", ()), ask)
    await asyncio.gather(cell.refresh(), cell.refresh())
    assert not cell.serves("a")


@pytest.mark.parametrize(
    ("text", "complaint"),
    [
        ("", 'needs a table [cells] with lines like north = ["HOST:PORT"]'),
        ("[cells]\nnorth = a:1\n", "line 2"),
        ('north = ["a:1"]', "there is no table or key 'north', only [cells]"),
        ('[cells]\nsouth = ["a:1"]', "has no cell 'north', which --cell names"),
        ('[cells]\nnorth = ["a:1"]\n"so uth" = ["a:1"]', "the cell 'so uth': its name must match"),
        ('[cells]\nnorth = ["a"]', "cells.north: 'a' is not HOST:PORT"),
        ("[cells]\nnorth = []", "cells.north: no peer address was given"),
        ("[cells]\nnorth = 7", "cells.north: is neither a list of HOST:PORT nor a credentials"),
        ('[cells]\nnorth = "north.json"', "north.json: can't be read: No such file"),
        (
            "[cells]\nnorth = 'a:1'\n" + "\n".join(f"c{n} = 'a:1'" for n in range(MAX_CELLS)),
            "has 1001 cells, at most 1000 are allowed",
        ),
    ],
)
def test_a_bad_file_is_refused_with_its_line_or_key(
    tmp_path: Path, text: str, complaint: str
) -> None:
    file = tmp_path / "cells.toml"
    file.write_text(text, encoding="utf-8")
    with pytest.raises(ConfigError) as caught:
        read_cells(file, "north")
    assert complaint in caught.value.message
    assert caught.value.message.startswith(str(file))


def test_a_secure_cell_has_a_credentials_file(tmp_path: Path) -> None:
    content = {"addresses": ["a:1", "b:1"], "ca": "", "token": "gaia_x"}
    (tmp_path / "south.json").write_text(json.dumps(content), encoding="utf-8")
    file = tmp_path / "cells.toml"
    write(file, north="a:1,b:2", south="south.json")
    cells = read_cells(file, "north")
    assert [entry.addresses for entry in cells.values()] == [("a:1", "b:2"), ("a:1", "b:1")]
    known = cells["south"].credentials
    assert known is not None
    assert known.token == "gaia_x"
