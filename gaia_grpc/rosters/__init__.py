"""Imports the classes that a school's information system exports.

dates.py        tells whether an enrollment or a term has begun or ended
terms.py        tells whether a class runs, by its terms
numbers.py      finds ids that a spreadsheet has rewritten
people.py       the ids of people, and who has left
reader.py       reads an export into rosters, and says what it left out
enrollments.py  tells who is in a class after an export, also after a delta
returns.py      keeps out those who may have left, if an export does not list all people
prefix.py       gives the ids of an export the school's prefix
overlaps.py     finds the ids that several schools name
plan.py         compares the rosters with the cluster, and checks all that a write would refuse
writer.py       reads the cluster and makes the changes
"""
