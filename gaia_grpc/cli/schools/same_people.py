"""Names the option `--same-people` in a refusal that it would lift."""

from collections.abc import Iterator
from contextlib import contextmanager

from gaia_grpc.errors import GaiaError


@contextmanager
def advising_same_people(reason: str = "IDS_SHARED") -> Iterator[None]:
    """The cluster's text ends with the advice to confirm, and knows no option."""
    try:
        yield
    except GaiaError as error:
        if error.instance_reason != reason:
            raise
        message = f"{error.message} with --same-people"
        raise type(error)(message, metadata=error.metadata, reason=reason) from error
