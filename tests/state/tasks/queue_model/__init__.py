"""A model that checks where woken flows queue. Start here before you change the order of tasks.

    jobs.py       the kinds of tasks and flows, and what each does in its turns
    mix.py        draws a mix of these, and runs it on the state machine with one worker
    queue.py      what that worker can observe: who waits since when, and what age each may have
    promises.py   the four promises of docs/background/guarantees.md, checked at each claim

The checks read only the order of claims and the states of tasks, so they hold any rule to the same
promises. test_woken_place.py runs them. This command compares the rules of several feature levels:

    python -m tests.state.tasks.queue_model 29 30 31 32 --mixes 30
"""
