"""Single faults on an idle and fast cluster, near the end of a run.

Among random faults, a lost claim or a failed call may always be right. Here the outcome is known.

running.py   the tables of drills, and which of them a seed runs
clients.py   one client is cut off or killed
handlers.py  handlers that are wrong, block a thread, or don't stop
records.py   bursts, and rare records for the last snapshots
calls.py     calls at a peer that lags, is cut off, or can't commit
peers.py     a peer returns with an old or conflicting log
storage.py   a disk fault meets a snapshot, a repeated write or a buffer
"""
