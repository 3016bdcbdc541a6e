"""Breaks chosen lines mechanically, and lists the changes that no test notices.

The chosen files are imported with a switch at each place that can be broken; no file is changed.
One pass records for each switch the tests in which it would have made a difference. Each mutant is
then a fork of the collected pytest session, with one switch on, that runs only those tests.

    lines.py      which lines are chosen
    siblings.py   which names are swapped for each other
    switches.py   what a switch does while the code runs
    rewriting.py  where the switches are, and the import of a file with them
    forks.py      runs tests in a fork, with time limits
    judging.py    chooses the tests of each mutant, and gives the verdict
    command.py    starts pytest, and prints the results

Only functions are changed, and only in the tests' own process: not in real peers, and not while
modules are imported.

A mutant drops an operand of `and` or `or`, a filter or a statement; makes a condition always true
or false; or swaps `min` and `max`, or `any` and `all`. These are `--kind logic`. A mutant of
`--kind siblings` reads another name, such as `work_ms` for `now_ms`. It is made only where a test
finds that sibling with the same type, so a line that no test reaches has none.

By default the tests are those in the folder of the same name, such as tests/raft, without those
marked `long` or `e2e`. `--again FILE` repeats only what a saved output lists. The verdicts of
mutants that no test kills by failing:

    survived      Its tests pass. A mutant gets 10 s of CPU time; if not all its tests ran, as in
                  `40 of 90 tests`, raise `--budget`. What a cached function runs counts only for
                  its first caller in a file.
    untested      No test reaches the line, the condition never decides, or the sibling always has
                  the same value.
    timeout, crashed
                  A test hung or its process died, and no other test failed. That is no kill.
    not applied   An error: its tests reach it only in some runs, or its line has moved since the
                  output for `--again`.
"""
