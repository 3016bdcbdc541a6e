"""`make cost`: counts the work of the SDK, the leader and a follower, and checks its budget.

Times vary too much to show a change of 3 %, so this counts bytecodes or machine instructions. Three
real peers and the SDK take turns on a virtual clock, so the machine's speed changes no count.

    __main__.py   the command line
    measure.py    starts the four processes, and takes samples of each load
    scheduler.py  gives the processes their turns, and advances their clock
    counts.py     the results, and their table
    budget.py     compares the results with budget.json
    baseline.py   compares them with baseline.json, which a new budget does not change

In the measured processes:

    child.py      the entry point; replaces clocks and randomness
    loop.py       the event loop, which runs only in its turn
    meters.py     the counters of bytecodes and of instructions
    loads.py      what the SDK does
"""
