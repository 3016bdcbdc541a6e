"""Finds out why nothing comes back from a stream: no server answers, or they lost entries."""

import asyncio

from gaia_grpc.errors import NotFoundError, StorageDamagedError, UnavailableError
from gaia_grpc.node.stream.api import LOST_DATA, LogStream
from gaia_grpc.node.stream.replica import Replica

DOUBT_S = 30.0
"""A stream counts as too short after it has looked so for this long. A server that is cut off goes
on to answer as the leader for some time, and does not know the newest entries."""
_AGAIN_S = 0.5


async def watch_for_damage(stream: LogStream, replica: Replica) -> None:
    """Asks the servers whenever the replica is stalled; returns once it has reported damage."""
    doubted_s = 0.0
    while not replica.damage:
        await asyncio.sleep(_AGAIN_S)
        try:
            doubt = await _find_doubt(stream, replica) if replica.sender.stalled else ""
        except StorageDamagedError as error:
            replica.report_damage(error.message)
        except UnavailableError:
            continue
        else:
            doubted_s = doubted_s + _AGAIN_S if doubt else 0.0
            if doubted_s >= DOUBT_S:
                replica.report_damage(f"{doubt}: {LOST_DATA}")


async def _find_doubt(stream: LogStream, replica: Replica) -> str:
    applied = replica.applier.machine.applied_index  # more may be applied during the question
    try:
        last = (await stream.ends()).last
    except NotFoundError as error:
        return error.message
    if last < applied:
        return f"the stream ends at entry {last}, but {applied} were acknowledged"
    return ""
