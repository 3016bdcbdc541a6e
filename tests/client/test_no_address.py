"""Without an address, a program calls the local peers. The tests replace their addresses."""

import asyncio

import pytest

from gaia_grpc.app import App
from gaia_grpc.cli.options import DEFAULT_CLUSTER
from gaia_grpc.client import Client, connection
from gaia_grpc.client._typed.api._caller import Caller
from gaia_grpc.errors import ConfigError, UnavailableError
from gaia_grpc.testing.process import free_ports

IMPATIENT = {"timeout": 0.2, "connect_timeout": 0.2}


@pytest.fixture(autouse=True)
def no_variables(monkeypatch):
    monkeypatch.delenv("GAIA_CLUSTER", raising=False)
    monkeypatch.delenv("GAIA_CREDENTIALS", raising=False)


@pytest.fixture
def unused_address(monkeypatch):
    address = f"127.0.0.1:{free_ports(1)[0]}"
    monkeypatch.setattr(connection, "LOCAL_PEERS", address)
    return address


def test_a_client_has_the_addresses_of_the_command_unless_it_gets_others(monkeypatch):
    def addresses(*targets):
        return ",".join(Client.connect(*targets).connection.addresses)  # it does no I/O

    assert addresses() == DEFAULT_CLUSTER == "127.0.0.1:50051,127.0.0.1:50052,127.0.0.1:50053"
    monkeypatch.setenv("GAIA_CLUSTER", "127.0.0.1:1")
    assert (addresses(), addresses("127.0.0.1:2")) == ("127.0.0.1:1", "127.0.0.1:2")
    with pytest.raises(ConfigError, match="no peer address was given; write it as HOST:PORT"):
        Client.connect("")


@pytest.mark.parametrize("school", [None, "oak"])
async def test_a_client_names_the_variable_only_if_it_got_no_address(unused_address, school):
    with pytest.raises(UnavailableError, match="set GAIA_CLUSTER"):
        await Client.connect(school=school, **IMPATIENT)
    with pytest.raises(UnavailableError) as caught:
        await Client.connect(unused_address, school=school, **IMPATIENT)
    assert "GAIA_CLUSTER" not in str(caught.value)


@pytest.mark.parametrize("school", [None, "oak"])
async def test_an_app_names_the_variable_at_its_first_call(unused_address, monkeypatch, school):
    monkeypatch.setattr(Caller, "redirect", None)  # as outside pytest
    app = App(school=school, **IMPATIENT)
    with pytest.raises(UnavailableError, match="set GAIA_CLUSTER"):
        await app.remote("double", int, int).enqueue(1)
    await asyncio.to_thread(app.close)


async def test_a_test_without_a_cluster_does_not_reach_the_local_peers(unused_address):
    with pytest.raises(ConfigError, match="this test has no cluster"):
        await App(**IMPATIENT).remote("double", int, int).enqueue(1)


async def test_a_test_with_an_address_needs_no_fixture(unused_address):
    app = App(unused_address, **IMPATIENT)
    with pytest.raises(UnavailableError):
        await app.remote("double", int, int).enqueue(1)
    await asyncio.to_thread(app.close)
