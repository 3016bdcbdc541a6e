"""`make swarm`: random requests through the real services into the real state machine.

An exception in apply stops all peers, and most need several features to meet. So each seed enables
only a few features and uses them often (swarm testing). A history runs in one process and in
virtual time, without Raft, disk or network, and rarely holds more than a few hundred records.

What a history consists of:

groups.py    the actions that a seed can enable; add a new RPC here
users/       builds the request of each RPC; add a new RPC here too
calls.py     the ways in which requests arrive: alone, in batches, in one entry, in pieces, again
events.py    what happens to the cluster: time, outages, new leaders, upgrades, restores, snapshots
plan.py      what a seed enables, and its steps
choices.py   random choices that follow a seed's preferences

What runs and judges it:

history.py   runs the steps of a seed
peer.py      the real services over that log
log.py       applies entries to the state machine and to a twin from a snapshot, and finds faults
faults.py    names and describes a fault
accepted.py  counts the accepted commands, and lists those that need not be
shrinking.py removes the steps that a fault does not need
search.py    runs many seeds, and reports
old_logs.py  prints logs at released levels, for tests/compat/test_released_rules.py
stdlib.py    the virtual clock and seeded entropy
planted.py   runs the tester on a product with a bug, to test the tester
"""
