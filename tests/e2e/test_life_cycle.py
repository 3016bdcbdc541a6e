"""All clients discover peers, fail over and close in the same way."""

import asyncio
import socket
from contextlib import closing

import anyio
import grpc
import pytest
from gaia.cluster.v1.cluster_pb2 import GetStatusRequest

from gaia_grpc.app import App
from gaia_grpc.client import Client, connect_blocking
from gaia_grpc.errors import GaiaError, UnavailableError
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import eventually


def echo(number: int) -> int:
    return number


async def test_clients_that_connect_at_their_first_call_fail_over(gaia_cluster):
    cluster = await asyncio.to_thread(gaia_cluster, 3)
    leader = await cluster.aio.leader(PATIENCE_S)
    address = cluster.address(leader)
    with closing(App(address)) as app:
        async with Client.connect(address, connect_timeout=0) as client:
            task = app.task("echo")(echo)
            await task.enqueue(1)
            await client.tasks.enqueue("plain")
            await eventually(lambda: set(client.addresses) == set(cluster.addresses))
            await cluster.aio.terminate(leader)
            handle = await task.enqueue(2)
            assert (await client.tasks.get(handle.task_id)).task.payload == b"2"


async def test_closing_an_app_fails_its_open_calls_and_the_next_call_connects(cluster1):
    with closing(App(cluster1.addresses)) as app:
        task = app.task("echo")(echo)
        waiting = asyncio.create_task((await task.enqueue(1)).result())
        await task.enqueue(2)
        app.close()
        with pytest.raises(UnavailableError, match="closed"):
            await waiting
        assert (await task.enqueue(3)).task_id


def test_a_loop_that_cannot_start_raises_its_error(monkeypatch):
    def fail():
        raise OSError("Too many open files")

    monkeypatch.setattr(asyncio.events, "new_event_loop", fail)
    with pytest.raises(OSError, match="open files"):
        connect_blocking("127.0.0.1:1")


@pytest.mark.parametrize("calls", [1, 3])
def test_a_program_can_wait_for_all_tasks(cluster1, calls, monkeypatch):
    monkeypatch.setattr("gaia_grpc.client._failover._link.IDLE_S", 10 * PATIENCE_S)

    async def main():
        async with Client.connect(cluster1.addresses) as client, asyncio.timeout(PATIENCE_S):
            for _ in range(2):
                for _ in range(calls - 1):  # the second call opens a stream
                    await client.tasks.enqueue("early")
                await client.tasks.stats()
                last = asyncio.create_task(client.tasks.enqueue("last"))
                await asyncio.gather(*asyncio.all_tasks() - {asyncio.current_task()})
                assert last.result().task.task_type == "last"

    asyncio.run(main())


def test_stubs_are_available_before_the_loop_runs(cluster1):
    async def main(client, peer):
        async with client:
            await client.tasks.stats()
            return await peer.cluster.GetStatus(GetStatusRequest())

    with asyncio.Runner() as runner:
        client = Client.connect(cluster1.addresses)
        assert runner.run(main(client, client.peer())).writable


def test_missing_credentials_are_named(gaia_cluster):
    addresses = gaia_cluster(1, secure=True).addresses
    with pytest.raises(UnavailableError, match="GAIA_CREDENTIALS"):
        connect_blocking(addresses, credentials="", connect_timeout=1)
    app = App(addresses, credentials="", timeout=1)
    with closing(app), pytest.raises(GaiaError, match="GAIA_CREDENTIALS"):
        app.task("echo")(echo).enqueue_blocking(1)


async def test_a_client_that_anyio_cancels_flushes_and_closes(cluster1):
    with anyio.CancelScope() as scope:
        async with Client.connect(cluster1.addresses) as client:
            channel = client.peer().channel
            client.metrics.buffer(student_id="ana", app_name="math").record("keypress")
            scope.cancel()
            await anyio.sleep_forever()
    assert client.metrics.counters.acknowledged == 1
    assert channel.get_state() is grpc.ChannelConnectivity.SHUTDOWN


async def test_a_client_that_is_cancelled_while_it_connects_closes():
    with socket.create_server(("127.0.0.1", 0)) as silent:
        client = Client.connect(f"127.0.0.1:{silent.getsockname()[1]}")
        channel = client.peer().channel
        with anyio.move_on_after(0.01):
            async with client:
                pytest.fail("nobody has responded")
    assert channel.get_state() is grpc.ChannelConnectivity.SHUTDOWN
