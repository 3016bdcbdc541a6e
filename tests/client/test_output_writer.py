"""Batching and retries of a handler's output."""

import asyncio
from unittest.mock import AsyncMock
from zlib import crc32

import pytest
from gaia.task.v1.task_pb2 import Task

from gaia_grpc.client._tasks import _output_writer
from gaia_grpc.client._tasks._output_order import StoredOutput
from gaia_grpc.client._tasks._output_writer import MAX_WRITE_BYTES, MIN_SKIPPED_BYTES, OutputWriter
from gaia_grpc.client.held_claim import HeldClaim
from gaia_grpc.errors import OutcomeUnknownError, OutOfRangeError

LONG = b"x" * MIN_SKIPPED_BYTES


async def test_a_write_with_an_unknown_outcome_is_retried_at_its_offset(monkeypatch):
    monkeypatch.setattr(_output_writer, "RETRY_S", 0)
    sent = []

    async def send(offset, data, _):
        sent.append((offset, len(data)))
        if len(sent) == 2:
            writer.write(b"yy")
            raise OutcomeUnknownError("no response")

    writer = OutputWriter(asyncio.get_running_loop(), send)
    writer.write(bytes(MAX_WRITE_BYTES))
    writer.write(b"x")
    await writer.flush()
    assert sent == [(0, MAX_WRITE_BYTES), (MAX_WRITE_BYTES, 1), (MAX_WRITE_BYTES, 3)]


async def test_what_is_written_during_a_call_follows_without_a_further_write():
    sent = asyncio.Queue()

    async def send(offset, data, _):
        if not offset:
            writer.write(b"b")
        sent.put_nowait(data)

    writer = OutputWriter(asyncio.get_running_loop(), send)
    writer.write(b"a")
    assert [await sent.get(), await sent.get()] == [b"a", b"b"]
    writer.write(b"c")
    writer.close()
    await writer.flush()
    assert sent.empty()


async def sent_by(steps, offset=0, failure=None):
    """Writes the bytes among the steps; None notes a repetition, and "flush" sends."""
    sent = []

    async def send(offset, data, crc):
        sent.append((offset, data if crc is None else crc))
        if failure and len(sent) == 1:
            raise failure

    writer = OutputWriter(asyncio.get_running_loop(), send, offset, may_repeat=True)
    for each in (*steps, "flush"):
        if each is None:
            writer.note_repeated()
        elif each == "flush":
            await writer.flush()
        else:
            writer.write(each)
    return sent


async def test_a_slow_replay_sends_only_checksums_once_the_output_is_long():
    first, long = LONG[:-1], len(LONG)
    steps = first, None, "flush", b"x", None, "flush", b"b", None, b"?"
    assert await sent_by(steps) == [
        (0, first),
        (long, crc32(LONG)),
        (long + 1, crc32(LONG + b"b")),
        (long + 2, crc32(LONG + b"b?")),
    ]


async def test_a_refusal_says_where_the_new_bytes_begin():
    too_long = OutOfRangeError("too long", metadata={"size_bytes": str(len(LONG))})
    assert await sent_by([LONG + b"new"], failure=too_long) == [
        (len(LONG) + 3, crc32(LONG + b"new")),
        (len(LONG), crc32(LONG)),
        (len(LONG), b"new"),
    ]


async def test_a_refusal_of_bytes_is_raised():
    with pytest.raises(OutOfRangeError, match="too large"):
        await sent_by([b"short"], failure=OutOfRangeError("too large"))


async def test_after_a_refused_checksum_only_bytes_follow():
    sent = await sent_by([LONG, None, "flush", b"b", None], failure=OutOfRangeError("differs"))
    assert sent == [(len(LONG), crc32(LONG)), (0, LONG), (len(LONG), b"b")]


async def test_a_checksum_with_an_unknown_outcome_is_retried(monkeypatch):
    monkeypatch.setattr(_output_writer, "RETRY_S", 0)
    sent = await sent_by([LONG, None], failure=OutcomeUnknownError("no response"))
    assert sent == [(len(LONG), crc32(LONG))] * 2


async def test_a_checksum_and_its_minimum_leave_out_the_bytes_of_earlier_rounds():
    assert await sent_by([LONG, None], offset=5) == [(5 + len(LONG), crc32(LONG))]
    assert await sent_by([LONG[1:], None], offset=5) == [(5, LONG[1:])]


@pytest.mark.parametrize(("number", "has_checksum"), [(0, False), (1, True)])
async def test_output_that_continues_the_kept_bytes_of_a_checkpoint_has_no_checksum(
    number, has_checksum
):
    client, task = AsyncMock(), Task(kept_output_bytes=5, child_count=1, round=number)
    claim = HeldClaim(client, task, draw=None, on_lost=None, on_extended=None, on_error=None)
    claim.write_again(StoredOutput(LONG, ()))
    await claim.output.flush()
    assert (client.tasks.write.call_args.kwargs["skipped_crc32"] is not None) == has_checksum


async def test_the_first_checksum_ends_with_the_output_of_the_replayed_steps():
    """A retried step may write something else, and then all bytes would be sent again."""
    client, task = AsyncMock(), Task(child_count=1)
    claim = HeldClaim(client, task, draw=None, on_lost=None, on_extended=None, on_error=None)
    claim.write_again(StoredOutput(LONG, ()))
    claim.write(b"new")
    await claim.output.flush()
    assert client.tasks.write.call_args_list[0].kwargs["skipped_crc32"] == crc32(LONG)
