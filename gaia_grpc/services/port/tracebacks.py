"""Frees the messages of a call that ends with an exception, without a garbage collection.

A cancelled task keeps its exception, and so does grpcio after an abort. The frames in the traceback
refer back to both, and hold several copies of the request. The collector counts objects, not bytes,
so an overloaded peer would gather hundreds of megabytes of such cycles. Those that are frozen
(`node/collecting.py`) would never be freed.
"""

import asyncio


def drop_traceback_when_done(error: BaseException) -> None:
    """Lets go of the error's frames and causes when the current task has ended."""

    def drop(_: object) -> None:
        error.__traceback__ = error.__context__ = error.__cause__ = None

    if (task := asyncio.current_task()) is not None:
        task.add_done_callback(drop)
