"""Flows of a release read each message once, and their races keep their winners."""

import copy
import json

import pytest

from gaia_grpc.state.base.commands import LONG_FLOWS_LEVEL
from tests.compat.calls import Peer
from tests.compat.mailboxes import RUNS, FollowedFlows
from tests.compat.releases import (
    RestoredCluster,
    SecureCluster,
    Stored,
    in_ci_for_newest,
    level_of,
    oldest_and_newest_in_ci,
    releases_with,
    wait_for_level_of_today,
)
from tests.compat.waits import open_waits

pytestmark = pytest.mark.e2e

RELEASES = releases_with("mailboxes.tar.xz")
BRANCHES = {
    "open-race": "sleep",
    "race-woken": "message",
    "won-by-signal": "signal",
    "won-by-message": "message",
    "won-by-sleep": "sleep",
    "open-map": "map",
}


@pytest.fixture(scope="module", params=oldest_and_newest_in_ci(RELEASES))
def stored(request, tmp_path_factory):
    return Stored.unpack(request.param, "mailboxes.tar.xz", tmp_path_factory.mktemp("mailboxes"))


def with_kept_attempts(recorded):
    """From level 31 on, the flows that still waited in their third attempt continue in it."""
    if level_of(recorded) >= LONG_FLOWS_LEVEL:
        return recorded["finished"]
    kept = copy.deepcopy(recorded["finished"])
    for name in (f"third-attempt-{run}" for run in RUNS):
        kept["paid_calls"].remove(f"attempt-1 {name}")
        kept["paid_calls"] = sorted([*kept["paid_calls"], f"attempt-3 {name}"])
        kept["evening"][name]["output"] = kept["morning"][name]["output"] = "attempt-3. "
        result = kept["morning"][name]["result"]
        kept["morning"][name]["result"] = result.replace("attempt-1 of", "attempt-3 of")
    return kept


def assert_flows_and_rights_continue(stored, cluster, expected):
    recorded = stored.answers
    flows = FollowedFlows(cluster, stored.folder / "files", recorded["ids"])
    assert flows.changed_rights(recorded["rights"]) == []
    assert flows.observe() == recorded["observed"]
    with Peer(cluster.address("n1"), cluster.credentials) as peer:
        assert open_waits(peer) == recorded["open_waits"]

    finished = flows.finish(stored.shift_ms, recorded["observed"])
    assert set(finished["paid_calls"]) & set(recorded["paid_calls"]) == set()
    assert finished == expected
    results = {name: json.loads(each["result"]) for name, each in finished["morning"].items()}
    for run in RUNS:
        assert recorded["observed"][f"chat-woken-{run}"]["unread_messages"] == 2
        assert results[f"unread-{run}"][:5] == ["ice", "proceed", "wood", "iron", "stone"]
        chat = finished["morning"][f"chatting-{run}"]
        assert (chat["output"], chat["restarted"]) == ("About iron. Next? ", False)
        assert {key: results[f"{key}-{run}"][0].split()[0] for key in BRANCHES} == BRANCHES


def test_tasks_are_unchanged_and_flows_continue_at_the_floor(stored):
    with SecureCluster(stored, environment=stored.held) as cluster:
        stored.assert_same_state(cluster)
        assert stored.changes(cluster, "n1") == []
        assert_flows_and_rights_continue(stored, cluster, with_kept_attempts(stored.answers))


def test_nothing_is_lost_and_flows_continue_at_the_level_of_today(stored):
    with SecureCluster(stored, environment=stored.clock) as cluster:
        wait_for_level_of_today(cluster)
        assert stored.losses(cluster, "n1") == []
        expected = with_kept_attempts(stored.answers)
        assert_flows_and_rights_continue(stored, cluster, expected)


@in_ci_for_newest("stored", RELEASES)
def test_flows_continue_after_a_restore(stored):
    with RestoredCluster(stored, environment=stored.clock) as cluster:
        wait_for_level_of_today(cluster)
        expected = with_kept_attempts(stored.answers)
        assert_flows_and_rights_continue(stored, cluster, expected)
