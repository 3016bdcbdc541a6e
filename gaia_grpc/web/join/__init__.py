"""The door of /join: how students get in by a code. It uses only the SDK and stores nothing.

codes.py   typed and scanned codes, and the limits on wrong ones
"""
