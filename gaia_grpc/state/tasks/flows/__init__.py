"""Flows: tasks that have children, wait, and begin new rounds.

Commands and queries, which use the store:

    signals.py          sleeps and signals: children that the cluster completes
    dialogs.py          messages whose senders wait for a reply
    flow_state.py       reads the flow of a key, and whether it has seen its replies
    rounds.py           a task continues as new: what it carries into its next round
    child_outcomes.py   which failed children a flow has used, and which are requeued with it

Parts of the store:

    children.py         the children of each task
    signal_waits.py     finds the open waits for a signal
    mailboxes.py        finds the signals that are messages, and counts the unread ones
    replies.py          finds the reply to a message
    resuming.py         where a flow enters the order of pending tasks after a wait or a round
    restarts.py         resets a task for its next round, or for a requeue from the start
    earlier_output.py   the output of ended rounds, and when that goes
    holds.py            tasks that no worker's code fits
"""
