"""`gaia tasks`.

commands.py      the group, and the commands on single tasks and lists
bulk.py          cancels, requeues and deletes tasks by a filter
dead_letters.py  `dead` and `requeue`
messages.py      `signal` and `ask`
output.py        `output`
policies.py      `policy`, `pause` and `resume`
options.py       the options of a new task, also for `gaia schedules put`
view.py          prints a task, and has the words for states and pauses
"""
