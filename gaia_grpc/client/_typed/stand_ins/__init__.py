"""Replaces the cluster, for runs that must not change it.

_local.py    in a unit test, with `Task.local`
_clock.py    the time that a unit test has skipped
_dry_run.py  in a check, with the children of a real flow
"""
