"""Which calls of metrics rest, for how long, and who passes them."""

import asyncio

import pytest
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.errors import InvalidArgumentError, OverloadedError
from gaia_grpc.services.access.caller import SCHOOL
from gaia_grpc.services.metrics import sharing
from gaia_grpc.services.open_call import OpenCall
from tests.support.served_peer import eventually

LONG_S = 3_600


class Peer:
    """Notes what goes on. Nothing is stored until the test says so."""

    def __init__(self):
        self.sharing = sharing.Sharing(self.submit, self, max_resting=8)
        self.calls, self.outcomes, self.went = {}, {}, {}

    def run(self, step):
        step()

    def submit(self, call, timeout_s):
        name = call.request.batches[0].student_id
        if name == "invalid":
            raise InvalidArgumentError("no")
        self.went[name] = SCHOOL.get(), timeout_s

    def send(self, name, connection="", timeout_s=LONG_S, may_wait=True, sender_id=""):
        request = metrics_pb2.PublishMetricsRequest(may_wait=may_wait, sender_id=sender_id)
        request.batches.add(student_id=name)
        self.calls[name] = OpenCall(request, lambda _, end: self.outcomes.update({name: end}))
        self.sharing.add([self.calls[name]], connection or name, timeout_s)

    def store(self):
        for name in self.went:
            self.calls[name].end("stored")
        self.went.clear()


@pytest.fixture
async def peer(monkeypatch):
    """Has a first call under way, which did not wait."""
    monkeypatch.setattr(sharing, "PORTION", 3)
    peer = Peer()
    peer.send("first")
    assert peer.went.pop("first")
    yield peer
    if peer.sharing._timer is not None:
        peer.sharing._timer.cancel()


async def test_a_backlog_goes_one_portion_at_a_time_and_help_passes_it(peer):
    for name in "abcdefgh":
        peer.send(name)
    peer.send("too many")
    peer.send("help", may_wait=False)
    assert isinstance(peer.outcomes["too many"], OverloadedError)
    assert list(peer.went) == ["help"]
    peer.calls["first"].end("stored")
    for portion in ("abc", "def", "gh"):
        peer.store()
        await eventually(lambda: peer.went)
        assert "".join(peer.went) == portion
    assert (peer.sharing.resting, len(peer.sharing._expiries)) == (0, 0)


async def test_a_call_takes_along_those_of_its_own_sender_only(peer):
    peer.send("a", "web", sender_id="ana")
    peer.send("b", "web", sender_id="ben")
    peer.send("c")
    peer.send("help", "web", sender_id="ana", may_wait=False)
    assert list(peer.went) == ["a", "help"]
    peer.sharing.wake("web")
    assert list(peer.went) == ["a", "help", "b"]


async def test_each_call_keeps_its_caller_its_time_and_its_error(peer):
    async def send(name, timeout_s):
        SCHOOL.set(f"of {name}")
        peer.send(name, timeout_s=timeout_s)

    await asyncio.gather(send("a", 1_000), send("invalid", 1_000), send("b", 2_000))
    peer.calls["first"].end("stored")
    await eventually(lambda: peer.went)
    assert [(school, round(left_s, -3)) for school, left_s in peer.went.values()] == [
        ("of a", 1_000),
        ("of b", 2_000),
    ]
    assert isinstance(peer.outcomes["invalid"], InvalidArgumentError)


async def test_a_stalled_log_holds_no_call_past_its_time(peer):
    peer.send("hasty", timeout_s=0.4)
    peer.send("large", sender_id="x" * sharing.MAX_BYTES)
    peer.send("patient", timeout_s=0.5)
    assert list(peer.went) == ["hasty", "large"]
    await eventually(lambda: "patient" in peer.went)


async def test_the_call_of_a_caller_who_has_left_is_dropped(peer):
    peer.send("a")
    peer.calls["a"].leave()
    peer.sharing.wake("a")
    assert (peer.went, peer.sharing.resting) == ({}, 0)
