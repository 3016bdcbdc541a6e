"""The versions of grpcio whose internals GAIA patches.

The patches in `event_loop.py` and `services/port/accepting.py` make a busy peer faster. If grpcio
changed those internals, they could lose wake-ups or calls, so other versions run without them.

To patch a new version, add it here and to .ci/constraints.txt. Run `.ci/run`, and repeat
tests/services/test_accepting.py many times, because a lost call is intermittent.
"""

from typing import Final

lazy import grpc

TESTED: Final = ("1.86",)
"""Minor versions, each with its bug-fix releases. Add a new one to .ci/constraints.txt too."""


def installed() -> str:
    """Returns the version of grpcio in this process."""
    return grpc.__version__


def is_tested() -> bool:
    """Returns whether the patches apply. A pre-release counts as untested."""
    minor, _, patch = installed().rpartition(".")
    return minor in TESTED and patch.isdigit()
