"""Files with sets of questions.

sets.py     reads a set from a file, and writes one
drafts.py   checks one question; why it is left out
tables.py   questions in a table
headings.py finds the header, and what its names mean
columns.py  what each column of a table is, by its name and its cells
keys.py     how a table names the right choice
lists.py    several choices in one cell
saving.py   writes the table of a set
gift.py     questions in Moodle's GIFT
aiken.py    questions in Moodle's Aiken
markup.py   the text of a question in HTML
other_formats.py  names Moodle XML and QTI, which are not read
"""
