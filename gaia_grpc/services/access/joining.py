"""JoinPeer: a machine with a join token becomes a member of a secure cluster."""

from collections.abc import Callable

from gaia.access.v1 import access_pb2

from gaia_grpc.errors import FailedPreconditionError, UnimplementedError
from gaia_grpc.node.api import ClusterControl
from gaia_grpc.services.cluster_control import member_message
from gaia_grpc.services.ingress import Ingress
from gaia_grpc.services.port.deadlines import Context, log_timeout_s

Authority = Callable[[], tuple[bytes, bytes] | None]
"""Returns the certificate and the key of the cluster's CA; None if only the school has the key."""


class Admission:
    """Gives machines a name, the CA and a vote."""

    def __init__(
        self, ingress: Ingress, control: ClusterControl | None, authority: Authority | None
    ) -> None:
        self._ingress = ingress
        self._control = control
        self._authority = authority
        self._promised: dict[str, str] = {}
        """Names of machines that have not become members yet -> their peer addresses."""

    async def join(
        self, request: access_pb2.JoinPeerRequest, context: Context
    ) -> access_pb2.JoinPeerResponse:
        """Answers the first call of a machine, and the one that makes it a member."""
        if self._control is None or self._authority is None:
            raise UnimplementedError("machines join only a secure cluster with the built-in log")
        status = self._ingress.log.status()
        response = access_pb2.JoinPeerResponse(cluster_id=status.cluster_id)
        if request.peer_uuid:
            response.node_id = request.node_id
            change = await self._control.add_peer(
                request.node_id,
                request.peer_uuid,
                request.peer_address,
                timeout_s=log_timeout_s(context, self._ingress.consensus),
            )
            self._promised.pop(request.node_id, None)
            response.members.extend(map(member_message, change.members))
            return response
        ca = self._authority()
        if ca is None:
            raise FailedPreconditionError(
                "the cluster's CA key is not here: give the machine its certificate in tls/, start "
                "it with --join, then use `gaia peers add`"
            )
        response.ca_certificate, response.ca_key = ca
        members = {member.node_id for member in status.members}
        response.node_id = request.node_id or self._free_name(members, request.peer_address)
        response.members.extend(map(member_message, status.members))
        return response

    def _free_name(self, members: set[str], address: str) -> str:
        """Returns the next free name; a machine that asks again gets the same."""
        for name, promised_to in self._promised.items():
            if promised_to == address and name not in members:
                return name
        number = 1
        while f"n{number}" in members or f"n{number}" in self._promised:
            number += 1
        self._promised[f"n{number}"] = address
        return f"n{number}"
