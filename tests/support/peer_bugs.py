"""Fails the test at whose end a cluster is removed, if a bug has stopped one of its peers.

The other two peers go on, and `heal` restarts the third, so the test itself would mostly pass.
"""

import pytest

from gaia_grpc.testing import Cluster

FOUND = []


def pytest_configure(config):
    remove = Cluster._remove

    def read_logs_and_remove(cluster):
        for name, peer in cluster._peers.items():
            FOUND.extend(
                f"{name}: {line}" for line in peer.log().splitlines() if "peer_bug" in line
            )
        remove(cluster)

    patch = pytest.MonkeyPatch()
    patch.setattr(Cluster, "_remove", read_logs_and_remove)
    config.add_cleanup(patch.undo)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_teardown():
    yield
    lines, FOUND[:] = "\n".join(FOUND).replace("\\n", "\n"), []
    if lines:
        pytest.fail(f"a bug has stopped a peer\n{lines}", pytrace=False)
