"""Older snapshots are deleted only once a newer one has become the state."""

import pytest

from tests.node.test_freed_states import Host
from tests.node.test_restoring import encoded, grown
from tests.support.local_cluster import until


@pytest.mark.parametrize("is_superseded", [False, True])
async def test_a_restore_deletes_the_older_snapshots_unless_it_is_superseded(is_superseded):
    host, dropped = Host(encoded(grown(3))), []
    host.is_installing, host.drop_older = is_superseded, dropped.append
    host.restore()
    await until(lambda: host.restorer._task.done())
    assert (host.errors, len(dropped)) == ([], 0 if is_superseded else 1)
