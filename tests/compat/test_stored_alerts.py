"""Alerts that a release has left open stay open, and teachers can still close them."""

import pytest

from gaia_grpc.testing import Cluster
from tests.compat.calls import Peer
from tests.compat.open_alerts import RUNS, TEACHER, WRONG, open_alerts, publish
from tests.compat.releases import (
    Stored,
    UpgradedCluster,
    in_ci_for_newest,
    oldest_and_newest_in_ci,
    releases_with,
    wait_for_level_of_today,
)

pytestmark = pytest.mark.e2e

RELEASES = releases_with("alerts.tar.xz")
PATTERNS = {
    "repeated_errors", "excessive_errors", "repeated_corrections", "excessive_corrections",
    "prolonged_hesitation", "performance_degradation", "mixed_struggle", "struggle",
    "asked_for_help", "wrong_answers",
}  # fmt: skip


@pytest.fixture(scope="module", params=oldest_and_newest_in_ci(RELEASES))
def stored(request, tmp_path_factory):
    return Stored.unpack(request.param, "alerts.tar.xz", tmp_path_factory.mktemp("alerts"))


def identities(alerts):
    """Leaves out the severities, which a later level may judge differently."""
    return {(each["alert_id"], each["student_id"], each["pattern"]) for each in alerts}


def assert_alerts_continue(stored, cluster):
    with Peer(cluster.address("n1")) as peer:
        for run, recorded in zip(RUNS, stored.answers["open_alerts"], strict=True):
            assert {each["pattern"] for each in recorded} == PATTERNS
            assert identities(open_alerts(peer, run)) >= identities(recorded)

            publish(peer, run, "three-errors", [WRONG] * 2, event_id="after-the-upgrade")
            student_id = f"three-errors-{run}"
            [before] = (each for each in recorded if each["student_id"] == student_id)
            [after] = (each for each in open_alerts(peer, run) if each["student_id"] == student_id)
            assert (after["alert_id"], after["severity"]) == (before["alert_id"], "SEVERITY_HIGH")

            for alert in recorded:
                request = {"alert_id": alert["alert_id"], "teacher_id": TEACHER}
                resolved = peer.ask("AlertService/ResolveAlert", request)["alert"]
                assert resolved["state"] == "ALERT_STATE_RESOLVED"


def test_alerts_are_unchanged_at_the_floor(stored):
    with UpgradedCluster(stored, environment=stored.held) as cluster:
        stored.assert_same_state(cluster)
        assert stored.changes(cluster, "n1") == []
        assert_alerts_continue(stored, cluster)


def test_alerts_continue_at_the_level_of_today(stored):
    with UpgradedCluster(stored, environment=stored.clock) as cluster:
        wait_for_level_of_today(cluster)
        assert_alerts_continue(stored, cluster)


@in_ci_for_newest("stored", RELEASES)
def test_alerts_continue_after_a_restore(stored):
    with Cluster(1, backup=stored.folder / "alerts.backup", environment=stored.clock) as cluster:
        wait_for_level_of_today(cluster)
        assert_alerts_continue(stored, cluster)
