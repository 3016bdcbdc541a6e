"""Reads the file of --engine-credentials."""

from __future__ import annotations

from pathlib import Path

from gaia_grpc.errors import ConfigError, InvalidArgumentError
from gaia_grpc.files.text import read_text


def read_login(file: str) -> dict[str, str]:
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
    if "BEGIN NATS USER JWT" in text and "BEGIN USER NKEY SEED" in text:
        return {"user_credentials": file}
    if len(text.splitlines()) != 1:
        raise ConfigError(
            f"--engine-credentials {file}: is neither a .creds file of NATS, nor one line with "
            "USER:PASSWORD or a token"
        )
    user, colon, password = text.partition(":")
    return {"user": user, "password": password} if colon else {"token": text}
