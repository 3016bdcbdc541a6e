"""Questions, the students' written answers, and their marks.

    table.py     the commands; decides which mark counts
    sets.py      the commands and queries of sets of questions
    leading.py   pause, pace and shown answers of a set
    kinds.py     what each kind of question in a set needs; exact marks
    effects.py   what hand-ins and marks do to metrics, lessons and alerts
    record.py    one question and one answer in memory
    store.py     all of them, with their indexes, their size and their snapshot
    changes.py   the answers that changed last, for watches
    grading.py   the tasks that ask workers for proposals
    queries.py   what teachers, apps and workers read

A text is stored here alone, and a task names it by number. So deleting a student needs no search
through tasks.
"""
