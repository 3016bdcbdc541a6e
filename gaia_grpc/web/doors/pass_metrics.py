"""Batches that come with a pass: makes them the holder's own, and sends many in small parts."""

import asyncio
import time
from collections.abc import Awaitable, Callable, Iterator, Sequence
from typing import Final

from gaia.metrics.v1 import metrics_pb2
from gaia.metrics.v1.metrics_pb2 import MetricBatch, PublishMetricsRequest, PublishMetricsResponse

from gaia_grpc import errors
from gaia_grpc.client.buffer import URGENT_TYPES
from gaia_grpc.common.batch_times import sent_time_ms
from gaia_grpc.common.ids import is_plain_id
from gaia_grpc.web.doors import permits
from gaia_grpc.web.doors.holders import POINTS_A_CALL, HolderCall
from gaia_grpc.web.doors.passes import Pass
from gaia_grpc.web.doors.refusals import too_large

MAX_PASS_BATCHES: Final = 1_000
MAX_PASS_METRICS: Final = 20_000
"""With omissions; more than a body of JSON holds."""
MAX_SOURCE_CHARACTERS: Final = 100
"""Length of a `source_id` under a pass; the holder takes the rest of the cluster's 128."""
POINTS_A_BATCH: Final = 30
POINTS_A_TYPE: Final = 10
POINTS_AN_EVENT: Final = 100
"""All schools share the table of events, so ten passes must not fill it within its hour."""
POINTS_A_REJECTION: Final = 10
LARGE_BATCH_POINTS: Final = 1_200
"""More than the JavaScript SDK puts into a batch. No batch can be split, so a larger one holds up
everybody, and must be rare."""
LARGE_BATCH_FACTOR: Final = 60
PART_POINTS: Final = 200
SHORTEST_PART_S: Final = 1.0
TOO_OLD: Final = "TIME_TOO_OLD"
_NO_ROOM: Final = (errors.OverloadedError, errors.ResourceExhaustedError, errors.UnavailableError)

Send = Callable[[PublishMetricsRequest, float], Awaitable[PublishMetricsResponse]]


class PassBatches:
    """The batches of one request. Making it changes the request, and uses nothing shared."""

    def __init__(
        self, found: Pass, request: PublishMetricsRequest, *, may_wait: bool = True
    ) -> None:
        """Raises `PermissionDeniedError` or `InvalidArgumentError`."""
        batches = request.batches
        if len(batches) > MAX_PASS_BATCHES:
            text = f"batches has {len(batches):,} items, at most {MAX_PASS_BATCHES:,} are allowed"
            raise errors.InvalidArgumentError(text)
        if sum([len(each.metrics) + len(each.omissions) for each in batches]) > MAX_PASS_METRICS:
            raise too_large(MAX_PASS_METRICS, "metrics and omissions")
        self.ignored = permits.CALLS[permits.PUBLISH].bind(found, request)
        """Names of the fields that were cleared."""
        self._request = request
        self._sources: list[tuple[str, int]] = []
        self._too_old: dict[int, set[int]] = {}
        """Place of a batch -> the places of such metrics."""
        self._only_old_omissions: set[int] = set()
        self._points: list[int] = []
        request.sender_id = found.holder
        # Nobody waits for a browser's ordinary metrics, so many may share a command.
        request.may_wait = may_wait
        for place, batch in enumerate(batches):
            self._take_source(found.holder, batch)
            types = {metric.metric_type for metric in batch.metrics}
            request.may_wait &= URGENT_TYPES.isdisjoint(types)
            self._points.append(_points(batch, len(types)))
            if not batch.timeline_id:
                batch.sent_at_ms = sent_time_ms(batch)
            if batch.sent_at_ms:
                self._take_out_old(place, batch)

    def _take_source(self, holder: str, batch: MetricBatch) -> None:
        """Gives a source the holder's name. Else one child could spoil another's sequence."""
        if source_id := batch.source_id:
            if len(source_id) > MAX_SOURCE_CHARACTERS or not is_plain_id(source_id):
                rule = f"[A-Za-z0-9._:-]{{1,{MAX_SOURCE_CHARACTERS}}}"
                raise errors.InvalidArgumentError(f"with a pass, source_id must match {rule}")
            self._sources.append((source_id, batch.source_epoch))
            batch.source_id = f"{holder}:{source_id}"

    def _take_out_old(self, place: int, batch: MetricBatch) -> None:
        """Empties old metrics, so that the peer rejects them and the others keep their places."""
        oldest_ms = batch.sent_at_ms - permits.MAX_AGE_MS - permits.AGE_GRACE_MS
        for index, metric in enumerate(batch.metrics):
            if 0 != metric.event_time_ms < oldest_ms:
                metric.Clear()
                self._too_old.setdefault(place, set()).add(index)
        if not batch.omissions:
            return
        kept = [each for each in batch.omissions if not 0 != each.event_time_ms < oldest_ms]
        if len(kept) < len(batch.omissions):
            self.ignored.add("omissions")
            batch.ClearField("omissions")
            batch.omissions.extend(kept)
            if not kept and not batch.metrics:
                batch.metrics.add()  # an empty batch would fail the whole call
                self._only_old_omissions.add(place)

    async def publish(
        self, call: HolderCall, send: Send, timeout_s: float
    ) -> PublishMetricsResponse:
        """Counts the batches for their holder, and sends them. Raises what `send` does."""
        events = len(self._points) - len(self._sources)
        call.count(sum(map(_price, self._points)) + POINTS_AN_EVENT * events)
        call.counted()
        call.count_sources(self._sources)
        if sum(self._points) > PART_POINTS and call.is_busy:
            answer = await self._send_in_parts(call, send, timeout_s)
        else:
            answer = await send(self._request, timeout_s)
        for place, result in enumerate(answer.results):
            result.source_id = result.source_id.partition(":")[2]
            if result.rejected:
                call.count(POINTS_A_REJECTION * len(result.rejected))
                self._explain(place, result)
                await asyncio.sleep(0)  # there may be 20,000 in all
        return answer

    def _explain(self, place: int, result: metrics_pb2.BatchResult) -> None:
        if place in self._only_old_omissions:
            result.ClearField("rejected")
        elif too_old := self._too_old.get(place):
            for each in result.rejected:
                if each.index in too_old:
                    each.reason = TOO_OLD

    async def _send_in_parts(
        self, call: HolderCall, send: Send, timeout_s: float
    ) -> PublishMetricsResponse:
        """Sends a part in each turn of the slow lane. Batches that find no room get a refusal."""
        batches, whole = self._request.batches, PublishMetricsResponse()
        end_s = time.monotonic() + timeout_s
        for first, last in _parts(self._points):
            part = batches[first:last]
            try:
                too_old = sum([len(self._too_old.get(place, ())) for place in range(first, last)])
                points = POINTS_A_CALL + sum(self._points[first:last]) + too_old
                has_turn = await call.turn(points, end_s - time.monotonic())
                left_s = end_s - time.monotonic()
                if not has_turn or (first and left_s <= 0):
                    raise errors.OverloadedError("the time of the call is over")
                request = PublishMetricsRequest(batches=part, sender_id=self._request.sender_id)
                # Results are appended, and term and index replaced.
                whole.MergeFrom(await send(request, max(left_s, min(timeout_s, SHORTEST_PART_S))))
            except errors.GaiaError as error:
                # The refusal of a call's only batch is the call's error.
                if len(part) == 1 < len(batches) and {"source_id", "event_id"} & {*error.metadata}:
                    whole.results.append(_refused(part[0], error.instance_reason, error))
                    continue
                if not first or not isinstance(error, (errors.InvalidArgumentError, *_NO_ROOM)):
                    raise
                # An error of the call would say that nothing was stored.
                kind = errors.ResourceExhaustedError if isinstance(error, _NO_ROOM) else type(error)
                error.message = f"the batches from number {first} on: {error.message}"
                whole.results.extend(_refused(each, kind.reason, error) for each in batches[first:])
                break
        return whole


def check_objects(data: bytes) -> None:
    """Raises `HttpError` for JSON with more metrics than a pass may send, before it is parsed."""
    if data.count(b"{") > 1 + MAX_PASS_BATCHES + MAX_PASS_METRICS:
        raise too_large(MAX_PASS_METRICS, "metrics and omissions")


def _points(batch: MetricBatch, types: int) -> int:
    return POINTS_A_BATCH + len(batch.metrics) + POINTS_A_TYPE * (types + len(batch.omissions))


def _price(points: int) -> int:
    """Returns what a batch of so many points counts for its holder."""
    return points + (LARGE_BATCH_FACTOR - 1) * max(points - LARGE_BATCH_POINTS, 0)


def _parts(points: Sequence[int]) -> Iterator[tuple[int, int]]:
    """Yields ranges of batches with `PART_POINTS` at most, or with one batch."""
    first = total = 0
    for place, each in enumerate(points):
        if total and total + each > PART_POINTS:
            yield first, place
            first, total = place, 0
        total += each
    yield first, len(points)


def _refused(batch: MetricBatch, reason: str, error: errors.GaiaError) -> metrics_pb2.BatchResult:
    return metrics_pb2.BatchResult(
        source_id=batch.source_id,
        source_epoch=batch.source_epoch,
        sequence=batch.sequence,
        event_id=batch.event_id,
        status=metrics_pb2.BATCH_STATUS_REFUSED,
        reason=reason,
        message=error.message,
        cause=error.metadata.get("cause", ""),
    )
