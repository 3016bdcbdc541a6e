"""Limits, pauses and budgets under faults, for some seeds; `make sim ONLY=core` runs more."""

from collections import Counter

import pytest

from tests.sim.model_work import ModelWork


@pytest.mark.slow
@pytest.mark.uncounted
def test_the_provider_sees_and_bills_no_more_than_allowed():
    counts = sum((ModelWork(seed).run() for seed in (*range(9), 340)), Counter())
    assert counts.keys() >= {
        "calls", "deaths", "grants_not_fetched", "over_budget", "pauses", "restores", "skips",
        "stale_reports",
    }  # fmt: skip
