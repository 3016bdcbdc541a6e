"""A program that knows no address is told how to give one."""

import pytest

from gaia_grpc.app import App
from gaia_grpc.client import Client
from gaia_grpc.errors import ConfigError


@pytest.fixture(autouse=True)
def no_variables(monkeypatch):
    monkeypatch.delenv("GAIA_CLUSTER", raising=False)
    monkeypatch.delenv("GAIA_CREDENTIALS", raising=False)


async def test_an_app_without_an_address_names_the_variable_at_its_first_call():
    @App().task("double")
    async def double(number: int) -> int:
        return 2 * number

    with pytest.raises(ConfigError, match="no peer address was given: set GAIA_CLUSTER"):
        await double.enqueue(1)


def test_a_client_names_the_variable_only_if_it_would_read_it():
    with pytest.raises(ConfigError, match="GAIA_CLUSTER"):
        Client.connect()
    with pytest.raises(ConfigError, match="no peer address was given; write it as HOST:PORT"):
        Client.connect("")
