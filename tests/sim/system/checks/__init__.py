"""What must hold in every run, whatever its users do.

consensus.py  votes, commits and reads, against what the disks really have
calls.py      every call of the SDK
progress.py   limits of all waits
quiet.py      the periods without a fault
monitors.py   health, catching up, and grants that nobody knows
states.py     snapshots and live states, against a replay of the log
contents.py   a state as plain values, without the snapshot codec
ending.py     histories, leaks and files at the end
events.py     what a run of many seeds must have seen
"""
