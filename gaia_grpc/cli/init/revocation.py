"""Ends the operators' tokens that were on lost disks. Those of people stay.

After a change of the CA, these are the tokens of the machine's older operator.json, and those of
machines that are no longer members.
"""

import re
from collections.abc import Sequence
from typing import Final

from gaia.access.v1 import access_pb2
from gaia.cluster.v1.cluster_pb2 import GetStatusResponse

from gaia_grpc.client import Client
from gaia_grpc.config.saved import FIRST_PEER
from gaia_grpc.rosters.writer import list_principals

FOUNDER: Final = "operator"
"""Its first token is in the operator.json of the peer that created the cluster."""
_GIVEN_NAME: Final = re.compile(r"n\d+")


async def end_lost_tokens(
    client: Client, status: GetStatusResponse, *, has_new_file: bool, takes_over: bool
) -> dict[str, bool]:
    """Ends this machine's older tokens, and those of machines that are no members.

    Returns the names of their principals, and for each whether a person still has a token of it.
    """
    members = {each.node_id for each in status.peers}
    # A peer that was named by hand may be the founder.
    has_no_founder = all(map(_GIVEN_NAME.fullmatch, members)) and (
        has_new_file if status.node_id == FIRST_PEER else takes_over and FIRST_PEER not in members
    )
    is_restored = takes_over and has_new_file and len(members) == 1
    ended = {}
    for principal in await list_principals(client, access_pb2.ROLE_OPERATOR):
        name, tokens = principal.principal_id, principal.credentials
        job, _, node_id = name.partition("-")
        lost: Sequence[access_pb2.Credential] = ()
        if name == f"operator-{status.node_id}":
            lost = tokens[:-1] if has_new_file else ()  # the newest is in the new file
        elif job in ("operator", "backup") and _GIVEN_NAME.fullmatch(node_id):
            lost = () if node_id in members else tokens
        elif name == FOUNDER and (has_no_founder or is_restored):
            lost = [each for each in tokens[:1] if each.create_time == principal.create_time]
        for token in lost:
            request = access_pb2.RevokeCredentialRequest(
                principal_id=name, credential_id=token.credential_id
            )
            await client.call(lambda peer: peer.access.RevokeCredential, request)
            ended[name] = name == FOUNDER and len(tokens) > 1
    return ended
