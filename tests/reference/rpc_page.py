"""Shows the descriptions of the RPCs as Markdown."""

import re
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from gaia_grpc.services.client_port import LEAST_CLIENT_PING_INTERVAL_MS
from tests.reference.service_config import KEEPALIVE, LONG_S, RETRY_POLICY, SHORT_S

HEAD = """\
# gRPC API reference

<!-- `make reference` writes this page from protos/ and the declarations of the RPCs. -->

This page has every public RPC. `gaia call TaskService/FailTask --help` shows the same for one
method. [Other languages](../apps/other-languages.md) says how to get a client, and has the rules
for addresses, deadlines and lists. The calls between peers are in [`RaftService`](raft.md).

- **Roles** and **Audited** apply to a [secure cluster](../operators/security.md). An open cluster
  serves everybody and has no audit log. A caller with the role teacher may leave out a required
  `teacher_id`.
- **Retry** says how to repeat a call that got no answer. Take a new UUID as the `request_id` of
  each change; [Guarantees](../background/guarantees.md#retries-and-idempotency) has its scope.
- **Service config** says what gRPC does by itself with [that file](#service-config).
- **Limits** are those of the default configuration. A request that breaks one fails with
  `INVALID_ARGUMENT`. `GAIA_LIMITS_*` are environment variables of each peer. The cluster's state
  and its settings (`gaia settings`) may refuse more.
- An error has a status code, and [its reason in a trailer](#errors).
- `tasks[].payload` is the field `payload` in each item of `tasks`. JSON may have `task_id` or
  `taskId`.
"""
OPTION_ROWS = "\n".join(f"| `{name}` | {value} |" for name, value in KEEPALIVE.items())
FOR_CLIENTS = f"""\
## Errors

A failed call or stream has a status code, a message for people, and these trailers:

| trailer | value |
| --- | --- |
| `gaia-reason` | An [ErrorReason](#errorreason) without its prefix, such as `STALE_CLAIM`. |
| `gaia-retry-after-ms` | Milliseconds to wait before the next attempt, if waiting can help. |
| `grpc-retry-pushback-ms` | The same time, for the retries that gRPC makes by itself. |
| `gaia-leader` | The [leader's address](../background/guarantees.md#the-leader); also on success. |
| `grpc-status-details-bin` | A `google.rpc.Status` with `ErrorInfo`, `RetryInfo`, `BadRequest`. |

The first four are text. The last adds the error's metadata and invalid fields. Its types come from
your language's package for `google.rpc`; `protos/` neither imports nor contains them. A call within
[BatchService](#batchservice) has only this form, in `status_details`.

An error without a reason comes from gRPC itself or from a proxy: a broken connection, a deadline,
or a message or metadata too large to be read. See
[which to retry](../apps/other-languages.md#retry).

## Service config

Give the text of [`protos/service_config.json`](../../protos/service_config.json) to a channel whose
target names all peers. gRPC then spreads the calls over the healthy ones. Its health checks keep
one stream open at each peer, which counts among that peer's [streams](settings.md#limits).

- **Retries.** After `UNAVAILABLE`, gRPC makes up to {RETRY_POLICY["maxAttempts"]} attempts at a
  method that this page marks as retried; at a stream only until its first message. It retries no
  method that has a `request_id`, since it can't see whether you have set one. Repeat those
  yourself, and any call after `DEADLINE_EXCEEDED`, as its **Retry** says.
- **Deadlines** are {SHORT_S} s, and {LONG_S} s for calls that wait, may carry much in either
  direction, or are for operators only. That suffices for 4 MiB at 1 Mbit/s. Until then a call
  also waits for a healthy peer, except in Node. A deadline of your own can only be shorter.
- **In a secure cluster** a channel's health checks need the token too, since they use
  `Health/Watch`; only `Health/Check` needs none. Put it into the channel's
  credentials, or remove `healthCheckConfig`. Without a valid token no peer counts as healthy, and
  calls end with `DEADLINE_EXCEEDED`.
- **Send the metadata `gaia-require-leader: true`.** Node's library ignores health checks, and a
  peer that is cut off would otherwise hold each call until its deadline.
- **Use a channel without the config** to ask one peer about itself, as with `GetStatus` and
  `ListAuditEvents`, and for `LOCAL` reads without a quorum.

A frozen peer closes no connection, so also set keepalive on the channel:

| option | value |
| --- | --- |
{OPTION_ROWS}

Only libraries on gRPC's C core, such as Python's, need the options with `http2`. The last two
are for slow lines: there, the pings that measure the bandwidth would wait behind a large response,
time out, and end the connection. A peer allows one ping in
{LEAST_CLIENT_PING_INTERVAL_MS // 1000} s, and disconnects a client that keeps sending more.
In Node, a ping waits behind a large request. Use a timeout of 60 s there, and short deadlines to
notice a frozen peer.

In Node and on the C core, the option `grpc.service_config` takes the file's text. Also set
`grpc.max_reconnect_backoff_ms` to 1000, and `grpc.use_local_subchannel_pool` to 1. Without the
latter, a new channel shares the old one's connection to a frozen peer.\
"""
PEER_HEAD = """\
# RaftService reference

<!-- `make reference` writes this page from protos/. -->

Peers make these calls among themselves, on the peer port. Clients use the [gRPC API](rpc.md), and
[grpcurl](../grpcurl.md#raft-on-the-peer-port) shows how to inspect this port. Sections are those of
the Raft paper and of Ongaro's thesis.
"""


def escape(text: str) -> str:
    """Keeps Markdown from reading plain text as tags or emphasis. Code in backticks stays."""
    return re.sub(r"(`[^`]*`)|[<*~]", lambda found: found[1] or f"\\{found[0]}", text)


def link(heading: str) -> str:
    return f"[{heading}](#{re.sub(r'[^a-z0-9_-]', '', heading.lower())})"


def rpc_page(rpcs: Mapping[str, Any], head: str = HEAD) -> str:
    services = {name.rpartition(".")[2]: (name, each) for name, each in rpcs["services"].items()}
    types = sorted(rpcs["types"].values(), key=lambda each: each["name"])
    names = [each["name"] for each in types]
    headings = [*services, *names, *(m for _, each in services.values() for m in each["methods"])]
    twice = sorted({name for name in headings if headings.count(name) > 1})
    assert not twice, f"links can't tell these names apart: {twice}"
    index = [
        [link(short), ", ".join(map(link, service["methods"]))]
        for short, (_, service) in services.items()
    ]
    terms = [[term, escape(text)] for term, text in rpcs["terms"].items()]
    parts = [
        head.rstrip(),
        *([_table(["term", "meaning"], terms)] if terms else []),
        _table(["service", "methods"], index),
        *([FOR_CLIENTS] if head == HEAD else []),
    ]
    for short, (name, service) in services.items():
        parts += [f"## {short}", *_service(name, service, names)]
    parts.append("## Messages and enums")
    for each in types:
        parts += [f"### {each['name']}", escape(each["about"]), _fields(each, names)]
    return "\n\n".join(parts) + "\n"


def _service(name: str, service: Mapping[str, Any], types: Collection[str]) -> Iterator[str]:
    methods = service["methods"]
    yield f"`{name}` in [`{service['file']}`](../../protos/{service['file']})"
    yield escape(service["about"])
    yield _table(["method", "purpose"], [[link(m), escape(methods[m]["summary"])] for m in methods])
    for each, method in methods.items():
        yield f"### {each}"
        yield escape(method["about"])
        yield "\n".join(f"- **{key}:** {text}" for key, text in method["facts"].items())
        for side in ("request", "response"):
            message = method[side]
            yield f"**{side.title()}:** {escape(message['about'])}"
            yield _fields(message, types)


def _fields(message: Mapping[str, Any], types: Collection[str]) -> str:
    fields = message["fields"]
    if not fields:
        return "It has no fields."
    head = ["value", "number"] if message["kind"] == "enum" else ["field", "type"]
    head += ["description", "limits"] if any("limits" in f for f in fields) else ["description"]
    rows = [
        [
            f"`{field['name']}`",
            " ".join(link(word) if word in types else word for word in field["type"].split()),
            escape(field["about"]),
            escape(field.get("limits", "")),
        ][: len(head)]
        for field in fields
    ]
    return _table(head, rows)


def _table(head: list[str], rows: list[list[str]]) -> str:
    return "\n".join(
        "| " + " | ".join(" ".join(cell.replace("|", r"\|").split()) for cell in row) + " |"
        for row in [head, ["---"] * len(head), *rows]
    )
