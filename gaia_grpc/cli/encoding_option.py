"""The option `--encoding` of the commands that read a user's text file."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Annotated

import typer

from gaia_grpc.errors import InvalidArgumentError

EncodingOption = Annotated[
    str,
    typer.Option(
        "--encoding", metavar="NAME", help="The file's encoding, such as cp1252; by default UTF-8."
    ),
]


@contextmanager
def offering_encoding() -> Iterator[None]:
    """Adds the option to the remedies for a file that can't be decoded."""
    try:
        yield
    except InvalidArgumentError as error:
        if error.metadata.get("code") != "unknown_encoding":
            raise
        cure = "or name its encoding: --encoding cp1252 is for Western Europe and the Americas"
        raise InvalidArgumentError(f"{error.message}; {cure}") from None
