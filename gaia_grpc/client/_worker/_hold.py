"""Ends an attempt whose task this worker's code does not fit."""

from __future__ import annotations

from gaia_grpc.client.jobs import _Suspend

DELAY_S = 5.0
"""Applies only while an upgrade keeps the cluster below feature level 33."""


class Hold(_Suspend):
    """Releases the task without counting an attempt; see `ReleaseTaskRequest.hold_reason`."""

    def __init__(self, reason: str) -> None:
        super().__init__(DELAY_S)
        self.reason = reason

    def __str__(self) -> str:
        return self.reason
