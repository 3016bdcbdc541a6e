"""`make soak`: three real peers with their default settings, under ordinary use for a long time.

users.py    callers, workers, a paused type, a fan-in, a lock and a backup; each checks its results
crashing.py the worker that some tasks kill
run.py      the cluster, the report for each minute, and the verdict
"""
