"""Deliberate bugs that lose no data at once, but stall clients. Simulation or chaos finds each."""

from tests.mutants.catalogue import Mutant

ELECTION = "gaia_grpc/raft/election.py"
LEADING = "gaia_grpc/raft/leading.py"
SIMULATION = ("tests/sim/test_sim.py::test_no_fault_breaks_safety_and_healing_brings_progress",)
CHAOS = ("tests/chaos/test_chaos.py::test_each_client_gets_on_while_a_fault_lasts",)
LIMIT_S = 200
BUGS = (
    (
        "a failed snapshot is not sent again", LEADING, SIMULATION,
        "    if delivered:\n        progress.delivered_ticks = leader.ticks\n    else:\n",
        "    if delivered:\n        progress.delivered_ticks = leader.ticks\n    elif False:\n",
    ),
    (
        "a leader without a quorum stays", LEADING, SIMULATION,
        "    if not has_quorum(core, leader):", "    if False:",
    ),
    (
        "a rolled-back peer never counts again", "gaia_grpc/raft/progress.py", SIMULATION,
        "if match_index >= self.lost_index:", "if False:",
    ),
    (
        "a rolled-back peer never votes again", "gaia_grpc/raft/core.py", SIMULATION,
        "            self.lost = None\n", "            pass\n",
    ),
    (
        "a rolled-back peer abstains for ever", ELECTION, SIMULATION,
        "core.election_elapsed_ticks < ABSTAIN_TIMEOUTS * core.config.election_ticks_max", "True",
    ),
    (
        "a rolled-back peer votes for anybody", ELECTION, SIMULATION,
        "(request.last_term, request.last_index) < (core.lost.term, core.lost.index)", "False",
    ),
    (
        "a follower that is left behind stays healthy", "gaia_grpc/node/peer.py", CHAOS,
        "engine.core.is_left_behind or engine.lag.is_behind", "False",
    ),
    (
        "a lost quorum ends nothing", "gaia_grpc/services/port/quorum.py", CHAOS,
        "            while self._on_loss:\n", "            while False:\n",
    ),
    (
        "claims and locks wait on without a quorum", "gaia_grpc/services/waits.py", CHAOS,
        "async with self._ingress.quorum.required():", "if True:",
    ),
    (
        "GetWork waits on without a quorum", "gaia_grpc/services/long_polls.py", CHAOS,
        "with ingress.quorum.on_loss(partial(expire_now, timeout)):", "if True:",
    ),
)  # fmt: skip
MUTANTS = tuple(
    Mutant("liveness", name, path, old, new, tests, LIMIT_S) for name, path, tests, old, new in BUGS
)
