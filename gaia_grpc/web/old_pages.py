"""Reloads a teacher's page of GAIA 0.7 or older that has stayed open during an upgrade.

Such a page loads one of these modules when a link is chosen. Today's module would not fit those
that the page already has. Today's pages load only their bundle.
"""

from __future__ import annotations

from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

MODULES = (
    "about", "answers/page", "board/home", "board/page", "cluster/page", "sets/editor", "sets/grid",
    "sets/links", "sets/list", "sets/names", "sets/projector", "sets/results", "term/lesson",
    "term/student", "term/weeks",
)  # fmt: skip
RELOAD = "location.reload();\nexport const Page = () => null;\n"
"""The page has changed its address by then, so the reload opens the chosen link."""


async def _reload(request: Request) -> Response:
    return Response(RELOAD, media_type="text/javascript")


ROUTES = [Route(f"/static/{each}.js", _reload) for each in MODULES]
