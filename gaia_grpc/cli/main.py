"""Runs a command, and turns errors into one line and an exit code.

This file and its imports load neither gRPC nor the SDK, so that `gaia --help` is fast. A command's
module imports inside a function only what is slow to load, needs an extra, or fails on Windows.
"""

import atexit
import gc
import io
import os
import sys
from collections.abc import Callable, Sequence
from contextvars import copy_context
from typing import Any

import typer

from gaia_grpc.cli.commands import make_program
from gaia_grpc.cli.output import print_note
from gaia_grpc.cli.secure import credentials
from gaia_grpc.errors import ConfigError, GaiaError

EXIT_FAILURE = 1
EXIT_USAGE = 2
EXIT_INTERRUPTED = 130
OBJECTS_OF_IMPORTS = 200_000


def main(arguments: Sequence[str] | None = None) -> int:
    """Runs one command and returns its exit code. Expected errors are one line on stderr.

    Without arguments it shows the help.
    """
    if arguments is None:  # the process is this command's own
        _spare_collections()
    _prepare_streams()
    given = list(sys.argv[1:] if arguments is None else arguments) or ["--help"]
    if arguments is None and _first_word(given) == "worker":
        # With it, grpcio may crash the children of a handler's `multiprocessing`. It reads this
        # variable when it is imported.
        os.environ.setdefault("GRPC_ENABLE_FORK_SUPPORT", "0")
    # gRPC's C core prints broken connections, but the commands report them already.
    os.environ.setdefault("GRPC_VERBOSITY", "NONE")
    return run_program("gaia", lambda: make_program(_first_word(given)), given)


def run_program(name: str, make: Callable[[], Any], words: Sequence[str]) -> int:
    """Makes a program of typer, runs it and returns its exit code."""
    try:
        with credentials.restored():
            command = credentials.add_option(make())
            # What its options note, such as the school, ends with the command.
            outcome = copy_context().run(command, args=words, prog_name=name, standalone_mode=False)
        sys.stdout.flush()
    except typer.TyperException as error:
        return _print_error(_usage_text(error), error.exit_code)
    except KeyboardInterrupt, typer.Abort:
        return EXIT_INTERRUPTED
    except ExceptionGroup as group:
        return _handle(_first_error(group))
    except Exception as error:
        return _handle(error)
    return outcome if isinstance(outcome, int) else 0


def _first_word(words: Sequence[str]) -> str:
    if "_GAIA_COMPLETE" in os.environ:  # a shell that completes a line gives it in a variable
        line = os.environ.get("COMP_WORDS") or os.environ.get("_TYPER_COMPLETE_ARGS", "")
        words = line.split()[1:]
    return next((word for word in words if not word.startswith("-")), "")


def _spare_collections() -> None:
    """Collects no garbage among the imports, or at the exit: that is a fifth of a short command."""
    usual = gc.get_threshold()

    def collect_as_usual(phase: str, info: object) -> None:
        if gc.get_threshold()[0] == OBJECTS_OF_IMPORTS:  # or the command has chosen its own
            gc.set_threshold(*usual)
        gc.callbacks.remove(collect_as_usual)

    gc.set_threshold(OBJECTS_OF_IMPORTS)
    gc.callbacks.append(collect_as_usual)
    atexit.register(gc.freeze)


def _prepare_streams() -> None:
    """Makes sure that every text can be printed.

    A stream that the caller has closed (`>&-`) is None, and gets /dev/null. In an encoding such as
    Latin-1 an unknown character becomes `?`.
    """
    for name, mode in (("stdin", "r"), ("stdout", "w"), ("stderr", "w")):
        if getattr(sys, name) is None:
            setattr(sys, name, os.fdopen(os.open(os.devnull, os.O_RDWR), mode, closefd=False))
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(errors="replace")


def _first_error(group: BaseExceptionGroup[BaseException]) -> BaseException:
    error = group.exceptions[0]
    return _first_error(error) if isinstance(error, BaseExceptionGroup) else error


def _handle(error: BaseException) -> int:
    """Prints an expected error as one line. Any other is a bug: raises it, with its traceback."""
    match error:
        case ConfigError():
            return _print_error(error.message, EXIT_USAGE)
        case GaiaError():
            return _print_error(error.message, EXIT_FAILURE)
        case ModuleNotFoundError(name="fcntl"):  # only peers and their files need it
            return _print_error(
                "peers run on Linux and macOS: on Windows, use this command within WSL",
                EXIT_FAILURE,
            )
        case BrokenPipeError():
            # The reader of the output has ended, as `head` does.
            _drop_output()
            return EXIT_FAILURE
        case OSError() | TimeoutError():
            _drop_output()
            return _print_error(_system_text(error), EXIT_FAILURE)
        case _:
            raise error


def _drop_output() -> None:
    """Lets Python throw away output that can't be written. It would print a second error."""
    try:
        sys.stdout.flush()
    except OSError:
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())


def _usage_text(error: typer.TyperException) -> str:
    """Returns the error in the arguments, and the command that shows their help."""
    text = error.format_message().strip().removesuffix(".")
    context = getattr(error, "ctx", None)
    if context is None:
        return text
    path: str = context.command_path
    if "unexpected extra argument" in text and path == "gaia tasks enqueue":
        text += "; the task's input goes to --payload, in quotes"
    return f"{text}; try '{path} --help'"


def _system_text(error: OSError) -> str:
    """Returns the file and the system's message, without its error number."""
    if error.strerror and error.filename is not None:
        return f"{error.filename}: {error.strerror}"
    return error.strerror or str(error) or "timed out"


def _print_error(message: str, code: int) -> int:
    """Prints one line: of a longer message the first and the last line, which names the cause."""
    lines = [" ".join(line.split()) for line in message.splitlines() if line.strip()]
    text = lines[0] if len(lines) == 1 else f"{lines[0]}: {lines[-1]}" if lines else "failed"
    print_note(f"error: {text}")
    return code
