"""Reads the questions or names that a teacher pastes or picks. It stores nothing.

Fields on the socket:

- `read_set`: `name`, and a file as `data` in base64; optional `words` for `true` and `false`, and
  `columns`, `key`, `header` or `no_header`, and the `decimal_comma` of the set that gets the
  questions. With `bank` it reads up to 1,000 questions instead of 50.
  The response has `title`, `questions` and their `lines`, `decimal_comma`,
  and `left_out` and `notes` with `line`, `code` and `parameters`, and `table`.
- `read_names`: `name`, and a list of names as `data` in base64; optional `others`, the names that
  the class has. The response has `names`, `left_out` and `note`. Each of the `others` makes one of
  the names `known`, and the rest are `new`. `short` has the first 100 names, or with `only_new` the
  new ones, as students see them, and `equal` those that would occur twice. With a `question`
  (`heading`, `columns`, `text`) they are a guess: answer with `header` or `no_header`, and
  `columns`, each `given`, `family` or empty.
"""

import asyncio
import base64
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict
from functools import partial
from typing import Any
from weakref import WeakValueDictionary

from gaia_grpc.client import Client
from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.apart import read_apart
from gaia_grpc.files.class_lists import read_class_list
from gaia_grpc.files.questions import sets as question_sets
from gaia_grpc.files.questions.tables import Reading
from gaia_grpc.files.unknown_headings import Answer
from gaia_grpc.web.messages import MAX_JOINED, MAX_TEXT, Request, plain_all
from gaia_grpc.web.signin.names import Names, short_names, typed_name
from gaia_grpc.web.topics.own_classes import name_key

MAX_READINGS = 8
"""At once, each in a process. A teacher has one of them."""
MAX_PREVIEWED = 100
"""More names than an own class may have."""
_THREADS = ThreadPoolExecutor(MAX_READINGS, "import")
_TURNS: WeakValueDictionary[str, asyncio.Lock] = WeakValueDictionary()


async def read_set(client: Client, request: Request, names: Names) -> dict[str, Any]:
    """Returns the questions of a file, and why lines are left out."""
    words = request.texts_by_key("words")
    true_false = words.get("true", "True"), words.get("false", "False")
    has_comma = request.flag("decimal_comma") if "decimal_comma" in request else None
    reading = Reading(
        request.texts("columns"), request.text("key"), _has_header(request), has_comma
    )
    reader = partial(question_sets.read_set, true_false=true_false, reading=reading)
    found = await _read(request, partial(reader, as_bank=request.flag("bank")))
    return {
        "title": found.title,
        "decimal_comma": found.decimal_comma,
        "questions": plain_all(found.questions),
        "lines": found.lines,
        "left_out": [asdict(each) for each in found.left_out],
        "notes": [asdict(each) for each in found.notes],
        "table": found.table and asdict(found.table),
    }


async def read_names(client: Client, request: Request, names: Names) -> dict[str, Any]:
    """Returns the names of a file, and how students would see them among the `others`."""
    others = request.texts("others")[:MAX_PREVIEWED]
    answer = Answer(_has_header(request), request.texts("columns"))
    found = await _read(request, partial(read_class_list, answer=answer))
    known, new = _divide(found.names, others)
    added = (new if request.flag("only_new") else found.names)[:MAX_PREVIEWED]
    whole = {f"{at:03}": typed_name(text) for at, text in enumerate([*others, *added])}
    short, counts = short_names(whole), Counter(each.full.casefold() for each in whole.values())
    spellings = {each.full.casefold(): each.full for each in whole.values()}
    return asdict(found) | {
        "known": known,
        "new": new,
        "short": [short[each] for each in whole][len(others) :],
        "equal": [name for key, name in spellings.items() if name and counts[key] > 1],
    }


def _divide(names: list[str], others: list[str]) -> tuple[list[str], list[str]]:
    """Returns the names that `others` has, and the rest. A second Anna in a list is a new one."""
    left, known, new = Counter(map(name_key, others)), list[str](), list[str]()
    for each in names:
        left[key := name_key(each)] -= 1
        (new if left[key] < 0 else known).append(each)
    return known, new


def _has_header(request: Request) -> bool | None:
    return False if request.flag("no_header") else request.flag("header") or None


async def _read[Result](request: Request, reader: Callable[[str, bytes], Result]) -> Result:
    name = request.text("name", longest=MAX_TEXT)
    try:
        data = base64.b64decode(request.text("data", longest=MAX_JOINED), validate=True)
    except ValueError:
        raise InvalidArgumentError("data must be base64") from None
    who = request.text("teacher_id") or request.text("classroom_id")
    turn = _TURNS.setdefault(who, asyncio.Lock())
    await turn.acquire()
    work = asyncio.wrap_future(_THREADS.submit(read_apart, partial(reader, name, data)))
    # The process goes on if the socket closes, and so long it keeps the turn.
    work.add_done_callback(lambda _: turn.release())
    try:
        return await asyncio.shield(work)
    except InvalidArgumentError as error:
        reason = error.metadata["code"].upper()
        raise InvalidArgumentError(error.message, reason=reason, metadata=error.metadata) from error
