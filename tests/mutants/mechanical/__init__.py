"""Breaks chosen lines mechanically, and lists the changes that no test notices.

The chosen files are imported with a switch at each place that can be broken; no file is changed.
One pass records for each switch the tests in which it would have made a difference. Each mutant is
then a fork of the collected pytest session, with one switch on, that runs only those tests.

    lines.py      which lines are chosen
    switches.py   what a switch does while the code runs
    rewriting.py  where the switches are, and the import of a file with them
    forks.py      runs tests in a fork, with time limits
    judging.py    chooses the tests of each mutant, and gives the verdict
    command.py    starts pytest, and prints the results

Only functions are changed, and only in the tests' own process: not in real peers, and not while
modules are imported.
"""
