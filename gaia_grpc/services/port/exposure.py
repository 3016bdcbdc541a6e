"""Refuses to start a peer without TLS on an address that others can reach."""

from gaia_grpc.common.addresses import is_loopback
from gaia_grpc.config import PeerConfig
from gaia_grpc.errors import ConfigError, StartupError


async def check_exposure(config: PeerConfig) -> None:
    """Raises `ConfigError` for an address beyond loopback, unless this start has --insecure.

    An unknown name is a `StartupError`, because nobody can say who would reach it.
    """
    if config.insecure:
        return
    for what, address in (("client", config.listen), ("peer", config.peer_listen)):
        try:
            # A log over an external stream has no port for peers.
            if not address or await is_loopback(address):
                continue
        except OSError as error:
            reason = f"the {what} address {address} can't be bound: {error.strerror}"
            raise StartupError(reason) from error
        raise ConfigError(
            f"others can reach {address}, and this peer has neither TLS nor credentials: make the "
            "cluster secure (--secure for a new one, `gaia access ca` for one that exists), or add "
            "--insecure (GAIA_INSECURE=1) where the network is yours alone"
        )
