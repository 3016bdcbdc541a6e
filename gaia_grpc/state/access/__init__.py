"""Principals and their rights in a secure cluster. An open cluster has none of this.

    record.py     a principal with its credentials, in memory and in a snapshot
    table.py      commands and queries about principals, credentials and invitations
    sign_ins.py   the order in which the principals of sign-ins end
    lms.py        each LMS that registers itself, and its one-time address
    callers.py    the rules of the role `caller`
    rules.py      judges each command and query where it stands in the log

A cluster is secure from its first operator on (AppointOperator), and stays so.
"""
