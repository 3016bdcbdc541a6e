"""Raft: the consensus algorithm, as a pure computation without I/O, clocks or threads.

    node.py         the public face: inputs, effects, status
    effects.py      the work that the core hands to its driver, and the order of it
    config.py       limits in ticks and bytes
    core.py         term, vote, role, log and commit index, and the two ways a message can leave
    inbox.py        incoming messages: the rules for terms, and the handler for each kind (5.1)
    election.py     timers, pre-votes, votes (5.2, 5.4.1)
    patience.py     longer timeouts after false alarms
    following.py    a follower's side of replication and of snapshots (5.3, 7)
    leading.py      a leader's side: commit, reads, check-quorum (5.3, 5.4.2, thesis 6.4)
    sending.py      which append, heartbeat or snapshot each follower gets (5.3, 7)
    handover.py     leadership transfer and changes of the members (thesis 3.10, 4)
    log.py          the log in memory
    durability.py   which part of the log is on disk
    membership.py   the configurations that the log holds
    progress.py     a leader's view of one follower
    reads.py        linearizable reads that wait for a heartbeat round (thesis 6.4)
    roles.py        follower, candidate, leader, and the changes between them
    quorum.py       majorities
    messages.py     messages between peers
    types.py        entries, terms, members, snapshots

Numbers such as (5.3) are sections of the Raft paper, "In Search of an Understandable Consensus
Algorithm"; the thesis is "Consensus: Bridging Theory and Practice".

Every call runs to its end at once and touches memory only. The order is fixed: peers are sorted,
no loop runs over a set, and the only source of chance is the injected `draw_timeout`.

The leader writes in parallel with its followers. Members change one voter at a time, and only after
the leader has committed an entry of its term. A peer that has just heard its leader refuses to
vote, but no read relies on that lease.

These differences go beyond the thesis:

- A leader detects a follower that has lost acknowledged entries, and lowers its match index
  (`raft/progress.py`). Until it has caught up, that peer counts for no commit or read, and neither
  campaigns nor votes. This is safe because quorums only get harder to reach, and the commit index
  never falls. The paper assumes that disks lose nothing; not every loss is detected.
- That peer does vote after ten election timeouts without a leader (`raft/election.py`). This is
  safe because it votes only for a log that reaches the last entry it may have lost.
- Timeouts grow after false alarms and failed elections (`raft/patience.py`). This is safe because
  timeouts decide when an election starts, not who may win it.
- A broken connection to the leader starts an election at once (`node/inbound.py`). This is safe
  because it is an ordinary election. If the others still hear the leader, they refuse the pre-vote.
- Of two equal pre-candidates, the lower id goes first. A peer grants no pre-vote while its term or
  vote is being written. This is safe because a pre-vote promises nothing, so a refusal only delays
  an election.
- A leader whose disk hangs steps down, and tells the furthest voter to campaign, even if that one
  lags (`raft/handover.py`). This is safe because voters still compare logs.
- A follower answers heartbeats without waiting for its entries to be written (`raft/following.py`).
  This is safe because it confirms only what is on its disk.
- A new commit index may wait for the next append (`node/loop/outbox.py`). This is safe because Raft
  tolerates late and lost messages.
- The commit index is stored, and used after a restart (`raft/core.py`). This is safe because
  committed entries stay committed, and the index is capped at the end of the log.
- One founder writes the first entries, which count as committed (`node/members/founding.py`). This
  is safe because all founders first confirm that they are empty, and then copy those entries. A
  wiped founder is refused.
- Small commands share an entry, and those over 128 KiB are split (`node/loop/large_commands.py`).
  This is safe because these are ordinary entries. A command applies only with its last piece, and a
  new leader drops unfinished ones.
- Request ids and tokens replace client sessions (`state/requests/`). This is safe because outcomes
  are replicated state, kept for a limited time.
- An operator may blank a committed entry in the logs of stopped peers (`offline/repair.py`). This
  is safe because its term and index stay, and each peer's directory proves that it has not applied
  it.
- Heartbeats carry a hash of the state, and a follower whose hash differs stops. To Raft, that is a
  crash.
"""
