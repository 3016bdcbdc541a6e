"""Grants to waiting callers: each must be accepted, or it is taken back.

A wait is in the log, but its caller is at a peer, which may be gone by the time of the grant. So
the peer accepts a grant before it answers the caller. If it does not, it has probably stopped, and
its other waits end too. Otherwise each of them could hold a task or a lock for as long.
"""

from __future__ import annotations

from typing import Final

from gaia_grpc.state.base.commands import ACCEPT_LEVEL
from gaia_grpc.state.base.context import Context

ACCEPT_MS: Final = 2_000
"""Log time in which a peer must accept. A busy one needs some 100 ms."""


def ingress_of(context: Context, ingress_id: int) -> int:
    """Returns the id that a new wait keeps; 0 if its grants need not be accepted."""
    return ingress_id if context.feature_level >= ACCEPT_LEVEL else 0
