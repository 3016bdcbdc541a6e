"""Gives back what a call was granted, if its caller never learns of it.

That concerns calls without a request_id, whose outcome no retry can fetch. This peer gave the
command an identity of its own, so it repeats the command to learn the outcome.
"""

import asyncio
from collections.abc import Iterator

import structlog
from gaia.command.v1.command_pb2 import Command, CommandResult

from gaia_grpc.errors import DomainError, GaiaError, OutcomeUnknownError, ResourceExhaustedError
from gaia_grpc.node.api import ReplicatedLog

GRANTING = frozenset(("claim_tasks", "acquire_lock", "register_session"))
PAUSE_S = 1.0
MOST = 10_000
"""Calls whose grants wait for a quorum. Further grants end by their own timeouts."""


def grants(body: Command) -> bool:
    return body.WhichOneof("body") in GRANTING


def caller_left() -> OutcomeUnknownError:
    return OutcomeUnknownError("the call ended before its response; its grant is given back")


def _releases(result: CommandResult) -> Iterator[Command]:
    """Tokens and incarnations make each safe to repeat."""
    for each in result.merged.results:
        yield from _releases(CommandResult.FromString(each))
    for task in result.claim.tasks:
        command = Command()
        body = command.release_task
        body.task_id, body.claim_token = task.task_id, task.claim_token
        body.session_id = task.claimed_by
        body.usage.SetInParent()  # or the estimate would be booked
        yield command
    command = Command()
    if result.claim.waiter_id:
        command.cancel_claim_wait.waiter_id = result.claim.waiter_id
    elif result.lock.waiter_id:
        command.cancel_lock_wait.waiter_id = result.lock.waiter_id
    elif result.lock.acquired:
        lock, release = result.lock.lock, command.release_lock
        release.name, release.holder = lock.name, lock.holder
        release.fencing_token = lock.fencing_token
    elif result.HasField("session"):
        command.deregister_session.session_id = result.session.session.session_id
        command.deregister_session.incarnation = result.session.session.incarnation
    else:
        return
    yield command


class Undelivered:
    def __init__(self, log: ReplicatedLog, timeout_s: float) -> None:
        self._log = log
        self._timeout_s = timeout_s
        self._is_closing = False
        self._running: dict[asyncio.Task[None], int] = {}

    def lowest_number(self, bound: int) -> int:
        """Returns the first number of a plain call whose outcome is still needed, or `bound`."""
        return min((bound, *filter(None, self._running.values())))

    def give_back(self, command: bytes, origin: bytes, number: int = 0) -> None:
        """Takes a command with its identity, and the `mark` of its caller."""
        if len(self._running) < MOST:
            task = asyncio.get_running_loop().create_task(self._give_back(command, origin))
            self._running[task] = number
            task.add_done_callback(self._running.pop)

    async def _give_back(self, command: bytes, origin: bytes) -> None:
        releases = []
        for each in _releases(await self._insist(command + origin)):
            is_of_peer = each.HasField("cancel_claim_wait") or each.HasField("cancel_lock_wait")
            releases.append(each.SerializeToString() + (b"" if is_of_peer else origin))
        await asyncio.gather(*map(self._insist, releases))

    async def _insist(self, command: bytes) -> CommandResult:
        while True:
            try:
                applied = await self._log.propose(command, timeout_s=self._timeout_s)
                return CommandResult.FromString(applied.result)
            except GaiaError as error:
                is_full = isinstance(error, ResourceExhaustedError)
                if self._is_closing or (isinstance(error, DomainError) and not is_full):
                    log = structlog.get_logger("services")
                    log.warning("grant not given back", reason=error.instance_reason)
                    return CommandResult()
            await asyncio.sleep(PAUSE_S)

    async def close(self) -> None:
        """Lets each make a last attempt, until this call is cancelled."""
        self._is_closing = True
        await asyncio.gather(*self._running, return_exceptions=True)
