"""What the tests of a module share, and what one must not leave to the next."""

from concurrent.futures import ThreadPoolExecutor

import pytest
from cases_of_clusters import reaches
from essays import app, mark

from gaia_grpc.app import App
from gaia_grpc.client import connect_blocking
from gaia_grpc.errors import TaskCancelledError

reports, left = App(), []
report = reports.remote("report", str, str)


@reports.task("archive")
def archive(_: None) -> None:
    pass


@pytest.fixture(scope="module")
def chosen(gaia_module_cluster):
    cluster = gaia_module_cluster(1)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("GAIA_CLUSTER", ",".join(cluster.addresses))
        yield cluster


@pytest.fixture(scope="module")
def awaited_report(chosen):
    handle = report.enqueue_blocking("term")
    with ThreadPoolExecutor(1) as apart:
        yield apart.submit(handle.result_blocking, timeout=600)
        reports.close()


@pytest.fixture(scope="module")
def shared_worker(chosen):
    with connect_blocking() as client:
        worker = client.worker(name="shared")
        worker.task("echo")(lambda job: job.payload)
        with worker:
            yield client


def test_a_test_only_enqueues(awaited_report, no_leaks):
    mark.enqueue_blocking("left behind", idempotency_key="essay-1")
    mark.enqueue_blocking("to be looked up", idempotency_key="essay-3")
    left.append(mark.enqueue_blocking("with another key", idempotency_key="essay-2"))


def test_the_next_worker_gets_neither_task_nor_key(chosen, awaited_report, gaia_worker):
    assert mark.find_blocking("essay-3") is None
    handle = mark.enqueue_blocking("a new essay", idempotency_key="essay-1")
    worker = gaia_worker(app, concurrency=1)
    assert handle.result_blocking(timeout=60) == 3
    assert worker.counters.claimed == 1
    with pytest.raises(TaskCancelledError):  # not deleted
        left[0].result_blocking(timeout=60)
    gaia_worker(reports)


def test_the_fixture_still_waits_for_its_task(chosen, awaited_report):
    with connect_blocking() as client:
        worker = client.worker(name="reports")
        worker.task("report")(lambda job: b'"done"')
        with worker:
            assert awaited_report.result(60) == "done"


def test_a_test_may_still_choose_another_cluster(chosen, cluster1, monkeypatch):
    monkeypatch.setenv("GAIA_CLUSTER", cluster1.addresses[0])
    assert reaches(cluster1, "another")


def test_the_idle_thread_of_a_shared_worker_is_no_leak(shared_worker, no_leaks):
    assert shared_worker.tasks.run("echo", b"1") == b"1"


@pytest.fixture(scope="class")
def handed_in(chosen):
    left.append(mark.enqueue_blocking("a shared essay", idempotency_key="essay-4"))
    return left[-1]


class TestWithAFixture:
    def test_its_key_finds_its_task(self, chosen, handed_in, gaia_worker):
        gaia_worker(app)
        again = mark.enqueue_blocking("a shared essay", idempotency_key="essay-4")
        assert again.task_id == handed_in.task_id
        assert handed_in.result_blocking(timeout=60) == 3


class TestWithTheSameFixture(TestWithAFixture):
    """The fixture has ended, and enqueues its key again."""


def test_the_key_of_an_ended_fixture_is_free(chosen, gaia_worker):
    gaia_worker(app)
    handle = mark.enqueue_blocking("a shared essay", idempotency_key="essay-4")
    assert handle.task_id != left[-1].task_id
    assert handle.result_blocking(timeout=60) == 3
