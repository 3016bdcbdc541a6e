"""Prints tables for people and JSON for programs."""

import json
import shutil
import sys
import textwrap
import time
from collections.abc import Callable, Iterable, Sequence
from typing import Any

import typer.core
lazy from google.protobuf import json_format
lazy from google.protobuf.message import Message
lazy from google.protobuf.timestamp_pb2 import Timestamp

from gaia_grpc.common.failure_causes import main_line
from gaia_grpc.common.task_parts import without_marks
lazy from gaia_grpc.testing.cluster import Cluster

LAST_COLUMN_WIDTH = 16
"""A last column with line breaks has at least this width."""
MAX_NOTE_LENGTH = 4_000
MAX_COLUMN_WIDTH = 256
"""A longer cell shifts the rest of its own row, and no other."""
ERROR_WIDTH = 100
LOG_TIME = "log time"
"""Label of times from the cluster's own clock."""


class ListByDefault(typer.core.TyperGroup):
    """A group of commands that lists by default: `gaia sessions` is `gaia sessions list`."""

    def parse_args(self, ctx: Any, args: list[str]) -> list[str]:
        by_default = not args or (args[0].startswith("-") and args[0] not in ("-h", "--help"))
        # Shell completion needs the names of all commands.
        if by_default and not ctx.resilient_parsing:
            args = ["list", *args]
        return super().parse_args(ctx, args)


def print_json(message: Message) -> None:
    """Prints a message in protobuf's JSON form, as `gaia call` and grpcurl do."""
    print(json_format.MessageToJson(message))


def print_result(message: Message, json_output: bool, text: str) -> None:
    """Prints the message for `--json`, and otherwise the text."""
    print(json_format.MessageToJson(message) if json_output else text)


def print_plain_json(value: Any) -> None:
    """Prints a value that is no protobuf message as JSON."""
    print(json.dumps(value, indent=2))


def print_note(text: str) -> None:
    """Prints a line to stderr, so that programs read nothing but data from stdout.

    It may quote a file or a peer, so it is cleaned, and a long one loses its middle.
    """
    if len(text) > MAX_NOTE_LENGTH:
        text = f"{text[: MAX_NOTE_LENGTH // 2]} ... {text[-MAX_NOTE_LENGTH // 2 :]}"
    print(printable(text), file=sys.stderr, flush=True)


def print_table(columns: Sequence[str], rows: Iterable[Sequence[object]], empty: str) -> None:
    """Prints rows under their headings, or `empty` if there are none."""
    found = [[printable(str(cell)) for cell in row] for row in rows]
    if not found:
        print(empty)
        return
    lines = [list(columns), *found]
    widths = [
        max(len(line[place]) for line in lines if len(line[place]) <= MAX_COLUMN_WIDTH)
        for place in range(len(columns))
    ]
    # In a pipe or file each row stays on one line, for `grep` and other programs.
    screen = shutil.get_terminal_size().columns if sys.stdout.isatty() else 0
    left = screen - sum(widths[:-1]) - 2 * (len(widths) - 1)
    if screen and left < min(widths[-1], LAST_COLUMN_WIDTH):
        _print_records(columns, found, screen)
        return
    for line in lines:
        *cells, last = (cell.ljust(width) for cell, width in zip(line, widths, strict=True))
        head = "".join(f"{cell}  " for cell in cells)
        folded = textwrap.wrap(last, left) if screen else [last]
        for number, part in enumerate(folded or [""]):
            print(((" " * len(head) if number else head) + part).rstrip())


def _print_records(
    columns: Sequence[str], rows: Sequence[Sequence[str]], screen_width: int
) -> None:
    """Prints each row as a paragraph, for tables that are wider than the screen."""
    width = max(map(len, columns))
    for number, row in enumerate(rows):
        if number:
            print()
        for column, cell in zip(columns, row, strict=True):
            head = f"{column.ljust(width)}  "
            parts = textwrap.wrap(cell, max(screen_width - len(head), 8)) or [""]
            for place, part in enumerate(parts):
                print(((" " * len(head) if place else head) + part).rstrip())


def print_row(
    message: Message, json_output: bool, columns: Sequence[str], row: Sequence[object]
) -> None:
    """Prints the message for `--json`, and otherwise its row as a table."""
    if json_output:
        print_json(message)
    else:
        print_table(columns, [row], "")


def print_page(
    response: Message,
    json_output: bool,
    columns: Sequence[str],
    rows: Iterable[Sequence[object]],
    empty: str,
    narrower: str = "",
) -> None:
    """Prints a list's response for `--json`, and otherwise a table and whether it is cut off."""
    if json_output:
        print_json(response)
    else:
        print_table(columns, shown := list(rows), empty)
        print_cut_off(response, len(shown), narrower)


def print_cut_off(response: Any, shown: int, narrower: str) -> None:
    """Notes that a list has more than the `shown` items, and the options that show them."""
    if response.next_page_token:
        print_note(f"showing {shown:,}, more exist: --limit N{narrower}")


def counted(count: int, noun: str) -> str:
    """Returns `1 peer` or `3 peers`, for a noun whose plural ends in s."""
    return f"{count:,} {noun}{'' if count == 1 else 's'}"


def money_text(micros: int) -> str:
    """Returns millionths as money: with two decimals, or with more if they are needed."""
    units, fraction = divmod(micros, 1_000_000)
    return f"{units}.{f'{fraction:06d}'.rstrip('0'):0<2}"


def printable(text: str) -> str:
    """Replaces characters that could control the terminal: apps and workers choose the texts."""
    return "".join(each if each.isprintable() else " " for each in text)


def error_line(text: str) -> str:
    """Returns the line of an error that names its cause, cut for a table."""
    line = main_line(text)
    return line if len(line) <= ERROR_WIDTH else line[: ERROR_WIDTH - 3] + "..."


def enum_word(name: Callable[[Any], str], value: int, prefix: str) -> str:
    """Returns `degraded` for `HEALTH_DEGRADED`."""
    return name(value).removeprefix(f"{prefix}_").lower()


def time_text(moment: Timestamp) -> str:
    """Returns a time in UTC, to the second; `-` if it is not set."""
    if not moment.seconds:
        return "-"
    return moment.ToDatetime().strftime("%Y-%m-%d %H:%M:%S")


def moment_text(at_ms: int) -> str:
    """Returns milliseconds since 1970 as a time in UTC, to the second."""
    return time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(at_ms / 1_000))


def bytes_text(value: bytes, length: int = 60) -> str:
    """Returns bytes as text if they are printable, otherwise as hex; cut to `length`."""
    try:
        text = without_marks(value).decode("utf-8")
    except UnicodeDecodeError:
        text = value.hex()
    if not text.isprintable():
        text = value.hex()
    return text if len(text) <= length else text[: length - 3] + "..."


def print_peers(cluster: Cluster) -> None:
    """Prints the processes of a demo's cluster, and the variables with which commands reach it."""
    leader = cluster.leader()
    for node_id in cluster.node_ids:
        peer = cluster.peer(node_id)
        role = "leader" if node_id == leader else "follower"
        print(f"  {node_id}  clients {peer.address}  pid {peer.pid}  {role}")
    print(f"export GAIA_CLUSTER={','.join(cluster.addresses)}", flush=True)
    if cluster.credentials:
        print(f"export GAIA_CREDENTIALS={cluster.credentials}", flush=True)
