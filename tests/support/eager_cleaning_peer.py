"""Runs `gaia`, and lets a peer clean its files without the usual waits."""

import sys

from gaia_grpc.cli.main import main
from gaia_grpc.node.snapshots import cleaning, taking
from gaia_grpc.node.stream import erasure

if __name__ == "__main__":
    cleaning.PAUSE_MS = cleaning.SPACING = 0
    taking.DELAY_MS = erasure.DELAY_MS = 200
    taking.ROUND_MS = erasure.ROUND_MS = 300
    sys.exit(main())
