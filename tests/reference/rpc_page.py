"""Shows the descriptions of the RPCs as Markdown."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from typing import Any

HEAD = """\
# gRPC API reference

<!-- `make reference` writes this page from protos/ and the declarations of the RPCs. -->

This page has every public RPC. `gaia call TaskService/FailTask --help` shows the same for one
method. [Other languages](../apps/other-languages.md) says how to get a client, and has the rules
for addresses, deadlines and lists. The calls between peers are in [`RaftService`](raft.md).

- **Roles** and **Audited** apply to a [secure cluster](../operators/security.md). An open cluster
  serves everybody and has no audit log. A caller with the role teacher may leave out a required
  `teacher_id`.
- **Retry** says how to repeat a call that got no answer. The client chooses the `request_id`, a new
  one for each change. The cluster remembers it for 15 minutes (the setting `request.retention`).
  If you send the metadata `gaia-client`, keep it the same too.
- **Limits** are those of the default configuration. A request that breaks one fails with
  `INVALID_ARGUMENT`. `GAIA_LIMITS_*` are environment variables of each peer. The cluster's state
  and its settings (`gaia settings`) may refuse more.
- An error has a status code and an [ErrorReason](#errorreason).
- `tasks[].payload` is the field `payload` in each item of `tasks`. JSON may have `task_id` or
  `taskId`.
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
