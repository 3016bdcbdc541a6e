"""Whether the device of a pass from a code still has its name. The cluster knows, and is asked."""

import asyncio
import time
from collections import OrderedDict
from collections.abc import Awaitable, Callable, Hashable
from typing import Final

from gaia.join.v1.join_pb2 import GetHoldRequest, GetHoldResponse

from gaia_grpc.client.connection import Connection
from gaia_grpc.errors import FailedPreconditionError, GaiaError, UnavailableError
from gaia_grpc.web.doors.passes import Pass

REMEMBERED_S: Final = 2.0
NEXT_WAIT_S: Final = 10.0
"""Within this time after a response, a page begins its next wait, even at an overloaded server."""
ASK_TIMEOUT_S: Final = 4.0
"""With the 10 s of the call that follows, less than the JavaScript SDK waits."""
NAME_FREED: Final = "NAME_FREED"


class Recent[Answer]:
    """Lets all who ask the same within a moment share one call."""

    def __init__(self, kept_s: float, now_s: Callable[[], float] = time.monotonic) -> None:
        self._kept_s, self._now_s = kept_s, now_s
        self._calls: OrderedDict[Hashable, tuple[float, asyncio.Future[Answer]]] = OrderedDict()
        """With the time at which each began, in that order."""

    async def get(self, key: Hashable, ask: Callable[[], Awaitable[Answer]]) -> Answer:
        """Returns the answer of a call that began at most `kept_s` ago."""
        calls, now_s = self._calls, self._now_s()
        while calls and next(iter(calls.values()))[0] <= now_s - self._kept_s:
            calls.popitem(last=False)
        if key not in calls:
            calls[key] = now_s, asyncio.ensure_future(ask())
        # One caller may leave, and the others still need the answer.
        return await asyncio.shield(calls[key][1])

    def forget(self, key: Hashable) -> None:
        """Makes the next caller ask anew."""
        self._calls.pop(key, None)


class Holds:
    """Asks for the hold of a pass, at most once in `REMEMBERED_S`.

    A page that waits for its work hears of the end of its hold at once. So while it waits, a call
    that shows the cluster the key anyway needs no question.
    """

    def __init__(self, now_s: Callable[[], float] = time.monotonic) -> None:
        self._recent: Recent[GaiaError | None] = Recent(REMEMBERED_S, now_s)
        self._waits: dict[Pass, object] = {}

    async def check(self, connection: Connection, found: Pass, *, shows_key: bool) -> None:
        """Returns if the pass has its hold, or needs none.

        Raises:
            FailedPreconditionError: the hold has ended, and the page must forget all.
            UnavailableError: the cluster does not say. The page keeps all, and tries again.
        """
        if not found.hold_key or (shows_key and found in self._waits):
            return
        error = await self._recent.get(found, lambda: _ask(connection, found))
        if error is None:
            return
        if error.instance_reason == NAME_FREED:
            raise FailedPreconditionError("this device no longer has the name", reason=NAME_FREED)
        text = f"no peer says whether this device still has the name ({error.instance_reason})"
        raise UnavailableError(text, retry_after_ms=round(REMEMBERED_S * 1000))

    def forget(self, found: Pass) -> None:
        """Forgets the answer for a pass whose hold has just ended."""
        self._recent.forget(found)
        self._waits.pop(found, None)

    def note_refusal(self, found: Pass, error: GaiaError) -> None:
        """Ends the trust in a wait, so that a freed device can't use the next holder's limits."""
        if error.instance_reason == NAME_FREED:
            self._waits.pop(found, None)

    async def follow[Answer](self, found: Pass, work: Awaitable[Answer]) -> Answer:
        """Returns the response of a GetWork that waits."""
        own = self._waits[found] = object()

        def end() -> None:
            if self._waits.get(found) is own:
                del self._waits[found]

        try:
            response = await work
        except BaseException:
            self._waits.pop(found, None)
            raise
        asyncio.get_running_loop().call_later(NEXT_WAIT_S, end)
        return response


async def read_hold(connection: Connection, found: Pass) -> GetHoldResponse:
    request = GetHoldRequest(
        classroom_id=found.classroom_id, student_id=found.student_id, hold_key=found.hold_key
    )
    return await connection.call(lambda peer: peer.joining.GetHold, request, timeout=ASK_TIMEOUT_S)


async def _ask(connection: Connection, found: Pass) -> GaiaError | None:
    try:
        await read_hold(connection, found)
    except GaiaError as error:
        return error
    return None
