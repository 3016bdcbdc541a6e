"""Files with sets of questions.

sets.py     reads a set from a file, and writes one
drafts.py   checks one question; why it is left out
tables.py   questions in a table, also Kahoot's
gift.py     questions in Moodle's GIFT
markup.py   the text of a question in HTML
"""
