"""A client of one school, on a platform of many cells.

api.py          SchoolService: typed calls
connection.py   sends each call to its cell, and follows a school that moves
route.py        finds the cell of the school
ids.py          ids that name their cell
doubts.py       changes whose outcome only one cell knows

A client without a school loads only api.py.
"""
