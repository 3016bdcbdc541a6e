"""Which calls of metrics rest, for how long, and who passes them."""

import pytest
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.services.metrics import sharing
from tests.support.served_peer import eventually


class Call:
    def __init__(self, name, batches):
        self.name, self.batches, self.is_done = name, batches, False


class Peer:
    """Notes what goes on. Nothing is stored until the test says so."""

    def __init__(self):
        self.went, self.calls = [], {}
        self.sharing = sharing.Sharing(lambda calls: self.went.extend(e.name for e in calls))

    def send(self, name, timeout_s=3_600, may_wait=True, sender_id="", **ids):
        request = metrics_pb2.PublishMetricsRequest(may_wait=may_wait, sender_id=sender_id)
        request.batches.add(**{"student_id": name} | ids)
        self.calls[name] = Call(name, request.batches)
        self.sharing.add(self.calls[name], sharing.rest_of(request, f"of {name}", timeout_s))

    def store(self):
        while self.went:
            self.calls[self.went.pop()].is_done = True


@pytest.fixture
async def peer(monkeypatch):
    """Has a first call under way, which did not wait."""
    monkeypatch.setattr(sharing, "PORTION", 3)
    monkeypatch.setattr(sharing, "STRAGGLERS", 0)
    peer = Peer()
    peer.send("first")
    assert peer.went.pop() == "first"
    return peer


async def test_a_backlog_goes_one_portion_at_a_time_and_help_passes_it(peer):
    for name in "abcdefgh":
        peer.send(name)
    peer.send("help", may_wait=False)
    assert peer.went == ["help"]
    peer.calls["first"].is_done = True
    for portion in ("abc", "def", "gh"):
        peer.store()
        await eventually(lambda: peer.went)
        assert "".join(peer.went) == portion
    assert not any((peer.sharing, peer.sharing._by_subject, peer.sharing._expiries))


async def test_a_portion_of_large_calls_has_fewer_of_them(peer):
    for name in "abc":
        peer.send(name)
        peer.calls[name].batches = [*peer.calls[name].batches] * (sharing.PORTION_BATCHES // 2)
    peer.calls["first"].is_done = True
    await eventually(lambda: peer.went)
    assert peer.went == ["a", "b"]


async def test_a_slow_call_holds_up_nobody(peer, monkeypatch):
    monkeypatch.setattr(sharing, "STRAGGLERS", 1)
    peer.send("a")
    await eventually(lambda: peer.went == ["a"])


@pytest.mark.parametrize("field", ["student_id", "source_id", "timeline_id"])
async def test_no_call_passes_one_of_its_own_subject_on_another_connection(peer, field):
    peer.send("a", **{field: "same"})
    peer.send("b")
    peer.send("help", may_wait=False, **{field: "same"})
    assert peer.went == ["a", "help"]


async def test_a_call_that_is_hurried_passes_none_that_must_come_before_it(peer):
    peer.send("a", source_id="tablet")
    peer.send("b", source_id="tablet")
    peer.send("c")
    peer.send("d", student_id="b")
    peer.sharing.wake("of d")
    assert peer.went == ["a", "b", "d"]


async def test_a_stalled_log_holds_no_browser_and_no_call_past_its_time(peer):
    peer.send("hasty", timeout_s=0.4)
    peer.send("browser", sender_id="ana")
    peer.send("patient", timeout_s=0.5)
    peer.send("very patient")
    assert peer.went == ["hasty"]
    await eventually(lambda: peer.went == ["hasty", "browser", "patient"])


async def test_the_call_of_a_caller_who_has_left_is_dropped(peer):
    peer.send("a")
    peer.send("b")
    peer.sharing.discard(peer.calls["a"])
    peer.sharing.wake()
    assert peer.went == ["b"]
