"""Traces of calls, by OpenTelemetry: from an app's call through its peer to the disk of each peer.

The app's context comes in the metadata of the call, as usual (`traceparent`). Its peer adds it to
the command, so it reaches the leader and the followers with the log. Each peer then reports when it
had the entry on disk. The state machine ignores it.

The three parts wrap what a peer has anyway: its server, its log and its storage. So a peer without
traces pays nothing.
"""

from __future__ import annotations

import re
import threading
from collections.abc import Awaitable, Sequence
from contextvars import ContextVar
from functools import partial
from types import MethodType
from typing import Any, cast

import grpc
from gaia.command.v1 import command_pb2

from gaia_grpc.errors import ConfigError
from gaia_grpc.node.api import Applied, ReplicatedLog
from gaia_grpc.services.registry import SERVICES

try:
    from opentelemetry import trace
    from opentelemetry.exporter.otlp.proto.grpc.trace_exporter import OTLPSpanExporter
    from opentelemetry.instrumentation.grpc import aio_server_interceptor
    from opentelemetry.sdk.resources import OTELResourceDetector, Resource
    from opentelemetry.sdk.trace import TracerProvider
    from opentelemetry.sdk.trace.export import BatchSpanProcessor, SpanExporter
except ImportError as error:
    raise ConfigError("--traces needs more packages: pip install 'gaia-grpc[traces]'") from error

CLOSE_TIMEOUT_S = 1.0
_MARK_BEGINS = b"\x4a\x3700-"
_MARK = re.compile(_MARK_BEGINS + rb"([0-9a-f]{32})-([0-9a-f]{16})-01")
"""`Command.trace_parent` in the bytes of an entry, which may hold several commands."""


class Traces:
    """The traces of one peer. OTEL_* variables say where they go; apps choose the calls."""

    def __init__(self, node_id: str, exporter: SpanExporter | None = None) -> None:
        own = Resource({"service.name": "gaia", "service.instance.id": node_id})
        resource = own.merge(OTELResourceDetector().detect())  # the variables may give other names
        self._provider = TracerProvider(resource=resource, shutdown_on_exit=False)
        self._provider.add_span_processor(BatchSpanProcessor(exporter or OTLPSpanExporter()))
        self._tracer = self._provider.get_tracer("gaia")

    def around_calls(self, inner: grpc.aio.ServerInterceptor) -> grpc.aio.ServerInterceptor:
        """Returns the interceptor with a span for each traced call that has one answer."""
        return _TracedCalls(inner, aio_server_interceptor(self._provider))  # type: ignore[no-untyped-call]

    def around_log(self, log: ReplicatedLog) -> ReplicatedLog:
        """Returns the log with the context of a traced call added to its commands."""
        return cast(ReplicatedLog, _TracedLog(log))

    def around_storage(self, storage: Any) -> Any:
        """Returns the storage of the log with a span for each traced command that it writes."""
        return _TracedStorage(storage, self._tracer)

    def close(self) -> None:
        """Sends the last spans. Whoever receives them may be gone, so the wait is short."""
        ending = threading.Thread(target=self._provider.shutdown, name="traces", daemon=True)
        ending.start()
        ending.join(CLOSE_TIMEOUT_S)


_UNARY = frozenset(
    f"/{service.full_name}/{method.name}"
    for service in SERVICES.values()
    for method in service.methods
    if not (method.client_streaming or method.server_streaming)
)
_SAMPLED = tuple("13579bdf")
"""Last digits of a `traceparent` whose lowest flag is set. Apps set other flags too."""
_IS_TRACED = ContextVar("is_traced", default=False)
"""Spares all other calls the search for their span."""


class _TracedCalls(grpc.aio.ServerInterceptor):
    """Gives OpenTelemetry only the calls that the app traces. All calls would cost too much CPU."""

    def __init__(self, inner: Any, spans: Any) -> None:
        self._inner = inner.intercept_service
        self._with_span = spans.intercept_service

    def intercept_service(self, continuation: Any, handler_call_details: Any) -> Any:
        details = handler_call_details
        for key, value in details.invocation_metadata or ():
            if key == "traceparent" and value.endswith(_SAMPLED) and details.method in _UNARY:
                _IS_TRACED.set(True)
                return self._with_span(partial(self._inner, continuation), details)
        return self._inner(continuation, details)


class _Wrapper:
    """Passes on everything that a subclass does not change."""

    def __init__(self, inner: Any) -> None:
        self._inner = inner

    def __getattr__(self, name: str) -> Any:
        found = getattr(self._inner, name)
        if isinstance(found, MethodType):
            setattr(self, name, found)  # Python comes here only after a slow, failed search
        return found


class _TracedLog(_Wrapper):
    def propose(self, command: bytes, *, timeout_s: float) -> Awaitable[Applied]:
        if _IS_TRACED.get():
            context = trace.get_current_span().get_span_context()
            if context.trace_flags.sampled:
                parent = f"00-{context.trace_id:032x}-{context.span_id:016x}-01"
                command += command_pb2.Command(trace_parent=parent).SerializeToString()
        applied: Awaitable[Applied] = self._inner.propose(command, timeout_s=timeout_s)
        return applied


class _TracedStorage(_Wrapper):
    def __init__(self, inner: Any, tracer: trace.Tracer) -> None:
        super().__init__(inner)
        self._tracer = tracer

    def write(self, batches: Sequence[Any]) -> None:
        """Runs on the thread of the log, so the spans cost the event loop nothing."""
        spans: list[trace.Span] = []
        for batch in batches:
            for entry in batch.entries:
                if _MARK_BEGINS in entry.data:  # cheaper than the pattern
                    spans += (self._begin(ids, entry.index) for ids in _MARK.findall(entry.data))
        self._inner.write(batches)
        for span in spans:
            span.end()

    def _begin(self, ids: tuple[bytes, bytes], index: int) -> trace.Span:
        trace_id, span_id = (int(each, 16) for each in ids)
        flags = trace.TraceFlags(trace.TraceFlags.SAMPLED)
        parent = trace.NonRecordingSpan(trace.SpanContext(trace_id, span_id, True, flags))
        return self._tracer.start_span(
            "write to log",
            trace.set_span_in_context(parent),
            attributes={"gaia.log.index": index},
        )
