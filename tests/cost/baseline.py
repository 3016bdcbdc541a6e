"""The fixed bytecodes of each load and role, and the check against them.

Each new budget accepts all growth before it, so small steps add up unnoticed. The baseline limits
their sum. It has the counts of 0.13.0 on Python 3.15. No command writes it, and a release does not
change it.

If a count exceeds its limit, find what has grown (`make cost ARGS=--help`), and make that or other
work of the same load cheaper. If a feature is worth its cost, add an entry to `accepted` in
baseline.json, with the bytecodes that this feature alone costs:

    {"load": "keys", "role": "follower", "bytecodes": 53, "reason": "checks the caller's keys"}

A new load starts with its first counts. For another Python, measure that release again with
`--checkout`.
"""

import json
from pathlib import Path

from tests.cost import budget
from tests.cost.counts import Counts

PATH = Path(__file__).with_name("baseline.json")
MAX_EXCESS = 2 * budget.MAX_EXCESS
"""One renewal of the budget may accept its whole margin, but repeated renewals may not."""


def check(counts: Counts) -> bool:
    """Prints each count that exceeds its limit, and returns whether there is none."""
    baseline, totals = json.loads(PATH.read_text()), budget.totals_of(counts)
    if (python := baseline["python"]) != budget.PYTHON:
        return _fail(f"the baseline counts the bytecodes of {python}, and this is {budget.PYTHON}")
    if new := [load for load in totals if load not in baseline["bytecodes"]]:
        return _fail(f"the baseline lacks the load {new[0]}")
    errors, shares = [], {}
    for load, roles in totals.items():
        for role, total in roles.items():
            fixed = baseline["bytecodes"][load][role]
            costs = [at for at in baseline["accepted"] if (at["load"], at["role"]) == (load, role)]
            limit = round(fixed * (1 + MAX_EXCESS)) + sum(at["bytecodes"] for at in costs)
            percent = 100 * (total - fixed) / fixed
            shares[total / limit] = f"{load}, {role}: {percent:+.1f} %"
            if total > limit:
                errors.append(
                    f"{load}, {role}: {total:,} bytecodes are {percent:.1f} % over the baseline "
                    f"of {fixed:,}; the limit is {limit:,}"
                )
    if errors:
        return _fail(*errors)
    print(f"all counts are near the baseline; the closest to its limit is {shares[max(shares)]}")
    return True


def _fail(*errors: str) -> bool:
    for error in errors:
        print(f"error: {error}")
    print("A new budget does not change the baseline. tests/cost/baseline.py says what to do.")
    return False
