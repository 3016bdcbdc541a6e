"""`gaia backup` if the leader has no space for a snapshot, and data of a newer feature level."""

import asyncio
import subprocess
import sys

import pytest

from gaia_grpc.state.base.commands import FEATURE_LEVEL
from gaia_grpc.testing import Cluster
from gaia_grpc.testing.process import peer_environment
from tests.support.forked_commands import gaia_program
from tests.support.patience import PATIENCE_S

FULL_PEER = """
import sys
from pathlib import Path
from gaia_grpc.cli.main import main
from gaia_grpc.errors import StorageFullError
from gaia_grpc.storage.snapshots import FileSnapshotStore

def create(store, meta, create=FileSnapshotStore.create):
    if Path(sys.argv[sys.argv.index("--data-dir") + 1]).with_suffix(".full").exists():
        raise StorageFullError("no space left")
    return create(store, meta)

FileSnapshotStore.create = create
sys.exit(main())
"""
NO_ELECTIONS = {
    "GAIA_CONSENSUS_ELECTION_TIMEOUT_MIN_MS": "4000",
    "GAIA_CONSENSUS_ELECTION_TIMEOUT_MAX_MS": "5000",
}
"""On a busy machine, the peer with space could otherwise become the leader."""
OLDER_VERSION = """
import sys
from gaia_grpc.state.base import commands
commands.FEATURE_LEVEL -= 1
from gaia_grpc.cli.main import main
sys.exit(main())
"""


def gaia(*arguments, is_older=False, **variables):
    # A fork has already loaded the feature level.
    program = [sys.executable, "-c", OLDER_VERSION] if is_older else [gaia_program()]
    done = subprocess.run(
        [*program, *map(str, arguments)],
        env=peer_environment(variables),
        capture_output=True,
        text=True,
        timeout=2 * PATIENCE_S,
        check=False,
    )
    return done.returncode, done.stderr


@pytest.mark.usefixtures("forked_programs")
async def test_a_follower_gives_a_backup_with_all_acknowledged_writes(tmp_path):
    async def write():
        while True:
            acknowledged.append((await client.tasks.enqueue("essay")).task_id)
            await asyncio.sleep(0.01)

    def fill(*names):
        for name in names:
            cluster.peer(name).data_dir.with_suffix(".full").touch()

    acknowledged, file = [], tmp_path / "school.backup"
    with Cluster(3, secure=True, program=("-c", FULL_PEER), environment=NO_ELECTIONS) as cluster:
        variables = {
            "GAIA_CLUSTER": cluster.addresses[0],
            "GAIA_CREDENTIALS": str(cluster.credentials),
        }
        last = cluster.follower()
        full = [each for each in cluster.node_ids if each != last]
        fill(*full)
        async with cluster.client() as client:
            writing = asyncio.create_task(write())
            earlier = [(await client.tasks.enqueue("essay")).task_id for _ in range(20)]
            earlier += acknowledged
            code, notes = await asyncio.to_thread(gaia, "backup", file, **variables)
            assert writing.cancel(), writing.exception()
        assert code == 0, notes
        assert f"warning: {cluster.leader()} is full, so another peer is used" in notes

        fill(last)
        code, notes = gaia("backup", tmp_path / "second.backup", **variables)
        assert (code, notes.count("is full"), list(tmp_path.glob("second*"))) == (1, 2, [])
        assert "error: the snapshot was given up: no space left" in notes

    assert gaia("restore", file, "--check")[0] == 0
    with Cluster(1, secure=True, backup=file) as restored:
        async with restored.client() as client:
            assert {each.task_id async for each in client.tasks.list()} >= set(earlier)


@pytest.mark.parametrize("has_snapshot", [False, True])
def test_data_of_a_newer_level_is_not_called_damaged(tmp_path, has_snapshot):
    file = tmp_path / "school.backup"
    with Cluster(1) as cluster:
        peer = cluster.peer("n1")
        commands = [("backup", tmp_path / "copy", "--data-dir", peer.data_dir)]
        if has_snapshot:
            assert gaia("backup", file, "--cluster", cluster.addresses[0])[0] == 0
            commands += [("restore", file, "--check")]
        cluster.terminate("n1")
        place = ("--listen", peer.address, "--peer-listen", peer.peer_address)
        place += ("--peer", f"n1={peer.peer_address}")
        commands += [("serve", "--node-id", "n1", "--data-dir", peer.data_dir, *place)]
        for command in commands:
            code, error = gaia(*command, is_older=True)
            assert code == 1, error
            assert f"understands {FEATURE_LEVEL - 1}, so use a newer version" in error
            assert not any(word in error for word in ("damaged", "trusted")), error
