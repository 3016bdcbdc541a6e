"""`make soak`: three real peers with their default settings, under ordinary use for a long time.

users.py    callers, workers, a paused type, a fan-in, a lock and a backup; each checks its results
crashing.py the worker that some tasks kill
visitors.py clients that come and go
probe.py    asks a peer for the garbage that it would keep forever
waves.py    measures a peer's memory after 20 waves of 1,000 clients; not part of `make soak`
run.py      the cluster, the report for each minute, and the verdict
"""
