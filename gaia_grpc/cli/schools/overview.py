"""`gaia status --all`: one line for each cell."""

import asyncio
from contextlib import suppress
from pathlib import Path
from typing import Any

from gaia_grpc.cli.connect import ask_statuses, connect
from gaia_grpc.cli.output import print_plain_json, print_table
from gaia_grpc.cli.schools.cells import Door, doors_in, doors_known_to
from gaia_grpc.cli.status_view import find_writer, peers_as_json, who_writes
from gaia_grpc.client import LOCAL
from gaia_grpc.errors import GaiaError

AT_ONCE = 32
"""Cells that are asked at the same time; each takes a socket for every peer."""


async def show_cells(cluster: str, file: Path | None, timeout_s: float, json_output: bool) -> int:
    """Asks all cells; returns the exit code."""
    if file is not None:
        doors = doors_in(file)
    else:
        async with connect(cluster) as client:
            doors = await doors_known_to(client)
    turn = asyncio.Semaphore(AT_ONCE)
    cells = await asyncio.gather(*(_look(name, doors[name], timeout_s, turn) for name in doors))
    writable = sum(cell["writable"] for cell in cells)
    if json_output:
        print_plain_json({"cells": cells})
    else:
        print_table(("CELL", "ENGINE", "PEERS", "SCHOOLS", "STATE"), map(_row, cells), "")
        print(f"{writable} of {len(cells)} cells accept writes")
    return 0 if writable == len(cells) else 1


async def _look(name: str, door: Door, timeout_s: float, turn: asyncio.Semaphore) -> dict[str, Any]:
    schools = None
    async with turn, door.client() as client:
        answers = await ask_statuses(client, timeout_s)
        living = [answer for answer in answers.values() if answer]
        strangers = sorted({answer.cell_id for answer in living} - {name, ""})
        if living and not strangers:
            with suppress(GaiaError, TimeoutError):
                async with asyncio.timeout(timeout_s):
                    known = client.schools.list(consistency=LOCAL)
                    schools = sum([school.open async for school in known])
    state = who_writes(living) if living else "no peer answers"
    return {
        "cellId": name,
        "engine": living[0].engine if living else "",
        "writable": bool(find_writer(living)) and not strangers,
        "state": f"an address leads to the cell {strangers[0]}" if strangers else state,
        "schools": schools,
        "peers": peers_as_json(answers),
    }


def _row(cell: dict[str, Any]) -> tuple[object, ...]:
    peers = f"{sum(peer['reachable'] for peer in cell['peers'])} of {len(cell['peers'])}"
    schools = "-" if cell["schools"] is None else cell["schools"]
    return cell["cellId"], cell["engine"] or "-", peers, schools, cell["state"]
