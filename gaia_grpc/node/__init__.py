"""The node: connects Raft, the disk, the network and the state machine of one peer.

    api.py          the replicated log as the services see it
    driver.py       implements `api.py`; creates, joins or restores the cluster at the start
    peer.py         one peer that belongs to a cluster: creates and connects its parts
    inbound.py      answers the calls of other peers
    routing.py      sends commands and reads to the leader
    handover.py     hands leadership over
    loading.py      decides when a starting peer has its state
    loop/           the event loop around Raft, the log writer, the applier
    members/        creating a cluster, joining it, changing its members
    snapshots/      taking, sending and restoring snapshots
    stream/         the alternative log on NATS JetStream
    clock.py        the clocks, and log time
    resources.py    space, memory and write times of this process
    memory_limit.py how much memory this process may use
    status.py       a peer's status for clients
    topics.py       wakes callers that wait for a change
    collecting.py   keeps garbage collections short

A write: `driver` -> `routing` -> `loop/engine` -> Raft -> `loop/writer` and the transport, then
`loop/applier` once it is committed.

The threads and lasting tasks of a peer, as its stacks name them:

    log-writer (thread)       writes the log; nothing else touches it
    snapshot-files (thread)   reads and writes snapshots
    audit-files (thread)      writes the audit log
    appends-to-n2             sends log entries to n2; append-answers-n2 reads its responses
    forwards-to-n2            sends calls to the leader n2, with large-forwards-to-n2;
                              forward-answers-n2 reads its responses
    answers-to-n2             sends the responses on a stream that n2 opened
    schedules                 proposes the runs of due schedules while this peer leads

Further tasks accept calls, and serve the health status, the guard of access, the audit log and the
directory of cells.
"""
