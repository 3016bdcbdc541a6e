"""`LogStream` on NATS JetStream. Only this folder needs nats-py.

log_stream.py   `JetStreamLog`, which joins the other parts
connection.py   the connection to one server, and to the next when that one fails
credentials.py  the file of --engine-credentials
streams.py      names and settings of a cell's streams; finds and creates them
entries.py      reads entries by their position
follower.py     passes on each entry once and in order, and notices lost ones
bucket.py       snapshots
"""
