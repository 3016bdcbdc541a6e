"""Gives each attempt its own scope in Sentry. It never imports Sentry."""

import contextvars
import sys
from collections.abc import Awaitable, Callable
from contextlib import nullcontext
from typing import Any

from gaia_grpc.client._handlers._hooks import Hook

SENTRY_MODULE = "sentry_sdk"


def has_scopes() -> bool:
    """Returns whether the program has initialized Sentry, in release 2 or later."""
    is_initialized = getattr(sys.modules.get(SENTRY_MODULE), "is_initialized", None)
    return is_initialized is not None and bool(is_initialized())


def asyncio_integration() -> Any:
    """Returns Sentry's `AsyncioIntegration` if the program has chosen it, otherwise None."""
    if "sentry_sdk.integrations.asyncio" not in sys.modules:
        return None
    sentry = sys.modules[SENTRY_MODULE]
    owner = sentry.get_client() if has_scopes() else getattr(sentry, "Hub", None)
    owner = getattr(owner, "current", owner)  # release 1 has only hubs
    return None if owner is None else owner.get_integration("asyncio")


class SentryScope:
    """The user, tags and breadcrumbs of one attempt."""

    def __init__(self) -> None:
        self.context = contextvars.copy_context()
        """The context variables of the handler. Sentry keeps its scopes in them."""
        self.hook = Hook(self._note_context, "job")
        """It must be the innermost hook, because the others may open further scopes."""

    async def isolate(self, call: Callable[[], Awaitable[object]]) -> object:
        """Awaits the call in a copy of the worker's scope, without its breadcrumbs."""
        isolation = sys.modules[SENTRY_MODULE].isolation_scope()
        isolation.__enter__().clear_breadcrumbs()
        self.context = contextvars.copy_context()
        try:
            return await call()
        finally:  # `with` would assign to the handler's exception, which may be frozen
            isolation.__exit__(None, None, None)

    def _note_context(self, job: object) -> nullcontext[None]:
        self.context = contextvars.copy_context()
        return nullcontext()
