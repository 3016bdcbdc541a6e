"""Sleeping flows of a release wake as they would have, and their callers keep their rights."""

import pytest

from tests.compat.calls import Peer
from tests.compat.releases import (
    RestoredCluster,
    SecureCluster,
    Stored,
    in_ci_for_newest,
    oldest_and_newest_in_ci,
    releases_with,
    wait_for_level_of_today,
)
from tests.compat.waits import RUNS, CallersFlows, open_waits

pytestmark = pytest.mark.e2e

RELEASES = releases_with("waits.tar.xz")
VERDICT = "Verdict(teacher='kim', points={'style': 2.0, 'content': 0.5})"


@pytest.fixture(scope="module", params=oldest_and_newest_in_ci(RELEASES))
def stored(request, tmp_path_factory):
    return Stored.unpack(request.param, "waits.tar.xz", tmp_path_factory.mktemp("waits"))


def assert_flows_and_rights_continue(stored, cluster):
    recorded = stored.answers
    flows = CallersFlows(cluster, stored.folder / "files", recorded["ids"])
    assert flows.changed_rights(recorded["rights"]) == []
    with Peer(cluster.address("n1"), cluster.credentials) as peer:
        assert open_waits(peer) == recorded["open_waits"]

    finished = flows.finish(stored.shift_ms)
    assert set(finished["paid_calls"]) & set(recorded["paid_calls"]) == set()
    assert finished == recorded["finished"]
    for run in RUNS:
        assert finished["evening"][f"sleeping-{run}"]["state"] == "TASK_STATE_BLOCKED"
        assert finished["morning"][f"sleeping-{run}"]["state"] == "TASK_STATE_COMPLETED"
        assert finished["morning"][f"sleeping-longer-{run}"]["state"] == "TASK_STATE_BLOCKED"
        for key in ("signalled-in-sleep", "signalled-before-start"):
            assert VERDICT in finished["morning"][f"{key}-{run}"]["result"]


def test_tasks_are_unchanged_and_flows_wake_at_the_floor(stored):
    with SecureCluster(stored, environment=stored.held) as cluster:
        stored.assert_same_state(cluster)
        assert stored.changes(cluster, "n1") == []
        assert_flows_and_rights_continue(stored, cluster)


def test_nothing_is_lost_and_flows_wake_at_the_level_of_today(stored):
    with SecureCluster(stored, environment=stored.clock) as cluster:
        wait_for_level_of_today(cluster)
        assert stored.losses(cluster, "n1") == []
        assert_flows_and_rights_continue(stored, cluster)


@in_ci_for_newest("stored", RELEASES)
def test_flows_wake_after_a_restore(stored):
    with RestoredCluster(stored, environment=stored.clock) as cluster:
        wait_for_level_of_today(cluster)
        assert_flows_and_rights_continue(stored, cluster)
