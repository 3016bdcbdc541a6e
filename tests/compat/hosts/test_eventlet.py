"""Under eventlet, blocking clients, their workers and an `App` work."""

from pathlib import Path

from gaia_grpc.client import connect_blocking
from tests.compat.hosts.programs import run_python

APPS = Path(__file__).with_name("eventlet_apps.py")


def test_clients_workers_and_an_app_work(cluster1):
    assert "Traceback" not in run_python(cluster1, APPS, GAIA_TRANSPORT="nghttp2").stderr
    with connect_blocking(cluster1.addresses) as client:
        assert client.metrics.aggregate("ana", "chess").aggregate.metrics[0].count == 1


def test_grpcio_is_refused(cluster1):
    done = run_python(cluster1, APPS, code=1, GAIA_TRANSPORT="grpcio")
    assert "grpcio hangs under eventlet" in done.stderr
