"""Checks that an idle peer's counters, queues and registries equal a new peer's.

A leak in one of them shows only in a peer that has run for long. So the check visits all objects of
the services and of the port, and a new account is covered without being named here. It compares
integers, flags, the sizes of collections, and which tasks are held. Floats are times and rates.
"""

import asyncio
from collections import Counter, deque
from functools import cache, partial
from types import MethodType

from tests.support.patience import PATIENCE_S

PACKAGES = ("gaia_grpc.services.", "gaia_grpc.common.", "gaia_grpc.http2.")
TOTALS = """
    Arrivals.refused AuditLog.dropped Calls.ended DrainRate._count MetricGate.stats Pace._calls
    Pace.delayed_total RemotePeers._place
"""
"""These count since the start, or since the last measurement."""
CACHES = """
    AlertFeed._pages CallInterceptor._wrapped Guard._callers Guard._looked_up Guard._second
    Guard._version Ingress._feature_level PlainCalls._last RecentWork._kept
    SettingsCache._values SettingsCache._version Rate._used RefusalLog._kinds Server._logged_s
    NamedStudents._named AuditLog._refusals LastUses._noted Directory._seen
    Cell._reachable Cell._through_index Cell.schools StateGate._is_open
"""
"""These outlast a call on purpose. Each needs a bound, and a test of that bound."""
WRITTEN_LATER = "AuditLog._waiting AuditLog._last_ms AuditLog.is_failing LastUses._times_ms"
LIFE_CYCLE = """
    Cell._refreshing DiskThread._closed Drain.started HealthService._draining HealthService._serving
    HealthService._task HeartbeatCollector._closed LongPolls.is_stopped
    Publisher._may_wait Quorum._was_lost Quorum.leading_index ScheduleRunner._task
    Server._is_stopping Undelivered._is_closing Waits._stopping Waits.accept_ms
"""
"""These say whether the peer stops, or how its log is doing."""
HINTS = "Publisher._gathering Publisher._is_patient_first Publisher._is_woken MetricGate._pressure"
"""The next call finds these out of date, and sets them again."""
CONSTANTS = "AuditLog._room Guard._rights Ingress._validator Merger.mergeable Publisher._max_waits"
"""Limits and tables, which no call changes."""
NO_ACCOUNTS = frozenset(
    f"{TOTALS} {CACHES} {WRITTEN_LATER} {LIFE_CYCLE} {HINTS} {CONSTANTS}".split()
)


@cache
def _slots(kind):
    return [name for each in kind.__mro__ for name in getattr(each, "__slots__", ())]


@cache
def _is_account(kind, name):
    paths = (f"{each.__name__}.{name}" for each in kind.__mro__)
    return not name.startswith("__") and NO_ACCOUNTS.isdisjoint(paths)


def _attributes(owner):
    kind = type(owner)
    for name in (*_slots(kind), *getattr(owner, "__dict__", ())):
        if _is_account(kind, name):
            yield f"{kind.__name__}.{name}", getattr(owner, name, None)


def accounts_of(root):
    """Returns the accounts by `Class.attribute`, summed over the objects of each class."""
    found, seen, left = Counter(), {}, [("", root)]
    while left:
        name, value = left.pop()
        if isinstance(value, int):
            found[name] += value
        elif isinstance(value, asyncio.Future):
            found[name] += 1
        elif isinstance(value, asyncio.Lock):
            found[name] += value.locked()
        elif id(value) not in seen:
            seen[id(value)] = value
            if isinstance(value, (dict, list, set, deque, bytearray)):
                found[name] += len(value)
            left += _parts(name, value)
    return found


def _parts(name, value):
    if isinstance(value, (dict, list, set, deque, tuple)):
        for each in value.values() if isinstance(value, dict) else value:
            yield f"{name}[]", each
    elif isinstance(value, MethodType):
        yield name, value.__self__
    elif isinstance(value, partial):
        yield name, (value.func, *value.args)
    if type(value).__module__.startswith(PACKAGES):
        yield from _attributes(value)


class Accounts:
    """Notes the accounts of a `ClientPort` that has just started."""

    def __init__(self, port):
        self._port, self._new = port, accounts_of(port)

    def differences(self):
        """Returns by how much each account exceeds that of the new peer."""
        now = accounts_of(self._port)
        now.subtract(self._new)
        if self._port.services.drain.started:
            del now["Arrivals._starting"]  # a port that stops drops these calls, and admits no more
        return {name: count for name, count in sorted(now.items()) if count}

    async def check(self):
        """Fails unless they balance, once the work that calls have left behind has ended."""
        waited_s, pause_s = 0, 0.001
        while (differences := self.differences()) and waited_s < PATIENCE_S:
            await asyncio.sleep(pause_s)
            waited_s, pause_s = waited_s + pause_s, min(2 * pause_s, 0.5)
        assert not differences, (
            f"an idle peer differs from a new one: {differences}. "
            "If that is no leak, name it in tests/support/accounts.py"
        )
