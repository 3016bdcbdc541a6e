"""The program that turns a workbook into lines of JSON; workbooks.py starts it.

calamine holds each sheet as a full rectangle, so one far cell in a tiny file makes it ask for
gigabytes. If it does not get them it aborts its process, and on some damaged files it panics. So it
has a process of its own, with caps on memory and time.

The arguments are bytes of memory, seconds of CPU, and characters of a row. The workbook comes on
stdin. Each line of the gzip on stdout is `{"name", "hidden"}` for a sheet, or for a row of that
sheet `[number, cells, shown]`. `shown` has `[place, text]` for each number whose format adds to its
value; the text is null if the format could not be read. A refusal is a line on stderr and the exit
code `REFUSED`.
"""

from __future__ import annotations

import datetime
import gzip
import io
import json
import sys
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import Final

from gaia_grpc.files import number_formats

REFUSED: Final = 3
BYTES_A_CELL: Final = 32
TOO_LARGE: Final = (
    "takes too much memory: delete the cells far below and to the right of the table, "
    "or save it as CSV"
)
PASSWORD: Final = "has a password: save it without one, or as CSV"


class _RefusedError(Exception):
    """Says what follows the file's name in the error."""


def main(memory_bytes: int, cpu_s: int, row_length: int) -> int:
    """Converts the workbook on stdin; returns the exit code."""
    import python_calamine

    _set_caps(memory_bytes, cpu_s)
    try:
        with gzip.open(sys.stdout.buffer, "wt", compresslevel=1, encoding="ascii") as out:
            for line in _lines(sys.stdin.buffer.read(), memory_bytes, row_length):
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
    sys.stderr.buffer.write(reason.encode(errors="replace"))
    return REFUSED


def _set_caps(memory_bytes: int, cpu_s: int) -> None:
    """Sets what this system allows: Windows has no caps, and macOS none on memory."""
    with suppress(ImportError):
        import resource

        caps = {
            resource.RLIMIT_CORE: 0,  # a dump would hold students' names
            resource.RLIMIT_AS: memory_bytes,
            resource.RLIMIT_CPU: cpu_s,
        }
        for kind, most in caps.items():
            soft, hard = resource.getrlimit(kind)
            if soft == resource.RLIM_INFINITY or most < soft:
                with suppress(ValueError, OSError):
                    resource.setrlimit(kind, (most, hard))


def _lines(content: bytes, memory_bytes: int, row_length: int) -> Iterator[object]:
    import python_calamine

    workbook = python_calamine.load_workbook(io.BytesIO(content))
    styles = None
    with suppress(*number_formats.UNREADABLE):
        styles = number_formats.Workbook(content)
    for about in workbook.sheets_metadata:
        sheet = workbook.get_sheet_by_name(about.name)
        if not sheet.height or sheet.end is None:
            continue
        if sheet.height * sheet.width * BYTES_A_CELL > memory_bytes:
            raise _RefusedError(TOO_LARGE)
        hidden = about.visible != python_calamine.SheetVisibleEnum.Visible
        yield {"name": about.name, "hidden": hidden}
        formats = None
        with suppress(*number_formats.UNREADABLE):
            formats = styles.formats(about.name) if styles else None
        for number, row in enumerate(sheet.iter_rows(), 1):
            if row.count("") < len(row):
                cells = [_text(cell) for cell in row]
                if sum(map(len, cells)) > row_length:
                    raise _RefusedError(
                        f"is not a table: row {number:,} has more than {row_length:,} characters"
                    )
                left = sheet.end[1] + 1 - len(row)  # empty columns that the row leaves out
                yield number, cells, list(_shown(row, formats, number - 1, left))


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


def _text(cell: object) -> str:
    if isinstance(cell, float):
        return str(int(cell)) if cell.is_integer() else repr(cell)
    if isinstance(cell, datetime.datetime | datetime.date | datetime.time):
        return cell.isoformat()
    return str(cell)


if __name__ == "__main__":
    sys.exit(main(*map(int, sys.argv[1:])))
