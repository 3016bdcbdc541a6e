"""The test of conformance for programs in any language; docs/apps/conformance.md has its contract.

_run.py           the course of the test: its faults, and the rules about time
_lines.py         the network between the programs and the peers
_error_server.py  responds like a proxy without a route
_work.py          gives work, and checks what became of it
_tokens.py        the programs' credentials in a secure cluster
_programs.py      a program as a child process, and the rules that it can break
"""
