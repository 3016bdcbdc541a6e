"""Unit tests, without a cluster: `pytest examples/essays`."""

import asyncio

import essay_tasks
import pytest
from essay_tasks import Essay, Summary, Verdict, give_feedback, grade, review, verdict

ESSAY = Essay(student="s1", text="Ice floats because it is light.")


def test_an_essay_gets_feedback_unless_it_is_empty():
    store, empty = {}, Essay(student="s2", text="")
    assert asyncio.run(give_feedback.local(ESSAY, store)) == Summary(points={"s1": 6})
    assert store["output"].startswith("s1: You give a reason.")
    assert asyncio.run(give_feedback.local(empty)) == Summary(unmarked=["s2"])


def test_only_an_approved_draft_counts():
    def mark(signals):
        return asyncio.run(review.local(ESSAY, signals=signals))

    assert mark({verdict: Verdict(is_approved=True)}).points == 6
    assert mark({verdict: Verdict(is_approved=False)}) is None
    assert mark({}) is None


def test_a_retry_does_not_pay_for_a_finished_step(monkeypatch):
    questions, store = [], {}

    async def busy_model(question: str, text: str) -> str:
        questions.append(question)
        if len(questions) == 2:
            raise TimeoutError
        return "7"

    monkeypatch.setattr(essay_tasks, "ask_model", busy_model)
    with pytest.raises(TimeoutError):
        asyncio.run(grade.local(ESSAY, store))
    assert asyncio.run(grade.local(ESSAY, store)).points == 7
    assert questions == ["points", "feedback", "feedback"]
