"""Tells whether this Python was built with optimisations."""

import platform
import sys
import sysconfig

SLOW = (
    "this Python was built without optimisations; one that has them, such as conda-forge's, "
    "completes more tasks"
)


def is_optimised() -> bool:
    """A distribution's Python counts as optimised: Debian's is, but its flags don't say so."""
    flags = sysconfig.get_config_var("CONFIG_ARGS") or ""
    return "--enable-optimizations" in flags or sys.base_prefix == "/usr"


def describe() -> str:
    return f"Python {platform.python_version()} ({'' if is_optimised() else 'not '}optimised)"
