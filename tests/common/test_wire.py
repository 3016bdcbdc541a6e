"""Fields that are written as bytes equal protobuf's."""

import pytest
from gaia.task.v1.task_pb2 import Task

from gaia_grpc.common.wire import delimited, read_varint, tag, varint


def test_numbers_of_every_length():
    for number in [(1 << bits) - less for bits in range(1, 63) for less in (0, 1)]:
        expected = Task(kept_output_bytes=number).SerializeToString()
        assert tag(Task, "kept_output_bytes") + varint(number) == expected


def test_contents_of_every_length():
    for size in (*range(1, 2_100), 16_383, 16_384, 1 << 21):
        expected = Task(payload=bytes(size)).SerializeToString()
        assert delimited(tag(Task, "payload"), bytes(size)) == expected


def test_a_type_that_cannot_be_written_has_no_tag():
    with pytest.raises(KeyError):
        tag(Task, "progress")


@pytest.mark.parametrize("number", [0, 127, 128, 300, 2**28 - 1, 2**28, 2**64 - 1])
def test_a_number_is_read_only_if_it_is_whole_and_short_enough(number):
    data = b"\xff" + varint(number)
    assert read_varint(data + b"\x01", 1) == (len(data), number)
    assert read_varint(data, 1, max_bytes=len(data) - 1) == (len(data), number)
    with pytest.raises(IndexError):
        read_varint(data[:-1], 1)
    with pytest.raises(ValueError, match="more than"):
        read_varint(data, 0, max_bytes=len(data) - 1)
