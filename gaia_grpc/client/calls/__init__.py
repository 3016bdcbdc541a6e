"""Parts that the calls of all services share.

groups.py       many small calls in one RPC
pages.py        one list over many RPCs
_text.py        foreign text in a form that the cluster accepts
"""
