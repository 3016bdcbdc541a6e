"""Events that share a bucket or a chunk. Keys are chosen here, since hashes rarely collide."""

import pytest

from gaia_grpc.state.metrics.events import CHUNK_MS, Events
from gaia_grpc.state.metrics.sources import IDLE_AFTER_MS, NEW, Admission, Verdict

BUCKET = b"\x01\x02"
"""The first two bytes of a key decide its bucket."""


def record(events, key, *, student="ana", accepted=1, late=0, now_ms=0):
    assert events.admit(key) == NEW
    events.record(key, student, accepted_count=accepted, late_count=late, now_ms=now_ms)


def duplicate(accepted, late):
    return Verdict(Admission.DUPLICATE, accepted_count=accepted, late_count=late)


def test_each_event_of_a_bucket_has_its_own_counts_also_after_another_is_forgotten():
    events = Events()
    ana, ben, cem = (BUCKET + letter * 10 for letter in (b"a", b"b", b"c"))
    record(events, ana, student="ana", accepted=3, late=1)
    record(events, ben, student="ben", accepted=500, late=2)
    record(events, cem, student="cem", accepted=7, late=300)
    first, second, third = duplicate(3, 1), duplicate(500, 2), duplicate(7, 300)
    assert [events.admit(key) for key in (ana, ben, cem)] == [first, second, third]
    events.forget_student("ben")
    assert [events.admit(key) for key in (ana, ben, cem)] == [first, NEW, third]


@pytest.mark.parametrize("offset", [1, 4])
def test_the_same_bytes_within_another_event_are_no_event(offset):
    events = Events()
    other = (b"\x01" * (offset + 2)).ljust(12, b"x")
    key = (other + b"\x03\x00\x02\x00")[offset : offset + 12]
    record(events, other, accepted=3, late=2)
    record(events, key, accepted=7, late=5)
    assert (events.admit(other), events.admit(key)) == (duplicate(3, 2), duplicate(7, 5))


@pytest.mark.parametrize("later_ms", [CHUNK_MS, CHUNK_MS + 1, IDLE_AFTER_MS - 1])
def test_a_later_event_is_not_forgotten_with_an_earlier_one(later_ms):
    events, earlier, later, begin_ms = Events(), b"e" * 12, b"l" * 12, 5_000_000
    record(events, earlier, now_ms=begin_ms)
    record(events, later, accepted=3, late=2, now_ms=begin_ms + later_ms)
    events.evict_old(begin_ms + CHUNK_MS + IDLE_AFTER_MS)
    assert (events.admit(earlier), events.admit(later)) == (NEW, duplicate(3, 2))


def test_a_steady_trickle_of_events_does_not_keep_the_first_one():
    events, keys = Events(), [bytes([number]) * 12 for number in range(4)]
    for number, key in enumerate(keys):
        record(events, key, now_ms=number * (CHUNK_MS - 1))
    events.evict_old(CHUNK_MS + IDLE_AFTER_MS)
    assert [events.admit(key) == NEW for key in keys] == [True, True, False, False]
