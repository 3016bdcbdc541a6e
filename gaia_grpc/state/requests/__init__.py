"""Outcomes by request_id: a repeated request changes nothing and gets the first answer.

table.py      which outcomes are kept, for how long, and what a repeated request gets
entries.py    how they are kept in memory
series.py     numbered calls, whose outcomes end when their client has them
pieces.py     large commands that arrive in pieces
"""
