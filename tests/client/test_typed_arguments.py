"""A map gets the results of its own arguments, or fails."""

from datetime import datetime
from typing import Annotated
from zoneinfo import ZoneInfo

import pytest
from pydantic import Field, SecretStr

from gaia_grpc.app import App, step
from gaia_grpc.client import Fail, Retry, current_job
from gaia_grpc.client._typed.values._codec import TypedCodec


class Words:
    """Each run is a retry of one flow, which maps a child over the argument."""

    def __init__(self, hint):
        async def words(argument) -> list[str]:
            return list(argument)

        words.__annotations__["argument"] = hint
        self.child, self.store = App().task("words")(words), {}

    async def run(self, *arguments):
        async def flow(_: None) -> list:
            return [await self.child.map(str(at), [each]) for at, each in enumerate(arguments)]

        return await App().flow("flow")(flow).local(None, self.store)

    def shorten_keys(self):
        for child in self.store["children"]:
            child.idempotency_key = child.idempotency_key[:-16]

    def evict_payloads(self, monkeypatch):
        async def evicted(*_):
            return b""

        monkeypatch.setattr("gaia_grpc.client._typed.waits._children.Children._payload", evicted)


@pytest.mark.parametrize("is_evicted", [False, True])
@pytest.mark.parametrize(
    ("hint", "first", "second"),
    [
        (list[str], ["a", "b"], ["b", "a"]),
        (str, "a,b,c,d", "a,c,b,d"),
        (dict[str, int], {"a": 1, "b": 2}, {"b": 2, "a": 1}),
    ],
)
async def test_another_order_is_another_argument(hint, first, second, is_evicted, monkeypatch):
    flow = Words(hint)
    result = await flow.run(first)
    if is_evicted:
        flow.evict_payloads(monkeypatch)
    assert await flow.run(first) == result
    with pytest.raises(Fail, match="differs") as raised:
        await flow.run(second)
    assert raised.value.error_type == "StepChanged"


@pytest.mark.parametrize("is_evicted", [False, True])
async def test_the_order_of_a_set_does_not_count(is_evicted, monkeypatch):
    async def words(_: set[int]) -> None:
        pass

    flow, first, second = Words(None), {0, 8}, set([8, 0])  # noqa: C405 - a literal is reordered
    flow.child = App().task("words")(words)
    assert list(first) != list(second)
    await flow.run(first)
    if is_evicted:
        flow.evict_payloads(monkeypatch)
    await flow.run(second)
    assert len(flow.store["children"]) == 1


async def test_a_flow_of_a_release_keeps_short_keys_and_compares_payloads(monkeypatch):
    flow = Words(list[str])
    await flow.run(["a", "b"])
    flow.shorten_keys()
    assert await flow.run(["a", "b"], ["c"]) == [[["a", "b"]], [["c"]]]
    assert [len(each.idempotency_key) for each in flow.store["children"]] == [len("0/0/abcd")] * 2
    with pytest.raises(Fail, match="differs"):
        await flow.run(["b", "a"])
    flow.evict_payloads(monkeypatch)
    assert await flow.run(["a", "b"]) == [[["a", "b"]]]


async def test_a_child_that_replaces_one_with_a_short_key_gets_a_long_key():
    """Two arguments may have the same short key, and the old child would then answer both."""

    @App().flow("flow")
    async def flow(_: None) -> list:
        try:
            return await step("model", [].pop)
        except IndexError as error:
            result = await words.child.map("0", [str(current_job().attempt)])
            if current_job().attempt == 1:
                raise Retry from error
            return result

    words = Words(str)
    with pytest.raises(Retry):
        await flow.local(None, words.store)
    words.shorten_keys()
    assert await flow.local(None, words.store) == [["2"]]
    old, new = (each.idempotency_key for each in words.store["children"])
    assert len(new) > len(old)


@pytest.mark.parametrize(
    ("hint", "argument", "cause"),
    [(SecretStr, SecretStr("a"), "get_secret_value"), (list[str], 1, "does not fit")],
)
async def test_a_refused_argument_fails_the_flow_before_any_child_starts(hint, argument, cause):
    flow = Words(hint)
    with pytest.raises(Fail, match=f"the argument 0/0 of map: .*{cause}"):
        await flow.run(argument)
    assert not flow.store.get("children")


async def test_a_child_that_was_sent_with_a_loss_is_still_found():
    lesson = datetime(2027, 3, 25, 8, tzinfo=ZoneInfo("Europe/Oslo"))
    flow = Words(dict[str, datetime])
    result = await flow.run({"at": datetime.fromisoformat(lesson.isoformat())})
    assert await flow.run({"at": lesson}) == result
    with pytest.raises(Fail, match="time zone"):
        await flow.run({"at": lesson}, {"at": lesson})


async def test_a_child_that_was_sent_with_a_masked_secret_is_still_found():
    flow = Words(dict[str, SecretStr])
    result = await flow.run({"key": SecretStr("*" * 10)})
    assert await flow.run({"key": SecretStr("a")}) == result


async def test_a_child_is_still_found_after_its_annotation_has_become_stricter():
    flow, stricter = Words(str), Words(Annotated[str, Field(min_length=3)])
    result = await flow.run("ab")
    stricter.store = flow.store
    assert await stricter.run("ab") == result


def test_the_short_fingerprint_of_earlier_releases_ignores_the_order_of_keys():
    codec, values = TypedCodec(dict[str, int]), [{"a": 1, "b": 2}, {"b": 2, "a": 1}]
    first, second = (codec.fingerprint(each, b"salt") for each in values)
    assert (first[:4], first != second) == (second[:4], True)


def test_the_fingerprint_is_a_stored_format():
    assert TypedCodec(list[str]).fingerprint(["b", "a"], b"salt") == "545e24f75d7bba808361"
