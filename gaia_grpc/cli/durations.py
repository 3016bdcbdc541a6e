"""Options that are durations: `--delay 1.5s`."""

from google.protobuf.duration_pb2 import Duration

from gaia_grpc.common.durations import format_duration, parse_duration_ms
from gaia_grpc.errors import ConfigError


def parse_duration(option: str, text: str | None) -> Duration | None:
    """Returns a protobuf Duration, None for None. Raises `ConfigError`, which names the option."""
    if text is None:
        return None
    value = Duration()
    try:
        value.FromMilliseconds(parse_duration_ms(text))
    except ValueError as error:
        raise ConfigError(f"{option}: {error}") from error
    return value


def duration_text(value: Duration) -> str:
    """Returns the shortest text of a protobuf Duration."""
    return format_duration(value.ToMilliseconds())
