"""Iterables, unvalidated defaults and the types of Python 3.15, as arguments and steps."""

import sys
from collections import deque
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, make_dataclass
from pathlib import Path
from typing import TypedDict

import pytest
from google.protobuf.duration_pb2 import Duration
from pydantic import BaseModel, Field, create_model, field_validator, model_validator

from gaia_grpc.app import App, step
from gaia_grpc.client._typed.values._classes import loaded_classes
from gaia_grpc.client._typed.values._codec import TypedCodec, return_codec
from gaia_grpc.client._typed.values._step_values import StepCodec
from gaia_grpc.errors import InvalidArgumentError
from tests.client.test_typed_waits import attempt


class Part(TypedDict):
    text: str


class Message(TypedDict):
    content: str | Iterable[Part]


class Request(BaseModel):
    parts: Iterable[Part]


class Nameless(BaseModel):
    id: int
    name: str = None
    title: str = Field("", min_length=1)


class OneOf(BaseModel):
    text: str | None = None
    url: str | None = None

    @model_validator(mode="after")
    def has_one(self):
        assert len(self.model_fields_set) == 1
        return self


@dataclass
class Proposed:
    points: int


@dataclass
class Confirmed:
    points: int


type Either[A, B] = A | B
type Pauses = list[Duration]


def sent(hint, value):
    return (codec := TypedCodec(hint)).decode(codec.encode(value))


@pytest.mark.parametrize(
    ("hint", "value"),
    [
        (list[Message], [{"content": "Why?"}, {"content": [{"text": "a"}]}]),
        (Nameless, Nameless(id=1)),
        (list[OneOf], [OneOf(text="a"), OneOf(url=None)]),
        (frozendict[str, int], frozendict(b=1, a=2)),
        (Pauses, [Duration(seconds=3)]),
    ],
    ids=["iterable", "invalid defaults", "set fields", "frozendict", "alias of protobuf"],
)
async def test_a_value_arrives_as_an_argument_and_as_the_value_of_a_step(hint, value):
    def make() -> hint:
        return value

    async def body():
        assert await step("make", make) == value

    assert sent(hint, value) == value
    await attempt(body)


def test_a_frozendict_is_a_mapping():
    assert sent(Mapping[str, int], frozendict(a=1)) == {"a": 1}


def test_an_iterable_is_read_as_a_list_also_in_a_class_that_is_defined_late(monkeypatch):
    @dataclass
    class Chat:
        last: LateMessage  # noqa: F821

    codec = TypedCodec(Chat)
    monkeypatch.setitem(globals(), "LateMessage", Message)
    codec._declared.rebuild(_types_namespace=globals())
    assert codec.decode(b'{"last":{"content":"Why?"}}') == Chat({"content": "Why?"})


def test_a_model_with_an_iterator_can_be_sent_twice_unless_that_was_read():
    request = Request(parts=[{"text": "a"}])
    assert sent(Request, request).parts == sent(Request, request).parts == [{"text": "a"}]
    next((request := Request(parts=[{"text": "a"}])).parts)
    with pytest.raises(InvalidArgumentError, match="was read before"):
        sent(Request, request)


def test_an_iterator_arrives_whole_or_is_refused():
    kind = make_dataclass("Marks", [("items", Iterable[int])], slots=True, frozen=True)
    assert sent(kind, kind(iter([1]))).items == [1]
    assert sent(tuple[Iterable[int]], (map(int, "12"),)) == ([1, 2],)
    for items in (map(int, "12x4"), iter([1, None, 3])):
        with pytest.raises(InvalidArgumentError):
            sent(Iterable[int], items)


async def test_a_child_gets_the_items_of_an_iterator():
    @App().task("count")
    async def count(request: Request) -> int:
        return len(request.parts)

    assert await attempt(lambda: count.map("count", [Request(parts=[{"text": "a"}])])) == [1]


class Export(BaseModel):
    folder: Path = "exports"


class Greeting(BaseModel):
    text: str = "Hello"

    @field_validator("text")
    @classmethod
    def in_lower_case(cls, text):
        return text.lower()


class Summary(BaseModel):
    word_count: int = Field(serialization_alias="wordCount")


@pytest.mark.parametrize(
    ("hint", "value", "text"),
    [
        (deque[int], deque([1], maxlen=3), "loses its maxlen; send a list"),
        (Either[Proposed, Confirmed], Confirmed(1), "Confirmed arrives as Proposed"),
        (Export, Export(), r"Export\.folder.*give its default the annotated type"),
        (Greeting, Greeting(), r"Greeting\.text.*a default that its validators keep"),
        (Summary, Summary(word_count=1), "word_count.*use `alias`"),
    ],
    ids=["deque", "alias of a union", "type of a default", "changed default", "alias"],
)
def test_a_refusal_names_the_field_and_a_remedy_for_its_case(hint, value, text):
    with pytest.raises(InvalidArgumentError, match=text):
        sent(hint, value)


def test_a_quoted_annotation_may_have_type_parameters():
    def by_number[T](value: T) -> "dict[int, T]": ...  # noqa: UP037

    assert return_codec(by_number).decode(b'{"1":"a"}') == {1: "a"}


def test_a_model_from_an_older_python_is_told_from_another_of_its_name():
    kinds = [create_model("Out", code=(each | None, ...)) for each in (str, int)]
    line = StepCodec(lambda: None).store(kinds[0](code="007"))
    line["models"]["types"] += 1  # Python 3.11 printed a union differently
    assert StepCodec(lambda: None).load(line) == kinds[0](code="007")


def test_a_stored_class_is_found_if_the_program_imports_it_lazily(tmp_path, monkeypatch):
    for name in ("lazy_marks", "unknown_marks"):
        (tmp_path / f"{name}.py").write_text("class MarkError(Exception): ...")
    monkeypatch.syspath_prepend(tmp_path)
    exec("lazy from lazy_marks import MarkError", {"__name__": "program"})
    try:
        assert len(loaded_classes("lazy_marks:MarkError", Exception)) == 1
        assert loaded_classes("unknown_marks:MarkError", Exception) == []
    finally:
        sys.modules.pop("lazy_marks", None)
