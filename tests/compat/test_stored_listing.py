"""A student whose severity fell under a release stays off the list, until she fails again."""

import pytest

from gaia_grpc.testing import Cluster
from tests.compat.calls import Peer
from tests.compat.listing import HIGH, LOW, MEDIUM, RUNS, TEACHER, answer, listings, standing
from tests.compat.releases import (
    Stored,
    UpgradedCluster,
    in_ci_for_newest,
    in_ci_for_oldest_and_newest,
    oldest_and_newest_in_ci,
    releases_with,
    wait_for_level_of_today,
)

pytestmark = pytest.mark.e2e

RELEASES = releases_with("listing.tar.xz")


@pytest.fixture(scope="module", params=oldest_and_newest_in_ci(RELEASES))
def stored(request, tmp_path_factory):
    return Stored.unpack(request.param, "listing.tar.xz", tmp_path_factory.mktemp("listing"))


def assert_new_answers_count(peer, run, recorded):
    def after(name, marks):
        answer(peer, run, name, marks)
        return standing(peer, run).get(name)

    assert after("recovered", "x") == recorded["recovered"]
    assert after("recovered", "xxxx") == [recorded["recovered"][0], HIGH]
    assert after("struggling", "ooooo") == [recorded["struggling"][0], LOW]
    # With those before the teacher's action she has 4 errors, which would list her.
    dismissed = after("dismissed", "x")
    assert dismissed is None or dismissed[1] == LOW


def assert_subscribers_learn_the_end(peer, run, alert_id):
    """One who follows only listed alerts has seen it, although it is low now."""
    peer.ask("AlertService/ResolveAlert", {"alert_id": alert_id, "teacher_id": TEACHER})
    chosen = {"student_id": f"corrected-{run}", "min_severity": MEDIUM}
    *responses, _ = peer.listen(
        "AlertService/SubscribeAlerts",
        {"filter": chosen, "after_sequence": 0, "progress_interval_ms": 100},
        most=100,
        until=lambda response: response["event"] is None and response["through_sequence"] > 0,
    )
    changes = [each["event"]["change"] for each in responses if each["event"]]
    assert changes[-2:] == ["ALERT_CHANGE_SEVERITY_LOWERED", "ALERT_CHANGE_RESOLVED"]


def assert_third_listing_is_added(peer, run, recorded):
    """The lesson's record has had one entry for each listing since 0.10.0."""
    assert listings(peer, run) == recorded
    assert [severity for _, end_ms, severity in recorded["wavering"] if end_ms] == [MEDIUM, HIGH]
    answer(peer, run, "wavering", "xxxxx", event_id="after-the-upgrade")
    *earlier, (start_ms, end_ms, severity) = listings(peer, run)["wavering"]
    assert (earlier, end_ms, severity) == (recorded["wavering"], 0, HIGH)
    assert start_ms > earlier[-1][1]


def assert_listing_continues(stored, cluster):
    with Peer(cluster.address("n1")) as peer:
        for run, recorded in zip(RUNS, stored.answers["standing"], strict=True):
            fallen = [recorded[name][1] for name in ("recovered", "corrected", "improving")]
            assert fallen == [LOW, LOW, MEDIUM]
            assert standing(peer, run) == recorded
            if stored.release != "0.9.0":
                assert_third_listing_is_added(peer, run, stored.answers["listings"][run - 1])
            assert_new_answers_count(peer, run, recorded)
            assert_subscribers_learn_the_end(peer, run, recorded["corrected"][0])


# 0.10.0 is the oldest release whose lessons have an entry for each listing.
@in_ci_for_oldest_and_newest("stored", RELEASES, "0.10.0")
def test_events_are_unchanged_and_the_list_continues_at_the_floor(stored):
    with UpgradedCluster(stored, environment=stored.held) as cluster:
        stored.assert_same_state(cluster)
        assert stored.changes(cluster, "n1") == []
        assert_listing_continues(stored, cluster)


def test_the_list_continues_at_the_level_of_today(stored):
    with UpgradedCluster(stored, environment=stored.clock) as cluster:
        wait_for_level_of_today(cluster)
        assert_listing_continues(stored, cluster)


@in_ci_for_newest("stored", RELEASES)
def test_the_list_continues_after_a_restore(stored):
    with Cluster(1, backup=stored.folder / "listing.backup", environment=stored.clock) as cluster:
        wait_for_level_of_today(cluster)
        assert_listing_continues(stored, cluster)
