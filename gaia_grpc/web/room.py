"""`gaia up --room`: other machines get in only with a pass, a code or a teacher's token.

There is no TLS, so anybody in the room may have read an operator's or an app's token.
"""

from contextvars import ContextVar
from ipaddress import ip_address
from typing import Final

from starlette.types import ASGIApp, Receive, Scope, Send

from gaia_grpc.errors import PermissionDeniedError

_OUTSIDE: Final = ContextVar("outside", default=False)


def guard(app: ASGIApp) -> ASGIApp:
    """Returns the app, for which `is_outside` tells where each request or socket comes from."""

    async def guarded(scope: Scope, receive: Receive, send: Send) -> None:
        # The addresses of the connection itself: a header can say anything.
        client, server = scope.get("client"), scope.get("server")
        is_here = client and server and (client[0] == server[0] or _is_loopback(client[0]))
        _OUTSIDE.set(not is_here)
        await app(scope, receive, send)

    return guarded


def is_outside() -> bool:
    """Returns whether the present request comes to a room's web process from another machine."""
    return _OUTSIDE.get()


def only_here() -> PermissionDeniedError:
    """Returns the error for a token from there. It does not say whether the token is valid."""
    text = "with --room, other machines may send only passes; tokens work on GAIA's own machine"
    return PermissionDeniedError(text, reason="ONLY_ON_THIS_MACHINE")


def _is_loopback(host: str) -> bool:
    return ip_address(host.removeprefix("::ffff:")).is_loopback
