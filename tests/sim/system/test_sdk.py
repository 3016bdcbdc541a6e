"""Distant clients of the SDK make progress while their peer or their connection fails."""

import json
import os

import pytest

from tests.sim.system.test_system import FAST, run


@pytest.mark.parametrize(
    ("fault", "has_balancer"),
    [
        ("freeze", False),
        pytest.param("partition", False, marks=pytest.mark.long),
        ("late_requests", True),
    ],
)
def test_a_distant_client_moves_on(fault, has_balancer):
    plan = {"client_round_trip_s": 0.3, "seconds": 30, "users": ["sdk_locks", "lessons"]}
    plan |= {"faults": [fault], "has_balancer": has_balancer}
    seeds = "2" if os.environ.get("GAIA_LONG") else "1"
    assert f"fault {fault}" in run("--seeds", seeds, "--plan", json.dumps(FAST | plan))
