"""`make report`: shows for each target whether it is met, and what shows it.

Runs the tests, benchmarks and commands behind the targets. Exits with 1 if a target is missed or
not shown.
"""

import argparse
import sys
from datetime import UTC, datetime
from pathlib import Path

from tests.report.behaviour import BEHAVIOUR
from tests.report.figures import FIGURES
from tests.report.judge import judge_all
from tests.report.measure import measure
from tests.report.page import make_page, write


def main(arguments: list[str] | None = None) -> int:
    parser = argparse.ArgumentParser(prog="make report", description=__doc__)
    parser.add_argument("--only", default="", help="sections whose titles contain this")
    parser.add_argument("--out", type=Path, default=Path("report"), help="folder of the pages")
    parser.add_argument("--runs", type=int, default=1, help="how often the tests run")
    parser.add_argument("--quick", action="store_true", help="only try out the benchmarks")
    chosen = parser.parse_args(arguments)
    sections = {
        title: targets
        for title, targets in {**BEHAVIOUR, **FIGURES}.items()
        if chosen.only.lower() in title.lower()
    }
    if not sections:
        parser.error(f"no section is called {chosen.only!r}")
    date = datetime.now(UTC).strftime("%Y-%m-%d %H:%M UTC")
    targets = [target for section in sections.values() for target in section]
    measured = measure(targets, chosen.out, runs=chosen.runs, quick=chosen.quick)
    page = make_page(judge_all(sections, measured), measured, date)
    path = write(page, chosen.out)
    for each in [*page.shortfalls, f"{page.summary} See {path}"]:
        sys.stdout.write(f"{each}\n")
    return 1 if page.shortfalls else 0


if __name__ == "__main__":
    sys.exit(main())
