"""Turns the HTML of a question into plain text that means the same.

Lists keep their numbers, and code its indentation. `<u>a</u>` is `_a_`, and `<b>no</b>` is `*no*`.
"""

import html
import re
from dataclasses import dataclass, field
from typing import Final

_TAG: Final = re.compile(r"<(/?)([a-zA-Z][a-zA-Z0-9:]*+)([^<>]*+)>|<!--[^<>]*+>")
_ENTITY: Final = re.compile(r"&#?[a-zA-Z0-9]{1,24};")
_BLOCKS: Final = frozenset(
    "p div br hr li ol ul dl dt dd pre blockquote center section h1 h2 h3 h4 h5 h6".split()  # noqa: SIM905
)
_MEDIA: Final = frozenset(
    {"img", "svg", "audio", "video", "iframe", "object", "embed", "table", "math"}
)
_MARKS: Final = {
    **dict.fromkeys(("u", "ins"), "_"),
    **dict.fromkeys(("b", "strong", "i", "em", "mark"), "*"),
    **dict.fromkeys(("s", "strike", "del"), "~~"),
}
_STYLES: Final = {"underline": "_", "line-through": "~~", "bold": "*", "italic": "*"}
_SMALL: Final = {
    "sup": ("^", str.maketrans("0123456789+-\u2212", "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁻")),
    "sub": ("_", str.maketrans("0123456789+-\u2212", "₀₁₂₃₄₅₆₇₈₉₊₋₋")),
}
_KNOWN: Final = frozenset({
    *_BLOCKS, *_MARKS, *_SMALL, "a", "span", "font", "code", "tt", "kbd", "samp", "var", "small",
    "big", "abbr", "cite", "label", "o:p", "style", "script",
})  # fmt: skip
_ROMAN: Final = ("i", "ii", "iii", "iv", "v", "vi", "vii", "viii", "ix", "x", "xi", "xii")
_DEPTH: Final = 40
_SPACE, _BREAK = "\xa0", "\x00"
"""A space that stays, and the end of a block, of which several make one line break."""


@dataclass(slots=True)
class _Element:
    name: str
    attributes: str = ""
    children: list[_Element | str] = field(default_factory=list)

    def get(self, name: str) -> str:
        return re.split("[\"' ]", self.attributes.partition(f" {name}=")[2].lstrip("\"'"))[0]

    def size(self) -> int:
        return sum(len(e.strip()) if isinstance(e, str) else e.size() for e in self.children)


def unescape(text: str) -> str:
    """Unlike a browser it leaves `a&not_b` alone."""
    return _ENTITY.sub(lambda found: html.unescape(found[0]), text)


def plain_text(
    markup: str, *, keeps_spaces: bool = False, stresses: bool = True
) -> tuple[str, bool]:
    """Returns the text, and whether the HTML has more than text can show, such as a picture.

    Without `stresses`, bold and italics get no marks.
    """
    root, has_media = _parse(markup.replace(_BREAK, ""))
    blocks = _render(root, root.size(), keeps_spaces, "" if stresses else "*").split(_BREAK)
    text = "\n".join(each.strip("\n") for each in blocks if each.strip())
    lines = (re.sub(" +", " ", each).lstrip(" ").rstrip() for each in text.split("\n"))
    return "\n".join(lines).replace(_SPACE, " "), has_media


def _parse(markup: str) -> tuple[_Element, bool]:
    """Keeps text that only looks like HTML, such as `List<String>` and `a<b and c>d`."""
    path, has_media, end = [_Element("")], False, 0
    for tag in _TAG.finditer(markup):
        name, attributes = (tag[2] or "").lower(), tag[3] or ""
        has_media = has_media or name in _MEDIA
        if name and (name not in _KNOWN or (attributes.strip("/ \n") and "=" not in attributes)):
            continue
        path[-1].children.append(unescape(markup[end : tag.start()]))
        end, names = tag.end(), [each.name for each in path]
        if name in names[1:] and (tag[1] or name == names[-1] == "li"):
            del path[len(names) - 1 - names[::-1].index(name) :]
        if name and (not tag[1] or name == "br"):
            path[-1].children.append(element := _Element(name, attributes))
            if name not in ("br", "hr") and len(path) < _DEPTH:
                path.append(element)
    path[-1].children.append(unescape(markup[end:]))
    return path[0], has_media


def _render(element: _Element, whole: int, keeps_spaces: bool, unused: str) -> str:
    """`whole` is the size of all text, and `unused` has the marks that are not made in here."""
    name, style = element.name, element.attributes.partition("style=")[2].replace(" ", "")
    if name in ("style", "script") or "display:none" in style:
        return ""
    mark = _MARKS.get(name) or next((_STYLES[each] for each in _STYLES if each in style), "")
    mark = "" if mark in unused or element.size() == whole else mark
    keeps_spaces = keeps_spaces or name in ("pre", "code") or "white-space:pre" in style
    unused += mark + "*" * (name in ("pre", "code"))
    pieces, number = [], _whole_number(element.get("start"), 1)
    for each in element.children:
        if isinstance(each, str):
            pieces.append(
                each.replace(" ", _SPACE) if keeps_spaces else re.sub("[\t\n]", " ", each)
            )
            continue
        text = _render(each, whole, keeps_spaces, unused)
        if each.name == "li":
            number = _whole_number(each.get("value"), number)
            text = text.strip(f"{_BREAK} \n").replace(_BREAK, _BREAK + 2 * _SPACE)
            text = f"{_BREAK}{_label(element, number)} {text}{_BREAK}"
            number += -1 if "reversed" in element.attributes else 1
        pieces.append(text)
    text = "".join(pieces)
    # `2*x*` would be a product.
    if mark and (inner := text.strip(f"{_BREAK}{_SPACE} \n")) and (mark != "*" or inner[1:]):
        text = text.replace(inner, f"{mark}{inner}{mark}", 1)
    if name in _SMALL:
        return _small(name, text)
    if (address := unescape(element.get("href"))).startswith("http") and address not in text:
        return f"{text} ({address})"
    if name not in _BLOCKS:
        return text
    indent = re.search("(?:margin|padding)-left:([0-9]{2,3})px", style)
    return _BREAK + _SPACE * (int(indent[1]) // 10 if indent else 0) + text + _BREAK


def _whole_number(text: str, default: int) -> int:
    return int(text) if text.isdecimal() and len(text) < 7 else default


def _label(parent: _Element, number: int) -> str:
    if parent.name != "ol":
        return "•"
    kind, label = parent.get("type"), str(number)
    if found := re.search("(lower|upper)-(alpha|latin|roman)", parent.attributes):
        kind = ("iI" if found[2] == "roman" else "aA")[found[1] == "upper"]
    if kind in ("a", "A") and 0 < number <= 26:
        label = chr(ord("a") + number - 1)
    elif kind in ("i", "I") and 0 < number <= len(_ROMAN):
        label = _ROMAN[number - 1]
    return f"{label.upper() if kind.isupper() else label}."


def _small(name: str, text: str) -> str:
    """Without its form, 10 to the power of 2 would be 102."""
    sign, letters = _SMALL[name]
    if not text.strip(f"0123456789+-\u2212 {_SPACE}"):
        return text.translate(letters)
    return f"{sign}({text})" if text[1:] else sign + text
