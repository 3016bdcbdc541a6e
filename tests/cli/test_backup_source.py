"""How long `gaia backup` waits for a current peer, and when the backup counts as fresh."""

from types import SimpleNamespace

import pytest
from gaia.cluster.v1.cluster_pb2 import GetStatusResponse

from gaia_grpc.cli.upkeep import backup, download
from gaia_grpc.cli.upkeep.download import ELECTION_WAIT_S, LEADER_WAIT_S
from gaia_grpc.errors import UnavailableError
from tests.support.lazy_names import replace_everywhere

LEADER = {"role": "PEER_ROLE_LEADER", "leader_id": "n0", "writable": True}
FOLLOWER = {"role": "PEER_ROLE_FOLLOWER", "leader_id": "n9", "writable": True}
LEADERLESS = {"role": "PEER_ROLE_FOLLOWER"}
REPLICA = {"role": "PEER_ROLE_REPLICA", "writable": True}
WITHOUT_STREAM = {"role": "PEER_ROLE_REPLICA"}


@pytest.fixture
def seconds_to_find(monkeypatch):
    """Looks for a source among these peers, on a simulated clock."""

    def run(peers, *, may_be_stale):
        slept, looks = [], iter(range(1_000))

        def statuses(_):
            assert next(looks, None) is not None, "it asks without an end"
            return {
                f"127.0.0.1:{at + 1}": GetStatusResponse(node_id=f"n{at}", **each)
                for at, each in enumerate(peers)
            }

        clock = SimpleNamespace(monotonic=lambda: sum(slept), sleep=slept.append)
        monkeypatch.setattr(download, "time", clock)
        replace_everywhere(monkeypatch, "gaia_grpc.cli.connect.require_peer", lambda _: None)
        replace_everywhere(monkeypatch, "gaia_grpc.cli.connect.peer_statuses", statuses)
        assert len(download.find_peers([], may_be_stale=may_be_stale)) == len(peers)
        return sum(slept)

    return run


@pytest.mark.parametrize(
    ("peers", "may_be_stale", "seconds"),
    [
        ([LEADER, LEADERLESS], False, 0),
        ([REPLICA, WITHOUT_STREAM], False, 0),
        ([WITHOUT_STREAM], True, 0),
        ([FOLLOWER], False, LEADER_WAIT_S),
        ([FOLLOWER, WITHOUT_STREAM], False, LEADER_WAIT_S),
        ([LEADERLESS], False, ELECTION_WAIT_S),
        ([LEADERLESS], True, ELECTION_WAIT_S),
    ],
)
def test_it_waits_only_while_a_better_source_may_come(
    seconds_to_find, peers, may_be_stale, seconds
):
    assert seconds <= seconds_to_find(peers, may_be_stale=may_be_stale) <= 1.5 * seconds


def test_a_folder_gets_no_backup_that_could_be_stale(seconds_to_find):
    with pytest.raises(UnavailableError, match="could lack acknowledged"):
        seconds_to_find([WITHOUT_STREAM], may_be_stale=False)


@pytest.mark.usefixtures("cluster3")
def test_a_backup_counts_as_fresh_although_a_follower_takes_no_writes(gaia, tmp_path, monkeypatch):
    find_peers, reports = backup.find_peers, []

    def with_a_follower_cut_off(*addresses, **options):
        peers = find_peers(*addresses, **options)
        next(each for each in peers.values() if each.node_id != each.leader_id).writable = False
        return peers

    monkeypatch.setattr(backup, "find_peers", with_a_follower_cut_off)
    monkeypatch.setattr(backup, "_report", lambda *words: reports.append(words) or ())
    assert (gaia("backup", str(tmp_path / "backup"))[0], len(reports)) == (0, 1)
