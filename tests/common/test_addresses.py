"""Addresses of peers, as the configuration, the SDK and the command line read them."""

import pytest

from gaia_grpc.common import addresses
from gaia_grpc.common.addresses import is_loopback, parse_targets, split_address
from gaia_grpc.errors import ConfigError


@pytest.mark.parametrize(
    ("address", "parts"),
    [
        ("localhost:1", ("localhost", 1)),
        ("[::1]:50051", ("::1", 50_051)),
        ("0.0.0.0:0", ("0.0.0.0", 0)),
    ],
)
def test_addresses(address: str, parts: tuple[str, int]) -> None:
    assert split_address(address) == parts


@pytest.mark.parametrize(
    "targets",
    ["", "localhost", "localhost:", ":1", "h:0", "h:70000", [" "], "a:1;b:2", "http://a:1"],
)
def test_malformed_addresses_are_refused(targets: str | list[str]) -> None:
    with pytest.raises(ConfigError):
        parse_targets(targets)


def test_addresses_are_kept_in_order_and_once() -> None:
    assert parse_targets("b:2, a:1,b:2") == ("b:2", "a:1")
    assert parse_targets("[::1]:1") == ("[::1]:1",)


@pytest.mark.parametrize(
    ("address", "expected"),
    [
        ("127.0.0.3:1", True),
        ("localhost:1", True),
        ("[::1]:1", True),
        ("[::ffff:127.0.0.1]:1", True),
        ("0.0.0.0:1", False),
        ("0:1", False),
        ("[::]:1", False),
        ("192.0.2.1:1", False),
    ],
)
async def test_loopback_is_what_only_this_machine_reaches(address: str, expected: bool) -> None:
    assert await is_loopback(address) is expected


async def test_a_name_is_loopback_if_all_its_addresses_are(monkeypatch: pytest.MonkeyPatch) -> None:
    found = ["127.0.0.1"]

    async def find(address: str) -> list[str]:
        return found

    monkeypatch.setattr(addresses, "find_hosts", find)
    assert await is_loopback("school:1")
    found.append("192.0.2.1")
    assert not await is_loopback("school:1")
