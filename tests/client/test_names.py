"""Names of hosts: one that moves to another address, and one that nobody knows."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from gaia_grpc.client import Client
from gaia_grpc.errors import UnavailableError
from tests.support.patience import PATIENCE_S

WITH_OWN_HOSTS = 'mount --bind "$0" /etc/hosts && exec "$@" "$0"'


@pytest.mark.skipif(
    not hasattr(os, "geteuid") or os.geteuid() != 0, reason="needs a mount namespace"
)
def test_a_peer_is_found_at_the_new_address_of_its_name(tmp_path: Path) -> None:
    """A channel with gRPC's own options looks a name up every 30 s, and comes later."""
    hosts = tmp_path / "hosts"
    hosts.touch()
    program = [sys.executable, "-m", "tests.client.moving_name"]
    ended = subprocess.run(
        ["unshare", "-m", "sh", "-c", WITH_OWN_HOSTS, str(hosts), *program],
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        check=False,
    )
    assert (ended.stdout, ended.returncode) == ("client peer", 0), ended.stderr


async def test_a_call_to_an_unknown_name_was_not_sent() -> None:
    async with Client.connect("no-such-name.invalid:50051", connect_timeout=0) as client:
        with pytest.raises(UnavailableError, match=r"no-such-name\.invalid"):
            await client.tasks.enqueue("grade", timeout=1)
