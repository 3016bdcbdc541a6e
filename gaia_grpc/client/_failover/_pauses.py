"""One pause for all the enqueues of a caller that an overloaded peer has refused.

With a pause each, they would come back in random order, and later calls would overtake them.
"""

import asyncio
from collections.abc import Hashable
from operator import itemgetter


class Pauses(dict[Hashable, list[tuple[int, asyncio.Future[None]]]]):
    """The calls that wait, each with its place, by the key of their window."""

    def begin(self, key: Hashable, pause_s: float) -> None:
        """Begins a pause, unless one is under way."""
        if key not in self:
            self[key] = []
            asyncio.get_running_loop().call_later(pause_s, self._end, key)

    async def wait(self, key: Hashable, place: int) -> None:
        """Returns at the end of the pause, after the calls with lower places."""
        turn = asyncio.get_running_loop().create_future()
        self[key].append((place, turn))
        await turn

    def _end(self, key: Hashable) -> None:
        waiting, self[key] = self[key], []
        if not waiting:
            del self[key]
            return
        for _, turn in sorted(waiting, key=itemgetter(0)):
            if not turn.done():
                turn.set_result(None)
        # A new call of this iteration still waits, since these resume only in the next.
        asyncio.get_running_loop().call_soon(self._end, key)
