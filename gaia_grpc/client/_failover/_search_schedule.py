"""When the search for a better link pings, opens trial streams, and opens new connections."""

from gaia_grpc.client._failover._link import MAX_PATIENCE_S, MIN_PATIENCE_S, TICK_S
from gaia_grpc.client.channels import SILENT_S

BACKOFF_FRACTION = 0.25
"""Intervals grow by this fraction of the search's duration, so a long outage causes little load."""
MAX_PING_INTERVAL_S = MAX_PATIENCE_S / 2


class SearchSchedule:
    def __init__(self, began_s: float, silent_since_s: float) -> None:
        self._began_s = began_s
        self._next_trials_s = began_s + MIN_PATIENCE_S
        self._first_connection_s = silent_since_s + SILENT_S

    def ping_interval_s(self, now_s: float) -> float:
        return min(max(self._backoff_s(now_s), TICK_S), MAX_PING_INTERVAL_S)

    def are_trials_due(self, now_s: float) -> bool:
        return now_s >= self._next_trials_s

    def note_trials(self, now_s: float) -> None:
        self._next_trials_s = now_s + min(MIN_PATIENCE_S + self._backoff_s(now_s), MAX_PATIENCE_S)

    def may_connect(self, now_s: float) -> bool:
        """Connections come after streams, since handshakes would add to the load of a slow peer."""
        return now_s >= self._first_connection_s

    def _backoff_s(self, now_s: float) -> float:
        return (now_s - self._began_s) * BACKOFF_FRACTION
