"""Stands in for the cluster while a check replays a real flow. It has no way to write."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Sequence

from gaia.task.v1.task_pb2 import NewTask, Task

from gaia_grpc.client._typed._children import Children, Wait
from gaia_grpc.client._typed._local import LocalClaim


class DryClaim(LocalClaim):
    def __init__(
        self, flow: Task, children: list[Task], read_payload: Callable[[str], Awaitable[bytes]]
    ) -> None:
        super().__init__(flow, {})
        self.children = DryChildren(self, children, read_payload)


class DryChildren(Children):
    """The children stay as they were read. So a new one never ends, and neither does a new step."""

    is_dry = True

    def __init__(
        self, claim: DryClaim, children: list[Task], read_payload: Callable[[str], Awaitable[bytes]]
    ) -> None:
        super().__init__(claim)
        self._children, self._read_payload = children, read_payload
        self.skipped: list[str] = []
        self.is_certain = False

    def report_skipped(self, skipped: list[str], *, is_certain: bool) -> None:
        self.skipped = skipped
        self.is_certain = is_certain

    async def read(self, changed_since: object = None) -> list[Task]:
        return self._children

    async def read_flow(self) -> Task:
        return self.claim.task

    async def count_unread(self) -> int:
        return 0

    async def _payload(self, child: Task) -> bytes:
        return await self._read_payload(child.task_id)

    async def ended(self, groups: set[str]) -> set[str]:
        return set()

    async def wait_for_end(self, group: str) -> None:
        await asyncio.Event().wait()

    async def start(self, specs: Sequence[NewTask]) -> None:
        pass

    async def add_wait(self, wait: Wait, duration_s: float) -> None:
        pass

    def cancel(self, group: str) -> None:
        pass
