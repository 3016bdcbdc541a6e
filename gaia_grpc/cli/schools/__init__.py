"""Commands for schools and their classrooms.

classrooms.py      `gaia classrooms`
roster_import.py   `gaia classrooms import`
"""
