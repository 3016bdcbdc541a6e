"""Finds the regular expressions of the product, and how each is called."""

import ast
import re
from importlib import import_module
from pathlib import Path
from typing import NamedTuple

from pygments.lexers import JavascriptLexer
from pygments.token import Name, String

ROOT = Path(__file__).parents[2]
MODES = {name: name for name in ("match", "fullmatch", "search")}
MODES |= dict.fromkeys(("sub", "subn", "split", "findall", "finditer"), "scan")
FLAGS_AT = {"compile": 1, "sub": 4, "subn": 4, "split": 3}
IN_PYTHON = {
    "[^]": r"[\s\S]",
    r"\p{L}": r"\w",
    r"\p{N}": r"\d",
    r"\p{Nd}": r"\d",
    r"\p{M}": "\u0300",
}
"""What Python spells otherwise than JavaScript, or what stands in for it."""


class Expression(NamedTuple):
    file: str
    name: str
    """Of its constant or function; in JavaScript the literal."""
    pattern: str | bytes | None
    """None if it is only known when the code runs."""
    flags: int = 0
    mode: str = "scan"


def in_python():
    paths = sorted((ROOT / "gaia_grpc").rglob("*.py"))
    sources = {each.relative_to(ROOT).as_posix(): each.read_text("utf-8") for each in paths}
    for file, source in sources.items():
        assert not re.search(r"\b(from re import|import re as|import regex)\b", source), file
        if "import re\n" not in source:
            continue
        known = vars(import_module(file.removesuffix(".py").replace("/", ".")))
        for statement in ast.parse(source).body:
            for call in filter(_is_of_re, ast.walk(statement)):
                name = _name_of(statement)
                modes = [MODES[call.func.attr]] if call.func.attr in MODES else []
                users = [source] if name.startswith("_") else sources.values()
                for mode in modes or _modes_of(name, users):
                    for pattern, flags in _patterns(call, name, known):
                        yield Expression(file, name, pattern, flags, mode)


def _is_of_re(node):
    called = getattr(node, "func", None)
    owner = getattr(getattr(called, "value", None), "id", "")
    return owner == "re" and called.attr in ("compile", *MODES)


def _name_of(statement):
    if isinstance(statement, ast.Assign):
        return ast.unparse(statement.targets[0])
    return getattr(statement, "name", "") or ast.unparse(statement.target)


def _modes_of(name, sources):
    """One that is not called by its name may be called in any way."""
    call = re.compile(rf"\b{name}(?:\[[^]]*\])?\.({'|'.join(MODES)})\b")
    found = {MODES[each] for text in sources if name in text for each in call.findall(text)}
    return sorted(found) or ["fullmatch", "scan"]


def _patterns(call, name, known):
    def value_of(node):
        return eval(ast.unparse(node), dict(known))

    given = [each.value for each in call.keywords if each.arg == "flags"]
    flags = sum(map(value_of, given + call.args[FLAGS_AT.get(call.func.attr, 2) :]))
    try:
        return [(value_of(call.args[0]), flags)]
    except NameError:  # a variable of a function, or of a table's comprehension
        return [(each.pattern, each.flags) for each in _within(known[name])] or [(None, 0)]


def _within(value):
    if isinstance(value, dict | list | tuple):
        for each in value.items() if isinstance(value, dict) else value:
            yield from _within(each)
    elif isinstance(value, re.Pattern):
        yield value


def in_javascript():
    for path in sorted([*ROOT.glob("gaia_grpc/**/*.js"), *ROOT.glob("js/src/**/*.ts")]):
        file = path.relative_to(ROOT).as_posix()
        is_built = file.startswith("gaia_grpc/web/sdk/") or file.endswith(".bundle.js")
        if not is_built:
            yield from in_script(file, path.read_text("utf-8"))


class _Lexer(JavascriptLexer):
    """Pygments by itself ends a template's `${` at the first brace."""

    tokens = {  # noqa: RUF012
        "interp-inside": [
            (r"\{", String.Interpol, ("interp-inside", "slashstartsregex")),
            *JavascriptLexer.tokens["interp-inside"],
        ],
        "interp": [
            (r"\$\{", String.Interpol, ("interp-inside", "slashstartsregex")),
            *JavascriptLexer.tokens["interp"],
        ],
    }


def in_script(file, source):
    for at, kind, text in _Lexer().get_tokens_unprocessed(source):
        if kind in Name and source.startswith("RegExp(", at):
            yield Expression(file, "RegExp", None)
        elif kind is String.Regex:
            pattern, _, letters = text[1:].rpartition("/")
            for theirs, ours in IN_PYTHON.items():
                pattern = pattern.replace(theirs, ours)
            pattern = re.sub(r"\(\?<(?=\w)", "(?P<", pattern)
            flags = sum(re.RegexFlag[each.upper()] for each in letters if each in "ims")
            repeats = "g" in letters or source.endswith("split(", 0, at)
            yield Expression(file, text, pattern, flags, "scan" if repeats else "search")
