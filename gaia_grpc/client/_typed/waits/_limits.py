"""Warns when a flow has used most of one of its limits.

Nothing is stored about a warning. It comes once, since only one run crosses the threshold.

The threshold is 80 % of each limit. There is no warning for the limit of the output.
"""

from contextlib import suppress

from gaia_grpc.client._typed.waits._children import Children
from gaia_grpc.client.attempts import LOG
from gaia_grpc.common.task_parts import MAX_CHILDREN
from gaia_grpc.errors import GaiaError

WARNING_PERCENT = 80
NEAR_LIMIT = "task %s has used %d %% of %s; %s"
NEW_ROUND = "before it is full, begin a new round with `return flow.continue_as_new(state)`"


def is_near(used: int, limit: int) -> bool:
    return 100 * used >= WARNING_PERCENT * limit


def warn_of_limit(task_id: str, limit: str, advice: str = NEW_ROUND) -> None:
    LOG.warning(NEAR_LIMIT, task_id, WARNING_PERCENT, limit, advice)


async def has_many_children(children: Children) -> bool:
    """A message counts once it is read, or the threshold could be crossed between two runs."""
    if is_near(children.count, MAX_CHILDREN):  # otherwise it needs no call
        with suppress(GaiaError):
            flow = await children.read_flow()
            return is_near(flow.child_count - flow.unread_messages, MAX_CHILDREN)
    return False
