"""Parts of calls: their arguments, their way and their responses.

groups.py       many small calls in one RPC
pages.py        one list over many RPCs
_answers.py     right and wrong answers among the metrics that an app records
_arguments.py   durations, and errors that name an argument of a wrong type
_responses.py   ids on responses
_text.py        foreign text in a form that the cluster accepts
"""
