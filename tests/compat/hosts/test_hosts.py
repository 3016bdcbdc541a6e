"""In the programs that host it, the SDK works or names the cause at once."""

from pathlib import Path

import pytest

from tests.compat.hosts.programs import run_python

pytestmark = pytest.mark.both_transports
APPS = Path(__file__).with_name("hosted_apps.py")


def run(name, cluster, code=0):
    return run_python(cluster, APPS, name, cluster.addresses[0], code=code)


def test_under_gevent_nghttp2_works_and_grpcio_is_refused(cluster1, transport):
    wanted = {"nghttp2": "green", "grpcio": "grpcio hangs under gevent"}
    assert run("under_gevent", cluster1).stdout.startswith(wanted[transport])


def test_a_handler_can_end_its_pool(cluster1, monkeypatch):
    monkeypatch.setenv("GRPC_ENABLE_FORK_SUPPORT", "0")  # as the manual says
    assert run("with_a_pool", cluster1).stdout == "completed 1\n"


def test_a_fork_that_grpcio_may_crash_is_named_at_once(cluster1, transport, monkeypatch):
    monkeypatch.delenv("GRPC_ENABLE_FORK_SUPPORT", raising=False)
    said = run("with_a_fork", cluster1).stderr
    assert ("GRPC_ENABLE_FORK_SUPPORT=0" in said) == (transport == "grpcio")


def test_a_handler_that_ignores_its_cancellation_does_not_keep_the_process(cluster1):
    done = run("with_a_stubborn_handler", cluster1, code=1)
    assert done.stdout == "completed 0\n"
    assert "ignores its cancellation" in done.stderr


def test_the_closed_client_of_a_lifespan_is_no_leak(cluster1):
    assert run("in_a_lifespan", cluster1).stdout == "hosted\n"
