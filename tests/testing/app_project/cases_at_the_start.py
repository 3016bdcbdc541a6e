"""The first test of the run."""

from essays import app, mark


def test_the_first_cluster_of_a_run_is_no_leak(gaia_worker, no_leaks):
    gaia_worker(app)
    assert mark.enqueue_blocking("first").result_blocking(timeout=60) == 1
