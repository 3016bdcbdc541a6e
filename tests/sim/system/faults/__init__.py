"""What goes wrong in a run, and when.

kinds.py       the table of faults
machines.py    crashes, disks and clocks
links.py       the network, name servers and the proxy
operations.py  what operators do
moments.py     stops a peer at a critical moment, so that a fault can hit there
first.py       one fault after a quiet period, with exact time limits
storm.py       draws faults and their victims
"""
