"""Makes gRPC's service config, protos/service_config.json, from the declarations of the RPCs."""

import json
import re
from typing import Any

from google.protobuf.descriptor import FieldDescriptor

from gaia_grpc.config import ConsensusConfig
from gaia_grpc.services.methods import Method
from gaia_grpc.services.registry import METHODS

SHORT_S = ConsensusConfig().default_timeout_ms // 1000
LONG_S = ConsensusConfig().max_timeout_ms // 1000 + SHORT_S
"""The longest that a peer works on a call. Callers can shorten a deadline, but not lengthen it."""
RETRY_POLICY = {
    "maxAttempts": 5,  # gRPC's libraries allow no more
    "initialBackoff": "0.1s",
    "maxBackoff": "1s",
    "backoffMultiplier": 2,
    "retryableStatusCodes": ["UNAVAILABLE"],
}
KEEPALIVE = {
    "grpc.keepalive_time_ms": 6_000,
    "grpc.keepalive_timeout_ms": 2_000,
    "grpc.keepalive_permit_without_calls": 1,
    "grpc.http2.ping_timeout_ms": 2_000,
    "grpc.http2.max_pings_without_data": 0,
    "grpc.http2.bdp_probe": 0,
    "grpc.http2.lookahead_bytes": 1 << 20,
}
"""The channel options that the reference recommends. A service config can't hold them."""
RETRY_BY_FIELD = {
    "request_id": "Safe with the same `request_id`.",
    "claim_token": "Safe with the same `claim_token`: the attempt ends once.",
    "source_epoch": "Safe with the same `source_id`, `source_epoch` and `sequence`: a batch counts "
    "once.",
}
"""Fields by which the cluster recognizes a repeated write. The first that a request has counts."""
RETRY_UNKNOWN = "Check whether the call had its effect before you repeat it."


def retry_rule(method: Method) -> str:
    """Says whether, and how, a client may repeat a call that got no answer."""
    if "retry" in method.options:
        return method.options["retry"]
    if method.reads:
        return "Safe: the call changes nothing."
    request: Any = method.descriptor.input_type
    parts = [request, *(each.message_type for each in request.fields if each.message_type)]
    names = {name for part in parts for name in part.fields_by_name}
    return next((how for name, how in RETRY_BY_FIELD.items() if name in names), RETRY_UNKNOWN)


def is_repeatable(method: Method) -> bool:
    return method.options.get("repeatable", method.reads)


def may_take_long(method: Method) -> bool:
    """Whether it waits, may carry much in either direction, or is an operator's."""
    messages = (method.descriptor.input_type, method.descriptor.output_type)
    is_large = not method.options.get("small", False) and any(map(_may_be_large, messages))
    return method.waits or is_large or not method.roles


def _may_be_large(message: Any) -> bool:
    """Whether a type of message has a list or bytes, at any depth. Single texts are short."""
    return any(
        each.is_repeated
        or each.type == FieldDescriptor.TYPE_BYTES
        or (each.message_type is not None and _may_be_large(each.message_type))
        for each in message.fields
    )


def deadline_s(method: Method) -> int | None:
    if method.descriptor.server_streaming:
        return None
    return LONG_S if may_take_long(method) else SHORT_S


def describe_policy(method: Method) -> str:
    seconds = deadline_s(method)
    deadline = "no deadline" if seconds is None else f"deadline {seconds} s"
    return f"{deadline}, {'retried' if is_repeatable(method) else 'not retried'}"


def service_config() -> str:
    entries: dict[str, dict[str, Any]] = {}
    for path, method in sorted(METHODS.items()):
        entry: dict[str, Any] = {}
        if (seconds := deadline_s(method)) is not None:
            # During an election no peer is healthy. A stream would wait for ever, so it fails.
            entry |= {"timeout": f"{seconds}s", "waitForReady": True}
        if is_repeatable(method):
            entry["retryPolicy"] = RETRY_POLICY
        if entry:
            _, service, name = path.split("/")
            alike = entries.setdefault(describe_policy(method), {**entry, "name": []})
            alike["name"].append({"service": service, "method": name})
    config = {
        "loadBalancingConfig": [{"round_robin": {}}],
        "healthCheckConfig": {"serviceName": ""},
        "methodConfig": [entries[key] for key in sorted(entries)],
    }
    text = json.dumps(config, indent=2)
    return re.sub(r'\{\s+("service": \S+)\s+("method": \S+)\s+\}', r"{\1 \2}", text) + "\n"
