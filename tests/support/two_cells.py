"""The cells north and south, of real peers."""

import asyncio
import json
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass
from pathlib import Path

from gaia_grpc.client import Client
from gaia_grpc.testing import Cluster
from tests.e2e.support import eventually
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import PATIENT

NOWHERE = "127.0.0.1:1"


@dataclass(frozen=True, slots=True)
class TwoCells:
    """Both clusters, and for each a client without a school."""

    north: Cluster
    south: Cluster
    old: Client
    new: Client

    def client(self, school_id: str) -> Client:
        return self.north.client(school=school_id, timeout=PATIENCE_S)

    async def move(self, school_id: str) -> None:
        await self.old.schools.close(school_id, to="south")
        await self.new.schools.put(school_id)


@asynccontextmanager
async def two_cells(
    folder: Path, *, north_peers: int = 1, secure: bool = False
) -> AsyncIterator[TwoCells]:
    """Runs both cells; their file is cells.toml in the folder."""
    file = folder / "cells.toml"
    file.write_text(f'[cells]\nnorth = "{NOWHERE}"\nsouth = "{NOWHERE}"', encoding="utf-8")
    settings = {**PATIENT, "metrics.window": "1h"}
    clusters = {
        name: Cluster(
            peers,
            settings=settings,
            secure=secure,
            program=("-m", "tests.support.cell_peer"),
            arguments=("--cell", name, "--cells", str(file)),
        )
        for name, peers in (("north", north_peers), ("south", 1))
    }
    async with AsyncExitStack() as stack:
        await asyncio.gather(*map(stack.enter_async_context, clusters.values()))
        lines = [
            f"{name} = {json.dumps(str(each.credentials) if secure else each.addresses)}"
            for name, each in clusters.items()
        ]
        file.write_text("\n".join(["[cells]", *lines]), encoding="utf-8")
        clients = [await stack.enter_async_context(each.client()) for each in clusters.values()]

        async def have_met() -> bool:
            known = [cell for each in clients for cell in await each.schools.cells()]
            return all(cell.reachable for cell in known)

        await eventually(have_met, "the cells reach each other")
        yield TwoCells(*clusters.values(), *clients)
