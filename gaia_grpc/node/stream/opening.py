"""Returns the `LogStream` that --engine names. Only here nats-py is loaded."""

from gaia_grpc.config import StreamConfig
from gaia_grpc.config.peer import parse_engine
from gaia_grpc.errors import StartupError
from gaia_grpc.node.stream.api import LogStream


def make_stream(
    engine: str, cell: str, credentials: str, config: StreamConfig, *, secure: bool = False
) -> LogStream:
    """Connects to nothing yet. Raises `ConfigError`, `StartupError`.

    With `secure`, each server beyond loopback must require TLS and a credential.
    """
    servers = parse_engine(engine, cell)
    try:
        from gaia_grpc.node.stream.jetstream.log_stream import JetStreamLog
    except ImportError as error:
        raise StartupError(
            "--engine needs the extra `nats`: run pip install '.[nats]' in GAIA's folder"
        ) from error
    return JetStreamLog(servers, cell, credentials, config, secure=secure)
