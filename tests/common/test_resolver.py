"""Peers reach each other by name while a name server is slow or silent."""

import asyncio
import socket

import pytest

from gaia_grpc.common import resolver
from gaia_grpc.common.resolver import prefetch, resolve
from tests.support.virtual_time import in_virtual_time

ADDRESS = "n1.school.test:50061"


class NameServer:
    def __init__(self, delay_s=0):
        self.response, self.delay_s, self.lookups = "127.0.0.1", delay_s, 0
        asyncio.get_running_loop().getaddrinfo = self._look_up

    async def _look_up(self, host, port, **_):
        self.lookups += 1
        await asyncio.sleep(self.delay_s)
        if isinstance(self.response, int):
            raise socket.gaierror(self.response, "no address")
        return [(socket.AF_INET, socket.SOCK_STREAM, 0, "", (self.response, port))]


@in_virtual_time
async def test_a_slow_lookup_is_shared_and_outlives_callers_that_give_up():
    server = NameServer(delay_s=5)
    for _ in range(2):
        with pytest.raises(TimeoutError):
            await asyncio.wait_for(resolve(ADDRESS), 2)
    assert await asyncio.wait_for(resolve(ADDRESS), 2) == ["127.0.0.1"]
    assert server.lookups == 1


@pytest.mark.parametrize(("delay_s", "first"), [(0.01, "127.0.0.9"), (5, "127.0.0.1")])
@in_virtual_time
async def test_a_new_address_is_used_as_soon_as_it_is_known(delay_s, first):
    server = NameServer()
    prefetch(ADDRESS)
    await asyncio.sleep(1)
    server.response, server.delay_s = "127.0.0.9", delay_s
    assert await resolve(ADDRESS) == [first]
    await asyncio.sleep(delay_s)
    assert await resolve(ADDRESS) == ["127.0.0.9"]


@in_virtual_time
async def test_an_address_survives_a_failed_lookup_but_not_the_deletion_of_its_name():
    server = NameServer()
    await resolve(ADDRESS)
    server.response = socket.EAI_AGAIN
    assert await resolve(ADDRESS) == ["127.0.0.1"]
    server.response = socket.EAI_NONAME
    with pytest.raises(socket.gaierror):
        await resolve(ADDRESS)


@in_virtual_time
async def test_the_least_recently_used_name_is_forgotten(monkeypatch):
    monkeypatch.setattr(resolver, "MAX_NAMES", 2)
    server = NameServer()
    for address in ("a.test:1", "b.test:1", "a.test:1", "c.test:1"):
        await resolve(address)
    server.response = socket.EAI_AGAIN
    assert await resolve("a.test:1") == ["127.0.0.1"]
    with pytest.raises(socket.gaierror):
        await resolve("b.test:1")
