"""The log of a cluster whose order comes from an external stream instead of the own Raft.

api.py               the stream as this package needs it: one total order of entries, and snapshots
log.py               `StreamLog`, the log as the services see it
replica.py           appends the commands of one replica, and applies what the stream delivers
sender.py            sends entries again until they come back
pieces.py            sends large commands in pieces
repetitions.py       tells a repetition from a new entry
replica_time.py      log time
upkeep.py            enters the cell, announces this replica, takes snapshots
presence.py          the other replicas
stored_snapshots.py  snapshots beside the stream
erasure.py           removes deleted data from the servers' files
damage.py            finds out whether the servers lost entries
patience.py          waits for servers that start
opening.py           chooses the stream that --engine names
jetstream/           the stream on NATS JetStream
"""
