"""The door of /join: how students get in by a code. It uses only the SDK and stores nothing.

door.py    /join/names and /join/take: the names of a code, and the pass for one of them
codes.py   typed and scanned codes, and the limits on wrong ones
"""
