"""The streams that a release stored on NATS JetStream open with the code of today."""

from collections.abc import Iterator

import pytest

from gaia_grpc.testing import JetStreamCluster, free_ports
from gaia_grpc.testing.nats_servers import NatsServers
from tests.compat.record import CELL, ONE_SERVER
from tests.compat.releases import (
    Stored,
    oldest_and_newest_in_ci,
    releases_with,
    wait_for_level_of_today,
)

pytestmark = pytest.mark.e2e


@pytest.fixture(params=oldest_and_newest_in_ci(releases_with("cell.tar.xz")))
def stored(request, tmp_path) -> Stored:
    return Stored.unpack(request.param, "cell.tar.xz", tmp_path)


@pytest.fixture
def nats(stored) -> Iterator[NatsServers]:
    servers = NatsServers(stored.folder, free_ports(2))
    servers.start()
    yield servers
    servers.stop()


def test_a_stored_cell_answers_as_before_and_is_whole_at_the_level_of_today(stored, nats):
    options = {"cell": CELL, "nats": nats}
    with JetStreamCluster(2, environment=ONE_SERVER | stored.held, **options) as cell:
        stored.assert_same_state(cell)
        for node_id in cell.node_ids:
            assert stored.changes(cell, node_id) == []
    with JetStreamCluster(2, environment=ONE_SERVER | stored.clock, **options) as cell:
        wait_for_level_of_today(cell)
        assert stored.losses(cell, "n1") == []
