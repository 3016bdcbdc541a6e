"""The transport `nghttp2`: gRPC on the event loop, without grpcio's threads.

`Server` and `Channel` are used like those of `grpc.aio`, with the same stubs and handlers, and the
bytes on the wire are plain gRPC. Other folders import only choice.py, types.py, duplex.py and
tls.py, which need no extra. Joining a cluster and calls between cells always use grpcio.
The test `test_same_outcomes` lists the malformed calls to which the two give different codes.

choice.py             the names of the transports; makes their servers and channels
types.py              options, trailers and the flat path, for either transport
duplex.py             the messages of a stream as function calls, for either transport
limits.py             all bounds on a connection and on a server
headers.py            metadata, deadlines and statuses as HTTP/2 headers
messages.py           the length prefix of a message, and gzip
tls.py                certificates for either transport; TLS over buffers in memory
connection.py         one HTTP/2 connection; the only file that imports ngh2
stream.py             the messages of one call, with flow control
server.py             listens, finds handlers, and bounds what all connections hold
server_connection.py  a server's end of a connection
server_call.py        runs a handler, and is its context
pacing.py             spreads handshakes and new calls over iterations of the loop
channel.py            connects and reconnects to one address
client_call.py        a call of any kind, as a stub returns it

nghttp2 parses all frames. A handler that needs more of gRPC's context than server_call.py has must
add it there. `AppendEntries` and `StreamCalls` use duplex.py, so their messages need no task.
"""
