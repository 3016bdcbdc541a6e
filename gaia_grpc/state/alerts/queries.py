"""Queries for alerts: pages of them, newest first, and their events after a sequence."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial

from gaia.alert.v1 import alert_pb2
from gaia.command.v1 import query_pb2

from gaia_grpc.state.alerts.log import SCANNED_AT_MOST, AlertLog, ScopeIndex, select_by
from gaia_grpc.state.alerts.record import AlertRecord
from gaia_grpc.state.base import page_tokens
from gaia_grpc.state.base.context import Context, QueryHandler
from gaia_grpc.state.base.refusal import OUT_OF_RANGE, invalid, refused

DEFAULT_EVENTS, MOST_EVENTS = 100, 1_000
NOTHING_BELOW = 1 << 62
"""Higher than every number."""


def newest_first[Item](
    body: alert_pb2.ListAlertsRequest | alert_pb2.ListInterventionsRequest,
    below: Callable[[int], Iterable[int]],
    select: Callable[[int], Item | None],
) -> tuple[list[Item], str]:
    """Returns a page of numbered records, and the token of the next one.

    A page may be short and still have a next one, because the scan is limited. Short of that
    limit, the token depends only on selected records, so it tells of no hidden one.
    """
    size = page_tokens.page_size(body.page_size)
    token = page_tokens.decode(body, body.page_token)
    try:
        last = int(token) if token else NOTHING_BELOW
    except ValueError:
        raise invalid("page_token", "the page_token is not one of this list") from None
    found: list[Item] = []
    for scanned, number in enumerate(below(last)):
        if scanned >= SCANNED_AT_MOST:
            return found, page_tokens.encode(body, str(number + 1))
        item = select(number)
        if item is None:
            continue
        if len(found) == size:
            return found, page_tokens.encode(body, str(last))
        found.append(item)
        last = number
    return found, ""


class AlertQueries:
    """Handles ListAlerts and the query for alert events."""

    def __init__(
        self,
        context: Context,
        records: Mapping[int, AlertRecord],
        index: ScopeIndex,
        log: AlertLog,
        classrooms_of: Callable[[str], Sequence[str]],
    ) -> None:
        self._context = context
        self._classrooms_of = classrooms_of
        self._records = records
        self._index = index
        self._log = log
        self.handlers: Mapping[str, QueryHandler] = {
            "list_alerts": self.list_alerts,
            "alert_events": self.alert_events,
        }

    def list_alerts(self, body: alert_pb2.ListAlertsRequest, now_ms: int) -> query_pb2.QueryResult:
        """Newest first."""
        del now_ms
        selection = select_by(body.filter, self._classrooms_of)
        sight = self._context.sight

        def select(number: int) -> alert_pb2.Alert | None:
            record = self._records[number]
            if body.state and record.state != body.state:
                return None
            if not selection.matches(record.student_id, record.severity):
                return None
            alert = record.message()
            seen = sight is None or sight.sees(alert.classroom_id, alert.student_id)
            return alert if seen else None

        alerts, token = newest_first(body, partial(self._index.below, selection), select)
        answer = alert_pb2.ListAlertsResponse(alerts=alerts, next_page_token=token)
        return query_pb2.QueryResult(list_alerts=answer)

    def alert_events(self, body: query_pb2.AlertEventsQuery, now_ms: int) -> query_pb2.QueryResult:
        """Matching events after a sequence; 0 selects all that are retained."""
        del now_ms
        selection = select_by(body.filter, self._classrooms_of)
        oldest = self._log.oldest
        if body.after_sequence < 0:
            raise invalid("after_sequence", "after_sequence is negative")
        if 0 < body.after_sequence < oldest - 1:
            raise refused(
                OUT_OF_RANGE,
                "OUT_OF_RANGE",
                f"events up to {oldest - 1} are no longer retained",
                details={"oldest_sequence": str(oldest)},
            )
        limit = min(body.limit if body.limit > 0 else DEFAULT_EVENTS, MOST_EVENTS)
        events, through = self._log.select(selection, body.after_sequence, limit)
        sight = self._context.sight
        if sight is not None:
            events = [each for each in events if sight.sees(each.classroom_id, each.student_id)]
        answer = query_pb2.AlertEventsResult(
            events=[event.message() for event in events],
            through_sequence=through,
            oldest_sequence=oldest,
            newest_sequence=self._log.newest,
        )
        return query_pb2.QueryResult(alert_events=answer)
