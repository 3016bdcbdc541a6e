"""A peer needs no extra, and loads no library that it does not use."""

import pytest

from gaia_grpc.testing import Cluster, peer_environment

pytestmark = [pytest.mark.e2e, pytest.mark.slow]

OF_EXTRAS = ("connectrpc", "httpx", "nats", "ngh2", "opentelemetry", "starlette", "uvloop")
UNUSED = ("cronsim", "cryptography", "prometheus_client", "pygments", "python_calamine")
SITECUSTOMIZE = f"""
import atexit, sys
sys.modules.update(dict.fromkeys({OF_EXTRAS}))
atexit.register(lambda: print("loaded:", [each for each in {UNUSED} if each in sys.modules]))
"""


def test_a_peer_serves_without_any_extra(tmp_path):
    (tmp_path / "sitecustomize.py").write_text(SITECUSTOMIZE)
    variables = {"PYTHONPATH": f"{tmp_path}:{peer_environment()['PYTHONPATH']}"}
    with Cluster(1, environment=variables | {"GAIA_TRANSPORT": "auto"}) as cluster:
        assert cluster.terminate("n1") == 0
        assert "loaded: []" in cluster.log("n1")
