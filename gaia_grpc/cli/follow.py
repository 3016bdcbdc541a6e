"""Prints tasks or sessions and their changes, line by line, also after a lost connection."""

import sys
from collections.abc import Callable, Iterable, Sequence
from typing import Any

from gaia.task.v1 import task_pb2

from gaia_grpc.cli.connect import connect
from gaia_grpc.cli.options import run_async
from gaia_grpc.cli.output import enum_word, print_json, print_note
from gaia_grpc.client import Client, StateWatch
from gaia_grpc.client.streams import Subscription

NOTICE_INTERVAL_S = 0.5

Cells = Callable[[Any], Sequence[object]]


def follow(
    cluster: str,
    start: Callable[[Client], StateWatch[Any, Any]],
    noun: str,
    columns: Sequence[tuple[str, int]],
    cells: Cells,
    count: int | None,
    json_output: bool,
) -> None:
    """Prints one line for each record, until Ctrl-C or `count` lines (with JSON: messages).

    `columns` are the headings after INDEX and CHANGE with their widths. `cells` returns the values
    of one record.
    """

    async def run() -> None:
        async with connect(cluster) as client, start(client) as watch:
            printed = 0
            lost = False
            if not json_output:
                print_note(_line(("INDEX", "CHANGE", *(name for name, _ in columns)), columns))
            while count is None or printed < count:
                message = await watch.next(timeout=NOTICE_INTERVAL_S)
                lost = note_connection(watch, lost)
                if message is None:
                    continue
                if json_output:
                    print_json(message)
                    sys.stdout.flush()
                    printed += 1
                    continue
                for line in _lines(message, noun, columns, cells):
                    print(line, flush=True)
                    printed += 1
                    if printed == count:
                        return

    run_async(run())


def note_connection(stream: Subscription[Any], was_lost: bool) -> bool:
    """Notes that the connection was lost or is back. Returns whether it is lost now."""
    if stream.interrupted and not was_lost:
        print_note("connection lost; trying all peers ...")
    elif was_lost and not stream.interrupted:
        print_note(f"reconnected to {stream.address}; nothing was missed")
    return stream.interrupted


def _lines(
    message: Any, noun: str, columns: Sequence[tuple[str, int]], cells: Cells
) -> Iterable[str]:
    """Returns the lines of one message, and prints notes about it."""
    word = enum_word(task_pb2.WatchKind.Name, message.kind, "WATCH_KIND")
    if word == "complete":
        print_note(f"these are all {noun}s; waiting for changes ... (Ctrl-C stops)")
    elif word == "resync":
        print_note(f"some changes are no longer stored, so all {noun}s follow again")
    records = getattr(message, f"{noun}s")
    if word in ("changed", "removed"):
        records = [getattr(message, noun)]
    for record in records:
        yield _line((message.applied_index, word, *cells(record)), columns)


def _line(values: Sequence[object], columns: Sequence[tuple[str, int]]) -> str:
    widths = (8, 8, *(width for _, width in columns))
    texts = ("".join(c if c.isprintable() else " " for c in str(value)) for value in values)
    return "  ".join(text.ljust(width) for text, width in zip(texts, widths, strict=True)).rstrip()
