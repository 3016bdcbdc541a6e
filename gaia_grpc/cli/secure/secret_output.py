"""Keeps a secret private if the output is redirected into a file, which a shell gives mode 644."""

import os
import stat
import sys

from gaia_grpc.common.private_files import FILE_MODE
from gaia_grpc.errors import ConfigError


def protect_output() -> None:
    """Makes the output private if it is a file that all users may read. Raises `ConfigError`.

    Call it before the secret is made, so that a refusal loses none. A file that only a group may
    read keeps its mode, since that group is meant to read it.
    """
    try:
        descriptor = sys.stdout.fileno()
        mode = os.fstat(descriptor).st_mode
    except OSError, AttributeError:  # a program has replaced or closed the stream
        return
    if not (stat.S_ISREG(mode) and mode & stat.S_IROTH):
        return
    try:
        os.fchmod(descriptor, FILE_MODE)
    except OSError as error:
        raise ConfigError(
            "the output has a secret, and goes into a file that all users may read "
            f"({error.strerror}): run `chmod 600` on that file as its owner"
        ) from error


def print_or_withhold(secret: str, instead: str) -> None:
    """Prints a secret of a server, which must also start if its log can't be made private."""
    try:
        protect_output()
    except ConfigError:
        secret = f"all users may read this output, so it has no secrets: {instead}"
    print(secret, flush=True)
