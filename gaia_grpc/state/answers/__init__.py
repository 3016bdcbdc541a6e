"""Questions, the students' written answers, and their marks.

    table.py     the commands; decides which mark counts
    sets.py      the commands and queries of sets of questions
    leading.py   pause, pace and shown answers of a set
    assigning.py homework, and closed sets that are open for single students
    results.py   what deleted answers leave: tries and outcomes, without text
    scores.py    adds the stored answers to that; lists and imports results
    expiry.py    deletes answers and results by their age, and answers at the bound in bytes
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
