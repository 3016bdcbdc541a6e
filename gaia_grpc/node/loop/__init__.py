"""The event loop of one peer: takes messages, commands and ticks, and does Raft's work.

engine.py        the loop itself, in turns
turns.py         schedules those turns: after each input, and at each tick
events.py        the events that the engine reports to `node/peer.py`
host.py          the loop as snapshots and reports about members need it
admission.py     checks commands before they enter the log
pending.py       commands and reads that wait for the next turn
gathering.py     lets small commands wait for more while earlier ones are on their way
bundles.py       packs the small commands of one turn into one entry
large_commands.py  sends large commands in pieces, between others
leader_time.py   log time, while this peer leads
real_time.py     compares log time with the wall clocks, and lets it catch up
outbox.py        outgoing messages: saves needless frames, adds the state's hash
writer.py        the thread that writes the log to disk
apply_lag.py     notices that a follower applies the log too late
disk_watch.py    notices that this disk, or a majority of disks, stores nothing
applier.py       applies committed entries, and answers the callers that wait for them
apply_failure.py  logs an entry that can't be applied, without users' data
"""
