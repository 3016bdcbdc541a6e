"""`gaia peers`: lists, adds and removes members of a running cluster."""

from __future__ import annotations

import os
from typing import Annotated

import typer
from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.cli.ask import ask
from gaia_grpc.cli.connect import peer_statuses, require_peer
from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, JsonOption, parse_cluster
from gaia_grpc.cli.output import ListByDefault, counted, print_json, print_table
from gaia_grpc.cli.upkeep.peers import release_of
from gaia_grpc.common.credentials import VARIABLE, find_credentials
from gaia_grpc.errors import ConfigError, NotFoundError, UnavailableError

CHANGE_TIMEOUT_S = 60.0
NO_LEADER = "no leader with a majority of the peers"

app = typer.Typer(help="Members of the cluster.", cls=ListByDefault, rich_markup_mode=None)


@app.command("list")
def list_peers(cluster: ClusterOption = DEFAULT_CLUSTER, json_output: JsonOption = False) -> None:
    """List the members. Exits with 1 if no leader confirms the list."""
    status = _leader_status(cluster)
    if json_output:
        print_json(status)
    else:
        _print_members(status)
    if not _leads(status):
        raise UnavailableError(f"{NO_LEADER}; this is what {status.node_id or 'a peer'} knows")


@app.command("add")
def add_peer(
    peer: Annotated[str, typer.Argument(metavar="ID=HOST:PORT", help="Its peer address.")],
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Add a peer that runs with `gaia serve --join`. It gets a vote when it has caught up."""
    node_id, _, address = peer.partition("=")
    if not node_id or not address:
        raise ConfigError(f"{peer!r} is not ID=HOST:PORT")
    _require_leader(_leader_status(cluster))
    request = cluster_pb2.AddPeerRequest(node_id=node_id, peer_address=address)
    answer = ask(cluster, lambda each: each.cluster.AddPeer, request, CHANGE_TIMEOUT_S)
    if json_output:
        print_json(answer)
        return
    print(f"{node_id} is a member with a vote")
    _print_members(_leader_status(cluster))


@app.command("invite")
def invite_peers(
    cluster: ClusterOption = DEFAULT_CLUSTER,
    end: Annotated[bool, typer.Option("--end", help="End all invitations instead.")] = False,
) -> None:
    """Print a line with which other machines join within an hour."""
    from gaia_grpc.cli.secure.invitation import end_invitations, invite

    credentials = find_credentials(None)
    if credentials is None:
        raise ConfigError("only a secure cluster has invitations: name your --credentials")
    status = _leader_status(cluster)
    own = [member for member in status.peers if member.node_id == status.node_id]
    address = own[0].client_address or credentials.addresses[0]
    if end:
        end_invitations(address, credentials)
        print("no machine can join now")
        return
    print(f"gaia serve --join-token {invite(address, credentials)}")


@app.command("remove")
def remove_peer(
    node_id: Annotated[str, typer.Argument(metavar="ID")],
    cluster: ClusterOption = DEFAULT_CLUSTER,
    yes: Annotated[
        bool, typer.Option("--yes", help="Also if fewer than three peers remain.")
    ] = False,
    json_output: JsonOption = False,
) -> None:
    """Remove a peer. A leader hands over first. The peer's data directory is not deleted."""
    status = _leader_status(cluster)
    _require_leader(status)
    members = {member.node_id: member for member in status.peers}
    if node_id not in members:
        raise NotFoundError(f"no peer {node_id}; the members are {', '.join(members)}")
    voters = [each for each in status.peers if each.voter and each.node_id != node_id]
    silent, left = [each.node_id for each in voters if not each.reachable], len(voters)
    if silent and 2 * len(silent) >= left:
        raise ConfigError(
            f"without {node_id} the cluster would have no majority, since the leader does not "
            f"reach {', '.join(silent)}; start or remove that first"
        )
    if left < 3 and not yes:
        raise ConfigError(
            f"{counted(left, 'voting peer')} would remain, and the cluster would survive no "
            f"failure; add another peer first, or add --yes if {node_id} is lost already"
        )
    request = cluster_pb2.RemovePeerRequest(node_id=node_id)
    answer = ask(cluster, lambda each: each.cluster.RemovePeer, request, CHANGE_TIMEOUT_S)
    if json_output:
        print_json(answer)
        return
    print(f"{node_id} was removed")
    if os.environ.get(VARIABLE):
        print("its data directory holds the keys of the cluster in tls/: wipe it")
    _print_members(_leader_status(cluster))


def _leader_status(cluster: str) -> cluster_pb2.GetStatusResponse:
    """Returns the leader's status; without a leader, that of the peer that knows most members."""
    addresses = parse_cluster(cluster)
    answers = peer_statuses(addresses, 2.0)
    found = [answer for answer in answers.values() if answer is not None]
    if not found:
        require_peer(addresses)
    return next(filter(_leads, found), max(found, key=lambda answer: len(answer.peers)))


def _leads(status: cluster_pb2.GetStatusResponse) -> bool:
    return bool(status.leader_id) and status.leader_id == status.node_id and status.writable


def _require_leader(status: cluster_pb2.GetStatusResponse) -> None:
    """Raises `UnavailableError` without a leader, so that no command waits in vain for one."""
    if not _leads(status):
        raise UnavailableError(f"{NO_LEADER}; nothing was changed; `gaia status` shows the peers")


def _print_members(status: cluster_pb2.GetStatusResponse) -> None:
    print_table(
        ("PEER", "VOTE", "PEERS", "CLIENTS", "REACHABLE", "MATCH", "LEVEL", "VERSION", "DATA"),
        (
            (
                member.node_id + (" (leader)" if member.node_id == status.leader_id else ""),
                "yes" if member.voter else "learner",
                member.peer_address,
                member.client_address or "-",
                "yes" if member.reachable else "no",
                member.match_index or "-",
                member.feature_level or "-",
                release_of(member.software_version, member.feature_level) or "-",
                member.peer_uuid,
            )
            for member in status.peers
        ),
        "no members",
    )
