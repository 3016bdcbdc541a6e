"""Flows of a release keep their round, their unread messages and their output."""

import json

import pytest

from tests.compat.flows import RUNS
from tests.compat.releases import (
    RestoredCluster,
    SecureCluster,
    Stored,
    oldest_and_newest_in_ci,
    releases_with,
    wait_for_level_of_today,
)
from tests.compat.rounds import QUESTIONS, Rounds

pytestmark = pytest.mark.e2e


@pytest.fixture(scope="module", params=oldest_and_newest_in_ci(releases_with("rounds.tar.xz")))
def stored(request, tmp_path_factory):
    return Stored.unpack(request.param, "rounds.tar.xz", tmp_path_factory.mktemp("rounds"))


def assert_flows_finish(stored, cluster):
    flows = Rounds(cluster, stored.folder / "files", stored.answers["ids"])
    assert flows.observe() == stored.answers["observed"]
    finished = flows.finish()
    assert finished == stored.answers["finished"]
    calls = [*stored.answers["paid_calls"], *finished["paid_calls"]]
    assert len(calls) == len(set(calls))
    for name, outcome in finished["outcomes"].items():
        assert json.loads(outcome["result"]) == [f"{each} of {name}" for each in QUESTIONS]


def test_the_record_has_second_rounds_with_unread_messages_and_woken_flows(stored):
    observed = stored.answers["observed"]
    assert {each["round"] for each in observed.values()} == {1}
    for run in RUNS:
        assert observed[f"unread-{run}"]["unread_messages"] == 2
        assert observed[f"woken-{run}"]["state"] == "TASK_STATE_PENDING"


def test_tasks_are_unchanged_and_flows_continue_at_the_floor(stored):
    with SecureCluster(stored, environment=stored.held) as cluster:
        stored.assert_same_state(cluster)
        assert stored.changes(cluster, "n1") == []
        assert_flows_finish(stored, cluster)


@pytest.mark.parametrize("start", [SecureCluster, RestoredCluster])
def test_flows_continue_at_the_level_of_today(stored, start):
    with start(stored, environment=stored.clock) as cluster:
        wait_for_level_of_today(cluster)
        assert stored.losses(cluster, "n1") == []
        assert_flows_finish(stored, cluster)
