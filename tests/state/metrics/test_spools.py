"""No batch of a spool counts twice, however long its device was offline."""

import random

import pytest
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.state.base.commands import FEATURE_LEVEL
from gaia_grpc.state.metrics import spools
from gaia_grpc.state.metrics.sources import IDLE_AFTER_MS
from gaia_grpc.state.windows.packing import pack_batch
from tests.state.harness import Log
from tests.state.snapshot_checks import check_equal, restored, whole
from tests.support.quick_run import few


def counted_of(log, sequences, source="laptop", epoch=1, *, spooled=True):
    """Sends the batches in one call."""
    batches = []
    for sequence in sequences:
        batch = metrics_pb2.MetricBatch(student_id="ana", app_name="math", spooled=spooled)
        batch.source_id, batch.source_epoch, batch.sequence = source, epoch, sequence
        batch.metrics.add(metric_type="keypress", value=1)
        batches.append(pack_batch(batch, max_future_ms=60_000).batch)
    results = log.do(publish_metrics={"batches": batches}).publish.results
    assert len(results) == len(batches)
    assert {each.reason for each in results} <= {"", "OUT_OF_RANGE"}
    return [each.sequence for each in results if each.status == metrics_pb2.BATCH_STATUS_ACCEPTED]


def is_counted(log, sequence, source="laptop", **options):
    return bool(counted_of(log, [sequence], source, **options))


def forget_sources(log):
    log.advance(IDLE_AFTER_MS + 1)
    log.do(publish_metrics={})


@pytest.mark.parametrize("seed", few(range(8), 2))
def test_each_batch_counts_once_whatever_is_lost_or_held_back(seed):
    pick, log, counted, sent = random.Random(seed), Log(), [], set()
    epoch, last, unanswered = 1, 0, []
    for _ in range(40):
        unanswered += range(last + 1, (last := last + pick.randrange(4)) + 1)
        call = [each for each in unanswered if pick.random() < 0.8]
        sent.update((epoch, each) for each in call)
        cut = pick.randrange(len(call) + 1)
        for part in (call[:cut], call[cut:]):
            counted += [(epoch, each) for each in counted_of(log, part, epoch=epoch)]
        if pick.random() < 0.3:
            unanswered = [each for each in unanswered if each not in call]
            if not unanswered and pick.random() < 0.5:
                epoch, last = epoch + 1, 0
        if pick.random() < 0.4:
            forget_sources(log)
            check_equal(log.machine, copy := restored(whole(log.machine)))
            log.machine = copy
    assert sorted(counted) == sorted(sent)


def test_a_gap_stays_open_while_the_batches_before_it_arrive():
    log = Log()
    for sequence in (3, 1, 2):
        assert counted_of(log, [sequence, 3]) == [sequence]
        forget_sources(log)


def test_only_the_newest_gaps_are_remembered():
    log = Log(("metrics.dedup_sequences", "4096"))
    assert is_counted(log, spools.GAP_BITS + 1)
    forget_sources(log)
    assert counted_of(log, [1, 2]) == [2]


def test_a_restarted_peer_still_knows_which_source_is_a_spool():
    log = Log()
    assert is_counted(log, 1)
    log.machine = restored(whole(log.machine))
    forget_sources(log)
    assert not is_counted(log, 1)


@pytest.mark.parametrize(("level", "spooled"), [(FEATURE_LEVEL, False), (32, True)])
def test_other_sources_are_forgotten_whole(level, spooled):
    log = Log(level=level)
    assert is_counted(log, 1, spooled=spooled)
    forget_sources(log)
    assert is_counted(log, 1, spooled=spooled)


def test_the_epochs_that_were_forgotten_first_make_room(monkeypatch):
    monkeypatch.setattr(spools, "MAX_SPOOL_EPOCHS", 2)
    log = Log()
    for source in "abc":
        assert is_counted(log, 1, source)
        assert is_counted(log, 1, f"plain-{source}", spooled=False)  # it takes no room
        forget_sources(log)
    assert [is_counted(log, 1, source) for source in "abc"] == [True, False, False]
