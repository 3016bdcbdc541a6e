"""Fails the test at whose end a cluster is removed, if a bug has stopped one of its peers.

The other two peers go on, and `heal` restarts the third, so the test itself would mostly pass.
"""

import re

import pytest

from gaia_grpc.testing import Cluster
from gaia_grpc.testing.process import PROGRAM

EXCEPTION = r"\b(?:peer|snapshot|restore|replica)_bug\b"
BROKEN_INVARIANT = r"\bpeer_failed\b.*\bINVARIANT\b(?!.*set GAIA_PREVIOUS_PYTHON)"
FOUND = []


def pytest_configure(config):
    remove = Cluster._remove

    def read_logs_and_remove(cluster):
        # Another program may break an invariant on purpose.
        sign = f"{EXCEPTION}|{BROKEN_INVARIANT}" if cluster._program == PROGRAM else EXCEPTION
        for name, peer in cluster._peers.items():
            lines = peer.log().splitlines()
            FOUND.extend(f"{name}: {line}" for line in lines if re.search(sign, line))
        remove(cluster)

    patch = pytest.MonkeyPatch()
    patch.setattr(Cluster, "_remove", read_logs_and_remove)
    config.add_cleanup(patch.undo)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_teardown():
    try:
        yield
    finally:
        lines, FOUND[:] = "\n".join(FOUND).replace("\\n", "\n"), []
        if lines:
            pytest.fail(f"a bug has stopped a peer\n{lines}", pytrace=False)
