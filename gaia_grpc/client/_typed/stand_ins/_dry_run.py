"""Stands in for the cluster while a check replays a real flow. It has no way to write."""

import asyncio
from collections import defaultdict
from collections.abc import Awaitable, Callable, Mapping, Sequence

from gaia.task.v1.task_pb2 import TASK_STATE_COMPLETED, NewTask, Task

from gaia_grpc.client._typed.stand_ins._local import LocalClaim
from gaia_grpc.client._typed.waits._children import Children, Wait
from gaia_grpc.client._typed.waits._keys import group_of


class DryClaim(LocalClaim):
    def __init__(
        self, flow: Task, children: list[Task], read_payload: Callable[[str], Awaitable[bytes]]
    ) -> None:
        super().__init__(flow, {})
        self.children = DryChildren(self, children, read_payload)

    def _write(self, data: bytes) -> None:
        """The cluster has accepted it, perhaps under a higher limit than the default."""


class DryChildren(Children):
    """The children stay as they were read. So a new one never ends, and neither does a new step."""

    is_dry, may_omit_messages = True, False
    is_check = True
    """False in `Task.replay`, which also goes beyond the last outcome that a worker has seen."""

    def __init__(
        self, claim: DryClaim, children: list[Task], read_payload: Callable[[str], Awaitable[bytes]]
    ) -> None:
        super().__init__(claim)
        self._children, self._read_payload = children, read_payload
        self.skipped: list[str] = []
        self.is_certain = False
        self.has_failed = False
        """Whether the flow's function has raised an error. That of a hook does not count."""
        self.false_patches: list[str] = []
        self.changed_steps: list[str] = []
        self.doubt = ""
        """Why the check can't say that the flow fits, although its replay succeeds."""
        self._results: defaultdict[str, list[bytes]] = defaultdict(list)
        for each in children:
            if each.state == TASK_STATE_COMPLETED:
                self._results[group_of(each.idempotency_key)].append(each.result)

    def results_of(self, group: str) -> list[bytes]:
        """Returns the results of a map's completed children, even if others are still open."""
        return self._results[group]

    def report_end(
        self, patches: Mapping[str, bool], changed_steps: list[str], *, has_failed: bool
    ) -> None:
        self.changed_steps = changed_steps
        self.false_patches = [name for name, value in patches.items() if not value]
        self.has_failed = has_failed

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

    def decline(self, messages: Sequence[Task], error: str) -> None:
        pass

    def cancel(self, group: str) -> None:
        pass
