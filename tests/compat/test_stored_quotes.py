"""A stored refusal that quotes a recent character has the same hash on a later Python."""

import pytest

from gaia_grpc.raft.types import EntryKind
from gaia_grpc.storage.stopped import read_stopped
from tests.compat.calls import Peer
from tests.compat.flows import RUNS
from tests.compat.quotes import key_of, reuse_key
from tests.compat.releases import (
    PEERS,
    Stored,
    UpgradedCluster,
    releases_with,
    wait_for_level_of_today,
)
from tests.compat.test_commands_recorded import unpacked
from tests.support.patience import PATIENCE_S

pytestmark = pytest.mark.e2e


@pytest.fixture(scope="module", params=releases_with("quotes.tar.xz"))
def stored(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Stored:
    return Stored.unpack(request.param, "quotes.tar.xz", tmp_path_factory.mktemp("quotes"))


def previous_python(stored: Stored) -> dict[str, str]:
    return {"GAIA_PREVIOUS_PYTHON": stored.answers["python"]}


def replayed_keys(stored: Stored, node_id: str) -> list[str]:
    with read_stopped(stored.folder / "peers" / node_id) as stopped:
        log = stopped.restored
    entries = (each for each in log.entries if each.index > log.snapshot.index)
    commands = unpacked(each.data for each in entries if each.kind == EntryKind.COMMAND)
    return [task.idempotency_key for each in commands for task in each.enqueue_tasks.tasks]


def test_one_peer_has_the_refusal_in_its_snapshot_and_the_others_replay_it(stored: Stored) -> None:
    both_calls = [key_of(RUNS[-1])] * 2
    assert sorted(replayed_keys(stored, each) for each in PEERS) == [[], both_calls, both_calls]


def test_the_python_of_0_13_0_has_escaped_the_character(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    stored = Stored.unpack("0.13.0", "quotes.tar.xz", tmp_path_factory.mktemp("quotes"))
    assert stored.answers["python"] == "3.11"
    assert [r"'thanks \U0001fa77" in each for each in stored.answers["messages"]] == [True, True]


def test_all_peers_have_the_recorded_hash_and_refuse_in_the_same_words(stored: Stored) -> None:
    with UpgradedCluster(stored, environment=stored.held | previous_python(stored)) as cluster:
        stored.assert_same_state(cluster)
        for node_id in PEERS:
            assert stored.changes(cluster, node_id) == []
        with Peer(cluster.address("n1")) as peer:
            assert [reuse_key(peer, run) for run in RUNS] == stored.answers["messages"]
        cluster.assert_equal_logs_and_hashes(PATIENCE_S)


def test_the_keys_stay_taken_at_the_level_of_today(stored: Stored) -> None:
    with UpgradedCluster(stored, environment=stored.clock | previous_python(stored)) as cluster:
        wait_for_level_of_today(cluster)
        assert stored.losses(cluster, "n1") == []
        with Peer(cluster.address("n1")) as peer:
            for run in RUNS:
                assert "came with other content" in reuse_key(peer, run)
        stored.assert_same_state(cluster)
