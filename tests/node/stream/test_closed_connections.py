"""A connection to a NATS server that is closed has no client that goes on."""

from tests.node.stream.test_freed_connections import connection

__all__ = ["connection"]


async def test_closing_a_connection_closes_its_client(connection):
    client = connection._client
    await connection.close()
    assert client.is_closed
