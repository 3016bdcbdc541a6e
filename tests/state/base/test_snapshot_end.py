"""A snapshot that is taken in pieces ends."""

from tests.state.harness import Log
from tests.state.snapshot_checks import restored


def test_the_trailer_comes_once_and_nothing_follows_it():
    log = Log()
    encoder = log.machine.begin_snapshot()
    content, *rest = [encoder.take(1_000) for _ in range(3)]
    assert rest == [b"", b""]
    assert restored(content).state_hash() == log.machine.state_hash()
