"""A connection to a NATS server is freed at its end, even if it was frozen."""

import socket

import pytest

from gaia_grpc.node.stream.jetstream.connection import Connection
from gaia_grpc.node.stream.patience import insist
from gaia_grpc.testing import free_ports
from gaia_grpc.testing.nats_servers import NatsServers
from tests.support.freezing import freeze, leaving_no_garbage
from tests.support.local_cluster import until
from tests.support.nats_cell import ALONE


@pytest.fixture
async def connection(tmp_path):
    servers = NatsServers(tmp_path, free_ports(2))
    servers.start()
    connection = Connection([servers.url], "")
    try:
        await connection.subscribe("news", ignore)
        await insist(ALONE, connection.open)
        yield connection
    finally:
        await connection.close()
        servers.stop()


async def ignore(message):
    pass


async def ask(connection):
    with connection.jetstream() as jetstream:
        await jetstream.account_info()


async def leave(connection):
    number = connection.number
    connection.try_next_server()
    await until(lambda: connection.number > number and not connection._leaves)


async def lose(connection):
    number = connection.number
    writer = connection._client._transport._io_writer
    with writer.get_extra_info("socket").dup() as own:
        own.shutdown(socket.SHUT_RDWR)
    await until(lambda: connection.number > number)


async def lose_with_unsent_bytes(connection):
    number, client = connection.number, connection._client
    client._flusher_task.cancel()  # as if it waited for a server that does not read
    client._transport._io_writer.transport.abort()
    await client.publish("news", b"unsent")
    await until(lambda: connection.number > number)


@pytest.mark.parametrize("end", [leave, lose, lose_with_unsent_bytes, Connection.close])
async def test_a_connection_that_has_ended_is_freed(connection, end):
    async with leaving_no_garbage():
        await leave(connection)  # only new objects are checked
        await insist(ALONE, lambda: ask(connection))
        freeze()
        await end(connection)
        await connection.close()
        connection._ready = connection._keeping = None  # they refer to the last clients
