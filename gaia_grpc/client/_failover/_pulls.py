"""Chooses how many bytes of large responses the client pulls in one message.

Other responses wait behind that message, so a slow line needs a small one. But each message takes
several iterations of the event loop, so a busy program needs a large one.
"""

from typing import NamedTuple

MIN_BYTES_PER_S = 125_000
"""The slowest line that the SDK plans for."""
MIN_PULL_BYTES = 64 << 10
MAX_PULL_BYTES = 8 << 20
MAX_DIRECT_PULL_BYTES = 2 << 20
"""For a transport that runs on the loop, which reads only 256 KiB in an iteration."""
MIN_TRANSFER_S = 0.5
MAX_TRANSFER_S = 1.5
ROUND_TRIPS = 10
"""A message should take so many, within those limits, since the line is idle for one of them."""
MAX_GROWTH = 8
"""A rate limiter lets the first bytes pass at full speed."""
PROMPT_ITERATIONS = 10
"""If a message arrives within so many, its time describes the loop rather than the line."""
ASSUMED_BYTES_PER_S = 400e6
"""Then the client pulls what so fast a line carries in one iteration."""


class Pull(NamedTuple):
    size_bytes: int
    timeout_s: float
    """How long the message may take, if the line is slower than it seemed."""


def next_pull(
    size_bytes: int, took_s: float, iteration_s: float, round_trip_s: float, max_bytes: int
) -> Pull:
    """Returns the pull that follows a message of this size and duration."""
    target_s = min(max(ROUND_TRIPS * round_trip_s, MIN_TRANSFER_S), MAX_TRANSFER_S)
    measured = size_bytes * target_s / max(took_s, target_s / MAX_GROWTH)
    assumed = iteration_s * ASSUMED_BYTES_PER_S if took_s <= PROMPT_ITERATIONS * iteration_s else 0
    pulled = int(min(max(measured, assumed, MIN_PULL_BYTES), max_bytes))
    slowest_s = pulled / MIN_BYTES_PER_S
    return Pull(pulled, slowest_s if pulled > measured else min(slowest_s, MAX_GROWTH * target_s))
