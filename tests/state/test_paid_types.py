"""A spent budget stops the task types that have cost money, of which it remembers only some."""

import pytest

from gaia_grpc.common.usage_bounds import MOST_PAID_TYPES
from tests.state.tasks.test_budgets import with_budget, work_off


@pytest.mark.parametrize(("types", "free_calls"), [(1, 1), (MOST_PAID_TYPES, 0)])
def test_a_free_type_is_stopped_by_many_paid_types_and_not_by_many_paid_calls(types, free_calls):
    log = with_budget(MOST_PAID_TYPES)
    worker = log.worker(limit="")
    for number in range(MOST_PAID_TYPES):
        log.fill(1, account="oak", task_type=(name := f"type-{number % types}"))
        assert work_off(log, worker, name, cost=1) == 1
    log.fill(1, account="oak", task_type="mail")
    assert work_off(log, worker, "mail") == free_calls
