"""Each usual way to report an answer counts it once, or is warned of."""

import asyncio

import pytest

from gaia_grpc.client import connect_blocking
from gaia_grpc.client.calls._right_or_wrong import SPELLINGS, answer_kind
from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.state.detector.channels import ERROR_TYPES
from gaia_grpc.state.windows.spellings import WORDS, name_of
from tests.client.test_buffer import Store

ANSWERS = (False, False, True, False, True)


def sums(store):
    """Returns the right and the wrong answers, as the detector counts them."""
    metrics = [metric for batch in store.batches.values() for metric in batch.metrics]
    return tuple(
        sum(metric.value for metric in metrics if name_of(metric.metric_type) in names)
        for names in (("correct",), ERROR_TYPES)
    )


WAYS = {
    "answer": (lambda app, ok: app.answer(correct=ok), (2, 3)),
    "bool": (lambda app, ok: app.record("correct", ok), (2, 3)),
    "other spelling": (lambda app, ok: app.record("Right-Answer", ok), (2, 3)),
    "both": (lambda app, ok: (app.record("correct", ok), app.record("error", not ok)), (2, 3)),
    "reversed": (lambda app, ok: (app.record("wrong", not ok), app.record("correct", ok)), (2, 3)),
    "and error": (lambda app, ok: (app.record("correct", ok), ok or app.error()), (2, 3)),
    "counts": (lambda app, ok: (app.record("correct", +ok), app.record("error", 1 - ok)), (2, 3)),
    "zero": (lambda app, ok: app.record("correct", int(ok)), (2, 0)),
    "no error": (lambda app, ok: app.record("error", not ok), (0, 3)),
}


@pytest.mark.parametrize("way", WAYS)
async def test_an_answer_counts_once_or_the_log_says_why_not(peers, connect, caplog, way):
    report, counted = WAYS[way]
    store = Store(*peers)
    client = await connect(peers[0], clock=lambda: 1_000)
    async with client.metrics.math(student_id="ben") as app:
        for ok in ANSWERS:
            report(app, ok)
        assert caplog.text.count("answer(correct=") == (counted != (2, 3))
    assert sums(store) == counted
    assert caplog.text.count("answer(correct=") == (counted != (2, 3))


async def test_a_single_zero_is_warned_of_at_the_end(peers, connect, caplog):
    Store(*peers)
    async with (await connect(peers[0])).metrics.math(student_id="ben") as app:
        app.record("correct", 0)
    assert "correct with 0" in caplog.text


async def test_a_later_error_or_a_call_of_answer_is_another_answer(peers, connect):
    store = Store(*peers)
    async with (await connect(peers[0])).metrics.math(student_id="ben") as app:
        app.record("correct", False, 1_000)
        assert app.buffer.buffered == 0, "an error is sent at once"
        app.record("error", 1, 3_000)
        app.record("correct", False, 5_000)
        app.answer(False, 5_000)
    assert sums(store) == (0, 4)


async def test_answer_without_asyncio_takes_only_a_truth_value(peers):
    store = Store(*peers)

    def script():
        with connect_blocking(peers[0].address) as client:
            client.metrics.buffer(student_id="ben", app_name="chess").answer(correct=False)
            app = client.metrics.math(student_id="ben")
            app.answer(correct=True)
            for unclear in ("false", None, 0.5):
                with pytest.raises(InvalidArgumentError, match="correct must be"):
                    app.answer(correct=unclear)

    await asyncio.to_thread(script)
    assert sums(store) == (1, 1)


def test_the_sdk_knows_the_same_spellings_as_the_detector():
    kinds = {"correct": "correct", **dict.fromkeys(ERROR_TYPES, "error")}
    for word in (*SPELLINGS, *WORDS, *(other for others in WORDS.values() for other in others)):
        assert answer_kind(word) == kinds.get(name_of(word), ""), word
