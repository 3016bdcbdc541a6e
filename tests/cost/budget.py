"""The committed bytecodes of each load and role, and the check against them."""

import json
import sys
from pathlib import Path

from gaia_grpc.common import grpcio_versions
from tests.cost.counts import Counts

PATH = Path(__file__).with_name("budget.json")
LOADS = ("cycle", "keys", "lone", "result", "steps", "metrics", "full")
MAX_EXCESS = 0.03
MAX_SLACK = 0.05
PYTHON = f"{sys.implementation.name} {sys.version_info.major}.{sys.version_info.minor}"
REWRITE = "`make cost ARGS=--write-budget`"


def totals_of(counts: Counts) -> dict[str, dict[str, int]]:
    return {
        load: {role: round(sum(profile.values())) for role, profile in profiles.items()}
        for load, profiles in counts.items()
    }


def write(counts: Counts) -> None:
    PATH.write_text(json.dumps({"python": PYTHON, "bytecodes": totals_of(counts)}, indent=2) + "\n")


def why_not_applicable() -> str | None:
    python = json.loads(PATH.read_text())["python"]
    if python != PYTHON:
        return f"the budget counts the bytecodes of {python}, and this is {PYTHON}"
    if not grpcio_versions.is_tested():
        return f"grpcio {grpcio_versions.installed()} is untested, so it runs without its patches"
    return None


def check(counts: Counts) -> bool:
    """Prints each count that is far from its budget, and returns whether none is too high."""
    budget, is_met = json.loads(PATH.read_text())["bytecodes"], True
    for load, totals in totals_of(counts).items():
        for role, total in totals.items():
            allowed = budget[load][role]
            change = (total - allowed) / allowed
            finding = f"{load}, {role}: {total:,} bytecodes are {100 * abs(change):.1f} %"
            if change > MAX_EXCESS:
                print(f"error: {finding} over the budget of {allowed:,}")
                is_met = False
            elif change < -MAX_SLACK:
                print(f"note: {finding} under the budget; lower it with {REWRITE}")
    if is_met:
        print("all counts are within the budget")
    else:
        print(f"Find the cause (see TESTING.md), or accept the cost with {REWRITE}.")
    return is_met
