"""Batches of metrics: each is counted once, however often its sender repeats it.

    table.py           admits batches
    runs.py            reads their columns, and finds those that can be stored together
    writer.py          puts a batch into its window, its past, the lesson and the detector
    late.py            writes a long past over several entries
    sources.py         remembers which batches of each sender were applied
    spools.py          how far a spool had got when its sender was forgotten
    events.py          the same for batches that are named by an event
    accounts.py        tells apart the accounts that two systems have under one name
    queries.py         reads the rolling windows, with answer_steps.py: answers over time

`table.py` asks `sources.py` or `events.py` whether a batch is new. `writer.py` adds the metrics
to the student's window (`windows/`), and late ones to a past window (`history/`). Last, `alerts/`
looks at the window.
"""
