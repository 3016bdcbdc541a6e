"""The parts that all tables share.

    context.py           the current command, and the interface of a table
    declarations.py      each command and query: its level, check of ownership, scope and cost
    commands.py          feature levels, and commands as bytes
    refusal.py           results that say why a command was not carried out
    text.py              text without Unicode tables; old_quotes.py for logs that used them
    failure.py           the error of an entry that can't be applied
    settings.py          values of the replicated settings; setting_table.py lists them
    grants.py            grants to waiting callers, taken back unless they are accepted
    calendar.py          how log time relates to real time, and numbers to restores
    catching_up.py       moves log time on to the real time; erases what has outlived its retention
    timers.py            timers in log time or work time
    work.py              the work of one entry, and effects that wait for the next
    sweep.py             drops items after a retention time
    sorted_keys.py       an index in the order of its keys; idle_order.py in that of the last use
    topics.py            names by which watchers are woken
    changes.py           the last changes of a table
    watching.py          the next messages of a watch, from those changes
    page_tokens.py       pages of lists
    snapshot.py          copy on write for snapshots; snapshot_copies.py for large records
    snapshot_codec.py    snapshots as bytes
    timestamps.py        log times as protobuf messages

This folder imports no table.
"""
