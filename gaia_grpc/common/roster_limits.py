"""Bounds of a classroom and of an import. The import, the services and apply all check them."""

from typing import Final

MAX_TEACHERS: Final = 1_000
MAX_STUDENTS: Final = 10_000
MAX_PLACES: Final = 1_000
"""Places in a seating plan."""
MAX_GROUPS: Final = 32
"""Groups of one member of a classroom."""
MAX_ENROLLMENTS: Final = 32
"""Enrollments of one member of a classroom."""
ENROLLMENT_BYTES: Final = 8
"""The length of the digest of an enrollment's id."""
MAX_CLOSED_COURSES: Final = 500
"""Classrooms of a teacher that one token does not open."""
MAX_URL_CHARACTERS: Final = 1_000
"""Of the address at which an LMS lists the members."""

# An import is applied without a pause.
MAX_IMPORT_CLASSROOMS: Final = 20_000
"""Enough to delete the most classrooms that a cluster can have, and to create as many."""
MAX_IMPORT_MEMBERS: Final = 200_000
MAX_EXPORT_BYTES: Final = 12 << 20
"""The kept rows of one export fit into one request, so that they change as a whole."""
MAX_KEPT_BYTES: Final = 128 << 20
"""Those of all exports: enough for the most members that a cluster can have."""

OWN_PREFIX: Final = "own:"
"""Begins the ids of a class that a teacher has made, and of its students."""
MAX_OWN_STUDENTS: Final = 60
MAX_TYPED_NAME_CHARACTERS: Final = 60
MAX_JOINED: Final = 1_000
"""Holds, typed names, and places of students in one classroom."""
MAX_REPORTED_PLACES: Final = 200
"""Places of students in one ReportPlaces."""
MAX_WRITING: Final = 10
"""Questions of one such place that have typed text."""
REPORTER_LEASE_MS: Final = 45_000
CODE_LETTERS: Final = "BCDFGHJKLMNPQRSTVWXZ"
"""Without vowels a code spells no word."""
CODE_CHARACTERS: Final = 8
LESSON_STAY_MS: Final = 3 * 3_600_000
WEEK_STAY_MS: Final = 7 * 86_400_000
OVERTIME_MS: Final = 4 * 3_600_000
"""A hold lasts up to this much longer while its student works."""
LINK_CHARACTERS: Final = 16
