"""Shared clusters on which no session fails because its test is slow.

A `conftest.py` that imports `_shared_clusters` has them instead of the plugin's own.
"""

from collections.abc import Callable

import pytest

from gaia_grpc.http2.choice import choose_transport
from gaia_grpc.testing import Cluster
from gaia_grpc.testing.plugin import MakeCluster
from tests.support.patience import PATIENCE_S

PATIENT = {"session.degraded_after": "10m", "session.failed_after": "20m"}
"""Settings with which a session without heartbeats outlives its test on any machine."""

NOBODY_IS_LOST = {"alert.peer_lost_after": "1d"}
"""No alert tells that a killed peer is slow to come back."""


@pytest.fixture(scope="module")
def _shared_clusters(gaia_module_cluster: MakeCluster) -> Callable[[int], Cluster]:
    made: dict[tuple[int, str], Cluster] = {}

    def get(peers: int) -> Cluster:
        key = peers, choose_transport()
        if key not in made:
            made[key] = gaia_module_cluster(peers, settings={**PATIENT, **NOBODY_IS_LOST})
        made[key].heal(PATIENCE_S)
        return made[key]

    return get
