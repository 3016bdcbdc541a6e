"""The program that turns a workbook into lines of JSON; workbooks.py starts it.

calamine holds each sheet as a full rectangle, so one far cell in a tiny file makes it ask for
gigabytes. If it does not get them it aborts its process, and on some damaged files it panics. So it
has a process of its own, with caps on memory and time.

The arguments are the characters of a row, and the fields of `Caps`. The workbook comes on stdin.
Each line of the gzip on stdout is `{"name", "hidden"}` for a sheet, or for a row of that sheet
`[number, cells, shown, rich]`. `shown` has `[place, text]` for each number with decimals, or whose
format adds to its value. The text is empty without such a format, and null if the format could not
be read. `rich` has `[place, HTML]`. A refusal is a line on stderr and the exit code `REFUSED`.
"""

import datetime
import gzip
import io
import json
import os
import signal
import sys
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from itertools import islice
from typing import Final, NamedTuple

from gaia_grpc.files import number_formats
from gaia_grpc.files.rich_text import RichCells

REFUSED: Final = 3
BYTES_A_CELL: Final = 32
TOO_LARGE: Final = (
    "takes too much memory: delete the cells far below and to the right of the table, "
    "or save it as CSV"
)
PASSWORD: Final = "has a password: save it without one, or as CSV"


class Caps(NamedTuple):
    memory_bytes: int
    cpu_s: int
    rows: int = 0
    """Only so many rows of each sheet are read, but with their rich text; 0 for all."""
    columns: int = 0
    """A wider sheet is refused if it spans more than `rows` times so many cells; 0 for none."""


class _RefusedError(Exception):
    """Says what follows the file's name in the error."""


def main(row_length: int, caps: Caps) -> int:
    """Converts the workbook on stdin; returns the exit code."""
    import python_calamine

    try:
        with (
            set_caps(caps.memory_bytes, caps.cpu_s),
            gzip.open(sys.stdout.buffer, "wt", compresslevel=1, encoding="ascii") as out,
        ):
            for line in _lines(sys.stdin.buffer.read(), caps, row_length):
                out.write(f"{json.dumps(line)}\n")
        return 0
    except python_calamine.PasswordError:
        reason = PASSWORD
    except python_calamine.CalamineError as error:
        reason = f"is not a workbook that can be read ({error}): save it as CSV"
        if "limit exceeded" in str(error):
            reason = TOO_LARGE
    except MemoryError:
        reason = TOO_LARGE
    except _RefusedError as error:
        reason = str(error)
    sys.stderr.buffer.write(reason.replace("\n", " ").encode(errors="replace"))
    return REFUSED


@contextmanager
def set_caps(memory_bytes: int, cpu_s: int) -> Iterator[None]:
    """Sets what this system allows: Windows has no caps, and macOS none on memory."""
    with suppress(ImportError):
        import resource

        caps = {
            resource.RLIMIT_CORE: 0,  # a dump would hold students' names
            resource.RLIMIT_AS: memory_bytes,
        }
        for kind, most in caps.items():
            soft, hard = resource.getrlimit(kind)
            if soft == resource.RLIM_INFINITY or most < soft:
                with suppress(ValueError, OSError):
                    resource.setrlimit(kind, (most, hard))
    # The signal ends the process. Unlike RLIMIT_CPU, the timer leaves out the start of Python.
    with suppress(AttributeError):
        signal.signal(signal.SIGPROF, signal.SIG_DFL)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGPROF])
        signal.setitimer(signal.ITIMER_PROF, max(cpu_s, 0.001))  # 0 would be no limit
    try:
        yield
    finally:
        with suppress(AttributeError):
            signal.setitimer(signal.ITIMER_PROF, 0)


def count_children() -> None:
    """Takes the time of ended child processes off that of `set_caps`, if it runs."""
    with suppress(AttributeError):
        if left_s := signal.getitimer(signal.ITIMER_PROF)[0]:
            used_s = os.times().children_user + os.times().children_system
            signal.setitimer(signal.ITIMER_PROF, max(left_s - used_s, 0.001))


def _lines(content: bytes, caps: Caps, row_length: int) -> Iterator[object]:
    import python_calamine

    workbook = python_calamine.load_workbook(io.BytesIO(content))
    styles = None
    with suppress(*number_formats.UNREADABLE):
        styles = number_formats.Workbook(content)
    rich_cells = RichCells(styles.archive) if styles and caps.rows else None
    for about in workbook.sheets_metadata:
        sheet = workbook.get_sheet_by_name(about.name)
        if not sheet.height or sheet.end is None:
            continue
        area = sheet.height * sheet.width
        is_wide = 0 < caps.columns < sheet.width and area > caps.rows * caps.columns
        if is_wide or area * BYTES_A_CELL > caps.memory_bytes:
            raise _RefusedError(TOO_LARGE)
        hidden = about.visible != python_calamine.SheetVisibleEnum.Visible
        yield {"name": about.name, "hidden": hidden}
        rows: Iterable[tuple[int, Sequence[object]]] = (
            each for each in enumerate(sheet.iter_rows()) if each[1].count("") < len(each[1])
        )
        last, formats, rich = sheet.end[0], None, {}
        if caps.rows:
            rows = list(islice(rows, caps.rows))
            last = max((number for number, _ in rows), default=0)
        with suppress(*number_formats.UNREADABLE):
            if styles:
                formats = styles.formats(about.name, last)
                rich = rich_cells.of_sheet(styles.paths[about.name], last) if rich_cells else {}
        for number, row in rows:
            cells = [_text(cell) for cell in row]
            if sum(map(len, cells)) > row_length:
                raise _RefusedError(
                    f"is not a table: row {number + 1:,} has more than {row_length:,} characters"
                )
            left = sheet.end[1] + 1 - len(row)  # empty columns that the row leaves out
            places = range(len(row) if rich else 0)
            marked = [(at, text) for at in places if (text := rich.get((number, left + at)))]
            yield number + 1, cells, list(_shown(row, formats, number, left)), marked


def _shown(
    row: Sequence[object], formats: number_formats.Formats | None, number: int, left: int
) -> Iterator[tuple[int, str | None]]:
    for place, cell in enumerate(row):
        if isinstance(cell, bool) or not isinstance(cell, float | int):
            continue
        if formats is None:
            yield place, None
        elif code := formats.get((number, left + place)):
            yield place, number_formats.shown(float(cell), code)
        elif not cell.is_integer():
            yield place, ""


def _text(cell: object) -> str:
    if isinstance(cell, float):
        return str(int(cell)) if cell.is_integer() else repr(cell)
    if isinstance(cell, datetime.datetime | datetime.date | datetime.time):
        return cell.isoformat()
    return str(cell)


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1]), Caps(*map(int, sys.argv[2:]))))
