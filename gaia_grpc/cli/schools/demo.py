"""`gaia demo --cells`: two schools have class at the same time, each in a cell of its own."""

import asyncio
import json
import tempfile
from contextlib import AsyncExitStack
from pathlib import Path

from gaia_grpc.classroom import audit
from gaia_grpc.classroom.school import CALL_TIMEOUT_S, ClassOptions, ClassReport, School
from gaia_grpc.errors import ConfigError
from gaia_grpc.grading.handlers import GRADE
from gaia_grpc.testing import Cluster, JetStreamCluster

SCHOOLS = {"north": "oak", "south": "elm"}
"""By cell."""


async def hold_classes(options: ClassOptions) -> dict[str, ClassReport]:
    """Returns the report of each cell. Each class is given only the other cell's addresses."""
    async with AsyncExitStack() as stack:
        file = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="gaia-"))) / "cells.toml"
        cells = {
            "north": Cluster(3, arguments=("--cell", "north")),
            "south": JetStreamCluster(2, cell="south"),
        }
        for name, cluster in cells.items():
            await stack.enter_async_context(cluster)
            async with cluster.client(timeout=CALL_TIMEOUT_S) as client:
                await client.schools.put(SCHOOLS[name])
        await _introduce(cells, file)
        try:
            classes = [
                School(other.addresses, options, school=SCHOOLS[name])
                for name, other in zip(cells, reversed(cells.values()), strict=True)
            ]
        except ValueError as error:
            raise ConfigError(str(error)) from error
        async with asyncio.TaskGroup() as group:
            running = {
                name: group.create_task(each.run(cells[name].aio.heal))
                for name, each in zip(cells, classes, strict=True)
            }
        reports = {name: task.result() for name, task in running.items()}
        for name, report in reports.items():
            async with cells[name].client(timeout=CALL_TIMEOUT_S) as client:
                count = len([task async for task in client.tasks.list(task_type=GRADE)])
                engine = (await client.cluster.status()).engine
            what = f"papers of {SCHOOLS[name]} = all tasks to grade in {name}"
            report.rows.append(audit.row(what, options.papers, count, f"its log is on {engine}"))
        return reports


async def _introduce(cells: dict[str, Cluster], file: Path) -> None:
    """Starts all peers again with the file of cells. Their first start has drawn the ports."""
    lines = [f"{name} = {json.dumps(each.addresses)}\n" for name, each in cells.items()]
    await asyncio.to_thread(file.write_text, "".join(["[cells]\n", *lines]), encoding="utf-8")
    for cluster in cells.values():
        for node_id in cluster.node_ids:
            cluster.set_environment(node_id, {"GAIA_CELLS": str(file)})
        await cluster.aio.restart(*cluster.node_ids)
