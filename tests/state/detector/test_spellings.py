"""The detector knows metric types in other spellings; windows show them as they were sent."""

import pytest

from gaia_grpc.state.base.commands import SPELLINGS_LEVEL
from gaia_grpc.state.detector.channels import PLACES_OF
from gaia_grpc.state.windows.spellings import WORDS, name_of
from tests.state.metrics.lessons import Lesson, counts
from tests.state.snapshot_checks import check_restored

LESSON = [
    ("error", 1.0), ("correct", 1.0), ("error", 1.0), ("keypress", 1.0), ("hint", 1.0),
    ("response_time", 900.0), ("accuracy", 0.9), ("backspace", 1.0), ("error", 1.0),
    ("response_time", 9_000.0), ("accuracy", 0.1), ("error", 1.0), ("error", 1.0), ("pause", 40.0),
]  # fmt: skip
OTHERS = {
    "error": "Incorrect", "correct": "RIGHT", "keypress": "keyPress", "hint": "HintRequest",
    "response_time": "responseTime", "accuracy": "Accuracy", "backspace": "BackSpace",
    "pause": "Pause",
}  # fmt: skip


def taught(spelled: dict[str, str]) -> Lesson:
    """A lesson whose app spells the types in this way."""
    lesson = Lesson()
    for kind, value in LESSON * 3:
        lesson.publish([(spelled.get(kind, kind), value, lesson.now_ms)])
        lesson.advance(5_000)
    return lesson


def test_every_spelling_raises_the_same_alerts() -> None:
    plain, other = taught({}), taught(OTHERS)
    assert len(plain.alerts()) >= 2
    assert other.alerts() == plain.alerts()
    query = {"list_detector_inputs": {"classroom_id": "room-1"}}
    assert other.ask(**query) == plain.ask(**query)
    check_restored(other.entries, len(other.entries) // 2)


def test_a_mixture_of_spellings_is_one_type_to_the_detector() -> None:
    lesson = Lesson()
    for kind in ("error", "Error", "ERROR", "incorrect", "wrong"):
        lesson.publish([(kind, 1, lesson.now_ms)])
    (alert,) = lesson.alerts()
    assert alert.pattern == "excessive_errors"
    assert counts(lesson.window()) == dict.fromkeys(
        ("ERROR", "Error", "error", "incorrect", "wrong"), 1
    )


def test_below_the_level_each_type_has_one_spelling() -> None:
    lesson = Lesson(level=SPELLINGS_LEVEL - 1)
    lesson.publish([("Error", 5, lesson.now_ms)])
    assert not lesson.alerts()
    lesson.do(raise_feature_level={"level": SPELLINGS_LEVEL})
    lesson.publish([("Error", 1, lesson.now_ms)])
    assert lesson.alerts()[0].pattern == "excessive_errors"
    for begin_at in range(1, len(lesson.entries)):
        check_restored(lesson.entries, begin_at)


def test_no_history_of_a_spelling_means_none_of_its_channel() -> None:
    lesson = Lesson(("metrics.type_retention", "Error=0ms"))
    lesson.publish([("Error", 1, lesson.now_ms), ("correct", 1, lesson.now_ms)])
    lesson.advance(700_000)
    answer = lesson.ask(list_detector_inputs={"classroom_id": "room-1"}).list_detector_inputs
    assert {channel.channel for each in answer.windows for channel in each.channels} == {"correct"}


@pytest.mark.parametrize("name", sorted(PLACES_OF))
def test_the_own_names_stay(name: str) -> None:
    spellings = (name, name.upper(), name.title(), name.replace("_", "-"), name.replace("_", ""))
    assert {name_of(each) for each in spellings} == {name}


def test_each_word_means_one_type_of_the_detector() -> None:
    assert set(WORDS) == set(PLACES_OF)
    words = [word for name, others in WORDS.items() for word in (name, *others)]
    assert len({name_of(word) for word in words}) == len(WORDS)
    assert len(set(words)) == len(words)
