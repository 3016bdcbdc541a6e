"""`gaia call`.

command.py        calls any RPC
request.py        turns the JSON argument into a request
field.py          picks one field of a response
reference.py      describes services and methods, without a cluster
reference.json    their descriptions; `make reference` writes it
"""

from gaia_grpc.cli.call.command import call

__all__ = ["call"]
