"""Flows that a release has left waiting finish as they would have, and pay for nothing twice."""

import asyncio

import pytest

from gaia_grpc.testing import Cluster
from tests.compat.calls import Peer
from tests.compat.flows import evictions, finish_flows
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

RELEASES = releases_with("flows.tar.xz")


@pytest.fixture(scope="module", params=oldest_and_newest_in_ci(RELEASES))
def stored(request, tmp_path_factory):
    return Stored.unpack(request.param, "flows.tar.xz", tmp_path_factory.mktemp("flows"))


def assert_flows_finish(stored, cluster):
    finished = asyncio.run(finish_flows(cluster))
    assert set(finished["paid_calls"]) & set(stored.answers["paid_calls"]) == set()
    assert finished == stored.answers["finished"]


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
        with Peer(cluster.address("n1")) as peer:
            assert evictions(peer) == stored.answers["evictions"]
        assert stored.answers["evictions"].keys() >= {"payload", "completed"}
        assert_flows_finish(stored, cluster)


@in_ci_for_newest("stored", RELEASES)
def test_flows_finish_after_a_restore(stored):
    with Cluster(1, backup=stored.folder / "flows.backup", environment=stored.clock) as cluster:
        wait_for_level_of_today(cluster)
        assert_flows_finish(stored, cluster)
