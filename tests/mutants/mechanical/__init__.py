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

Mutants don't find a missing case. Check these by reading:

- Unusual members and records. Run each guard with every kind that can exist, such as learners,
  members that are being removed, or tasks from before the cluster was secure.
- The second time. After a recovery, let the timers run out, cause the fault again, and expect the
  first behavior. Also cause another fault on the same object.
- Mixed batches. Give a list items that deserve different outcomes, in both orders.
- Changes during a gap. Break a view's stream, change records, and compare it with a fresh view.
- Resets. Where something begins anew, first make every field differ from its default.
- Other forms. Try each form in which libraries and other systems report a condition, for both yes
  and no.
- Old records. Change a setting while records of every state exist, as
  tests/state/test_changed_settings.py does.
- Options that have no effect. A guard requires a case in tests/cli/options/requests.txt for each
  option of a command. Also run an option with each engine and mode.
- The way back. Remove, narrow or lower what you added, and assert that the old value is gone.
- An older and a newer thing of one actor, such as two claims of one session. What happens to one
  must not count for the other.
- Work that is half done. Check order and time between two steps, and that the error of a partly
  applied call is true.
- Numbers that coincide. Choose data in which all counts and orders differ. For this reason, the
  logs of tests/state start after an outage.
"""
