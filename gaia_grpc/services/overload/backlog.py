"""The work that a peer has begun and not finished, such as tasks to add and metrics to store."""

import math
import time
from collections import OrderedDict
from collections.abc import Awaitable, Callable, Hashable, Mapping
from typing import Any

from gaia_grpc.services.overload.thresholds import LONG_WAIT_S, MIN_ITEMS, MIN_LOAD

ENQUEUE_TASK = "/gaia.task.v1.TaskService/EnqueueTask"
PUBLISH_METRICS = "/gaia.metrics.v1.MetricsService/PublishMetrics"
NEW_WORK: Mapping[str, Callable[[Any], int]] = {
    ENQUEUE_TASK: lambda _: 1,
    "/gaia.task.v1.TaskService/BatchEnqueueTasks": lambda request: len(request.tasks),
    PUBLISH_METRICS: lambda request: 0 if request.may_wait else len(request.batches),
}
"""The tasks or batches in a request. Metrics that may wait take long on purpose."""


class Backlog:
    """Is full while the loop is busy and such calls take long. More of them would then delay all.

    Behind a slow disk or during an election the loop is idle, so that alone never fills it.
    """

    def __init__(self, load: Callable[[], float]) -> None:
        self._load = load
        self._begun: OrderedDict[Hashable, tuple[float, int]] = OrderedDict()
        self._items = 0
        self._full_s, self._age_s = -math.inf, 0.0

    def add(self, key: Hashable, items: int) -> None:
        if items:
            self._begun[key] = time.monotonic(), items
            self._items += items

    def remove(self, key: Hashable) -> None:
        if (begun := self._begun.pop(key, None)) is not None:
            self._items -= begun[1]

    async def run(
        self, method: str, behavior: Callable[..., Awaitable[Any]], request: Any, context: object
    ) -> Any:
        """Runs the handler of a call that has a command of its own."""
        self.add(key := object(), NEW_WORK[method](request))
        try:
            return await behavior(request, context)
        finally:
            self.remove(key)

    @property
    def is_full(self) -> bool:
        if self._items < MIN_ITEMS:
            return False
        oldest_s, _ = next(iter(self._begun.values()))
        now_s = time.monotonic()
        if now_s - oldest_s < LONG_WAIT_S or self._load() < MIN_LOAD:
            return False
        self._full_s, self._age_s = now_s, now_s - oldest_s
        return True

    @property
    def needed_s(self) -> float:
        """The time that a call takes; 0 unless the backlog has just been full."""
        return self._age_s if time.monotonic() - self._full_s < LONG_WAIT_S else 0.0
