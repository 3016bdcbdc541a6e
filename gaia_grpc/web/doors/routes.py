"""Which path leads to which door, and the headers that its answers have.

Any site may call the doors for apps with CORS: they take no cookie, so a page gets only what the
credential that it sends itself allows. None of them redirects, since a preflight may not.
"""

import asyncio
import re
from collections.abc import Awaitable, Callable, Mapping, Sequence
from typing import Final

from starlette.types import ASGIApp, Receive, Scope, Send

from gaia_grpc.errors import GaiaError
from gaia_grpc.web.doors.entrance import Entrance
from gaia_grpc.web.doors.exchange import Exchange, Room, raw_headers
from gaia_grpc.web.doors.gateway import Gateway
from gaia_grpc.web.doors.issuing import PassDoor
from gaia_grpc.web.doors.refusals import report_bug, stopped
from gaia_grpc.web.doors.script import ScriptDoor
from gaia_grpc.web.doors.xapi import XAPI_HEADERS, XapiDoor

PREFLIGHT_LIFETIME_S: Final = 7_200
PRIVATE: Final = (("X-Content-Type-Options", "nosniff"),)
SHARED: Final = (
    *PRIVATE,
    ("Access-Control-Allow-Origin", "*"),
    # Without cookies `*` means all, Gaia-Reason and Retry-After among them.
    ("Access-Control-Expose-Headers", "*"),
)
_HEADER_NAMES: Final = re.compile(r"[\w, !#$%&'*+.^`|~-]*", re.ASCII)

Door = Callable[[Exchange], Awaitable[None]]


class Route:
    """A door, which takes its path and all below it."""

    def __init__(self, door: Door, headers: Sequence[tuple[str, str]]) -> None:
        self.door = door
        self.headers = raw_headers(headers)
        self.shared = SHARED[-1] in headers


class Routes:
    """The ASGI app of a web process: the doors, and the pages for all other paths."""

    def __init__(
        self, entrance: Entrance, pages: ASGIApp, more: Mapping[str, Route] | None = None
    ) -> None:
        """`more` has further doors, by the first segment of their paths.

        One whose segment ends with a slash takes only what is below it, and the rest is a page.
        """
        self._pages = pages
        self._room = Room()
        self._closing = entrance.closing
        self._routes = {
            "api": Route(Gateway(entrance), SHARED),
            "passes": Route(PassDoor(entrance), (*PRIVATE, ("Cache-Control", "no-store"))),
            "sdk": Route(ScriptDoor(), (*SHARED, ("Cross-Origin-Resource-Policy", "cross-origin"))),
            "xapi": Route(XapiDoor(entrance), (*SHARED, *XAPI_HEADERS)),
            **(more or {}),
        }

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        first, _, below = scope["path"][1:].partition("/")
        route = self._routes.get(first) or (self._routes.get(f"{first}/") if below else None)
        if route is None or scope["type"] != "http":
            await self._pages(scope, receive, send)
            return
        exchange = Exchange(scope, receive, send, route.headers, self._room)
        try:
            if route.shared and scope["method"] == "OPTIONS":
                await _allow(exchange)
            else:
                await route.door(exchange)
        except GaiaError as error:
            await exchange.refuse(error)
        except asyncio.CancelledError:
            # uvicorn cancels what still waits when it stops, and would log each as a crash.
            if not self._closing.is_set():
                raise
            if not exchange.answered:
                await exchange.refuse(stopped())
        except Exception as error:
            bug = report_bug(error)
            if not exchange.answered:
                await exchange.refuse(bug)
        finally:
            exchange.release()


async def _allow(exchange: Exchange) -> None:
    """Answers a preflight. It repeats the headers asked for, since `*` leaves out Authorization."""
    asked = exchange.header("access-control-request-headers")
    headers = [
        ("Access-Control-Allow-Methods", "GET, POST, PUT, DELETE"),
        ("Access-Control-Allow-Headers", asked if _HEADER_NAMES.fullmatch(asked) else ""),
        ("Access-Control-Max-Age", str(PREFLIGHT_LIFETIME_S)),
        ("Vary", "Access-Control-Request-Headers"),
    ]
    await exchange.answer(204, headers=headers)
