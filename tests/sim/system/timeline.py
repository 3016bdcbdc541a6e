"""The record of one run: faults, log lines, violations, and a hash of all traffic."""

import hashlib
import logging
import struct
import traceback
from collections import Counter

import structlog

from tests.sim.system.kernel import KERNEL

FAULTS = "faults"
LAST_LINES = 60


class Timeline(logging.Handler):
    def __init__(self):
        super().__init__()
        self.lines = []
        self.violations = []
        self.counts = Counter()
        self.hash = hashlib.sha256()

    def capture_logs(self):
        logging.basicConfig(handlers=[self], force=True)
        structlog.configure(
            processors=[self._take], wrapper_class=structlog.make_filtering_bound_logger("info")
        )

    def _take(self, _, level, fields):
        event, error = fields.pop("event"), fields.pop("exc_info", None)
        if event == "call failed":  # the rest of the line is noise in a timeline
            fields = {"method": fields["method"].rpartition("/")[2], "reason": fields["reason"]}
        self.note(" ".join([event, *(f"{name}={value}" for name, value in fields.items())]))
        if event == "snapshot_received":
            self.counts["snapshots installed"] += 1
        if level == "error":
            self.fail(f"a logged error: {event}\n{''.join(traceback.format_exception(error))}")
        raise structlog.DropEvent

    def emit(self, record):
        self.note(self.format(record))

    def note(self, text, source=None):
        self.lines.append((KERNEL.now, source or KERNEL.process.machine.name, text))

    def fail(self, text):
        self.violations.append(text)
        self.note(text.partition("\n")[0], "VIOLATION")

    def trace(self, data):
        # Not the content: protobuf writes the entries of a map in any order.
        self.hash.update(struct.pack("dI", KERNEL.now, len(data)))

    def text(self, *, whole):
        """Returns all lines, or the faults and the last lines."""
        first = 0 if whole else len(self.lines) - LAST_LINES
        return "\n".join(
            f"{at_s:9.3f}  {source:<10} {text}"
            for number, (at_s, source, text) in enumerate(self.lines)
            if number >= first or source == FAULTS
        )
