"""Counts by app of what arrived at the doors of this web process, and why not.

Fields on the socket:

- `arrivals`: has, for operators, `apps`, with `count` and `last_ms` of each outcome at this
  process's HTTP endpoints; `since_ms`.

At most 200 apps are counted.
"""

from dataclasses import asdict

from gaia_grpc.web.doors.arrivals import Arrivals
from gaia_grpc.web.feeds import Feed, Shape, repeat

LOOK_INTERVAL_S = 1.0


class ArrivalsFeed(Feed):
    """`apps` has `count` and `last_ms` for each outcome of each app, since the time `since_ms`."""

    sections = frozendict(apps=Shape.LIST, since_ms=Shape.ONE)

    def __init__(self, arrivals: Arrivals) -> None:
        super().__init__()
        self._arrivals = arrivals

    async def run(self) -> None:
        self.put("since_ms", {"": self._arrivals.since_ms})
        await repeat(LOOK_INTERVAL_S, self._look)

    async def _look(self) -> None:
        apps = {
            app_name: {
                "app_name": app_name,
                "outcomes": {outcome: asdict(tally) for outcome, tally in outcomes.items()},
            }
            for app_name, outcomes in self._arrivals.apps.items()
        }
        self.replace("apps", apps)
        self.complete()
