"""The processes of a Celery worker send their last metrics."""

from pathlib import Path

import pytest

from gaia_grpc.client import connect_blocking
from tests.compat.hosts.programs import run_python

WORKER = ("-m", "celery", "-A", "celery_site", "worker", "--concurrency", "1")
ALONE = ("--without-gossip", "--without-mingle", "--without-heartbeat")


def run_worker(cluster, student_id, *options, **variables):
    """Returns the ended worker, and the number of metrics that the cluster has counted."""
    folder = Path(__file__).parent
    done = run_python(
        cluster, *WORKER, *ALONE, *options, folder=folder, STUDENT=student_id, **variables
    )
    with connect_blocking(cluster.addresses) as client:
        return done, client.metrics.aggregate(student_id, "chess").aggregate.metrics[0].count


def test_a_child_that_is_replaced(cluster1):
    done, count = run_worker(cluster1, "replaced", "--max-tasks-per-child", "2", PLAYS="2")
    assert count == 2 * 7, done.stdout + done.stderr
    assert "a child has ended" in done.stdout, done.stderr


def test_a_child_that_ends_with_its_worker(cluster1):
    """It is the first child. With this broker, a thread forks the later ones, and Linux kills
    them when that thread ends, since Celery sets PR_SET_PDEATHSIG."""
    done, count = run_worker(cluster1, "stopped")
    assert count == 3 * 7, done.stdout + done.stderr
    assert done.stdout.count("a child has ended") == 1, done.stderr


@pytest.mark.long
@pytest.mark.parametrize("pool", ["eventlet", "gevent", "threads"])
def test_a_pool_without_children(cluster1, pool):
    _, count = run_worker(cluster1, pool, "--pool", pool, GAIA_TRANSPORT="nghttp2")
    assert count == 3 * 7
