"""The decision whether a peer without TLS may start on an address that others can reach.

Only the decision: no test opens a socket there.
"""

from dataclasses import replace

import pytest
import structlog

from gaia_grpc.config import PeerConfig, load_peer_config
from gaia_grpc.errors import ConfigError, StartupError
from gaia_grpc.services.port.exposure import check_exposure

ELSEWHERE = "192.0.2.1:50051"


def configure(
    how: str = "bootstrap", environ: dict[str, str] | None = None, **addresses: str
) -> PeerConfig:
    """Returns the configuration of `gaia serve` with the switch `how`."""
    flags = {
        "node_id": "n1",
        "listen": "127.0.0.1:50051",
        "peer_listen": "127.0.0.1:50151",
        "peers": "n1=127.0.0.1:50151",
        "data_dir": "unused",
        how: True,
        **addresses,
    }
    return load_peer_config(flags, environ=environ or {})


@pytest.mark.parametrize("how", ["bootstrap", "join", "traces"], ids=["new", "joins", "restart"])
@pytest.mark.parametrize("where", ["listen", "peer_listen"])
async def test_an_open_peer_beyond_loopback_starts_only_if_told_so(where: str, how: str) -> None:
    with pytest.raises(ConfigError) as refusal:
        await check_exposure(configure(how, **{where: ELSEWHERE}))
    assert ELSEWHERE in refusal.value.message
    assert "--insecure (GAIA_INSECURE=1)" in refusal.value.message
    assert "--secure" in refusal.value.message
    with structlog.testing.capture_logs() as logs:
        await check_exposure(configure(how, {"GAIA_INSECURE": "1"}, **{where: ELSEWHERE}))
    assert not logs


async def test_loopback_needs_nothing() -> None:
    with structlog.testing.capture_logs() as logs:
        await check_exposure(configure())
        await check_exposure(replace(configure(), peer_listen=""))  # as with --engine
    assert not logs


async def test_an_unknown_name_is_called_so() -> None:
    with pytest.raises(StartupError, match=r"client address no-such-name\.invalid:1 can't be"):
        await check_exposure(configure(listen="no-such-name.invalid:1"))
