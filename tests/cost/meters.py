"""Counts the work of all threads of this process."""

import ctypes
import os
import subprocess
import sys
import threading
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from types import CodeType, FrameType
from typing import Any, Protocol

_OWN_FOLDER = os.path.dirname(__file__)
_CALLGRIND_REQUESTS = """#include <valgrind/callgrind.h>
void start(void) {
    static int is_instrumented;
    if (!is_instrumented++) {
        CALLGRIND_START_INSTRUMENTATION; /* also resumes this thread, which must stay paused */
        CALLGRIND_TOGGLE_COLLECT;
    }
    CALLGRIND_ZERO_STATS;
}
void dump(void) { CALLGRIND_DUMP_STATS; }
void toggle(void) { CALLGRIND_TOGGLE_COLLECT; }
"""


class Meter(Protocol):
    def start(self) -> None:
        """Counts from zero. This and `stop` are called during a pause."""

    def stop(self) -> dict[str, int]:
        """Returns the counts since `start`, by `module:function`."""

    def pause(self) -> None:
        """Ignores this thread until `resume`."""

    def resume(self) -> None: ...


class _Function:
    def __init__(self, code: CodeType) -> None:
        self.code, self.count = code, 0

    def trace(self, frame: FrameType, event: str, argument: object) -> None:
        if event == "opcode":
            self.count += 1

    @property
    def name(self) -> str:
        path = self.code.co_filename
        product = f"{sys.modules['gaia_grpc'].__path__[0]}/"
        if not path.startswith(product):
            path = "/".join(("other", *Path(path).parts[-2:]))
        return f"{path.removeprefix(product)}:{self.code.co_qualname}"


class Bytecodes:
    """Counts all Python code except that of this package. It sees no work in C."""

    def __init__(self) -> None:
        self._functions: dict[int, _Function] = {}
        self._is_on = False
        threading.settrace(self._on_call)

    def _on_call(self, frame: FrameType, event: str, argument: object) -> Callable[..., Any] | None:
        code = frame.f_code
        if not self._is_on or code.co_filename.startswith(_OWN_FOLDER):
            return None
        if (function := self._functions.get(id(code))) is None:
            function = self._functions[id(code)] = _Function(code)
        frame.f_trace = function.trace  # the next line needs this
        frame.f_trace_opcodes, frame.f_trace_lines = True, False
        return function.trace

    def start(self) -> None:
        for function in self._functions.values():
            function.count = 0
        self._is_on = True

    def stop(self) -> dict[str, int]:
        self._is_on = False
        counts: Counter[str] = Counter()
        for function in self._functions.values():
            if function.count:
                counts[function.name] += function.count
        return counts

    def pause(self) -> None:
        sys.settrace(None)

    def resume(self) -> None:
        if self._is_on:
            sys.settrace(self._on_call)


class Instructions:
    """Counts machine instructions outside the kernel, in a process under valgrind."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._callgrind = ctypes.PyDLL(str(folder / "callgrind.so"))

    @staticmethod
    def prepare(folder: Path) -> tuple[str, ...]:
        """Builds the library that controls valgrind, and returns valgrind's command line."""
        build = ["cc", "-shared", "-fPIC", "-xc", "-", "-o", str(folder / "callgrind.so")]
        subprocess.run(build, input=_CALLGRIND_REQUESTS, text=True, check=True)
        output = f"--callgrind-out-file={folder}/out.%p"
        return "valgrind", "--tool=callgrind", "-q", "--instr-atstart=no", "--vgdb=no", output

    def start(self) -> None:
        self._callgrind.start()

    def stop(self) -> dict[str, int]:
        self._callgrind.dump()
        [path] = self._folder.glob(f"out.{os.getpid()}.*")
        total = path.read_bytes().rpartition(b"\ntotals:")[2]
        path.unlink()
        return {"all": int(total)}

    def pause(self) -> None:
        self._callgrind.toggle()

    def resume(self) -> None:
        self._callgrind.toggle()
