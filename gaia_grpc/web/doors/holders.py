"""The limits of each holder of a pass, in one web process.

The cluster limits by `source_id`, which a page chooses, and by principal, which a whole school
shares. So without these limits one child could use up what belongs to all.
"""

from __future__ import annotations

import math
import time
from collections import OrderedDict
from collections.abc import Callable, Iterable
from typing import Final

from gaia_grpc.errors import ResourceExhaustedError

CALLS_A_SECOND: Final = 20
BYTES_A_CALL: Final = 32 << 10
"""A long body counts as one more call for each of these."""
SOURCES_AN_HOUR: Final = 120
KEPT_HOLDERS: Final = 50_000
KEPT_SOURCES: Final = 100_000


class _Allowance:
    """A token bucket for each holder, kept as the time at which it is full again."""

    def __init__(self, most: int, period_s: float, what: str) -> None:
        self._each_s = period_s / most
        self._period_s = period_s
        self._refusal = f"a pass allows {most} {what}"
        self._full_at_s: OrderedDict[str, float] = OrderedDict()

    def check(self, holder: str, now_s: float) -> None:
        """Raises `ResourceExhaustedError` unless the holder has one left."""
        used_s = self._full_at_s.get(holder, now_s) - now_s
        wait_ms = math.ceil(round((used_s + self._each_s - self._period_s) * 1000, 3))
        if wait_ms > 0:
            raise ResourceExhaustedError(self._refusal, retry_after_ms=wait_ms, reason="PASS_LIMIT")

    def take(self, holder: str, now_s: float, count: int = 1) -> None:
        """Uses some up. The holder may run into debt."""
        full_at_s = self._full_at_s
        full_at_s[holder] = max(full_at_s.pop(holder, now_s), now_s) + count * self._each_s
        if len(full_at_s) > KEPT_HOLDERS:
            full_at_s.popitem(last=False)


class Holders:
    """Counts the calls and the new sources of each holder."""

    def __init__(self, now_s: Callable[[], float] = time.monotonic) -> None:
        self._now_s = now_s
        self._calls = _Allowance(CALLS_A_SECOND, 1, "calls a second")
        self._new_sources = _Allowance(SOURCES_AN_HOUR, 3_600, "new sources an hour")
        self._sources: OrderedDict[int, float] = OrderedDict()
        """Hash of holder and source -> its last use."""

    def count_call(self, holder: str) -> None:
        """Raises `ResourceExhaustedError` if the holder calls too often."""
        now_s = self._now_s()
        self._calls.check(holder, now_s)
        self._calls.take(holder, now_s)

    def count_body(self, holder: str, size_bytes: int) -> None:
        """Makes the holder's next calls wait for a long body."""
        if size_bytes >= BYTES_A_CALL:
            self._calls.take(holder, self._now_s(), size_bytes // BYTES_A_CALL)

    def count_sources(self, holder: str, source_ids: Iterable[str]) -> None:
        """Raises `ResourceExhaustedError` if too many of them are new."""
        now_s = self._now_s()
        for source_id in source_ids:
            key = hash((holder, source_id))
            # The cluster forgets a source after an hour, and then it takes new room there.
            if self._sources.pop(key, -math.inf) < now_s - 3_600:
                self._new_sources.check(holder, now_s)
                self._new_sources.take(holder, now_s)
            self._sources[key] = now_s
            if len(self._sources) > KEPT_SOURCES:
                self._sources.popitem(last=False)
