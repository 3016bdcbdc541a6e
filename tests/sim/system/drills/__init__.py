"""Single faults on an idle and fast cluster, near the end of a run.

Among random faults, a lost claim or a failed call may always be right. Here the outcome is known.

running.py   the tables of drills, and which of them a seed runs
clients.py   one client is cut off or killed
handlers.py  handlers that are wrong, block a thread, don't stop, or are retried
records.py   bursts, and rare records for the last snapshots
leases.py    holders and workers whose responses are slow or lost
waits.py     calls that share, outlast or leave a wait; schedules that wait for a leader
duplicates.py  each kind of write arrives again, after later writes and by each route
streams.py   each kind of stream and list, with a backlog of several pages
readers.py   readers that pause, give up or reconnect just before a change
rights.py    tokens and roles, on each route and in each kind of stream
calls.py     calls at a peer that lags, is cut off, or can't commit
peers.py     a peer returns with an old or conflicting log
members.py   members, addresses, clocks or the leader change
transfers.py a peer needs the leader's snapshot
storage.py   a disk fault meets a snapshot, a repeated write or a buffer

Six seeds in a row run all drills, unless one of them is a long seed. `make sim SEED=4
ARGS="--drills rollback"` runs one alone. A new drill needs `@peer_drill` or `@client_drill`, and
run.py must import its file; `test_drills.py` then runs it in CI.
"""
