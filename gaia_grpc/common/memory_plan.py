"""Relates the bounds of the state's tables to the memory of a peer."""

from typing import Final, NamedTuple

MIB: Final = 1 << 20
WARNING_PERCENT: Final = 80
BASE_BYTES: Final = 400 * MIB
"""The process, its buffers, and the log of a small state."""
STATE_FACTOR: Final = 3
"""Memory for each byte of state. The log since the last snapshot grows to half of the state. A peer
holds two states while it installs a snapshot, and copies of changed records while it takes one."""


class Share(NamedTuple):
    """A table's part of the state on a new cluster."""

    percent: int
    max_mib: int
    """Snapshots and restarts of a larger table take long, so an operator has to ask for it."""


MIN_MIB: Final = 16
DERIVED_BOUNDS: Final = {
    "metrics.max_window_mib": Share(35, 2048),
    "request.max_mib": Share(15, 1024),
    "task.max_mib": Share(50, 2048),
}
"""They divide the state that the memory of the peers allows."""
ANSWERS: Final = Share(20, 2048)
MIN_ANSWERS_MIB: Final = 128
"""Every cluster has room for so many answers. What they get beyond it, the other tables lose."""


def bounds_for(memory_bytes: int) -> dict[str, int]:
    """Returns the bounds in MiB for a new cluster whose smallest peer may use so much memory."""
    state_mib = (memory_bytes - BASE_BYTES) // STATE_FACTOR // MIB
    answers_mib = max(MIN_ANSWERS_MIB, min(state_mib * ANSWERS.percent // 100, ANSWERS.max_mib))
    state_mib -= answers_mib - MIN_ANSWERS_MIB
    return {"answer.max_mib": answers_mib} | {
        name: max(MIN_MIB, min(state_mib * share.percent // 100, share.max_mib))
        for name, share in DERIVED_BOUNDS.items()
    }


def memory_needed(state_bytes: int) -> int:
    """Returns the bytes that a peer needs for a state of this size."""
    return BASE_BYTES + STATE_FACTOR * state_bytes
