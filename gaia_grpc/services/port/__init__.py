"""The parts of the client port that all calls share.

binding.py       binds the ports
accepting.py     the gRPC server, which accepts many new calls at once
exposure.py      decides whether an open cluster may have these addresses
security.py      opens or creates the certificates of a secure peer
interceptor.py   limits, timeouts and errors of every call
call_counts.py   finished calls by method and code, for monitoring
refusal_log.py   limits the lines about refused calls
reading.py       requests that are malformed, large or too large
error_table.py   the gRPC code and details of every error
deadlines.py     the timeouts of a call, from its client's deadline
drain.py         ends open streams when the peer stops
cursors.py       where a stream that was ended can go on
health.py        grpc.health.v1
reflection.py    server reflection, v1 and v1alpha
leader_hint.py   the leader's address, for the trailer of every answer
"""
