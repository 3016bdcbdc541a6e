"""Names and describes what went wrong. Faults with one name count as the same fault."""

import traceback
from dataclasses import dataclass
from pathlib import Path

from gaia.command.v1 import snapshot_pb2

from gaia_grpc.state.restore import read_size

SHARED_FILES = ("sorted_keys.py", "errors.py")
"""An exception in these is named after their caller."""


@dataclass(frozen=True)
class Fault:
    kind: str
    """`apply` and `snapshot` stop all peers, `reload` keeps them from starting, `twin` makes a
    restarted peer differ, and `query` and `call` fail one call."""
    where: str
    text: str

    @property
    def name(self):
        return f"{self.kind}: {self.where}"


def fault_of(kind, error):
    while error.__cause__ is not None:
        error = error.__cause__
    frames = traceback.extract_tb(error.__traceback__)
    of_product = [
        each
        for each in frames
        if "/gaia_grpc/" in each.filename and not each.filename.endswith(SHARED_FILES)
    ]
    frame = (of_product or frames)[-1]
    where = f"{type(error).__name__} in {Path(frame.filename).name} {frame.name}"
    return Fault(kind, where, "".join(traceback.format_exception(error)))


def difference(message_type, one, other):
    """Returns the first field in which two serialized messages differ, and the lines around it."""
    one, other = (str(message_type.FromString(each)).splitlines() for each in (one, other))
    pairs = enumerate(zip(one, other, strict=False))
    at = next((at for at, (first, second) in pairs if first != second), 0)
    field = one[at].split(":")[0].strip(" {") if at < len(one) else ""
    around = slice(max(at - 25, 0), at + 6)
    shown = ("\n".join(line[:300] for line in each[around]) for each in (one, other))
    return field, "\n--- but the other has ---\n".join(shown)


def snapshot_difference(one, other):
    """The same for the first record in which two snapshots differ."""
    record = snapshot_pb2.SnapshotRecord
    for first, second in zip(_records(one), _records(other), strict=False):
        if first != second:
            field, text = difference(record, first, second)
            return f"{record.FromString(first).ListFields()[0][0].name}.{field}", text
    return "length", ""


def _records(snapshot):
    start = 0
    while start < len(snapshot):
        body, size = read_size(snapshot, start)
        yield snapshot[body : body + size]
        start = body + size
