"""The leader's client address, for the trailer of every answer."""

import time

from gaia_grpc.node.api import ReplicatedLog

KEEP_S = 0.1
"""Time between two looks at the status. An old address does no harm, since that peer forwards."""


class LeaderHint:
    """Returns the address when called; empty if no leader is known."""

    def __init__(self, log: ReplicatedLog) -> None:
        self._log = log
        self._address = ""
        self._until_s = 0.0

    def __call__(self) -> str:
        now_s = time.monotonic()
        if now_s >= self._until_s or not self._address:  # a new leader is named at once
            self._address = self._log.status().leader_address
            self._until_s = now_s + KEEP_S
        return self._address
