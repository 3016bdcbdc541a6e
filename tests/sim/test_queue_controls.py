"""Schedules, output, pauses and bulk actions under faults, for some seeds; `make sim` runs more."""

from collections import Counter

import pytest

from tests.sim.queue_controls import QueueControls


@pytest.mark.slow
@pytest.mark.uncounted
def test_each_due_time_has_one_task_and_each_reader_the_exact_output():
    counts = sum((QueueControls(seed).run() for seed in range(10)), Counter())
    assert counts.keys() >= {
        "cancel", "delete", "due_times", "pauses", "requeue", "restarts", "restores", "skips",
        "stale_writes", "writes",
    }  # fmt: skip
