"""A waiting flow of a release sees the errors that it had caught, and keeps its fallbacks."""

import asyncio

import pytest

from gaia_grpc.testing import Cluster
from tests.compat.fallbacks import finish_flows
from tests.compat.interface import fields_of
from tests.compat.releases import (
    Stored,
    UpgradedCluster,
    in_ci_for_newest,
    oldest_and_newest_in_ci,
    releases_with,
    wait_for_level_of_today,
)

pytestmark = pytest.mark.e2e

RELEASES = releases_with("fallbacks.tar.xz")


@pytest.fixture(scope="module", params=oldest_and_newest_in_ci(RELEASES))
def stored(request, tmp_path_factory):
    return Stored.unpack(request.param, "fallbacks.tar.xz", tmp_path_factory.mktemp("fallbacks"))


def assert_flows_finish(stored, cluster):
    finished = asyncio.run(finish_flows(cluster))
    assert set(finished["paid_calls"]) & set(stored.answers["paid_calls"]) == set()
    assert finished == stored.answers["finished"]
    assert {each[0] for each in finished["results"]} == {
        "('the model is busy', 529, Quota(left=3))"
    }


def test_tasks_are_unchanged_and_flows_finish_at_the_floor(stored):
    with UpgradedCluster(stored, environment=stored.held) as cluster:
        stored.assert_same_state(cluster)
        assert stored.changes(cluster, "n1") == []
        for command, fields in stored.answers["outputs"].items():
            assert set(fields) <= set(fields_of(command, cluster.addresses)), command
        assert_flows_finish(stored, cluster)


def test_nothing_is_lost_and_flows_finish_at_the_level_of_today(stored):
    with UpgradedCluster(stored, environment=stored.clock) as cluster:
        wait_for_level_of_today(cluster)
        assert stored.losses(cluster, "n1") == []
        assert_flows_finish(stored, cluster)


@in_ci_for_newest("stored", RELEASES)
def test_flows_finish_after_a_restore(stored):
    with Cluster(1, backup=stored.folder / "fallbacks.backup", environment=stored.clock) as cluster:
        wait_for_level_of_today(cluster)
        assert_flows_finish(stored, cluster)
