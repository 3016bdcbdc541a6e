"""Imports the classes that a school's information system exports.

rows.py         reads the files of an export into rows
tables.py       lays them over the rows that the cluster keeps of earlier exports
dates.py        tells whether an enrollment or a term has begun or ended
terms.py        tells whether a class runs, by its terms
numbers.py      finds ids that a spreadsheet has rewritten
people.py       the ids of people, and who has left
reader.py       makes today's rosters of the tables, and says what it left out
prefix.py       gives the ids of an export the school's prefix
overlaps.py     finds the ids that several schools name
plan.py         compares the rosters with the cluster, and checks all that a write would refuse
writer.py       reads the cluster and makes the changes
"""
