"""The state machine without a peer.

recovery.py  checks backups, and creates clusters from them
repair.py    blanks the log entry at which a bug has stopped all peers
what_if.py   replays a classroom's metrics with other settings
"""
