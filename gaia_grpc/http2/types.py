"""The types that both transports share with their users."""

from collections.abc import Callable, Collection, Sequence
from typing import Any, Protocol

lazy import grpc

Options = Sequence[tuple[str, Any]]
"""gRPC's channel arguments. Both transports take their numbers from these."""


Trailers = tuple[tuple[str, Any], ...]
Hold = Callable[[str, int], Callable[..., None]]
"""Counts a response, by its client's address and its size, until the result is called."""


class PlainCall(Protocol):
    """A call with one request and one response, which a server has handed to a `FlatPath`."""

    on_leave: Callable[[], None] | None
    """The server calls this if the client leaves first."""

    def invocation_metadata(self) -> Any: ...
    def peer(self) -> str: ...
    def time_remaining(self) -> float | None: ...
    def answer(self, response: bytes, trailers: Trailers) -> None: ...
    def end_with(self, code: grpc.StatusCode, text: str, trailers: Trailers) -> None: ...

    def go_on(self) -> None:
        """Gives the call to its handler after all."""


class FlatPath(Protocol):
    """Serves calls of some methods without their handler's task, and keeps their deadlines."""

    @property
    def methods(self) -> Collection[str]: ...

    def take(self, method: str, request: bytes, call: PlainCall) -> bool:
        """Returns False if the call needs its handler."""


class Arrival(Protocol):
    """A call that has not begun."""

    @property
    def has_ended(self) -> bool: ...
    def peer(self) -> str: ...
    def time_remaining(self) -> float | None: ...
    def start(self) -> None: ...
    def end_with(self, code: grpc.StatusCode, text: str, trailers: Trailers) -> None: ...


class Intake(Protocol):
    """Decides when the calls of a server begin."""

    def admits(self, method: str) -> bool:
        """Returns whether a new call may start now. If not, it must be given to `hold`."""

    def hold(self, method: str, call: Arrival) -> None:
        """Starts or ends the call later."""

    def begun(self) -> None:
        """Makes room for the next call. Follows once for each that was admitted or started."""

    def close(self) -> None:
        """Ends the calls that it holds."""
