"""The public API, which `gaia_grpc.app` exports.

_app.py            `App`: the tasks and schedules of a program
_caller.py         the connection of its callers
_task.py           `Task`, which enqueues and runs one function
_handle.py         `TaskHandle`
_views.py          the open turns of a chat, and the open waits for a signal
_stored.py         reads a stored task, and replays it
_step.py           `step` and `patched`
_signals.py        `sleep`, `Signal` and `Mailbox`
_dialogs.py        `Dialog` and `Turn`
_options.py        the options of a new task
_local_signals.py  the signals and messages that a unit test gives to `Task.local`
_check.py          replays the unfinished flows with new code
"""
