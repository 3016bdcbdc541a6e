"""The personal links of a class, with their QR codes.

Fields on the socket:

- `issue_links`: `classroom_id`, the `address` of the pages; optional `replace_student_ids`. The
  response has `end_ms`, `is_local`, and `links` with `student_id`, `url`, `qr` and `is_new`.
- `read_address`: the `address` of the pages. The response has the `address` that new links get,
  `is_local`, `is_private`, and `links_address`: that address, `#` and a fingerprint of the pass
  key. If `join` has another `linksAddress`, the printed cards are outdated.
"""

import asyncio
from hashlib import sha256
from ipaddress import ip_address
from typing import Any
from urllib.parse import urlsplit

from gaia_grpc.client import Client
from gaia_grpc.web.access import Visitor
from gaia_grpc.web.config import WebConfig
from gaia_grpc.web.join.codes import link_path
from gaia_grpc.web.messages import Request
from gaia_grpc.web.topics.projector import is_local, qr_rows, students_address

_STORED_CHARACTERS = 280
_PRIVATE_DOMAINS = (
    ".corp", ".fritz.box", ".home", ".home.arpa", ".intern", ".internal", ".intranet", ".lan",
    ".local", ".localdomain", ".localhost",
)  # fmt: skip


def is_private(address: str) -> bool:
    """Returns whether the address itself shows that nobody can reach it from home."""
    host = (urlsplit(address).hostname or "").rstrip(".")
    try:
        return not ip_address(host).is_global
    except ValueError:
        return "." not in host or host.endswith(_PRIVATE_DOMAINS)


def _links_address(address: str, config: WebConfig) -> str:
    """Returns what the cluster stores. It names the key too, since another key ends all cards."""
    fingerprint = sha256(link_path(config.pass_key, "").encode()).hexdigest()[:8]
    return f"{address[:_STORED_CHARACTERS]}#{fingerprint}"


async def read_address(
    client: Client, visitor: Visitor, request: Request, config: WebConfig
) -> dict[str, Any]:
    """Returns where new links would lead."""
    address = students_address(request, config)
    return {
        "address": address,
        "is_local": is_local(address),
        "is_private": is_private(address),
        "links_address": _links_address(address, config),
    }


async def issue_links(
    client: Client, visitor: Visitor, request: Request, config: WebConfig
) -> dict[str, Any]:
    """Makes the missing links, replaces the named ones, and returns all."""
    classroom_id = request.text("classroom_id", required=True)
    address = students_address(request, config)
    known = {each.link_id for each in (await client.joining.links(classroom_id)).links}
    await client.joining.issue_links(
        classroom_id,
        replace=request.texts("replace_student_ids"),
        address=_links_address(address, config),
        request_id=request.text("request_id"),
    )
    found, links = await client.joining.links(classroom_id), []
    for each in found.links:
        url = address + link_path(config.pass_key, each.link_id)
        link = {"student_id": each.student_id, "url": url, "qr": qr_rows(url)}
        links.append({**link, "is_new": each.link_id not in known})
        await asyncio.sleep(0)  # a QR code takes some milliseconds
    return {"links": links, "end_ms": found.end_ms, "is_local": is_local(address)}
