"""Ends an attempt whose task this worker's code does not fit."""

import time
from collections import OrderedDict

from gaia_grpc.client.jobs import _Suspend

REPEAT_S = 60.0


class Hold(_Suspend):
    """Releases the task without counting an attempt; see `ReleaseTaskRequest.hold_reason`."""

    def __init__(self, reason: str, unfit_signal: str = "") -> None:
        super().__init__()
        self.reason, self.unfit_signal = reason, unfit_signal

    def __str__(self) -> str:
        return self.reason


class LoggedHolds:
    """A deployment can hold thousands of tasks for one reason, and each is tried every minute."""

    def __init__(self) -> None:
        self._logged_s: OrderedDict[tuple[str, str], float] = OrderedDict()

    def is_due(self, task_type: str, reason: str) -> bool:
        """Returns True once in `REPEAT_S` for each type and reason."""
        now_s, logged_s = time.monotonic(), self._logged_s
        while logged_s and now_s - next(iter(logged_s.values())) >= REPEAT_S:
            logged_s.popitem(last=False)
        if (task_type, reason) in logged_s:
            return False
        logged_s[task_type, reason] = now_s
        return True
