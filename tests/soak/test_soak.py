"""Three minutes of `make soak`."""

import pytest

from tests.soak.run import soak

pytestmark = [pytest.mark.slow, pytest.mark.uncounted, pytest.mark.timeout(900)]


async def test_peers_at_their_defaults_survive_ordinary_use():
    faults, counts = await soak(3, megabytes_per_s=1)  # other tests run beside it
    assert faults == []
    assert counts["results"] > 1_000
    assert min(counts["crashes"], counts["holdings"]) >= 3
    assert counts["backups"] == 1
