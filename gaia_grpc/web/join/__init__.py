"""The door of /join: how students get in by a code. It uses only the SDK and stores nothing.

door.py      /join/: the names of a code, the pass for one of them or a link, and a page's place
codes.py     typed and scanned codes, personal links, and the limits on wrong ones
places.py    the place of one student, from what her tabs tell
reporter.py  reports the changes of all places to the cluster

The steps of a student who joins:

1. `state/joining/holds.py` stores the classroom's join code. It gives the first device that picks a
   name a hold on that name. `state/joining/devices.py` remembers the device for the next lesson.
2. This door seals the key of that hold into a pass. `web/doors/entrance.py` checks the hold with
   the cluster at most every 2 s. It skips this check for answers from a page that is waiting for
   its work, because the cluster checks those itself.
3. The page waits in `GetWork` (`services/answers/waiting.py`). Only changes to the student's own
   answers and to the class's question sets wake that call. `state/joining/work.py` decides what the
   student sees.
4. `state/answers/kinds.py` marks a multiple-choice or numeric answer in the same log entry that
   submits it.
5. The web process reports which students have moved to another question or left
   (`state/joining/places.py`). One lease keeps all students of that process online.
6. `WatchAnswers` reads only the answers that `state/answers/changes.py` has recorded as changed,
   and the feeds forward only those.
"""
