"""What must hold in every run, whatever its users do.

consensus.py  votes, commits and reads, against what the disks really have
messages.py   other calls between peers
proposals.py  the outcome of each command, against the log
times.py      the time that each write gets, against the real one
storage.py    seeded writes, compactions and power cuts of one directory, against a model
damage.py     damaged rows, files, transfers and backups
calls.py      every call of the SDK
progress.py   limits of all waits
quiet.py      the periods without a fault
monitors.py   health, catching up, and grants that nobody knows
states.py     snapshots and live states, against a replay of the log
long_logs.py  snapshots of states that need hours or days
rare_logs.py  short logs with the rarest fields of snapshots
contents.py   a state as plain values, without the snapshot codec
ending.py     histories and leaks at the end
events.py     what a run of many seeds must have seen
"""
