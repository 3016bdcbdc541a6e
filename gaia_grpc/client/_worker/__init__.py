"""The parts of `Worker` and `Attempt`.

_claim_loop.py     claims tasks for the free slots, and starts their attempts
_abandoned.py      counts the handlers that outlive their claim
_task_handler.py   a handler and how to call it
_reports.py        reports how an attempt has ended
_hold.py           ends an attempt whose task the code does not fit
_error_texts.py    an exception as `FailTask` takes it
_counters.py       `WorkerCounters`
"""
