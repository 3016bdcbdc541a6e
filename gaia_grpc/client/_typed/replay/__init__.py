"""Runs a task's function, and repeats in each run what the earlier runs have stored.

docs/background/replay.md has the contract. README.md follows a flow, and lists the invariants.

_function.py     a task's function as the handler of a worker
_run.py          one run of that function; the next three are its parts
_steps.py        replays a step, or runs and stores it
_waits.py        returns a map, sleep, signal or message, or ends the run
_calls.py        the start, turn and end of each such call
_step_call.py    the call of a step, and its output and cost
_journal.py      stores their outcomes in the checkpoint
_order.py        gives each run these outcomes in the same order
_path.py         holds a run that leaves the stored path
_patches.py      finds the calls that depend on a patch
_fit.py          finds the stored outcomes and children that a run skips
_races.py        finds races of maps that a flow can't decide
_open_waits.py   ends a sleep or signal beside a running step
_raised.py       traces the error that ends a run to its steps and children
_followers.py    finds the failures that a step or map has followed
_retry.py        decides what the next attempt repeats
_retrying.py     lets a step try again by itself
_rounds.py       ends a round with `continue_as_new`
_ending.py       ends a run early, in a way that the function can't catch
_check_stops.py  stops a check at the places beyond which no worker has run the flow
"""
