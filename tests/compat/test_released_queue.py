"""At each released level, woken flows get exactly the places that the newest release gives them."""

import json
import subprocess
import sys

import pytest

from gaia_grpc.testing import peer_environment
from tests.compat.interface import program_of, unpack
from tests.compat.releases import HERE, NEWEST, level_of, read_json
from tests.state.snapshot_checks import whole
from tests.state.tasks.queue_model.mix import Mix
from tests.support.patience import PATIENCE_S
from tests.support.quick_run import few

FIRST_LEVEL_WITH_WAITS = 29
APPLY_LOGS = """
import json, sys
from gaia_grpc import __version__
from gaia_grpc.state.machine import StateMachine

print(__version__)
for entries in json.load(sys.stdin):
    machine = StateMachine()
    for index, (kind, data) in enumerate(entries, 1):
        machine.apply(index, kind, bytes.fromhex(data))
    print(b"".join(machine.encode()).hex())
"""


@pytest.mark.parametrize(
    "level", range(FIRST_LEVEL_WITH_WAITS, level_of(read_json(HERE / NEWEST / "answers.json")) + 1)
)
def test_random_mixes_of_flows_end_in_the_snapshot_of_the_release(level, tmp_path):
    """A snapshot has the state hash, and the age and place of each task."""
    mixes = [Mix(seed, level) for seed in few(range(50), 5)]
    for each in mixes:
        each.run()
    for archive in (HERE / NEWEST / "api.tar.xz", program_of(HERE / NEWEST)):
        unpack(archive, tmp_path)
    logs = [[(kind, data.hex()) for kind, data in each.log.entries] for each in mixes]
    version, *snapshots = subprocess.check_output(
        [sys.executable, "-P", "-c", APPLY_LOGS],
        input=json.dumps(logs),
        env=peer_environment({"PYTHONPATH": str(tmp_path)}),
        text=True,
        timeout=PATIENCE_S,
    ).split()
    assert version == NEWEST
    differing = [
        seed
        for seed, (mix, snapshot) in enumerate(zip(mixes, snapshots, strict=True))
        if whole(mix.log.machine).hex() != snapshot
    ]
    assert differing == []
