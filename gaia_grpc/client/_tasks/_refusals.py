"""Tells a proxy that refuses one call, for example for its size, from an outage.

In an outage heartbeats fail too, and the worker retries until it is over.
"""

import logging
from collections.abc import Awaitable, Callable

import grpc

from gaia_grpc.client.rpc_errors import is_proxy_response, to_gaia_error
from gaia_grpc.errors import DomainError, GaiaError

LOG = logging.getLogger("gaia_grpc.worker")

CONFIRM_S = 5.0
"""The timeout of the retry after a refusal. The proxy may just have finished a restart."""

HeartbeatCheck = Callable[[], Awaitable[bool]]
"""Sends a heartbeat, and returns whether it has passed."""


class ProxyRefusalError(DomainError):
    """A proxy keeps refusing a call of an attempt, while it forwards heartbeats."""


async def is_refused(
    failure: GaiaError, heartbeat_passes: HeartbeatCheck, subject: str, *, was_refused: bool
) -> bool:
    """Returns whether a proxy has refused the call, which sends `subject`, but not a heartbeat.

    Raises:
        ProxyRefusalError: that happened to the previous call too.
    """
    last = failure.__cause__
    if isinstance(last, grpc.aio.AioRpcError):
        last = to_gaia_error(last)
    if not (is_proxy_response(failure) or is_proxy_response(last)) or not await heartbeat_passes():
        return False
    if not was_refused:
        return True
    text = (
        f"a proxy refuses {subject}, although heartbeats pass; check its rules and its limit for "
        f"the size of a request: {failure.message}"
    )
    LOG.warning("%s", text)
    raise ProxyRefusalError(text) from failure
