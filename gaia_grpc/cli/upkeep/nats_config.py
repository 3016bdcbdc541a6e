"""Checks the configuration file of a NATS server. A server tells its clients none of this."""

import re
from pathlib import Path

from gaia_grpc.cli.upkeep.finding import Finding
from gaia_grpc.common.bounded import read_small
from gaia_grpc.common.durations import parse_duration_ms

USUAL_FILES = (Path("/etc/nats-server.conf"), Path("/etc/nats/nats-server.conf"))
MAX_SILENCE_MS = 2_000
"""A route must be closed after pings for this long, or a failover can take over 15 s."""
MAX_INCLUDE_DEPTH = 5
PINGS = 'ping_interval: "1s" and ping_max: 2'
SUBJECT = "NATS"

_COMMENT = re.compile(r"(?m)(?:^|\s)(?:#|//).*")
_INCLUDE = re.compile(r"""(?m)^\s*include\s+["']?([^\s"';]+)["']?""")
_BLOCK = re.compile(r"""(?<![\w-])([\w-]++)["']?\s*+[:=]?\s*+\{""")
_SETTING = re.compile(r"""(?<![\w-])([\w-]++)["']?(?=(?:\s*+[:=]\s*+|\s++)["']?([\w.]++))""")


def check_nats(file: Path | None) -> Finding:
    """Only warns, since the cluster works without these settings."""
    file = file or next((each for each in USUAL_FILES if each.exists()), None)
    if file is None:
        text = (
            f"not checked: each server needs sync_interval: always, and {PINGS} in its cluster "
            "block; name a server's file with --nats-config"
        )
        return Finding(SUBJECT, True, text, warning=True)
    try:
        settings = _read(file, MAX_INCLUDE_DEPTH)
    except (OSError, ValueError) as error:
        why = getattr(error, "strerror", "") or error
        return Finding(SUBJECT, True, f"not checked: {file} can't be read: {why}", warning=True)
    advice = []
    if _value(_block(settings, "jetstream"), "sync", "sync_interval") != "always":
        advice.append("set sync_interval: always under jetstream, or a power cut loses writes")
    if not _closes_silent_routes(_block(settings, "cluster")):
        advice.append(f"set {PINGS} under cluster, or a failover can take 30 s")
    if advice:
        return Finding(SUBJECT, True, f"{file}: {'; '.join(advice)}", warning=True)
    return Finding(SUBJECT, True, f"{file} has the recommended settings")


def _read(file: Path, depth: int) -> str:
    text = _COMMENT.sub("", read_small(file).decode("utf-8-sig"))
    return (
        _INCLUDE.sub(lambda found: _read(file.parent / found[1], depth - 1), text)
        if depth
        else text
    )


def _block(settings: str, name: str) -> str:
    """Returns the text between the braces of a block; empty if there is none."""
    found = next((each for each in _BLOCK.finditer(settings) if each[1].lower() == name), None)
    if found is None:
        return ""
    depth, rest = 1, settings[found.end() :]
    for brace in re.finditer(r"[{}]", rest):
        depth += 1 if brace[0] == "{" else -1
        if not depth:
            return rest[: brace.start()]
    return rest


def _value(block: str, *keys: str) -> str:
    found = [value for key, value in _SETTING.findall(block) if key.lower() in keys]
    return found[-1].lower() if found else ""


def _closes_silent_routes(cluster: str) -> bool:
    interval, count = _value(cluster, "ping_interval"), _value(cluster, "ping_max") or "2"
    try:
        interval_ms = parse_duration_ms(f"{interval}s" if interval.isdecimal() else interval)
        return interval_ms * int(count) <= MAX_SILENCE_MS
    except ValueError:
        return False
