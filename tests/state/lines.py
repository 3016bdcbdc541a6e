"""Counts executed lines of Python, a measure of work that does not depend on the machine."""

import sys
from contextlib import contextmanager
from types import SimpleNamespace


@contextmanager
def counted_lines(within=""):
    """Yields an object whose `count` is set at the end of the block.

    It counts in this thread, and in the files whose path contains `within`.
    """
    result, count = SimpleNamespace(count=0), 0

    def trace(frame, event, argument):
        nonlocal count
        count += 1
        return trace

    def trace_within(frame, event, argument):
        return trace if within in frame.f_code.co_filename else None

    before = sys.gettrace()
    sys.settrace(trace_within if within else trace)
    try:
        yield result
    finally:
        sys.settrace(before)
        result.count = count
