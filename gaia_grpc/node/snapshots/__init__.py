"""Snapshots of the state machine.

taking.py       takes snapshots and shortens the log
rota.py         lets the peers take them in turn
cleaning.py     decides when deleted data needs one
pacing.py       decides when a snapshot hurries
compacting.py   shortens the log, but not for followers that still need it
transfer.py     sends and receives snapshot files
restoring.py    replaces the state by a snapshot's
discarding.py   frees the replaced state without blocking the loop
contents.py     tells what a snapshot holds, without building its state
"""
