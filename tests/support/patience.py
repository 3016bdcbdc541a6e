"""How long tests wait for what must come."""

PATIENCE_S = 60.0
"""Ends a test in which something never comes. It is no verdict about speed: a busy machine may need
much of it."""
