"""The SDK and the worker inside other programs: frameworks, pools, other event loops, and exits.

Each program runs in a process of its own, since most hosts change the interpreter for good.
"""
