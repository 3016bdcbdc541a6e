"""Reads the questions or names that a teacher pastes or picks. It stores nothing.

Fields on the socket:

- `read_set`: `name`, and a file as `data` in base64; optional `words` for `true` and `false`, and
  `columns`, `key`, `header` or `no_header`. With `bank` it reads up to 1,000 questions instead of
  50. It stores nothing. The response has `title`, `questions` and their `lines`, `decimal_comma`,
  and `left_out` and `notes` with `line`, `code` and `parameters`, and `table`.
- `read_names`: `name`, and a list of names as `data` in base64; optional `others`, the names that
  the class has. It stores nothing. The response has `names`, `left_out` and `note`; `short` has the
  first 100 names as students see them, and `equal` the names that occur twice. With a `question`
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
    reading = Reading(request.texts("columns"), request.text("key"), _has_header(request))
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
    new = found.names[:MAX_PREVIEWED]
    whole = {f"{at:03}": typed_name(text) for at, text in enumerate([*others, *new])}
    short, counts = short_names(whole), Counter(each.full.casefold() for each in whole.values())
    spellings = {each.full.casefold(): each.full for each in whole.values()}
    return asdict(found) | {
        "short": [short[each] for each in whole][len(others) :],
        "equal": [name for key, name in spellings.items() if name and counts[key] > 1],
    }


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
