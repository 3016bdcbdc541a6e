"""The commands about AI workers.

command.py      `gaia worker`; choices.py reads its options for a model
running.py      runs a grader or a module until a signal
outside_loop.py imports that module, and calls its setup, without a running loop
check.py        `gaia tasks check`, which loads a module in the same way
evaluate.py     `gaia worker evaluate`
local.py        the grader of `gaia up`
sessions.py     `gaia sessions`
limits.py       `gaia limits`
budgets.py      `gaia budgets`
"""
