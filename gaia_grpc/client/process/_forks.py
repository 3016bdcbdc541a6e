"""Names the cause before a handler's forked child crashes in grpcio, which would hang its pool.

The SDK can't turn grpcio's fork support off: that holds for all libraries in the process.
"""

from __future__ import annotations

import logging
import os
from contextvars import ContextVar
from functools import cache

in_handler_on_grpcio = ContextVar("in_handler_on_grpcio", default=False)


@cache
def _warn_once() -> None:
    logging.getLogger("gaia_grpc.worker").warning(
        "a handler forks, and grpcio may crash the child: start the program with "
        "GRPC_ENABLE_FORK_SUPPORT=0, or use multiprocessing's start method 'spawn'"
    )


def _before_fork() -> None:
    is_off = os.environ.get("GRPC_ENABLE_FORK_SUPPORT", "").lower() in ("0", "false", "no")
    if in_handler_on_grpcio.get() and not is_off:
        _warn_once()


if hasattr(os, "register_at_fork"):  # Windows does not fork
    os.register_at_fork(before=_before_fork)
