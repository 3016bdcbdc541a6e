"""What a later run sees of a step's stored error."""

import json
import subprocess
import sys
from dataclasses import dataclass
from enum import Enum
from http import HTTPStatus
from types import ModuleType
from urllib.error import HTTPError

import httpx2
import pydantic
import pytest
from pydantic_core import PydanticCustomError

from gaia_grpc.client import Fail, Retry
from gaia_grpc.client._typed.values._step_errors import load_error, store_error
from gaia_grpc.errors import FieldViolation, InvalidArgumentError, TaskFailedError, UndecodableError


@dataclass(frozen=True, slots=True)
class QuotaError(Exception):
    status: int
    max_tokens: int


class WrappingError(LookupError):
    def __init__(self, cause):
        self.cause = cause

    def __str__(self):
        return f"because of {self.cause}"


def raised_by(function, *arguments):
    with pytest.raises(ValueError, match=r".") as raised:
        function(*arguments)
    return raised.value


def stored_and_loaded(error):
    return load_error(json.loads(json.dumps(store_error(error), allow_nan=False)))


@pytest.mark.parametrize(
    ("error", "attributes"),
    [
        (TimeoutError(), "args"),
        (KeyError(("a", 1)), "args"),
        (FileNotFoundError(2, "No such file", "a.txt"), "args errno strerror filename"),
        (raised_by(b"\xff".decode), "args start reason object"),
        (raised_by(json.loads, "{"), "args pos doc"),
        (subprocess.CalledProcessError(1, ["ls"], b"out"), "returncode cmd stdout"),
        (QuotaError(status=HTTPStatus.GONE, max_tokens=5), "status max_tokens"),
        (Fail("no", error_type="Refused"), "error_type"),
        (Retry("busy", after=3), "after"),
        (TaskFailedError("failed", task_id="t-1", error_type="A"), "task_id error_type metadata"),
        (InvalidArgumentError("bad", violations=[FieldViolation("a", "b")]), "violations message"),
    ],
)
def test_an_error_keeps_its_class_message_and_attributes(error, attributes):
    loaded = stored_and_loaded(error)
    assert (type(loaded), str(loaded), repr(loaded)[:15]) == (
        type(error),
        str(error),
        repr(error)[:15],
    )
    for name in attributes.split():
        assert getattr(loaded, name) == getattr(error, name)


@pytest.mark.parametrize(
    "error",
    [
        WrappingError(OSError("full")),
        KeyError(object()),
        HTTPError("http://127.0.0.1/", 503, "busy", None, None),
        raised_by(pydantic.TypeAdapter(list[int]).validate_python, ["many"]),
    ],
)
def test_the_message_stays_although_it_is_computed_from_an_object(error):
    loaded = stored_and_loaded(stored_and_loaded(error))
    assert isinstance(loaded, type(error))
    assert (type(loaded).__name__, str(loaded)) == (type(error).__name__, str(error))
    if isinstance(error, pydantic.ValidationError):
        assert [(each["type"], each["loc"]) for each in loaded.errors()] == [("int_parsing", (0,))]


def test_a_group_keeps_its_members():
    group = ExceptionGroup("all", [KeyError("a"), ExceptionGroup("some", [Fail("b")])])
    assert repr(stored_and_loaded(group)) == repr(group)


def test_a_huge_group_is_bounded_and_keeps_each_class():
    group = ExceptionGroup("all", [*(ValueError("x" * 20_000) for _ in range(500)), KeyError()])
    assert len(json.dumps(store_error(group))) < 50_000
    assert stored_and_loaded(group).subgroup(KeyError)


def test_a_model_that_would_change_is_left_out_of_the_copy():
    error = ValueError("refused")
    error.login = pydantic.create_model("Login", pin=(pydantic.SecretStr, ...))(pin="1234")
    assert not hasattr(stored_and_loaded(error), "login")


def test_credentials_are_not_stored():
    error = ValueError("refused")
    error.api_key, error.headers = "dummy", [("x", "dummy")]
    error.request = {"Authorization": "dummy", "access_token": "dummy", "model": "m"}
    assert "dummy" not in json.dumps(store_error(error))
    assert stored_and_loaded(error).request == {"model": "m"}


@pytest.mark.parametrize(
    "name", ["this:Error", "lazy:Error", "builtins:dict", "builtins:SystemExit"]
)
def test_only_a_loaded_exception_is_selected_and_never_its_base(name, monkeypatch):
    monkeypatch.setitem(sys.modules, "lazy", lazy := ModuleType("lazy"))
    lazy.__getattr__ = (asked := []).append
    stored = store_error(IndexError("gone"))
    stored["classes"][0] = name
    group = {**store_error(ExceptionGroup("all", [KeyError()])), "members": [stored]}
    for each in stored, group:
        with pytest.raises(UndecodableError, match=f"{name} of its error is not loaded; import"):
            load_error(each)
    assert not asked
    assert "this" not in sys.modules


class Level(Enum):
    LOW = "low"


class RefusedError(Exception):
    status: HTTPStatus

    def __init__(self, level: Level | None):
        self.level, self.status = level, HTTPStatus.GONE


def test_an_enum_is_restored_by_its_annotation():
    loaded = stored_and_loaded(RefusedError(Level.LOW))
    assert (loaded.level, loaded.status.name) == (Level.LOW, "GONE")


def test_a_response_or_model_brings_no_credentials_and_is_bounded():
    error = ValueError()
    error.response = httpx2.Response(400, json={"api_key": "dummy", "code": 1})
    error.settings = pydantic.create_model("Settings", api_key=(str, "dummy"))()
    error.essay = pydantic.RootModel[str]("dummy" * 10_000)
    assert "dummy" not in json.dumps(store_error(error))
    assert stored_and_loaded(error).response.json() == {"code": 1}


@pytest.mark.parametrize("content", [b"x" * 9_000, [b"unread"]], ids=["long", "unread"])
def test_a_response_without_its_text_says_that_it_is_a_copy(content):
    error = ValueError()
    error.response = httpx2.Response(400, content=content)
    with pytest.raises(AttributeError, match=r"'text'.*stored copy"):
        stored_and_loaded(error).response.json()


class Grade(pydantic.BaseModel):
    score: int = pydantic.Field(gt=0)
    notes: list[str] = []

    @pydantic.field_validator("notes")
    @classmethod
    def refuse(cls, notes):
        raise PydanticCustomError("own", "has {n}", {"n": 1}) if notes else ValueError("empty")


@pytest.mark.parametrize(
    "value", ["{", "{}", '{"score":0,"notes":1}', {"notes": 1}, {"notes": []}, {"notes": ["a"]}]
)
def test_a_validation_error_keeps_its_problems(value):
    validate = Grade.model_validate_json if isinstance(value, str) else Grade.model_validate
    loaded = stored_and_loaded(error := raised_by(validate, value))
    assert (repr(loaded.errors()), loaded.json()) == (repr(error.errors()), error.json())
    assert (type(loaded), str(loaded)) == (type(error), str(error))
