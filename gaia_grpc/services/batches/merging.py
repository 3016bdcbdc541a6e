"""Performs calls of one client and one moment as one command.

They share all that does not depend on the request: a task, a timer, the look at their token, and
the way to the log. Each keeps its own request_id, digest and outcome, so it may be repeated alone.
Metrics have a queue that makes their commands, so their calls share only the rest.

A call that is unusual in any way is handed back before it has had an effect. It goes alone then,
and gets the error, the audit record and the counts that it would get anyway.
"""

from __future__ import annotations

import time
from collections.abc import AsyncIterator, Callable, Mapping, Sequence
from typing import Any, NamedTuple, Protocol

from gaia.batch.v1 import batch_pb2
from gaia.command.v1 import command_pb2

from gaia_grpc.services.access.caller import mark
from gaia_grpc.services.batches.single import Result, failed
from gaia_grpc.services.ingress import Ingress, Outcome, client_of, digest_of, outcome_of, propose
from gaia_grpc.services.methods import Steps
from gaia_grpc.services.port.calls import Calls
from gaia_grpc.services.port.deadlines import Context, log_timeout_s

MOST_CALLS = 64
"""Applying them takes about 2 ms, in which the loop does nothing else."""
LARGE_BYTES = 16 << 10
"""A larger request goes alone: the call itself is a small part of its cost."""


class Mergeable(NamedTuple):
    """An RPC whose calls can be merged."""

    parse: Callable[[bytes], Any]
    steps: Steps


class Shared(NamedTuple):
    """An RPC whose handler takes several calls; see the option `together` of a declaration."""

    parse: Callable[[bytes], Any]
    handler: Callable[[Sequence[Any], Context], AsyncIterator[tuple[int, Any]]]


class StreamedCall(NamedTuple):
    """A call as `StreamCallsRequest` has it."""

    call_id: int
    method: str
    request: bytes
    timeout_ms: int
    number: int


class Answers(Protocol):
    """Takes what becomes of the calls."""

    def answer(self, call_id: int, result: Result) -> None: ...

    def go_alone(self, call: StreamedCall, context: Context) -> None: ...

    def received(self, receipt: batch_pb2.Receipt) -> None: ...


class _Ready(NamedTuple):
    """A checked call, with its part of the command."""

    call: StreamedCall
    request: Any
    body: bytes
    request_id: str
    digest: bytes
    number: int


def without_news(receipt: batch_pb2.Receipt) -> batch_pb2.Receipt:
    """Returns a receipt that only names its series, so that a long one enters the log once."""
    return batch_pb2.Receipt(series=receipt.series)


class Merger:
    """Merges calls for all streams of a peer."""

    def __init__(
        self, ingress: Ingress, calls: Calls, methods: Mapping[str, Mergeable | Shared]
    ) -> None:
        self._ingress = ingress
        self._calls = calls
        self._methods = {
            path: each for path, each in methods.items() if isinstance(each, Mergeable)
        }
        self._shared = {path: each for path, each in methods.items() if isinstance(each, Shared)}

    def kind_of(self, call: StreamedCall) -> tuple[str, int] | None:
        """Returns what calls must have in common to go together; None if this one goes alone."""
        if len(call.request) > LARGE_BYTES:
            return None
        if call.method in self._methods:
            return "", call.timeout_ms
        return (call.method, call.timeout_ms) if call.method in self._shared else None

    def proposes(self, calls: Sequence[StreamedCall]) -> bool:
        """Returns whether calls of one kind become a command that can hold a receipt."""
        return calls[0].method in self._methods

    async def perform(
        self,
        calls: Sequence[StreamedCall],
        receipt: batch_pb2.Receipt | None,
        context: Context,
        answers: Answers,
    ) -> None:
        """Answers each call, or hands it back. All are of one kind."""
        if not self.proposes(calls):
            await self._share(calls, context, answers)
            return
        started_s = time.monotonic()
        series = "" if receipt is None else receipt.series
        waiting: list[_Ready] = []
        for call in calls:
            ready = self._prepare(call, series)
            if ready is None:
                answers.go_alone(call, context)
            else:
                waiting.append(ready)
        try:
            # Only now, or a call that goes alone would count twice against the limits.
            client_id = client_of(context)
            await self._calls.admit_together([ready.call.method for ready in waiting], context)
        except Exception:
            for ready in waiting:
                answers.go_alone(ready.call, context)
            return
        with self._calls.running_together(len(waiting)):
            while waiting:
                try:
                    outcome = await self._propose(waiting, receipt, client_id, context)
                except Exception as error:
                    for ready in waiting:
                        await self._fail(ready, error, context, started_s, answers)
                    return
                merged = outcome.result.merged
                if receipt is not None and merged.received and receipt.below:
                    answers.received(receipt)
                    receipt = without_news(receipt)
                for ready, result in zip(waiting, merged.results, strict=False):
                    try:
                        self._answer(ready, outcome, result, context, started_s, answers)
                    except Exception as error:
                        await self._fail(ready, error, context, started_s, answers)
                del waiting[: len(merged.results)]

    async def _share(
        self, calls: Sequence[StreamedCall], context: Context, answers: Answers
    ) -> None:
        started_s, method = time.monotonic(), calls[0].method
        parse, handler = self._shared[method]
        try:
            requests = [parse(call.request) for call in calls]
            await self._calls.admit_together([method] * len(calls), context)
        except Exception:
            for call in calls:
                answers.go_alone(call, context)
            return
        with self._calls.running_together(len(calls)):
            async for place, outcome in handler(requests, context):
                call_id, request = calls[place].call_id, requests[place]
                if isinstance(outcome, Exception):
                    error = await self._calls.failure(method, context, outcome, started_s, request)
                    answers.answer(call_id, failed(error.wire))
                else:
                    self._calls.succeeded(method, request, context, outcome, started_s)
                    answers.answer(call_id, outcome.SerializeToString())

    def _prepare(self, call: StreamedCall, series: str) -> _Ready | None:
        """Returns None if the call must go alone."""
        parse, steps = self._methods[call.method]
        try:
            request = parse(call.request)
            self._ingress.check(request)
            change = steps.change(request)
        except Exception:  # also a bug: alone, the call gets its error and a line in the log
            return None
        if change is None or not (change.request_id or change.idempotent):
            return None
        body = change.body.SerializeToString(deterministic=True)
        if not change.request_id:
            return _Ready(call, request, body, "", b"", 0)
        digest = digest_of(body, change.digest_body)
        if call.number and change.request_id == f"{series}.{call.number}":
            return _Ready(call, request, body, "", digest, call.number)
        return _Ready(call, request, body, change.request_id, digest, 0)

    async def _propose(
        self,
        calls: Sequence[_Ready],
        receipt: batch_pb2.Receipt | None,
        client_id: str,
        context: Context,
    ) -> Outcome:
        _, _, bodies, request_ids, digests, numbers = zip(*calls, strict=True)
        merged = command_pb2.MergedCalls(
            bodies=bodies,
            request_ids=request_ids,
            digests=digests,
            numbers=numbers,
            receipt=receipt,
        )
        command = command_pb2.Command(merged_calls=merged).SerializeToString()
        # After the body, by whose tag the leader knows the command.
        command += command_pb2.Command(client_id=client_id).SerializeToString() + mark()
        timeout_s = log_timeout_s(context, self._ingress.consensus)
        return await propose(self._ingress.log, command, timeout_s)

    def _answer(
        self,
        ready: _Ready,
        outcome: Outcome,
        result: bytes,
        context: Context,
        started_s: float,
        answers: Answers,
    ) -> None:
        call = ready.call
        own = outcome_of(outcome.term, outcome.index, result)
        response = self._methods[call.method].steps.answer(own)
        if response is None:
            answers.go_alone(call, context)
            return
        self._calls.succeeded(call.method, ready.request, context, response, started_s)
        answers.answer(call.call_id, response.SerializeToString())

    async def _fail(
        self, ready: _Ready, error: Exception, context: Context, started_s: float, answers: Answers
    ) -> None:
        call = ready.call
        failure = await self._calls.failure(call.method, context, error, started_s, ready.request)
        answers.answer(call.call_id, failed(failure.wire))
