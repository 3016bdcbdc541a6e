"""Counts by app what arrived at the doors of this process since its start, and why not."""

import time
from collections import OrderedDict
from dataclasses import dataclass, field
from typing import Final

from gaia_grpc.common.ids import normalize_school_id

COUNTED: Final = "counted"
DUPLICATE: Final = "duplicate"
UNKNOWN_APP: Final = ""
"""Stands for calls whose app is not known, such as those with a wrong token."""
KEPT_APPS: Final = 200


@dataclass(slots=True)
class Tally:
    """How often something happened, and when last: in milliseconds since 1970."""

    count: int = 0
    last_ms: int = 0


@dataclass(slots=True)
class Arrivals:
    """The counts. They name no student, and the app that was quiet longest makes room."""

    since_ms: int = field(default_factory=lambda: time.time_ns() // 1_000_000)
    apps: OrderedDict[str, dict[str, Tally]] = field(default_factory=OrderedDict)
    """App -> outcome -> batches or statements. A call that is refused unread counts as one."""

    def note(self, app_name: str, outcome: str, count: int = 1) -> None:
        """Counts an outcome: `COUNTED`, `DUPLICATE`, or a reason in lower case.

        The outcome is one of the program's own words, never a text of the caller.
        """
        if app_name not in self.apps:
            try:
                app_name = normalize_school_id(app_name)
            except ValueError:
                app_name = UNKNOWN_APP
            self.apps.setdefault(app_name, {})
        self.apps.move_to_end(app_name)
        outcomes = self.apps[app_name]
        tally = outcomes.get(outcome) or outcomes.setdefault(outcome, Tally())
        tally.count += count
        tally.last_ms = time.time_ns() // 1_000_000
        if len(self.apps) > KEPT_APPS:
            self.apps.popitem(last=False)
