"""A task of a small type takes no task of a backlog into the reserve with it."""

import pytest

from tests.state.tasks.small_queue import fill, small


@pytest.mark.parametrize("types", [("essay", "tutor"), ("tutor", "essay")])
@pytest.mark.parametrize("max_pending", ["1000000", "80"], ids=["bytes", "count"])
def test_a_batch_gets_the_reserve_only_if_all_its_types_are_small(types, max_pending):
    log, _ = small(("task.max_pending", max_pending))
    fill(log, "essay", sizes=[0] if max_pending == "80" else [1_000_000, 100_000, 10_000, 1_000, 0])
    mixed = {"tasks": [{"task_type": each} for each in types]}
    assert log.refuse(enqueue_tasks=mixed).reason == "QUEUE_FULL"
    log.do(enqueue_tasks={"tasks": [{"task_type": "tutor"}] * 2})
