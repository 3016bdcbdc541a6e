"""What a peer does around an entry that moves all stamped times."""

import socket

from gaia_grpc.node.loop.applier import Applier
from gaia_grpc.node.topics import TopicBoard
from gaia_grpc.raft.types import Entry, EntryKind
from gaia_grpc.state.machine import StateMachine
from tests.state.harness import Log

DAY = 86_400_000


async def test_it_feeds_the_watchdog_and_lets_watchers_begin_anew(tmp_path, monkeypatch):
    log = Log()
    for to_ms in (log.now_ms + 100 * DAY, log.now_ms):
        log.do(catch_up={"to_ms": to_ms, "clocks": 2, "agreed": True})
    log.do(take_back_skips={})
    applier = Applier(StateMachine(), TopicBoard())
    applier.committed(
        [
            Entry(term=1, index=index, kind=EntryKind(kind), data=data)
            for index, (kind, data) in enumerate(log.entries, start=1)
        ]
    )
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("NOTIFY_SOCKET", "notify")
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
        manager.bind("notify")
        while applier.run():
            pass
        assert manager.recv(100, socket.MSG_DONTWAIT) == b"WATCHDOG=1"
    assert applier.restored_index == len(log.entries)
