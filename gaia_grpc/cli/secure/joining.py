"""`gaia serve --join-token`: a new machine gets its name and the CA, then starts like any other."""

from collections.abc import Mapping
from pathlib import Path

from gaia.access.v1 import access_pb2

from gaia_grpc.common.addresses import own_host_towards
from gaia_grpc.common.private_files import make_private_folder
from gaia_grpc.config import PeerConfig
from gaia_grpc.config.loading import given_options, load_peer_config
from gaia_grpc.config.saved import DATA_DIR, derive_options, find_saved, reached_at, save_options
from gaia_grpc.errors import StartupError
lazy from gaia_grpc.tls import folder
lazy from gaia_grpc.tls.certificates import Pair
lazy from gaia_grpc.tls.join_token import JoinToken
lazy from gaia_grpc.tls.joining import ask_to_join


async def join(flags: Mapping[str, object], config_file: Path | None) -> PeerConfig:
    """Returns the configuration of a peer that joins; a machine that was let in before goes on.

    Raises `StartupError` or `UnavailableError` if the cluster does not let it in.
    """
    given = given_options(flags, config_file=config_file)
    token = JoinToken.parse(str(given["join_token"]))
    directory = Path(str(given.get("data_dir") or DATA_DIR))
    if (directory / folder.NAME).is_dir():
        # A file of the user lacks the name that the cluster gave this peer.
        known = given_options({}, config_file=find_saved({"data_dir": directory}, {}), environ={})
        again = {name: known.get(name) for name in ("node_id", "secure", "join")}
        again["host"] = given.get("host") or known.get("host")
        return load_peer_config({**flags, **again}, config_file=config_file)
    if (directory / "raft.db").exists():
        raise StartupError(f"{directory} holds data already: choose another --data-dir")
    host = str(given.get("host") or await own_host_towards(token.address))
    joining = {**flags, "secure": True, "join": True, "host": host}
    places = derive_options(given | joining) | given
    request = access_pb2.JoinPeerRequest(
        node_id=str(given.get("node_id") or ""),
        peer_address=reached_at(host, str(places["peer_listen"])),
    )
    answer = await ask_to_join(token, request)
    config = load_peer_config({**joining, "node_id": answer.node_id}, config_file=config_file)
    make_private_folder(directory)
    save_options(config)
    folder.fill(directory / folder.NAME, Pair(answer.ca_certificate, answer.ca_key))
    return config
