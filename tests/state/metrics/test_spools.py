"""No batch of a spool counts twice, however long its device was offline."""

import random

import pytest
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.state.metrics import spools
from gaia_grpc.state.metrics.sources import IDLE_AFTER_MS
from gaia_grpc.state.windows.packing import pack_batch
from tests.state.harness import Log
from tests.state.snapshot_checks import check_equal, restored, whole


def is_counted(log, sequence, source="laptop", epoch=1, *, spooled=True):
    batch = metrics_pb2.MetricBatch(
        source_id=source, source_epoch=epoch, sequence=sequence, spooled=spooled
    )
    batch.MergeFrom(metrics_pb2.MetricBatch(student_id="ana", app_name="math"))
    batch.metrics.add(metric_type="keypress", value=1)
    packed = pack_batch(batch, max_future_ms=60_000).batch
    [result] = log.do(publish_metrics={"batches": [packed]}).publish.results
    assert result.reason in ("", "OUT_OF_RANGE")
    return result.status == metrics_pb2.BATCH_STATUS_ACCEPTED


def forget_sources(log):
    log.advance(IDLE_AFTER_MS + 1)
    log.do(publish_metrics={})


@pytest.mark.parametrize("seed", range(5))
def test_each_batch_counts_once_whatever_responses_are_lost(seed):
    pick, log, counted, sent = random.Random(seed), Log(), [], set()
    epoch = unanswered = last = 1
    for _ in range(40):
        for sequence in range(unanswered, last + 1):
            sent.add((epoch, sequence))
            counted += [(epoch, sequence)] * is_counted(log, sequence, epoch=epoch)
        if pick.random() < 0.5:
            unanswered = last + 1
            if pick.random() < 0.3:
                epoch, unanswered, last = epoch + 1, 1, 0
        last += pick.randrange(3)
        if pick.random() < 0.4:
            forget_sources(log)
            check_equal(log.machine, copy := restored(whole(log.machine)))
            log.machine = copy
    assert counted == sorted(sent)


@pytest.mark.parametrize(("level", "spooled"), [(33, False), (32, True)])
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
        forget_sources(log)
    assert [is_counted(log, 1, source) for source in "abc"] == [True, False, False]
