"""Shows the SDK's public names as Markdown. It reads the source, so no code runs."""

import re
import textwrap
from collections.abc import Collection, Iterator
from itertools import groupby
from pathlib import Path
from typing import Any

import griffe

from tests.reference.rpc_page import escape, link

MODULES = (
    "gaia_grpc.app",
    "gaia_grpc.client",
    "gaia_grpc.errors",
    "gaia_grpc.testing",
    "gaia_grpc.testing.plugin",
)
MAX_LINE = 100
DECORATORS = ("classmethod", "staticmethod", "contextmanager", "pytest.fixture")
STATEMENTS = {
    "__enter__": "with",
    "__aenter__": "async with",
    "__iter__": "for",
    "__aiter__": "async for",
    "__await__": "await",
}
HEAD = """\
# Python API reference

<!-- `make reference` writes this page from the docstrings. -->
<!-- fmt:off -->

This page has the public names of the SDK. [Python SDK](../workers/python-sdk.md) and
[Test your app](../apps/test-your-app.md) show how to use them. Types such as `task_pb2.Task` are
the messages of the [gRPC API](rpc.md#messages-and-enums). A class such as `BlockingTasks` has the
methods of `TasksApi`, without `await`.
"""


def sdk_page(root: Path) -> str:
    loader = griffe.GriffeLoader(search_paths=[root], allow_inspection=False)
    loader.load("gaia_grpc", try_relative_path=False)
    modules = {name: _exported(loader.modules_collection[name]) for name in MODULES}
    public = {each.path for found in modules.values() for each in found.values()}
    parts = [HEAD.rstrip()]
    parts.append("\n".join(f"- {link(name)}" for name in modules))
    for module, found in modules.items():
        summary = loader.modules_collection[module].docstring.value.partition("\n\n")[0]
        parts += [f"## {module}", escape(summary), ", ".join(map(link, found))]
        for name, each in found.items():
            parts += [f"### {name}", *_describe(each, public)]
    return "\n\n".join(parts) + "\n"


def _exported(module: Any) -> dict[str, Any]:
    """Returns `__all__`; without it, the module's own public names except pytest's hooks."""
    own = [name for name, each in module.members.items() if not each.is_alias]
    names = module.exports or [name for name in own if not name.startswith(("_", "pytest_"))]
    return {name: _target(module.members[name]) for name in sorted(names, key=str.lower)}


def _target(member: Any) -> Any:
    return member.final_target if member.is_alias else member


def _describe(thing: Any, public: Collection[str]) -> Iterator[str]:
    yield f"```py\n{_signature(thing)}\n```"
    yield from _docstring(thing)
    if not thing.is_class:
        return
    if init := _constructor(thing):
        yield from _docstring(init)
    if statements := [
        f"`{word}`" for name, word in STATEMENTS.items() if name in thing.all_members
    ]:
        yield f"It works with {', '.join(statements)}."
    # A public base class has its own section.
    shown = {name for base in thing.mro() if base.path in public for name in base.all_members}
    members = [
        _target(each)
        for name, each in thing.all_members.items()
        if not name.startswith("_") and (name not in shown or name in thing.members)
    ]
    if attributes := [each for each in members if each.is_attribute]:
        yield "\n".join(
            " ".join([f"- `{_signature(each)}`", *" ".join(_docstring(each)).split()])
            for each in attributes
        )
    for each in members:
        if each.is_function:
            yield f"#### {thing.name}.{each.name}"
            yield from _describe(each, public)


def _constructor(cls: Any) -> Any:
    """Returns the class's own `__init__`, unless its docstring says to use something else."""
    init = cls.members.get("__init__")
    return None if init and init.docstring and init.docstring.value.startswith("Use ") else init


def _signature(thing: Any) -> str:
    if thing.is_attribute:
        return _attribute(thing)
    name = thing.name + _type_parameters(thing)
    if thing.is_type_alias:
        return f"type {name} = {thing.value}"
    if thing.is_class:
        bases = f"({', '.join(map(str, thing.bases))})" if thing.bases else ""
        init = _constructor(thing)
        made = f"\n{_call(thing.name, init, '')}" if init else ""
        return f"class {name}{bases}{made}"
    decorators = [str(each.value) for each in thing.decorators]
    marks = "".join(f"@{each}\n" for each in decorators if any(d in each for d in DECORATORS))
    start = f"{'async ' if 'async' in thing.labels else ''}def {name}"
    return marks + _call(start, thing, f" -> {thing.returns}" if thing.returns else "")


def _type_parameters(thing: Any) -> str:
    names = [
        {"type-var-tuple": "*", "param-spec": "**"}.get(each.kind.value, "") + each.name
        for each in thing.type_parameters
    ]
    return f"[{', '.join(names)}]" if names else ""


def _attribute(thing: Any) -> str:
    annotation, value = thing.annotation, thing.value
    if thing.labels == {"instance-attribute"}:
        # `self.tasks = TasksApi(connection)` shows a type; other values mean nothing to a caller.
        if not annotation and isinstance(value, griffe.ExprCall) and str(value)[0].isupper():
            annotation = value.function
        value = None
    if _wrapped(thing):
        return f"{thing.name}(...)"
    text = f"{thing.name}: {annotation}" if annotation else thing.name
    hidden = value is None or len(str(value)) > MAX_LINE or str(value).startswith("_")
    return text if hidden else f"{text} = {value}"


def _wrapped(thing: Any) -> str:
    """Returns `Client.call` for `call = blocking(Client.call)`; empty for anything else."""
    found = thing.is_attribute and re.match(r"[a-z_]+\(([A-Z][a-z][\w.]+)[,)]", str(thing.value))
    return found[1] if found else ""


def _call(start: str, function: Any, end: str) -> str:
    words: list[str] = []
    for each in function.parameters:
        stars = {"variadic positional": "*", "variadic keyword": "**"}.get(each.kind.value, "")
        if each.kind.value == "keyword-only" and not any(word[0] == "*" for word in words):
            words.append("*")
        if each.name not in ("self", "cls") and not each.name.startswith("_"):
            word = stars + each.name + (f": {each.annotation}" if each.annotation else "")
            has_default = each.default is not None and not stars
            words.append(f"{word} = {_default(each.default, function)}" if has_default else word)
    line = f"{start}({', '.join(words)}){end}"
    if len(line) <= MAX_LINE:
        return line
    return "\n".join([f"{start}(", *(f"    {word}," for word in words), f"){end}"])


def _default(value: Any, function: Any) -> str:
    """Returns the value of a constant if it is a number or a text, else the expression."""
    if isinstance(value, griffe.ExprName) and value.canonical_path.startswith("gaia_grpc."):
        constant = _target(function.modules_collection[value.canonical_path])
        if constant.is_attribute and isinstance(constant.value, str):
            return constant.value
    return str(value)


def _docstring(thing: Any) -> Iterator[str]:
    if wrapped := _wrapped(thing):
        yield f"The blocking form of `{wrapped}`, with the same arguments."
    for section in thing.docstring.parse("google", warnings=False) if thing.docstring else ():
        if isinstance(section.value, str):
            paragraphs = section.value.split("\n\n")
            for is_code, same in groupby(paragraphs, lambda each: "\n    " in f"\n{each}"):
                text = "\n\n".join(same)
                yield f"```py\n{textwrap.dedent(text)}\n```" if is_code else escape(text)
        else:
            yield f"{section.kind.value.title()}:"
            yield "\n".join(map(_item, section.value))


def _item(item: Any) -> str:
    name = getattr(item, "name", "") or item.annotation
    return f"- `{name}`: {escape(' '.join(item.description.split()))}"
