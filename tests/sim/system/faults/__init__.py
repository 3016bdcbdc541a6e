"""What goes wrong in a run, and when.

kinds.py       the table of faults
machines.py    crashes, disks and clocks
links.py       the network, name servers and the proxy
operations.py  what operators do
moments.py     stops a peer at a critical moment, so that a fault can hit there
first.py       one fault after a quiet period, with exact time limits
storm.py       draws faults and their victims

The faults are crashes; power cuts that lose unsynced data and renames; full, hanging and failing
disks; wrong clocks; broken links; and a proxy without a route. Operators replace and add peers,
hand over, restart and upgrade. Faults aim at syncs, commits, votes and snapshots.
"""
