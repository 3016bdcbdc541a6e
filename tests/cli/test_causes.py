"""Commands name the real cause when no peer serves them."""

import pytest
from gaia.cluster.v1.cluster_pb2 import GetStatusResponse

from gaia_grpc.cli.connect import require_peer
from gaia_grpc.cli.upkeep.download import download_backup
from gaia_grpc.cli.upkeep.peers import check_peers
from gaia_grpc.errors import UnavailableError
from gaia_grpc.testing._conformance._error_server import NOT_FOUND, serve_error


def test_a_proxy_without_a_route():
    with serve_error(*NOT_FOUND) as address, pytest.raises(UnavailableError, match="no route"):
        require_peer([address])


@pytest.mark.parametrize(("member", "advice"), [("own", "wait for it"), ("old", "gaia peers add")])
def test_a_peer_without_its_state(member, advice):
    status = GetStatusResponse(
        node_id="n4",
        peer_uuid="own",
        loading=True,
        feature_level=1,
        software_feature_level=28,
        peers=[{"node_id": "n4", "peer_uuid": member}],
    )
    text = " ".join(each.text for each in check_peers({"a:1": status}, 0, 0))
    assert advice in text
    assert "FEATURE_LEVEL" not in text


def test_a_backup_while_the_disks_are_full(tmp_path):
    with pytest.raises(UnavailableError, match="disks are full"):
        download_backup({"a:1": GetStatusResponse(out_of_space=True)}, [], tmp_path / "copy", b"")
