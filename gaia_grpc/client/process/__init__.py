"""Adapts the SDK to the process that it runs in.

home.py       the process and event loop of a client: gRPC works in no other
loop_end.py   sends the last metrics of a program that just ends
signals.py    stops a worker on Ctrl-C and SIGTERM
_forks.py     keeps grpcio from crashing a forked child, or warns
_loop_thread.py  the thread of a blocking client or an `App`, from its start to the program's end
_exits.py     finds that end: after all exit handlers, and in the children of pools
_gevent.py    makes asyncio work when threads are greenlets, also those of eventlet
systems.py    what differs between Linux, macOS and Windows
"""
