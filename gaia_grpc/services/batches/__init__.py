"""BatchService: many small calls in one call or on one stream.

service.py   the RPCs
single.py    performs one such call as if it had come alone
stream.py    reads the calls of a stream, and collects their answers
outbox.py    packs those answers into messages, large ones in chunks
merging.py   the flat path: performs calls of one moment as one command
plain.py     leads the small calls of plain stubs there too

On the flat path, small calls about tasks, heartbeats and metrics run as callbacks, so that no call
needs its own asyncio task or timer:

1. The SDK sends them on one `StreamCalls` for each peer and token (`client/_failover/_stream.py`).
   Calls that are made at the same moment share one message. For clients with generated stubs,
   `services/batches/plain.py` batches the calls that arrive on one connection in one loop
   iteration.
2. `services/batches/merging.py` turns their task calls into one command. Anything unusual takes the
   path of a single call instead: an invalid or large request, and a call from a generated stub that
   is traced, is compressed, or has a token that expires.
3. `state/machine.py` applies each call as if it were a command of its own, with its own outcome.
   `services/splicing.py` cuts the usual responses out of these outcomes, without parsing them.
4. A later command carries a receipt for the responses that the client has received
   (`client/_failover/_series.py`). `state/requests/series.py` then forgets those outcomes.
"""
