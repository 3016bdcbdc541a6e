"""Several choices in one cell: `Lima|Quito`, `["Lima", "Quito"]`, `a) Lima b) Quito`."""

import ast
import json
import re
import warnings
from collections.abc import Sequence
from contextlib import suppress
from typing import Final

_SEPARATORS: Final = ("\n", "||", "|", ";;", ";", " / ", ",")
_LABEL: Final = re.compile(r"(?<![^\s|;,])\(?([A-Ja-j]) ?(?:\)|[.:] |->)")


def separator_of(cells: Sequence[str]) -> str:
    """Returns what divides the choices in most cells of a column."""
    filled = [each for each in cells if each]
    return next((at for at in _SEPARATORS if 2 * sum(at in e for e in filled) > len(filled)), "\n")


def split(cell: str, separator: str) -> tuple[list[str], bool]:
    """Returns the choices, and whether their bounds are sure: a separator may be part of one."""
    for found in (literal(cell), _labelled(cell)):
        if found is not None:
            return found, True
    # In `[0, 1]|[0, 2]` the brackets belong to the choices.
    is_wrapped = cell[:1] + cell[-1:] in ("[]", "{}") and cell[-1] not in cell[:-1]
    inner = cell[1:-1] if is_wrapped else cell
    return [each.strip() for each in inner.removesuffix(separator).split(separator)], not cell


def literal(cell: str) -> list[str] | None:
    """Reads a list as JSON or Python write it, or an object with the keys A, B, C."""
    if cell[:1] + cell[-1:] not in ("[]", "{}"):
        return None
    found = None
    with suppress(ValueError, SyntaxError, TypeError, RecursionError, MemoryError):
        try:
            found = json.loads(cell, parse_float=str, parse_int=str)
        except ValueError:
            with warnings.catch_warnings(action="ignore"):
                found = ast.literal_eval(cell)
        if isinstance(found, dict) and "abcdefghij".startswith("".join(sorted(found)).lower()):
            found = [found[each] for each in sorted(found)]
        if isinstance(found, list) and all(isinstance(each, str | int | float) for each in found):
            return [str(each).strip().encode(errors="replace").decode() for each in found]
    return None


def _labelled(cell: str) -> list[str] | None:
    before, *parts = _LABEL.split(cell)
    if before or len(parts) < 4 or not "abcdefghij".startswith("".join(parts[::2]).lower()):
        return None
    *texts, last = [each.strip() for each in parts[1::2]]
    ends = (at for at in _SEPARATORS if all(each.endswith(at) for each in texts))
    end = next((at for at in ends if not last.endswith(at)), "")
    return [*(each.removesuffix(end).strip() for each in texts), last]
