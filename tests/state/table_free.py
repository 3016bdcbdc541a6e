"""Finds uses of Unicode tables in the code that apply runs: `python -m tests.state.table_free`.

`make check` runs it. gaia_grpc/state/base/text.py has the replacements.
"""

import ast
import re
import sys
from pathlib import Path

ROOT = Path(__file__).parents[2]
METHODS = re.compile(
    "casefold|lower|upper|title|capitalize|swapcase|splitlines"
    "|is(alnum|alpha|decimal|digit|identifier|lower|numeric|printable|space|title|upper)"
)
AT_WHITE_SPACE = ("split", "rsplit", "strip", "lstrip", "rstrip")
MODULES = ("unicodedata", "stringprep", "textwrap", "locale", "pprint", "reprlib", "shlex")
CLASSES = re.compile(r"\\[bBdDsSwW]|\(\?[a-z]*i[a-z]*[:)]|\bre\.(I|IGNORECASE)\b")
NO_RESULTS = ("ValueError", "damaged", "_violation")
"""These errors stop a peer, or are about settings, which state/cluster.py refuses in ASCII."""
ALLOWED = {
    "state/base/text.py": ("text.isdigit",),  # of ASCII
    "state/base/refusal.py": ("repr",),  # below level 34
    "state/schools/addresses.py": ("chr(code).lower",),  # test_text.py fixes the result
    # Texts of our own:
    "state/schools/classrooms.py": ("noun.upper",),
    "state/spanning/restamping.py": (
        "LOG_TIMES.get(described.name, '').split",
        "TIMELINE_TIMES.get(described.name, '').split",
    ),
    "common/written_numbers.py": ("{separator!r}", "{decimal_signs!r}"),
    # Bytes:
    "state/answers/grading.py": ("digits.isdigit",),
    "common/task_parts.py": ("checkpoint.splitlines",),
    # Only the SDK and the services check ids.
    "common/ids.py": ("unicodedata", "unicodedata.name(character, 'no name').lower"),
}


def uses(node):
    """Yields each part of a program whose result a later Python may change."""
    match node:
        case ast.Call(func=ast.Name(id=name)) if name in NO_RESULTS:
            return
        case ast.FormattedValue() if node.conversion == ord("r"):
            yield node
        case ast.Name(id="repr"):
            yield node
        case ast.BinOp(left=ast.Constant(value=str(text)), op=ast.Mod()) if "%r" in text:
            yield node
        case ast.Attribute(value=ast.Name(id="str")) if is_text_method(node.attr):
            yield node
        case ast.Call(func=ast.Attribute(value=ast.Name(id="re"))):
            text = ast.unparse(node)
            if CLASSES.search(text) and "re.ASCII" not in text:
                yield node
        case ast.Call(func=ast.Attribute(attr=name)) if is_text_method(name):
            if not node.args or getattr(node.args[0], "value", "") is None:
                yield node.func
        case ast.alias(name=name) if name in MODULES:
            yield node
        case ast.ImportFrom(module=name) if name in MODULES:
            yield node
    for child in ast.iter_child_nodes(node):
        yield from uses(child)


def is_text_method(name):
    return name in AT_WHITE_SPACE or METHODS.fullmatch(name) is not None


def files_of_apply():
    """Returns the state's files, and those of `common` that they import, also indirectly."""
    found = sorted((ROOT / "gaia_grpc/state").rglob("*.py"))
    for path in found:
        text = path.read_text(encoding="utf-8")
        for name in re.findall(r"from gaia_grpc\.common(?:\.| import )(\w+)", text):
            if (imported := ROOT / f"gaia_grpc/common/{name}.py") not in found:
                found.append(imported)
    return found


def main():
    found = [
        f"gaia_grpc/{name}:{node.lineno}: {ast.unparse(node)} depends on the version of Python"
        for path in files_of_apply()
        for name in [path.relative_to(ROOT / "gaia_grpc").as_posix()]
        for node in uses(ast.parse(path.read_text(encoding="utf-8")))
        if ast.unparse(node) not in ALLOWED.get(name, ())
    ]
    print(*found, f"{len(found)} uses of Unicode tables in the state", sep="\n")
    return bool(found)


if __name__ == "__main__":
    sys.exit(main())
