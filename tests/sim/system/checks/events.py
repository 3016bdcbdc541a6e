"""What a run of many seeds must have seen. Otherwise it proves too little."""

from tests.sim.system.drills.running import DRILLS
from tests.sim.system.faults.moments import MOMENTS
from tests.sim.system.faults.storm import FAULTS
from tests.sim.system.timeline import COUNTED
from tests.sim.system.users.scenario import SCENARIOS, SECURE_SCENARIOS

SOME_SEEDS, MANY_SEEDS = 15, 150
FREQUENT = (
    *("quiet seconds", "recorded calls", "fresh reads", "alert events in order"),
    *("compared snapshots", "compared states", "logged snapshot_received", "damaged directories"),
    *("unknown outcomes", "writes without effect", "large writes", "spent budgets", "backups"),
    *("evicted tasks", "evicted alert events", "dropped responses", "expired tasks"),
    "dated writes",
)
RARE = (
    *("expired tokens", "revoked tokens", "deleted tokens", "deleted students"),
    *("failed sessions", "renewed claims", "lost locks", "resynchronized watches"),
    *("cancelled claims", "cancelled acquisitions", "handovers", "restores"),
    *("erased payloads", "timed failovers", "audited refusals"),
    *("expired claims", "expired responses", "stub lock", "SDK alert", "reused steps"),
    *("received signals", "expired waits"),
    *("signals in programs", "sleeps in programs", "retried programs"),
    *("messages in programs", "races in programs"),
    *("finished chats", "messages during continue_as_new"),
    *("replies", "repeated questions", "restarted replies", "replaced chats"),
)


def missing_events(counts, seeds):
    expected = []
    if seeds >= SOME_SEEDS:
        expected += [*FREQUENT, *(f"scenario {name}" for name in SCENARIOS | SECURE_SCENARIOS)]
        expected += [f"drill {name}" for name in DRILLS]
    if seeds >= MANY_SEEDS:
        expected += RARE
        for prefix, names in (("fault", FAULTS), ("aimed at", MOMENTS), ("logged", COUNTED)):
            expected += [f"{prefix} {name}" for name in names]
    return sorted({name for name in expected if not counts[name]})
