"""Reads the file of --engine-credentials.

It is a NATS `.creds` file, or has `USER:PASSWORD` or a token.
"""

import re
from pathlib import Path

from nats.aio.client import RawCredentials

from gaia_grpc.errors import ConfigError, InvalidArgumentError
from gaia_grpc.files.text import read_text

_CREDS = re.compile(r"BEGIN NATS USER JWT.*BEGIN USER NKEY SEED-+\nSU[A-Z2-7]{56}\n", re.DOTALL)


def read_login(file: str) -> dict[str, object]:
    """Returns the options of nats-py for a `.creds` file, `USER:PASSWORD`, or a token.

    Raises `ConfigError`, which never shows the content.
    """
    if not file:
        return {}
    try:
        text = read_text(Path(file)).strip()
    except OSError as error:
        raise ConfigError(f"--engine-credentials {file}: {error.strerror}") from error
    except InvalidArgumentError as error:
        raise ConfigError(f"--engine-credentials {error.message}") from error
    lines = [f"{line.strip()}\n" for line in text.splitlines()]
    if _CREDS.search("".join(lines)):
        return {"user_credentials": RawCredentials("".join(lines))}
    if len(lines) != 1:
        raise ConfigError(
            f"--engine-credentials {file}: is neither a .creds file of NATS, nor one line with "
            "USER:PASSWORD or a token"
        )
    user, colon, password = text.partition(":")
    return {"user": user, "password": password} if colon else {"token": text}
