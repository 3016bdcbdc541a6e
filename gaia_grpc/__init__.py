"""GAIA, the backend of a classroom: AI workers, tasks, student metrics and alerts."""

__version__ = "0.14.0.dev0"
