"""The file with which a person or a program uses a secure cluster, and the channels that it opens.

    {"addresses": ["10.0.0.11:50051"], "ca": "-----BEGIN CERTIFICATE-----...", "token": "gaia_..."}

The token is sent only over TLS, to a peer that has a certificate of this CA.
"""

import contextlib
import json
import os
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
lazy import secrets

lazy import grpc

from gaia_grpc.common.addresses import parse_targets
from gaia_grpc.common.bounded import parse_json, read_small
from gaia_grpc.common.file_state import signature
from gaia_grpc.common.peer_names import CLUSTER
from gaia_grpc.common.private_files import write_private
from gaia_grpc.errors import ConfigError

VARIABLE = "GAIA_CREDENTIALS"
"""Names the file, for programs and commands that name none."""
HEADER = "authorization"
TOKEN_PREFIX = "gaia_"  # no secret, but what scanners for secrets look for
TOKEN_BYTES = 32
LOOK_INTERVAL_S = 1.0
"""A program that makes calls looks so often whether the file has changed."""

Options = Sequence[tuple[str, Any]]


@dataclass(frozen=True, slots=True)
class Credentials:
    """The content of a credentials file."""

    addresses: tuple[str, ...]
    """Client addresses of some peers."""
    ca: bytes
    """The CA of the cluster. Empty: the peers have a certificate that every system trusts."""
    token: str = field(repr=False)
    """Empty for a client that the cluster does not need to know."""
    path: Path | None = field(default=None, compare=False)
    """The file, in which somebody may replace the token while a program runs."""
    _current: _CurrentToken = field(init=False, repr=False, compare=False)
    """Shared by all channels, so that a new one does not begin with a replaced token."""

    def __post_init__(self) -> None:
        object.__setattr__(self, "_current", _CurrentToken(self))

    @property
    def server_name(self) -> str:
        """The name in a peer's certificate; empty for the host of its address.

        The CA of a cluster gives each peer the same name, whatever its address is.
        """
        return CLUSTER if self.ca else ""

    def secure(self, options: Options) -> tuple[grpc.ChannelCredentials, Options]:
        """Returns the arguments of a secure channel of grpcio."""
        name = [("grpc.ssl_target_name_override", self.server_name)] if self.server_name else []
        return grpc.ssl_channel_credentials(self.ca or None), [*options, *name]

    def sign(self, channel: Any) -> Any:
        """Returns a channel that adds the token to every call; `channel` must be a secure one."""
        return _SigningChannel(channel, self._current) if self.token else channel


def find_credentials(file: str | os.PathLike[str] | None) -> Credentials | None:
    """Reads the file, by default the one that GAIA_CREDENTIALS names; None for an empty name.

    Raises `ConfigError`.
    """
    name = os.environ.get(VARIABLE, "") if file is None else os.fspath(file)
    return read_credentials(Path(name)) if name else None


def open_channel(
    address: str, options: Options, credentials: Credentials | None
) -> tuple[grpc.Channel, grpc.Channel]:
    """Returns a blocking channel for calls, and the one to close. They differ if there is a token.

    Without credentials the calls are sent without TLS.
    """
    if credentials is None:
        channel = grpc.insecure_channel(address, options=options)
        return channel, channel
    tls, named = credentials.secure(options)
    channel = grpc.secure_channel(address, tls, options=named)
    return credentials.sign(channel), channel


def read_credentials(path: Path) -> Credentials:
    """Reads a credentials file; raises `ConfigError`."""
    try:
        content = parse_json(read_small(path).decode("utf-8-sig"))
    except OSError as error:
        raise ConfigError(f"{path}: can't be read: {error.strerror}") from error
    except ValueError as error:
        raise ConfigError(f"{path}: is not a credentials file: it holds no JSON") from error
    if not isinstance(content, dict):
        raise ConfigError(f"{path}: is not a credentials file")
    addresses, ca, token = (content.get(key, "") for key in ("addresses", "ca", "token"))
    if not isinstance(ca, str) or (ca and "-----BEGIN CERTIFICATE-----" not in ca):
        raise ConfigError(f"{path}: ca is not a certificate in PEM form")
    if not isinstance(token, str) or not token.isascii() or not token.isprintable():
        raise ConfigError(f"{path}: token is not plain text")
    try:
        return Credentials(parse_targets(addresses), ca.encode(errors="replace"), token, path)
    except (ConfigError, AttributeError, TypeError) as error:
        raise ConfigError(f"{path}: addresses is not a list of HOST:PORT") from error


def make_token() -> str:
    """Returns a new token."""
    return f"{TOKEN_PREFIX}{secrets.token_urlsafe(TOKEN_BYTES)}"


def to_text(credentials: Credentials) -> str:
    """Returns the content of a credentials file."""
    content = {
        "addresses": credentials.addresses,
        "ca": credentials.ca.decode(),
        "token": credentials.token,
    }
    return f"{json.dumps(content, indent=2)}\n"


def write_credentials(path: Path, credentials: Credentials) -> None:
    """Writes a credentials file that only its owner may read; raises `OSError`."""
    write_private(path, to_text(credentials).encode())


def reload_token(credentials: Credentials) -> tuple[str, str] | None:
    """Checks the file now; returns the header with its token, unless that is still the first."""
    header = credentials._current.header(reload=True)
    return None if header == (HEADER, f"Bearer {credentials.token}") else header


class _CurrentToken:
    """The header with the token that the file holds now. So a new token needs no restart."""

    def __init__(self, credentials: Credentials) -> None:
        self._path = credentials.path
        self._seen = self._signature()
        self._look_at_s = time.monotonic() + LOOK_INTERVAL_S
        self._header = (HEADER, f"Bearer {credentials.token}")

    def header(self, *, reload: bool = False) -> tuple[str, str]:
        now_s = time.monotonic()
        if self._path is not None and (reload or now_s >= self._look_at_s):
            self._look_at_s = now_s + LOOK_INTERVAL_S
            seen = self._signature()
            if seen != self._seen:
                with contextlib.suppress(ConfigError):  # somebody may be writing it
                    self._header = (HEADER, f"Bearer {read_credentials(self._path).token}")
                    self._seen = seen
        return self._header

    def _signature(self) -> tuple[int, ...]:
        return () if self._path is None else signature(self._path)


class _SigningChannel:
    """Makes the methods of stubs, each with one more header.

    gRPC's own call credentials would run in a thread for each call.
    """

    def __init__(self, channel: Any, token: _CurrentToken) -> None:
        self._channel = channel
        self._token = token

    def with_token(self, metadata: Any) -> Any:
        """Returns the metadata with the present token, unless it has one."""
        for name, _ in metadata:
            if name == HEADER:
                return metadata
        return (*metadata, self._token.header())

    def _signed(self, make: Callable[..., Any]) -> Callable[..., Any]:
        def make_method(*arguments: Any, **options: Any) -> Any:
            method = make(*arguments, **options)

            def call(*request: Any, metadata: Any = None, **rest: Any) -> Any:
                return method(*request, metadata=self.with_token(metadata or ()), **rest)

            return call

        return make_method

    @property
    def unary_unary(self) -> Callable[..., Any]:
        return self._signed(self._channel.unary_unary)

    @property
    def unary_stream(self) -> Callable[..., Any]:
        return self._signed(self._channel.unary_stream)

    @property
    def stream_unary(self) -> Callable[..., Any]:
        return self._signed(self._channel.stream_unary)

    @property
    def stream_stream(self) -> Callable[..., Any]:
        return self._signed(self._channel.stream_stream)
