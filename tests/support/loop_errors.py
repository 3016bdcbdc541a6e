"""Tells the errors of a test's own loop from those that gRPC brings in from other loops.

grpcio has one completion queue for the process, which every loop reads. A call that a test cancels
at its end may complete after its loop has closed, and that raises in the next loop that uses gRPC.
Two running loops may also take each other's wake-up. Neither loses an event of a running loop.
"""

import asyncio
import logging


def is_from_another_loop(message, error):
    return "PollerCompletionQueue._handle_events" in message and (
        isinstance(error, BlockingIOError) or str(error) == "Event loop is closed"
    )


def collect_loop_errors():
    """Returns a list that gets what the running loop's own callbacks raise."""
    errors = []

    def collect(_, context):
        if not is_from_another_loop(context["message"], context.get("exception")):
            errors.append(context)

    asyncio.get_running_loop().set_exception_handler(collect)
    return errors


def pytest_configure():
    """Keeps the errors of other loops from tests that read the log."""

    def is_own(record):
        return not is_from_another_loop(str(record.msg), record.exc_info and record.exc_info[1])

    logging.getLogger("asyncio").addFilter(is_own)
