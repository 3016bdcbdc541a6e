"""The numbers by which a peer judges overload, under the name of the file that applies them."""

# --- metrics.py and backlog.py

MIN_LOAD = 0.8
LONG_WAIT_S = 0.2
"""Overload needs both: an event loop that is busy for this share of the time, and such waits."""
BEGINS_AFTER_S = 1.0
ENDS_AFTER_S = 3.0

# --- backlog.py

MIN_ITEMS = 64
"""Fewer would not fill a round of the log."""

# --- arrivals.py

MAX_WAITING = 20_000
"""Beyond it, the connections with the most waiting calls have their newest refused."""
MAX_STARTING = 64
"""Calls that have left their lane, and that the transport has yet to begin."""
EXPIRING_S = 0.05
BEHIND_S = 5.0
"""A lane is behind for so long after a call has expired in it, or was late."""
SIMILAR = 3.0
"""An expired call says nothing about those that came with over so many times its time."""
MARGIN_SHARE, MAX_MARGIN_S = 0.7, 3.5
"""A call is then late with less than this left of its time. Fresher calls are waiting, and one that
begins at the last moment often ends too late."""
CROWD, CROWDED_S, CROWDED_MARGIN_S = 64, 0.25, 1.0
"""So many calls in one iteration may have spent most of their time unseen, in the transport. For so
long the margin is at least this, until the peer has caught up with those. But no call has been
unseen for longer than the crowd has lasted."""
LONG_QUEUE = 32
"""While a connection has so many calls in a lane, the only call of another needs no margin."""

# --- held.py

REFUSING_S = 1.0
"""The retry time of a refusal. So long new work is refused that the client sent before it knew,
and that would overtake the retries. A busy peer may take most of that time to read it."""

# --- gate.py

MAX_WAIT_SHARE, MAX_RUN_WAIT_SHARE = 0.4, 0.6
"""The share of a call's time that the mean wait may take under overload. The second is for a
source that already waits, since its batches are stored together and cost less."""
PRESSURE_BEGINS = 0.5
PRESSURE_ENDS = 0.25
"""Used shares of the room. Between the two the pressure stays as it was."""

# --- pace.py

LINGERING_LOAD = (0.12, 0.3)
DELAYING_LOAD = (0.35, 0.55)
"""The loads at which each wait begins, and at which it reaches its maximum."""
