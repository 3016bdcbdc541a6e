"""Log times as protobuf messages."""

from functools import lru_cache

from google.protobuf.timestamp_pb2 import Timestamp


@lru_cache(maxsize=64)
def timestamp(time_ms: int) -> Timestamp:
    """Returns a log time as a shared Timestamp, which must not be changed; messages copy it.

    One command gives its log time to all that it changes, so thousands of calls need the same one.
    """
    seconds, milliseconds = divmod(time_ms, 1_000)
    return Timestamp(seconds=seconds, nanos=milliseconds * 1_000_000)
