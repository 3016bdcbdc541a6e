"""Parts of calls: their arguments, their way and their responses.

answer_changes.py  the stream of changed sets, answers and places
groups.py       names of version 0.2.0
pages.py        one list over many RPCs
_right_or_wrong.py  right and wrong answers among the metrics that an app records
_arguments.py   durations, and errors that name an argument of a wrong type
_operation.py   the retry loop
_unary.py       the attempts of a unary call
_reader.py      the attempts of a server stream
_supervisor.py  chooses a link for each attempt, and replaces suspect links
_link.py        the failure detector: deadlines, pings and heartbeats
_window.py      the bound on open calls
_methods.py     which calls can travel on a stream
_responses.py   ids on responses
_series.py      numbers of calls, and the receipts that end their outcomes
_stream.py      one stream of calls to one peer
_text.py        foreign text in a form that the cluster accepts
_usage.py       `Usage`: tokens and money of calls to a model
"""
