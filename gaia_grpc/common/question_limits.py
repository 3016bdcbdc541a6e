"""How large a question and a set may be. The service checks it, and an import does so before."""

from typing import Final

MAX_TEXT_CHARACTERS: Final = 2_000
MAX_HINT_CHARACTERS: Final = 300
"""Also of a point of a rubric, and of a choice."""
MAX_REFERENCES: Final = 20
MAX_POINTS: Final = 8
MAX_SET_SIZE: Final = 50
MAX_CHOICES: Final = 6
MAX_TITLE_CHARACTERS: Final = 120
MAX_UNIT_CHARACTERS: Final = 20
MAX_BANK_SIZE: Final = 1_000
"""Questions of a file from which a teacher picks those for a set."""
MAX_OPEN_SETS: Final = 10
"""Of one classroom, and again of the closed sets that are open for one student."""
MAX_HOMEWORK_DAYS: Final = 60
MAX_IMPORTED_RESULTS: Final = 100
"""In one ImportResults."""
OWN_APP: Final = "gaia"
"""The app of all questions in sets."""
