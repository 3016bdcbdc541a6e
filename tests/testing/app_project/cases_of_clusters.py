"""Which cluster an app calls. GAIA_CLUSTER names that of the developer."""

import pytest
from essays import app, mark

from gaia_grpc.app import App
from gaia_grpc.client import connect_blocking


def reaches(cluster, text, task=mark):
    task_id = task.enqueue_blocking(text).task_id
    with connect_blocking(cluster.addresses, credentials=cluster.credentials) as client:
        return client.tasks.get(task_id).task.payload == f'"{text}"'.encode()


@pytest.fixture(scope="module")
def secure(gaia_module_cluster):
    return gaia_module_cluster(1, secure=True)


@pytest.fixture
def early_call():
    mark.enqueue_blocking("before its cluster")


def test_a_secure_cluster_of_an_own_fixture(secure):
    assert reaches(secure, "secure")


def test_a_shared_cluster(cluster1, no_leaks):
    assert reaches(cluster1, "shared")


def test_no_cluster():
    mark.enqueue_blocking("no cluster")


def test_a_cluster_that_is_ready_after_the_first_call(early_call, cluster1):
    assert reaches(cluster1, "after an early call")


def test_the_first_of_two_unless_the_test_names_the_other(cluster1, gaia_cluster, monkeypatch):
    other = gaia_cluster(1)
    assert reaches(cluster1, "first")
    assert reaches(other, "own addresses", App(other.addresses).remote("mark", str, int))
    monkeypatch.setenv("GAIA_CLUSTER", other.addresses[0].replace("127.0.0.1", "localhost"))
    app.close()
    assert reaches(other, "own variable")


def test_own_credentials_name_their_cluster(cluster1, request, monkeypatch):
    secure = request.getfixturevalue("secure")
    monkeypatch.delenv("GAIA_CLUSTER")
    monkeypatch.setenv("GAIA_CREDENTIALS", secure.credentials)
    assert reaches(secure, "own credentials")


def test_a_cluster_that_the_test_starts(gaia_cluster):
    mark.enqueue_blocking("before its start")
    assert reaches(gaia_cluster(1), "started")
