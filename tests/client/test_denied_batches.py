"""Metrics that may not be sent yet wait, hold up no others, and count once."""

import asyncio
import threading
from pathlib import Path

import grpc
import pytest
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.client import MetricsBuffer
from gaia_grpc.client import publisher as publisher_module
from gaia_grpc.errors import UnavailableError
from tests.client.conftest import Connect
from tests.client.fake_peer import Context, FakePeer, refuse
from tests.client.test_buffer import Request, Response, Store
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import eventually

Peers = tuple[FakePeer, FakePeer]


@pytest.fixture(autouse=True)
def short_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(publisher_module, "DENIED_PAUSE_S", 0.05)
    monkeypatch.setattr(publisher_module, "RETRY_PAUSE_S", 0.01)


class Roster(Store):
    """Accepts metrics of pupils that the roster names, as a secure cluster does."""

    def __init__(self, *peers: FakePeer) -> None:
        super().__init__(*peers)
        self.pupils = {"ana"}
        self.credential = True
        self.denied = 0
        self.leaves_after_the_first = ""
        """This pupil's first batch is stored, but its answer is lost and the pupil leaves."""

    async def publish(self, request: Request, context: Context) -> Response:
        if not self.credential:
            await refuse(context, grpc.StatusCode.UNAUTHENTICATED, "CREDENTIAL_REVOKED")
        known = [batch for batch in request.batches if batch.student_id in self.pupils]
        if not known and len(request.batches) == 1:
            self.denied += 1
            await refuse(
                context,
                grpc.StatusCode.PERMISSION_DENIED,
                "NOT_YOUR_CLASS",
                message=f"no right for {request.batches[0].student_id}",
            )
        if self.leaves_after_the_first in self.pupils:
            self.pupils.discard(self.leaves_after_the_first)
            self.leaves_after_the_first = ""
            self.lose_answer_of_next = 1
        response = await super().publish(Request(batches=known), context)
        stored = iter(response.results)
        results = []
        for batch in request.batches:
            if batch.student_id in self.pupils:
                results.append(next(stored))
                continue
            self.denied += 1
            results.append(
                metrics_pb2.BatchResult(
                    status=metrics_pb2.BATCH_STATUS_REFUSED, reason="NOT_YOUR_CLASS"
                )
            )
        return Response(results=results)

    async def denials(self, count: int) -> None:
        """Waits until so many batches were denied."""
        await eventually(lambda: self.denied >= count)


def record(buffer: MetricsBuffer, count: int) -> None:
    for number in range(count):
        assert buffer.record("keypress", number)


async def test_23_a_pupil_whom_the_roster_misses_loses_nothing_and_holds_up_nobody(
    peers: Peers, connect: Connect
) -> None:
    roster = Roster(*peers)
    client = await connect(peers[0])
    buffers = {
        pupil: client.metrics.buffer(student_id=pupil, app_name="math", source_id="tablet")
        for pupil in ("cem", "ana")
    }
    record(buffers["cem"], 150)
    for _ in range(5):
        record(buffers["ana"], 100)
        await buffers["ana"].flush()
    await roster.denials(roster.denied + 4)  # only a refusal gives a batch a new number
    with pytest.raises(UnavailableError, match="150 metrics not delivered"):
        await buffers["cem"].flush(timeout=0.01)
    assert buffers["cem"].last_refusal == "NOT_YOUR_CLASS"
    assert buffers["ana"].counters.acknowledged == 500
    roster.pupils.add("cem")
    await buffers["cem"].flush()
    assert buffers["cem"].counters.acknowledged == 150
    assert len(roster.metrics()) == 650
    # Later batches had passed: the waiting ones come under the latest numbers.
    late = [key[2] for key, batch in roster.batches.items() if batch.student_id == "cem"]
    assert min(late) > max(
        key[2] for key, batch in roster.batches.items() if batch.student_id == "ana"
    )


async def test_errors_name_the_cause_of_their_own_buffer_and_the_fate_of_its_metrics(
    peers, connect, monkeypatch
):
    monkeypatch.setattr(publisher_module, "DENIED_PAUSE_S", 3_600)
    Roster(*peers)
    client = await connect(peers[0])
    cem, ana = (client.metrics.buffer(student_id=each, app_name="math") for each in ("cem", "ana"))
    record(cem, 100)
    await eventually(lambda: cem.last_refusal)
    record(ana, 1)
    await ana.flush()
    with pytest.raises(UnavailableError, match=r"no right for cem.*kept"):
        await cem.flush(timeout=0.01)
    assert (cem.counters.pending, cem.counters.dropped) == (100, 0)
    with pytest.raises(UnavailableError, match=r"no right for cem.*dropped") as closed:
        await cem.close(timeout=0.01)
    assert "kept" not in closed.value.message
    assert (cem.counters.pending, cem.counters.dropped) == (0, 100)
    with pytest.raises(UnavailableError, match="dropped"):
        await cem.flush()


async def test_a_batch_that_may_have_arrived_keeps_its_sequence(
    peers: Peers, connect: Connect
) -> None:
    """Its first attempt was stored and the answer lost; then the pupil left the roster."""
    roster = Roster(*peers)
    roster.leaves_after_the_first = "ana"
    client = await connect(*peers)
    buffer = client.metrics.buffer(student_id="ana", app_name="math")
    record(buffer, 100)
    await roster.denials(2)
    roster.pupils.add("ana")
    await buffer.flush()
    assert len(roster.batches) == 1
    assert buffer.counters.duplicates == 1


async def flush_until_refused(buffer):
    """Each flush must fail. It can name the cause only after the peer has responded."""
    async with asyncio.timeout(PATIENCE_S):
        while True:
            with pytest.raises(UnavailableError) as raised:
                await buffer.flush(timeout=0.2)
            if "refused" in raised.value.message:
                return


async def test_metrics_wait_for_a_new_credential(peers: Peers, connect: Connect) -> None:
    roster = Roster(*peers)
    client = await connect(peers[0])
    buffer = client.metrics.buffer(student_id="ana", app_name="math")
    for rounds in (1, 2):
        roster.credential = False
        record(buffer, 250)
        await flush_until_refused(buffer)
        roster.credential = True
        await buffer.flush()
        assert sorted(roster.metrics()) == sorted([*range(250)] * rounds)


@pytest.mark.parametrize("is_disk_slow", [False, True])
async def test_waiting_batches_survive_a_restart_of_the_app(
    peers: Peers, connect: Connect, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, is_disk_slow
) -> None:
    monkeypatch.setattr(publisher_module, "DENIED_PAUSE_S", 3_600)
    roster = Roster(*peers)
    client = await connect(peers[0])
    spool = await client.metrics.open_spool(tmp_path)
    disk_works = threading.Event()
    if is_disk_slow:
        spool._thread.submit(disk_works.wait, PATIENCE_S)
    cem = client.metrics.buffer(student_id="cem", app_name="math", spool=spool)
    ana = client.metrics.buffer(student_id="ana", app_name="math", spool=spool)
    record(cem, 100)
    record(ana, 100)
    await ana.flush()
    await roster.denials(1)
    disk_works.set()
    record(ana, 100)
    await ana.flush()
    await client.close()
    assert cem.counters.spooled == 100
    roster.pupils.add("cem")
    again = await connect(peers[0])
    left_over = await again.metrics.open_spool(tmp_path)
    assert left_over.counters.recovered == 200  # the held batch, and the one after it
    async with asyncio.timeout(PATIENCE_S):
        while left_over.counters.spooled or left_over.counters.pending:
            await again.metrics.publisher.wait_call()
    pupils = [batch.student_id for batch in roster.batches.values()]
    assert sorted(pupils) == ["ana", "ana", "cem"]
