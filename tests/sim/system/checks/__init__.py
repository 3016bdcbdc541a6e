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

A run ends at its first violation. Its histories get the checks of `make chaos`.

A wait may last 15 s, plus one name lookup and 12 fsyncs and round trips (20 if an fsync takes over
0.4 s), from the last start or end of a fault. In a quiet period, a call has about 0.1 s, plus 10
fsyncs and round trips, and more on a slow line or CPU. Any election or unexpected warning of a peer
then fails the run. A plan in which only a minority of the disks is very slow has no quiet period.

A run of 15 random plans fails if a frequent event never occurred, and one of 150 if a rare one did
not.
"""
