"""What must hold in every run, whatever its users do.

consensus.py  votes, commits and reads, against what the disks really have
messages.py   other calls between peers
calls.py      every call of the SDK
progress.py   limits of all waits
quiet.py      the periods without a fault
monitors.py   health, catching up, and grants that nobody knows
states.py     snapshots and live states, against a replay of the log
long_logs.py  snapshots of states that need hours or days
contents.py   a state as plain values, without the snapshot codec
ending.py     histories, leaks and files at the end
events.py     what a run of many seeds must have seen
"""
