"""Turns an error of the system into one of GAIA, whose message says what it was about."""

from collections.abc import Iterator
from contextlib import contextmanager

from gaia_grpc.errors import GaiaError


@contextmanager
def os_errors_as(kind: type[GaiaError], subject: object) -> Iterator[None]:
    """Raises an `OSError` of the block as `kind`, with the message `SUBJECT: REASON`."""
    try:
        yield
    except OSError as error:
        raise kind(f"{subject}: {error.strerror}") from error
