"""The members of a cluster.

founding.py          peers with empty directories create a cluster (`--bootstrap`)
joining.py           a peer with an empty directory waits to be added (`--join`)
membership.py        the members as one peer knows them; checks who may connect
reconfiguration.py   adds and removes members, one at a time
feature_levels.py    raises the feature level once every member understands it
clocks.py            asks the voters for their wall clocks
storing.py           decides whether a member stores entries
disk_space.py        finds out whether too many disks are full
lost_peers.py        reports members that do not answer
"""
