"""The apps that have access to the cluster.

Fields on the socket:

- `list_apps`: For operators. `apps` has up to 1,000 principals of the role app; `has_more`;
  `is_open` for an open cluster.
"""

from typing import Any

from gaia.access.v1 import access_pb2

from gaia_grpc.client import Client
from gaia_grpc.web.access import Visitor
from gaia_grpc.web.json_form import plain
from gaia_grpc.web.messages import Request

MOST_APPS = 1_000


async def list_apps(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    """It is an action and no feed, since the audit log gets a record for each such read."""
    if not visitor.credential:
        return {"is_open": True, "apps": [], "has_more": False}
    wanted = access_pb2.ListPrincipalsRequest(role=access_pb2.ROLE_APP, page_size=MOST_APPS)
    page = await client.call(lambda peer: peer.access.ListPrincipals, wanted)
    apps = [plain(each) for each in page.principals]
    return {"is_open": False, "apps": apps, "has_more": bool(page.next_page_token)}
