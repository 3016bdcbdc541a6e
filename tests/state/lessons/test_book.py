"""Which lesson takes a late metric."""

import pytest

from gaia_grpc.state.lessons.book import Book
from gaia_grpc.state.lessons.lesson import Lesson


@pytest.mark.parametrize("boundary", ["deleted_ms", "break_ms"])
def test_a_late_metric_joins_no_lesson_beyond_a_deletion_or_a_break(boundary):
    lesson = Lesson(start_ms=5_000, last_ms=6_000)
    book = Book("5b", [lesson], **{boundary: 4_000})
    assert book.lesson_of(4_000, silence_ms=60_000) is None
    assert book.lesson_of(4_001, silence_ms=60_000) is lesson
