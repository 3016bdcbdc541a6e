"""Schools, their classrooms and students.

table.py          schools that live in this cell; the check of each call that names its school
classrooms.py     rosters of classrooms
roster.py         the record of one
enrollments.py    what imports of release 0.13.0 have remembered of one
exports.py        the last known rows of each school's export
addresses.py      finds a teacher by a mail address in any letter case
seats.py          where their students sit
groups.py         groups of students, and teachers who have only some
sight.py          the records that a teacher or a school reaches
scope.py          keeps a call that names a school within it
"""
