"""Puts a switch at each place that can be broken, and imports files in that form.

A mutant does one of these:

- It drops an operand of `and` or `or`, or a filter of a comprehension.
- It makes the condition of an `if` always true, or always false.
- It drops a statement: a call, `del`, or an assignment to something other than a local name.
- It swaps `min` and `max`, or `any` and `all`.
- It reads a sibling in place of a name (`siblings.py`).
"""

import ast
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from pathlib import Path
from types import CodeType, ModuleType

from tests.mutants.mechanical import switches
from tests.mutants.mechanical.siblings import siblings_of

SWITCHES = "__switches__"
"""The name under which a rewritten module finds `switches`."""
OPPOSITES = {"min": "max", "max": "min", "any": "all", "all": "any"}
ASSERTIONS = ("invariant",)
"""Correct code never fails these calls, so no test would miss one."""
MAX_QUOTED_CHARACTERS = 90


class Kind(StrEnum):
    LOGIC = "logic"
    SIBLINGS = "siblings"


@dataclass(frozen=True, slots=True)
class Mutant:
    number: int
    path: Path
    function: str
    label: str
    """The place and the change, as in the output."""
    kind: Kind


class Rewriter(ast.NodeTransformer):
    """Rewrites one file, and appends its mutants to `mutants`."""

    def __init__(
        self,
        path: Path,
        lines: set[int],
        is_wanted: Callable[[Mutant], bool],
        mutants: list[Mutant],
    ) -> None:
        self._path, self._lines, self._is_wanted, self._mutants = path, lines, is_wanted, mutants
        self._source = path.read_bytes().splitlines()
        self._function = ""

    def compile(self) -> CodeType:
        tree = self.visit(ast.parse(self._path.read_bytes()))
        filename = str(self._path.resolve())
        return compile(ast.fix_missing_locations(tree), filename, "exec", dont_inherit=True)

    def _visit_function(self, node: ast.FunctionDef | ast.AsyncFunctionDef | ast.Lambda) -> ast.AST:
        """Leaves out decorators and defaults, which run at the import."""
        outer = self._function
        if isinstance(node, ast.Lambda):
            self._function = outer or "lambda"
            node.body = self.visit(node.body)
        else:
            self._function = node.name
            node.body = [self.visit(statement) for statement in node.body]
        self._function = outer
        return node

    visit_FunctionDef = visit_AsyncFunctionDef = visit_Lambda = _visit_function  # noqa: N815

    def visit_BoolOp(self, node: ast.BoolOp) -> ast.AST:
        self.generic_visit(node)
        neutral = isinstance(node.op, ast.And)
        *first, last = node.values
        node.values = [self._force(each, neutral, "drop the operand") for each in first]
        node.values.append(self._force(last, neutral, "drop the operand", switch="result"))
        return node

    def visit_comprehension(self, node: ast.comprehension) -> ast.AST:
        self.generic_visit(node)
        node.ifs = [self._force(each, True, "drop the filter") for each in node.ifs]
        return node

    def _visit_if(self, node: ast.If | ast.IfExp) -> ast.AST:
        # A false condition would be the same mutant as the one that drops the statement.
        guards_one_statement = (
            isinstance(node, ast.If)
            and not node.orelse
            and len(node.body) == 1
            and node.body[0].lineno in self._lines
            and self._can_drop(node.body[0])
        )
        self.generic_visit(node)
        node.test = self._force(node.test, True, "make true")
        if not guards_one_statement:
            node.test = self._force(node.test, False, "make false")
        return node

    visit_If = visit_IfExp = _visit_if  # noqa: N815

    def visit_Call(self, node: ast.Call) -> ast.AST:
        if _called_name(node) in ASSERTIONS:
            return node
        self.generic_visit(node)
        other = OPPOSITES.get(_called_name(node))
        if other and (number := self._add(node, f"use {other} in")):
            node.func = ast.IfExp(_call("keeps", number), node.func, ast.Name(other, ast.Load()))
        return node

    def _visit_name(self, node: ast.Name | ast.Attribute) -> ast.AST:
        siblings = siblings_of(node)
        rewritten = self.generic_visit(node)
        for sibling in siblings:
            if number := self._add(node, f"use {sibling} for", Kind.SIBLINGS):
                read = ast.parse(f"lambda: {sibling}", mode="eval").body
                rewritten = ast.copy_location(_call("sibling", number, rewritten, read), node)
        return rewritten

    visit_Name = visit_Attribute = _visit_name  # noqa: N815

    def visit_MatchValue(self, node: ast.MatchValue) -> ast.AST:
        """A pattern can't hold a call."""
        return node

    def _visit_statement(self, node: ast.stmt) -> ast.AST:
        can_drop = self._can_drop(node)
        self.generic_visit(node)
        if can_drop and (number := self._add(node, "drop the statement")):
            return ast.copy_location(ast.If(_call("keeps", number), [node], []), node)
        return node

    visit_Expr = visit_Assign = visit_AugAssign = visit_Delete = _visit_statement  # noqa: N815

    def _can_drop(self, node: ast.stmt) -> bool:
        """Leaves out the first assignment of a name: without it, any test fails."""
        match node:
            case ast.Expr(value=ast.Call() as call):
                return _called_name(call) not in ASSERTIONS
            case ast.Expr(value=value):
                return not isinstance(value, ast.Constant)
            case ast.Assign(targets=targets) if self._function != "__init__":
                parts = [part for each in targets for part in getattr(each, "elts", [each])]
                return all(isinstance(part, ast.Attribute | ast.Subscript) for part in parts)
        return isinstance(node, ast.AugAssign | ast.Delete)

    def _force(
        self, node: ast.expr, forced: bool, change: str, switch: str = "condition"
    ) -> ast.expr:
        number = self._add(node, change)
        if number is None:
            return node
        original = _call(switch, number, node, ast.Constant(forced))
        mutated: ast.expr = ast.Constant(forced)
        if any(isinstance(each, ast.NamedExpr) for each in ast.walk(node)):
            # `(node, forced)[1]` still assigns the name; without it, any test would fail.
            pair = ast.Tuple([node, mutated], ast.Load())
            mutated = ast.Subscript(pair, ast.Constant(1), ast.Load())
        return ast.copy_location(ast.IfExp(_call("keeps", number), original, mutated), node)

    def _add(
        self, node: ast.expr | ast.stmt, change: str, kind: Kind = Kind.LOGIC
    ) -> ast.Constant | None:
        """Returns the number of a new mutant; None if this one is not chosen."""
        lines = range(node.lineno, node.end_lineno + 1)
        if not self._function or self._lines.isdisjoint(lines):
            return None
        label = f"{self._path}:{node.lineno}:{node.col_offset + 1} {change} `{self._quote(node)}`"
        mutant = Mutant(len(self._mutants), self._path, self._function, label, kind)
        if not self._is_wanted(mutant):
            return None
        self._mutants.append(mutant)
        return ast.Constant(mutant.number)

    def _quote(self, node: ast.expr | ast.stmt) -> str:
        lines = self._source[node.lineno - 1 : node.end_lineno]
        lines[-1] = lines[-1][: node.end_col_offset]
        lines[0] = lines[0][node.col_offset :]
        return " ".join(b" ".join(lines).decode().split())[:MAX_QUOTED_CHARACTERS]


def _called_name(node: ast.Call) -> str:
    return node.func.id if isinstance(node.func, ast.Name) else ""


def _call(switch: str, *arguments: ast.expr) -> ast.Call:
    function = ast.Attribute(ast.Name(SWITCHES, ast.Load()), switch, ast.Load())
    return ast.Call(function, list(arguments), [])


class RewrittenFiles:
    """The chosen files with their mutants. After `install`, imports load the rewritten code."""

    def __init__(self, lines: Mapping[Path, set[int]], is_wanted: Callable[[Mutant], bool]) -> None:
        self.mutants: list[Mutant] = []
        self._codes = {
            path.resolve(): Rewriter(path, chosen, is_wanted, self.mutants).compile()
            for path, chosen in lines.items()
        }

    def install(self) -> None:
        sys.meta_path.insert(0, self)

    def find_spec(
        self, name: str, path: Sequence[str] | None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        spec = PathFinder.find_spec(name, path, target)
        if spec is None or spec.origin is None:
            return None
        if (code := self._codes.get(Path(spec.origin).resolve())) is None:
            return None
        spec.loader = _Loader(name, spec.origin, code)
        return spec

    def bypassed(self) -> list[Path]:
        """Returns the chosen files whose modules were loaded without switches, or from a copy."""
        paths = sorted({mutant.path for mutant in self.mutants})
        names = {
            path: ".".join(path.with_suffix("").parts).removesuffix(".__init__") for path in paths
        }
        modules = {path: sys.modules.get(name) for path, name in names.items()}
        return [path for path, module in modules.items() if module and SWITCHES not in vars(module)]


class _Loader(SourceFileLoader):
    def __init__(self, name: str, path: str, code: CodeType) -> None:
        super().__init__(name, path)
        self._code = code

    def exec_module(self, module: ModuleType) -> None:
        vars(module)[SWITCHES] = switches
        exec(self._code, vars(module))
