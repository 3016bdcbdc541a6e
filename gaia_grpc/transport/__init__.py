"""The transport: messages, calls and snapshots between the peers of a cluster.

api.py                the interface that the node uses, for calls to and from other peers
grpc_transport.py     implements it over gRPC
servicer.py           the receiving side: `RaftService` on the peer port
channels.py           opens connections, with TLS if this peer has certificates
append_stream.py      log entries and heartbeats to one follower
append_session.py     the follower's side
forward_stream.py     clients' calls to the leader: the follower's side
forward_session.py    the leader's side
snapshot_stream.py    snapshots over gRPC, both sides
snapshot_outbox.py    starts and reports each outgoing snapshot
snapshot_intake.py    checks each incoming snapshot
wire.py               translates messages to protobuf and back
wire_calls.py         the same for calls, snapshot offers and founding records
port_probe.py         finds out whether a leader's process is gone
links.py              shared parts: queues, tasks, counters, the identity check
options.py            limits, deadlines and gRPC options
"""
