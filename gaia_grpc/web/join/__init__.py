"""The door of /join: how students get in by a code. It uses only the SDK and stores nothing.

door.py      /join/: the names of a code, the pass for one of them or a link, and a page's place
codes.py     typed and scanned codes, personal links, and the limits on wrong ones
places.py    the place of one student, from what her tabs tell
reporter.py  reports the changes of all places to the cluster
"""
