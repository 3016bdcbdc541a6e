"""Traces of calls, by OpenTelemetry: from an app's call through its peer to the disk of each peer.

The app's context comes in the metadata of the call, as usual (`traceparent`). Its peer adds it to
the command, so it reaches the leader and the followers with the log. Each peer then reports when it
had the entry on disk. The state machine ignores it.

The three parts wrap what a peer has anyway: its calls, its log and its storage. So a peer without
traces pays nothing.
"""

import os
import re
import threading
from collections.abc import Awaitable, Sequence
from contextvars import ContextVar
from types import MethodType
from typing import Any, cast
from urllib.parse import unquote

import structlog
from gaia.command.v1 import command_pb2
from grpc import StatusCode

from gaia_grpc.errors import ConfigError
from gaia_grpc.node.api import Applied, ReplicatedLog
from gaia_grpc.services.port.calls import UnaryCall
from gaia_grpc.services.port.deadlines import Context
from gaia_grpc.services.port.error_table import CallFailed
from gaia_grpc.services.port.metadata import is_sampled

try:
    from opentelemetry import propagate, trace
    from opentelemetry.exporter.otlp.proto.grpc.trace_exporter import OTLPSpanExporter
    from opentelemetry.sdk import environment_variables as variables
    from opentelemetry.sdk.resources import OTELResourceDetector, Resource
    from opentelemetry.sdk.trace import TracerProvider
    from opentelemetry.sdk.trace.export import BatchSpanProcessor, SpanExporter
except ImportError as error:
    raise ConfigError("--traces needs more packages: pip install 'gaia-grpc[traces]'") from error

CLOSE_TIMEOUT_S = 1.0
_MARK_BEGINS = b"\x4a\x3700-"
_MARK = re.compile(_MARK_BEGINS + rb"([0-9a-f]{32})-([0-9a-f]{16})-01")
"""`Command.trace_parent` in the bytes of an entry, which may hold several commands."""

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("gaia.traces")


class Traces:
    """The traces of one peer. OTEL_* variables say where they go; apps choose the calls."""

    def __init__(self, node_id: str, exporter: SpanExporter | None = None) -> None:
        own = Resource({"service.name": "gaia", "service.instance.id": node_id})
        resource = own.merge(OTELResourceDetector().detect())  # the variables may give other names
        self._provider = TracerProvider(resource=resource, shutdown_on_exit=False)
        self._provider.add_span_processor(BatchSpanProcessor(exporter or _make_exporter()))
        self._tracer = self._provider.get_tracer("gaia")

    def around_call(self, method: str, call: UnaryCall) -> UnaryCall:
        """Returns the call with a span, if the app traces it. All calls would cost too much CPU."""

        def maybe_traced(request: Any, context: Context) -> Awaitable[Any]:
            # The calls of a batch belong to its span.
            if not is_sampled(context.invocation_metadata()) or _IS_TRACED.get():
                return call(request, context)
            return self._traced(method, call, request, context)

        return maybe_traced

    async def _traced(self, method: str, call: UnaryCall, request: Any, context: Context) -> Any:
        """Runs a call in a span. The span has no text of an error, which may name a student."""
        metadata = dict(context.invocation_metadata())
        with self._tracer.start_as_current_span(
            method,
            propagate.extract(metadata),
            trace.SpanKind.SERVER,
            _attributes(method, context.peer(), metadata.get("user-agent")),
            record_exception=False,
            set_status_on_exception=False,
        ) as span:
            before = _IS_TRACED.set(True)
            try:
                return await call(request, context)
            except CallFailed as failed:
                code = failed.wire.code
                span.set_attribute(_STATUS_CODE, code.value[0])
                span.set_attribute("gaia.reason", failed.wire.reason)
                if code in _FAULTS_OF_THE_PEER:
                    span.set_status(trace.StatusCode.ERROR, f"{code.name}: {failed.wire.reason}")
                raise
            finally:
                _IS_TRACED.reset(before)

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


_STATUS_CODE = "rpc.grpc.status_code"
_FAULTS_OF_THE_PEER = (
    StatusCode.UNKNOWN,
    StatusCode.DEADLINE_EXCEEDED,
    StatusCode.UNIMPLEMENTED,
    StatusCode.INTERNAL,
    StatusCode.UNAVAILABLE,
    StatusCode.DATA_LOSS,
)
"""The codes that make a server's span an error, by OpenTelemetry's conventions for gRPC."""
_PEER = re.compile(r"(?:ipv[46]:)?(.+):(\d+)")
_IS_TRACED = ContextVar("is_traced", default=False)
"""Spares all other calls the search for their span."""


def _make_exporter() -> SpanExporter:
    """Returns the exporter for gRPC.

    Another protocol in the variables may be meant for other programs, so it only gives a warning.
    """
    names = (variables.OTEL_EXPORTER_OTLP_TRACES_PROTOCOL, variables.OTEL_EXPORTER_OTLP_PROTOCOL)
    name = next((each for each in names if os.environ.get(each, "").strip()), None)
    if name and os.environ[name].strip().lower() != "grpc":
        log.warning(
            "traces_protocol_ignored",
            variable=name,
            value=os.environ[name],
            meaning="spans go by gRPC only; the endpoint must be the collector's gRPC port (4317)",
        )
    return OTLPSpanExporter()


def _attributes(method: str, peer: str, user_agent: str | None) -> dict[str, str | int]:
    """Returns the attributes that OpenTelemetry's instrumentation of gRPC gives a server's span."""
    service, _, name = method[1:].partition("/")
    found: dict[str, str | int] = {
        "rpc.system": "grpc",
        "rpc.service": service,
        "rpc.method": name,
        _STATUS_CODE: 0,
    }
    if user_agent:
        found["rpc.user_agent"] = user_agent
    if address := _PEER.fullmatch(unquote(peer)):
        found["net.peer.ip"], found["net.peer.port"] = address.groups()
    return found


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
