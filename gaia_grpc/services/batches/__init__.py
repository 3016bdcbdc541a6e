"""BatchService: many small calls in one call or on one stream.

service.py   the RPCs
single.py    performs one such call as if it had come alone
stream.py    reads the calls of a stream, and collects their answers
shedding.py  refuses ordinary metrics early, while the peer is overloaded
held.py      lets calls of a stream or batch wait for their turn, while the peer is behind
outbox.py    packs those answers into messages, large ones in chunks
merging.py   the flat path: performs calls of one moment as one command
plain.py     leads the small calls of plain stubs there too
"""
