"""Records of lessons: what each student did, kept for a school year.

    table.py      EndLesson; the entry for metrics, alerts and visits
    listings.py   writes the changes of an alert into its student's row
    queries.py    pages of lessons, as far as the caller may see them
    store.py      the lessons of all classrooms: retention, limit, deletion, snapshots
    book.py       the lessons of one classroom, and to which of them a time belongs
    lesson.py     one lesson with its packed rows
    lone_work.py  tells a lesson from the work of a few
    row.py        one student in one lesson, and its packed form
    usual.py      each student's usual error rate, from one lesson to the next

No timer ends a lesson: whether it is over follows from its last metric and the log time. So a night
with the peers off needs no care, and a late batch may continue a lesson that seemed over.
"""
