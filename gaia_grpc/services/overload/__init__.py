"""Decides whether a peer is overloaded, and which calls then wait or are refused.

thresholds.py   the numbers by which all these files judge
arrivals.py     the calls that wait to begin: lanes, fairness and refusals
held.py         lets the calls of a stream or batch wait there
backlog.py      says whether the peer has begun more work than it can finish soon
metrics.py      says whether more metrics arrive than the peer has CPU time for
gate.py         limits how many metrics a peer holds; says when to retry
shedding.py     refuses ordinary metrics on a stream early
pace.py         measures the load, and derives how long ordinary metrics wait
"""
