"""Sums over a whole class follow each mark of a teacher, but not each hand-in."""

import asyncio
from types import SimpleNamespace

import pytest
from gaia.answer.v1.answer_pb2 import WatchAnswersResponse

from gaia_grpc.client.calls.answer_changes import Changes
from gaia_grpc.web.topics import marks
from tests.support.served_peer import eventually


async def test_hand_ins_share_a_read_and_a_mark_gets_its_own(monkeypatch):
    counts, reads = {"automatic": 0, "by_teacher": 0}, []

    async def watch(*_):
        for name in ["automatic"] * 30 + ["by_teacher"]:
            counts[name] += 1
            yield Changes(False, WatchAnswersResponse(questions=[{"counts": counts}]))
            for _ in range(20):
                await asyncio.sleep(0)

    async def read():
        reads.append(counts["by_teacher"])

    patches = {"watch_changes": watch, "PAUSE_S": 0, "PAUSE_A_READ": 0, "HAND_INS_EVERY_S": 4_096}
    for name, value in patches.items():
        monkeypatch.setattr(marks, name, value)
    following = asyncio.create_task(marks.on_marks(SimpleNamespace(connection=None), "5b", read))
    await eventually(lambda: 1 in reads)
    following.cancel()
    await asyncio.wait([following])
    assert reads == [0] * (1 + marks.HAND_INS_AT_ONCE) + [1]


@pytest.mark.parametrize(
    "update",
    [
        Changes(False, WatchAnswersResponse(removed_question_ids=["float"])),
        Changes(True, WatchAnswersResponse()),
    ],
    ids=["told", "while the stream is broken"],
)
async def test_the_last_question_that_goes_gets_a_read(monkeypatch, update):
    reads = []

    async def watch(*_):
        yield Changes(True, WatchAnswersResponse(questions=[{"question_id": "float"}]))
        await eventually(lambda: reads)
        yield update
        await asyncio.Event().wait()

    async def read():
        reads.append(None)

    for name, value in {"watch_changes": watch, "PAUSE_S": 0, "PAUSE_A_READ": 0}.items():
        monkeypatch.setattr(marks, name, value)
    following = asyncio.create_task(marks.on_marks(SimpleNamespace(connection=None), "5b", read))
    try:
        await eventually(lambda: len(reads) == 2)
    finally:
        following.cancel()
        await asyncio.wait([following])
