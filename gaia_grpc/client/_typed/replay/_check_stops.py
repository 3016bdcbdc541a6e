"""Stops a check at the places beyond which no worker has run the flow.

A check replays a real flow with new code, and code outside steps really runs. So a branch stops at
an outcome that no worker has seen, and at the last stored one if the flow may have failed there.
"""

import asyncio
from collections.abc import Callable

from gaia.task.v1 import task_pb2

from gaia_grpc.client._typed.replay._ending import Ending
from gaia_grpc.client._typed.replay._fit import Fit
from gaia_grpc.client._typed.replay._open_waits import OpenWaits
from gaia_grpc.client._typed.replay._order import Call, Order
from gaia_grpc.client._typed.stand_ins._dry_run import DryChildren
from gaia_grpc.client._typed.waits._messages import is_message
from gaia_grpc.client.jobs import Fail, _Suspend
from gaia_grpc.errors import UndecodableError

Decode = Callable[[bytes], object]
"""Decodes the value of a signal or message. Raises `UndecodableError`."""


class CheckStops:
    """Only the run of a check has one. Each method returns only if the branch may continue."""

    def __init__(
        self, children: DryChildren, order: Order, fit: Fit, open_waits: OpenWaits, ending: Ending
    ) -> None:
        self._children, self._order, self._fit = children, order, fit
        self._open_waits, self._ending = open_waits, ending

    async def stop(self, call: Call) -> None:
        """Stops the branch of this call, as a wait that never ends would.

        The other branches still replay what they have stored.
        """
        self._order.withdraw(call)
        await self._open_waits.wait_or_suspend(call, call.name, _Suspend())

    async def stop_at_new_step(self, call: Call) -> None:
        """A completed task has not stored a timeout that only its return has followed."""
        is_completed = self._children.claim.task.state == task_pb2.TASK_STATE_COMPLETED
        if is_completed and await self._open_waits.is_under_timer(call):
            await asyncio.Event().wait()
        await self.stop(call)

    async def stop_at_unseen_step(self, call: Call) -> None:
        """Stops if the step has finished only after the end of the last run."""
        if self._children.is_check and self._order.is_unseen(call):
            await self.stop(call)

    async def stop_at_last_step(self, call: Call) -> None:
        """Stops if the last run may have ended at this step, which has its turn."""
        if await self._is_last_known_place():
            await self.stop(call)

    async def stop_at_unseen_wait(
        self, call: Call, finished: list[task_pb2.Task], decode: Decode | None
    ) -> None:
        """Stops unless an earlier run has seen the end of this map or wait."""
        if self._children.is_check and not await self._fit.has_returned_before(call, finished):
            await self._decode_and_stop(call, finished, decode)

    async def stop_at_last_wait(
        self, call: Call, finished: list[task_pb2.Task], decode: Decode | None
    ) -> None:
        """Stops if the last run may have ended at this map or wait, which has its turn."""
        if await self._is_last_known_place():
            await self._decode_and_stop(call, finished, decode)

    async def _is_last_known_place(self) -> bool:
        """Returns whether the last run may have ended right after the outcome that has its turn.

        A flow that waits has got as far as its waits. Any other may have failed anywhere.
        """
        is_waiting = self._children.claim.task.state == task_pb2.TASK_STATE_BLOCKED
        return self._children.is_check and not is_waiting and await self._fit.has_replayed_all()

    async def _decode_and_stop(
        self, call: Call, finished: list[task_pb2.Task], decode: Decode | None
    ) -> None:
        """Reports a signal or message that does not decode. The function must not get its error."""
        if decode is not None and finished[0].result:
            try:
                decode(finished[0].result)
            except UndecodableError as error:
                if not is_message(finished[0]):
                    self._ending.discard([call])
                    failure = Fail(error.message, error_type="UndecodableError")
                    await self._ending.cancel_function(failure)
                self._children.doubt = error.message  # the flow may skip that message
        await self.stop(call)
