"""The written answers of a simulated class. They are invented, and their marks are model-labelled.

They show how marking works, not how well: real answers differ much more from each other.
"""

import random
from collections.abc import Sequence
from dataclasses import dataclass

CORRECT_SHARE = 0.6
OPENINGS = ("{}", "{}", "because {}", "I think {}", "it is because {}", "maybe {}", "well, {}")
ENDINGS = ("{}", "{}.", "{}.", "{}!", "{}, I guess", "{}, that is why")


@dataclass(frozen=True, slots=True)
class Topic:
    """A question, and what students might answer."""

    question: str
    reference: str
    hint: str
    right: Sequence[str]
    wrong: Sequence[str]


TOPICS = (
    Topic(
        "Why does a puddle get smaller on a sunny day?",
        "The sun heats the water, and it evaporates into the air.",
        "Where is the water afterwards?",
        ("the water evaporates", "the sun makes it evaporate", "it turns into vapour in the heat"),
        ("it sinks into the ground", "birds drink it", "the sun burns the water"),
    ),
    Topic(
        "Why does the bulb go out when you open the switch?",
        "The switch makes a gap in the circuit, so no current flows.",
        "Follow the wire with your finger.",
        ("there is a gap in the circuit", "no current can flow", "the switch breaks the circuit"),
        ("the battery is empty", "the bulb is broken", "the current flows out of the switch"),
    ),
    Topic(
        "Why do we have day and night?",
        "The Earth spins, so our side turns to the sun and away from it.",
        "Try it with a ball and a lamp.",
        ("the Earth spins", "the Earth turns around itself", "our side turns away from the sun"),
        ("the sun goes around the Earth", "the moon hides the sun", "clouds cover the sky"),
    ),
    Topic(
        "A garden is 6 m long and 4 m wide. How long is the fence around it?",
        "The fence is 20 m long.",
        "Walk along all four sides.",
        ("20 m", "it is 20 metres long", "the fence is 20 m"),
        ("24 m", "it is 10 metres long", "the fence is 24 m"),
    ),
)


@dataclass(frozen=True, slots=True)
class Paper:
    """One answer, with the mark that its teacher would give."""

    student_id: str
    question_id: str
    topic: Topic
    text: str
    correct: bool


def write_papers(seed: int, count: int, students: Sequence[str]) -> list[Paper]:
    """Returns the answers of all students to one question after the other; a seed repeats them."""
    rng = random.Random(f"gaia-papers:{seed}:{count}")
    papers = []
    for number in range(count):
        question, student = divmod(number, len(students))
        topic = TOPICS[question % len(TOPICS)]
        correct = rng.random() < CORRECT_SHARE
        text = rng.choice(OPENINGS).format(rng.choice(topic.right if correct else topic.wrong))
        text = rng.choice(ENDINGS).format(text)
        papers.append(Paper(students[student], f"q{question + 1}", topic, text, correct))
    return papers
