"""Sends the windows of a classroom that changed since the last update.

An update can't say that a window is gone (moved to another classroom, or idle for long). A peer
that was restored from a snapshot does not know earlier changes. In both cases the watch sends the
whole classroom again, marked `resync`.

An update that is too large for one message is sent in several. Only the last one has the new index,
so a client that lost the connection in between does not take a part for the whole.
"""

import asyncio
import time
from collections.abc import Callable

from gaia.command.v1 import query_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.node.api import ReadConsistency
from gaia_grpc.services.access.caller import signed
from gaia_grpc.services.ingress import Ingress, read
from gaia_grpc.services.port.answer_size import divide
from gaia_grpc.services.progress import Progress
from gaia_grpc.state.base.topics import classroom_metrics

LEAST_PAUSE_S = 0.002
"""Pause between updates, so that changes of one moment are sent together."""
READ_SHARE = 0.1
"""Share of the peer's time that all its watches together may spend on reads. Sending and showing
what they have read costs as much again."""
BURST_S = 0.25
WINDOWS_PER_READ = 20
"""Limits one read, since reads can't be interrupted."""


class ReadBudget:
    """Limits the time that all watches of a peer spend on reads to `READ_SHARE`.

    A few watches of small classes see each change at once. With many watches of busy classes each
    sees changes later, but writes are not delayed.
    """

    def __init__(self, now_s: Callable[[], float] = time.monotonic) -> None:
        self._now_s = now_s
        self._left_s = BURST_S
        self._at_s = now_s()

    def spend(self, seconds: float) -> None:
        now_s = self._now_s()
        refill_s = (now_s - self._at_s) * READ_SHARE
        self._left_s = min(self._left_s + refill_s, BURST_S) - seconds
        self._at_s = now_s

    def pause_s(self) -> float:
        """Returns how long a watch must wait before its next read."""
        self.spend(0.0)
        return max(-self._left_s / READ_SHARE, LEAST_PAUSE_S)


class ClassroomWatch:
    """One watch, with the version of each window that was sent."""

    def __init__(
        self, ingress: Ingress, request: metrics_pb2.WatchClassroomRequest, budget: ReadBudget
    ) -> None:
        self._ingress = ingress
        self._request = request
        self._budget = budget
        topic = classroom_metrics(request.timeline_id, request.classroom_id)
        self._progress = Progress(ingress.log, topic, request.interval_ms)
        self._sent: dict[str, int] | None = None
        self._restored_index = 0
        self._pause_s = 0.0
        self._applied_index = 0
        """Index of the last complete update."""

    async def next_update(self) -> list[metrics_pb2.WatchClassroomResponse]:
        """Waits for a change, at most for the interval; returns the first update at once."""
        first = self._sent is None
        while True:
            if not first:
                await self._progress.wait(max(self._budget.pause_s(), self._pause_s))
            status = self._ingress.log.status()
            replaced = not first and status.restored_index != self._restored_index
            self._restored_index = status.restored_index
            changed, resync = await self._changed(replaced)
            self._pause_s = self._request.pause_ms / 1000 if changed and not first else 0.0
            has_news = first or resync or bool(changed)
            if self._progress.is_due(has_news=has_news) or has_news:
                break
        messages = [
            metrics_pb2.WatchClassroomResponse(aggregates=part, applied_index=self._applied_index)
            for part in divide(changed)
        ]
        messages[0].complete = first or resync
        messages[0].resync = resync
        messages[-1].applied_index = self._applied_index = status.applied_index
        return messages

    async def _changed(self, replaced: bool) -> tuple[list[metrics_pb2.Aggregate], bool]:
        """Returns the windows that changed since the last update, and False.

        Returns all windows and True if one is gone or the state was replaced.
        """
        sent = self._sent or {}
        is_whole = replaced or self._sent is None
        windows, unchanged = await self._windows(0 if is_whole else self._applied_index + 1)
        if unchanged and not unchanged <= sent.keys() <= unchanged | windows.keys():
            windows, unchanged = await self._windows(0)  # one has come into sight, or is gone
        now = {key: window.version for key, window in windows.items()}
        if not unchanged and (replaced or not sent.keys() <= now.keys()):
            self._sent = now
            return [*windows.values()], True
        self._sent = sent | now
        return [windows[key] for key in now if sent.get(key) != now[key]], False

    async def _windows(
        self, least_version: int
    ) -> tuple[dict[str, metrics_pb2.Aggregate], set[str]]:
        """Returns the windows from this version on by their keys, and the keys of the others."""
        windows: dict[str, metrics_pb2.Aggregate] = {}
        unchanged: set[str] = set()
        timeout_s = self._ingress.consensus.default_timeout_ms / 1000
        page_token = ""
        while True:
            request = metrics_pb2.ListAggregatesRequest(
                classroom_id=self._request.classroom_id,
                timeline_id=self._request.timeline_id,
                page_size=WINDOWS_PER_READ,
                page_token=page_token,
                with_answers=self._request.with_answers,
            )
            asked = query_pb2.WindowChangesQuery(page=request, least_version=least_version)
            query = signed(query_pb2.Query(window_changes=asked))
            begin_s = time.perf_counter()
            result = await read(self._ingress.log, query, ReadConsistency.LOCAL, timeout_s)
            self._budget.spend(time.perf_counter() - begin_s)
            found = result.window_changes
            for each in found.page.aggregates:
                windows[f"{each.student_id}\n{each.app_name}"] = each
            unchanged.update(found.unchanged[:])
            page_token = found.page.next_page_token
            if not page_token:
                return windows, unchanged
            await asyncio.sleep(0)
