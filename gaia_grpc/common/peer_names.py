"""Names in the certificates of a secure cluster.

Clients and peers ask for these names instead of addresses. So a certificate stays right when a
machine gets another address.
"""

from typing import Final

CLUSTER: Final = "cluster.gaia"
"""Clients ask for it, at every peer."""
ANY_PEER: Final = "peer.gaia"
"""A peer asks for it while it does not know whose data directory is at an address."""


def name_of_peer(peer_uuid: str) -> str:
    """Returns the name of the peer with this data directory; of any peer if the uuid is empty."""
    return f"{peer_uuid}.{ANY_PEER}" if peer_uuid else ANY_PEER
