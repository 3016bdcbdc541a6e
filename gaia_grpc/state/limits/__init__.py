"""Bounds on work that calls a model: how fast it may go, and what it may cost.

    usage.py      amounts of tokens and money
    limit.py      one limit: its buckets and its pause
    table.py      all limits, their commands and their timers
    budgets.py    the budgets of accounts

All times are log time, which skips an outage: a provider's buckets fill and a school's month passes
while the peers are off. tasks/metering.py books each attempt here.
"""
