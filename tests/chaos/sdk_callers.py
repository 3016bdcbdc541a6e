"""Callers that share one SDK client, so that their calls are streamed, merged and numbered.

Unlike all others these calls are retried, by the SDK and with its own ids. The history has one call
for all attempts, and the checks of the queue apply to it as to any other.
"""

import asyncio
from collections import Counter
from collections.abc import Awaitable, Iterable
from typing import Any

from gaia_grpc.client import Client
from gaia_grpc.errors import (
    DomainError,
    GaiaError,
    OverloadedError,
    ResourceExhaustedError,
    UnavailableError,
)
from tests.chaos.caller import METHODS
from tests.chaos.history import Call, History, Outcome
from tests.chaos.log_record import LogRecord
from tests.chaos.witness import Check
from tests.chaos.workload import MakeCaller, Session, Worker

NAME = "sdk"
CALLERS = 6
TIMEOUT_S = 4.0


class SdkCallers(Worker):
    """In each turn, all callers enqueue, claim and complete a task at the same time."""

    def __init__(
        self,
        make_caller: MakeCaller,
        stopping: asyncio.Event,
        addresses: Iterable[str],
        history: History,
    ) -> None:
        super().__init__(NAME, make_caller, stopping)
        self._addresses = tuple(addresses)
        self._history = history

    async def run(self) -> None:
        session = Session(self.caller, NAME, 4 * CALLERS, self.stopping)
        await session.open()
        connecting = Client.connect(
            self._addresses,
            timeout=TIMEOUT_S,
            connect_timeout=0,
            discover_peers=len(self._addresses) > 1,
        )
        async with connecting as client, asyncio.TaskGroup() as group:
            group.create_task(session.beat())
            turn = 0
            while not self.stopping.is_set():
                turn += 1
                payloads = [f"{NAME}-{turn}-{number}" for number in range(CALLERS)]
                await asyncio.gather(*(self._cycle(client, session, each) for each in payloads))
                await self.pause(0.05, 0.5)

    async def _cycle(self, client: Client, session: Session, payload: str) -> None:
        key = payload if self.draw.random() < 0.3 else ""
        enqueue = client.tasks.enqueue(NAME, payload.encode(), idempotency_key=key)
        await self._record("enqueue_task", payload, {"payload": payload}, enqueue)
        claim = client.tasks.claim(session.session_id, task_types=[NAME])
        claimed = await self._record("claim_tasks", NAME, {}, claim)
        for task in claimed.tasks if claimed is not None else ():
            told = {"result": payload, "claim_token": task.claim_token}
            complete = client.tasks.complete(task, payload.encode())
            await self._record("complete_task", task.task_id, told, complete)

    async def _record(
        self, kind: str, key: str, argument: dict[str, Any], running: Awaitable[Any]
    ) -> Any:
        """Returns the response of a call, or None."""
        loop = asyncio.get_running_loop()
        call = self._history.add(Call(NAME, kind, key, "any", loop.time(), argument))
        try:
            response = await running
        except GaiaError as error:
            call.outcome, call.reason = _judge(error), error.instance_reason
            return None
        finally:
            call.returned_at = loop.time()
        call.outcome, call.answer = Outcome.OK, METHODS[kind][2](response)
        call.term, call.index = response.term, response.applied_index
        return response


def _judge(error: GaiaError) -> Outcome:
    if isinstance(error, UnavailableError | OverloadedError):
        return Outcome.FAILED
    # A full disk ends a call at once, whatever became of its earlier attempts.
    refused = isinstance(error, DomainError) and not isinstance(error, ResourceExhaustedError)
    return Outcome.REFUSED if refused else Outcome.UNKNOWN


def check_merged(history: History, record: LogRecord) -> Check:
    """Checks that no two callers got the same claim, and that the log has merged calls."""
    check = Check("merged calls")
    calls = [call for call in history if call.client == NAME]
    granted = Counter(tuple(each) for call in calls for each in call.answer.get("tasks", ()))
    check.violations += [f"{claim} was granted twice" for claim, n in granted.items() if n > 1]
    streamed = [
        command.merged_calls
        for index in record.content
        for command in record.commands(index)
        if command.HasField("merged_calls")
    ]
    sizes = [len(each.bodies) for each in streamed if len(each.bodies) > 1]
    numbered = sum(number > 0 for each in streamed for number in each.numbers)
    kept = {(each.receipt.series, number) for each in streamed for number in each.receipt.kept}
    check.not_verified = record.is_complete and not sizes
    check.detail = (
        f"{len(calls)} calls of the SDK; the log has {sum(sizes)} merged into {len(sizes)} "
        f"commands, {numbered} numbered, {len(kept)} kept without an answer"
    )
    return check
