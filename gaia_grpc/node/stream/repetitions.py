"""Tells a new entry of the stream from a repetition of an earlier one.

A replica that hears nothing of its entry appends it again. Servers drop most repetitions, not all.
All replicas skip the same ones, since the decision depends on nothing but the stream: this table
is part of each snapshot.
"""

import json

WINDOW = 1_024
"""Numbers of one origin that are told apart. A sender never has a wider range under way."""
MAX_ORIGINS = 200
"""Each start of a replica is an origin of its own. The one that was silent longest is forgotten."""
_MASK = (1 << WINDOW) - 1


class Repetitions:
    """The identities (`ORIGIN.NUMBER`) that were seen up to one place in the stream."""

    def __init__(self, stored: bytes = b"") -> None:
        """`stored` comes from `to_bytes`."""
        self._origins: dict[str, tuple[int, int]] = {}
        """Highest number of each origin, and a bit for each of the last numbers that were seen."""
        if stored:
            self._origins = {
                origin: (highest, int(seen, 16)) for origin, highest, seen in json.loads(stored)
            }

    def note(self, identity: str) -> bool:
        """Notes an entry; returns whether it is new. One without an identity never is."""
        origin, _, digits = identity.partition(".")
        if not origin or not digits.isdecimal():
            return False
        number = int(digits[:18])
        highest, seen = self._origins.pop(origin, (0, 0))
        ahead = number - highest
        if ahead > 0:
            is_new, highest = True, number
            seen = (seen << ahead | 1) & _MASK if ahead < WINDOW else 1
        else:
            bit = 1 << -ahead if -ahead < WINDOW else 0
            is_new = bit != 0 and not seen & bit
            seen |= bit
        self._origins[origin] = highest, seen
        if len(self._origins) > MAX_ORIGINS:
            del self._origins[next(iter(self._origins))]
        return is_new

    def to_bytes(self) -> bytes:
        """Returns the table for a snapshot."""
        table = [
            (origin, highest, f"{seen:x}") for origin, (highest, seen) in self._origins.items()
        ]
        return json.dumps(table, separators=(",", ":")).encode()
