"""The SDK in ordinary processes: they fork, run several event loops, and end without `close`."""

import asyncio
import sys
from pathlib import Path

import pytest

from gaia_grpc.http2.choice import TRANSPORTS
from tests.client.conftest import Connect, connect, peers
from tests.client.fake_peer import FakePeer, never
from tests.client.test_buffer import Store
from tests.client.test_locks import Lock
from tests.client.test_systems import ENVIRONMENT
from tests.support.patience import PATIENCE_S

__all__ = ["connect", "peers"]

Peers = tuple[FakePeer, FakePeer]
APPS = Path(__file__).parent / "ending_apps.py"


async def run(name: str, *arguments: str, **variables: str) -> tuple[int | None, str, str]:
    """Returns exit code, output and errors of an app."""
    app = await asyncio.create_subprocess_exec(
        *(sys.executable, str(APPS), name, *arguments),
        env={**ENVIRONMENT, "GRPC_VERBOSITY": "ERROR", **variables},  # it logs each fork
        stdout=asyncio.subprocess.PIPE,
        stderr=asyncio.subprocess.PIPE,
    )
    async with asyncio.timeout(PATIENCE_S):
        output, errors = await app.communicate()
    return app.returncode, output.decode(), errors.decode()


@pytest.mark.slow
@pytest.mark.parametrize(
    "name", ["script", "failing_script", "asyncio_script", "child_with_own_client"]
)
async def test_metrics_of_a_program_that_just_ends_are_sent(peers: Peers, name: str) -> None:
    store = Store(*peers)
    failed = name == "failing_script"
    expected = (1, "", "an error of the app\n") if failed else (0, "", "")
    assert await run(name, peers[0].address) == expected
    assert sorted(store.metrics()) == list(range(50))


@pytest.mark.slow
async def test_a_program_that_just_ends_says_how_many_metrics_are_lost(peers: Peers) -> None:
    store = Store(*peers)
    store.fail_next = 1_000_000
    code, _, errors = await run("hurried_script", peers[0].address)
    assert code == 0
    assert errors.startswith("50 metrics are lost")
    assert errors.count("\n") == 1


@pytest.mark.e2e
@pytest.mark.parametrize("transport", TRANSPORTS)
@pytest.mark.parametrize(
    "name",
    [
        "script_with_an_earlier_call",
        "script_whose_last_metrics_need_several_calls",
        "script_that_holds_a_lock",
        "script_with_its_own_loop",
    ],
)
async def test_a_program_that_just_ends_prints_no_error_of_its_streams(cluster1, name, transport):
    """Needs a real peer, because the fake one has no StreamCalls."""
    assert await run(name, *cluster1.addresses, GAIA_TRANSPORT=transport) == (0, "", "")
    async with cluster1.client(timeout=PATIENCE_S) as client:
        assert not (await client.locks.get("report")).lock.holder


@pytest.mark.e2e
async def test_a_program_that_ends_during_a_failover_prints_no_error(cluster1):
    arguments = "script_whose_peer_freezes", *cluster1.addresses, str(cluster1.peer("n1").pid)
    try:
        assert await run(*arguments, GAIA_TRANSPORT="nghttp2") == (0, "", "")
    finally:
        cluster1.resume("n1")


@pytest.mark.e2e
@pytest.mark.parametrize("ending", ["closes", "returns"])
async def test_the_stream_of_a_run_ends_before_its_event_loop(cluster1, ending):
    code, _, errors = await run("many_runs", *cluster1.addresses, ending, GAIA_TRANSPORT="grpcio")
    assert code == 0, errors
    # grpcio promises no order, so a stalled thread of it may be late with the operations of a run.
    assert errors.count("RuntimeError: Event loop is closed") < 25, errors


@pytest.mark.e2e
async def test_an_idle_client_does_not_crash_forked_children(cluster1):
    variables = {"GAIA_TRANSPORT": "grpcio", "GRPC_ENABLE_FORK_SUPPORT": "1"}
    code, _, errors = await run("children_of_idle_clients", *cluster1.addresses, **variables)
    assert code == 0, errors


@pytest.mark.slow
async def test_a_request_for_the_members_does_not_crash_forked_children(peers):
    Lock(peers)
    peers[0].answers["GetStatus"] = never
    variables = {"GAIA_TRANSPORT": "grpcio", "GRPC_ENABLE_FORK_SUPPORT": "1"}
    code, _, errors = await run("children_during_discovery", peers[0].address, **variables)
    assert code == 0, errors
    assert len(peers[0].of("GetStatus")) > 2  # each client sent one, and then repeated it


@pytest.mark.slow
async def test_with_a_spool_the_next_start_sends_them(
    peers: Peers, connect: Connect, tmp_path: Path
) -> None:
    store = Store(*peers)
    store.fail_next = 1_000_000
    assert await run("hurried_script", peers[0].address, str(tmp_path)) == (0, "", "")
    store.fail_next = 0
    client = await connect(peers[1])
    spool = await client.metrics.open_spool(tmp_path)
    async with asyncio.timeout(PATIENCE_S):
        while spool.counters.acknowledged < 50:
            await client.metrics.publisher.wait_call()
    assert sorted(store.metrics()) == list(range(50))


@pytest.mark.slow
async def test_a_client_says_at_once_that_it_does_not_work_after_a_fork(peers: Peers) -> None:
    store = Store(*peers)
    Lock(peers)
    code, output, errors = await run("children_of_a_client", peers[0].address)
    assert (code, errors) == (0, "")
    uses = ("call", "list", "record", "flush", "connect", "asyncio")
    assert output.splitlines() == [
        *(f"{use} FailedPreconditionError True" for use in uses),
        "parent fake True",
    ]
    assert len(store.metrics()) == 1
    assert len(peers[0].of("ReleaseLock")) == 1


@pytest.mark.slow
async def test_a_worker_and_its_child_get_sigterm_right_after_a_fork():
    """A pool hangs if a child misses its SIGTERM."""
    assert await run("children_terminated_at_once") == (0, "stop\n", "")


@pytest.mark.slow
async def test_a_client_says_at_once_that_its_event_loop_has_ended(peers: Peers) -> None:
    code, output, errors = await run("second_run", peers[0].address)
    assert (code, errors) == (0, "")
    assert output.count("connect within each asyncio.run") == 4
