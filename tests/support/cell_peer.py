"""Runs `gaia`, and lets a peer notice a changed file of cells at once."""

import sys

from gaia_grpc.cli.main import main
from gaia_grpc.services.schools import directory

if __name__ == "__main__":
    directory.LOOK_EVERY_S = 0.05
    sys.exit(main())
