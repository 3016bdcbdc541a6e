"""Applies logs with the state machine of a release: `python -P released_machine.py`.

Each line of the input is a log as JSON: the kind and the bytes of each entry. The output is the
version, and for each log the checksums of its results and of its last snapshot.
"""

import json
import sys
from zlib import crc32

from gaia_grpc import __version__
from gaia_grpc.state.machine import StateMachine


def checksums(entries):
    machine = StateMachine()
    results = [
        crc32(machine.apply(index, kind, bytes.fromhex(data)))
        for index, (kind, data) in enumerate(entries, 1)
    ]
    return [*results, crc32(b"".join(machine.encode()))]


if __name__ == "__main__":
    print(json.dumps(__version__), flush=True)
    for line in sys.stdin:
        print(json.dumps(checksums(json.loads(line))), flush=True)
