"""Starts and reads the children, sleeps, signals and messages that a flow waits for.

_children.py   starts and cancels the children of a flow, and reads their outcomes
_keys.py       what the key, the times and the state of one child say about it
_requests.py   keeps the order of those requests, and merges those of concurrent calls
_messages.py   the messages among those children, and the backlog that a run leaves out
_mailboxes.py  how far a run has read each mailbox
_limits.py     warns before a flow reaches a limit
_timers.py     finds the timers of asyncio around a wait, and I/O beside it
"""
