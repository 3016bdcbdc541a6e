"""Runs seeds one after another, and reports their faults."""

import hashlib
import textwrap
import time
from collections import Counter

from gaia_grpc.state.base.declarations import COMMANDS
from tests.swarm.history import History
from tests.swarm.plan import Plan
from tests.swarm.shrinking import shrink

PROGRESS_CPU_S = 60
SEEDS_SHOWN = 3
"""For each fault."""


class Search:
    def __init__(self, area):
        self._area = area
        self.faults, self.accepted, self._outcomes = Counter(), Counter(), Counter()
        self._histories = self._entries = 0
        self._digest = hashlib.sha256()
        self._began_s, self._progress_s = time.process_time(), PROGRESS_CPU_S

    @property
    def cpu_s(self):
        return time.process_time() - self._began_s

    def run(self, seed):
        history = History(Plan(seed, self._area))
        self._histories += 1
        self._entries += history.log.machine.applied_index
        self._digest.update(history.log.machine.state_hash()[1])
        self.accepted.update(history.log.accepted)
        self._outcomes.update(history.calls.outcomes)
        for fault in history.faults.values():
            self._report(seed, fault)
        if self.cpu_s >= self._progress_s:
            self._progress_s += PROGRESS_CPU_S
            print(f"{self._progress()}; next seed {seed + 1}", flush=True)

    def _report(self, seed, fault):
        self.faults[fault.name] += 1
        if self.faults[fault.name] <= SEEDS_SHOWN:
            area = f" --area {self._area}" if self._area else ""
            print(f"FAULT after {self.cpu_s:.1f} CPU s: {fault.name}")
            print(f"  repeat and shrink it: python -m tests.swarm --seed {seed}{area}", flush=True)
        if self.faults[fault.name] == 1:
            print(textwrap.indent(fault.text[-3_000:], "    "), flush=True)

    def _progress(self):
        return (
            f"{self.cpu_s:.0f} CPU s, {self._histories} histories, {self._outcomes.total()} calls, "
            f"{self._entries} entries, {len(self.faults)} distinct faults"
        )

    def print_counts(self):
        for rpc in sorted({rpc for rpc, _ in self._outcomes}):
            outcomes = self._outcomes.most_common()
            print(rpc, {reason: count for (name, reason), count in outcomes if name == rpc})
        print("accepted commands:", {name: self.accepted[name] for name in COMMANDS})

    def print_summary(self):
        print(f"{self._progress()}; hash of all logs {self._digest.hexdigest()[:16]}")
        for name, count in self.faults.most_common():
            print(f"{count:6} histories: {name}")


def explain(plan, cpu_s):
    """Prints a short history for each fault of a seed, or without any the whole history.

    Returns whether there was a fault.
    """
    whole = History(plan, is_traced=True)
    if not whole.faults:
        print(*whole.log.trace, "no fault", sep="\n")
    for name in whole.faults:

        def run(steps, name=name):
            history = History(plan, steps)
            return history.steps if name in history.faults else None

        steps = shrink(whole.steps, run, cpu_s / len(whole.faults))
        short = History(plan, steps, is_traced=True)
        print(*short.log.trace, sep="\n")
        print(f"FAULT in {len(steps)} of {len(whole.steps)} steps: {name}")
        print(short.faults[name].text)
    return bool(whole.faults)
