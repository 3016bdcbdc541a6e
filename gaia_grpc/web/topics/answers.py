"""The questions of a class, the written answers to one, and what a teacher does with them."""

import asyncio
from contextlib import aclosing
from typing import Any

from gaia.answer.v1.answer_pb2 import WatchAnswersRequest

from gaia_grpc.client import LOCAL, Client
from gaia_grpc.client.calls.answer_changes import Changes, watch_changes
from gaia_grpc.errors import InvalidArgumentError, NotFoundError
from gaia_grpc.web.access import Visitor
from gaia_grpc.web.feeds import Feed, Shape, insist, repeat
from gaia_grpc.web.json_form import plain
from gaia_grpc.web.messages import MAX_TEXT, Request
from gaia_grpc.web.signin.names import Names

ROSTER_INTERVAL_S = 30.0


class AnswersFeed(Feed):
    """`questions` has all of the class, with their counts. `answers` has those to one question."""

    sections = frozendict(
        questions=Shape.LIST, answers=Shape.LIST, classroom=Shape.ONE, names=Shape.BY_KEY
    )

    def __init__(self, client: Client, classroom_id: str, question_id: str, names: Names) -> None:
        super().__init__()
        self._client = client
        self._classroom_id = classroom_id
        self._question_id = question_id
        self._names = names

    async def run(self) -> None:
        await insist(self._read_classroom)
        async with asyncio.TaskGroup() as group:
            group.create_task(self._follow())
            await asyncio.sleep(ROSTER_INTERVAL_S)
            await repeat(ROSTER_INTERVAL_S, self._read_classroom)

    async def _follow(self) -> None:
        request = WatchAnswersRequest(
            classroom_id=self._classroom_id, question_id=self._question_id
        )
        async with aclosing(watch_changes(self._client.connection, request)) as updates:
            async for update in updates:
                show_changes(self, update, "questions", "answers")
                self.complete()

    async def _read_classroom(self) -> None:
        try:
            found = await self._client.classrooms.get(self._classroom_id, consistency=LOCAL)
        except NotFoundError:  # an open cluster needs no roster
            self.replace("classroom", {})
            self.replace("names", {})
            return
        roster = found.classroom
        self.replace("names", await self._names.of(roster.teacher_ids, roster.student_ids))
        self.replace("classroom", {self._classroom_id: plain(roster)})


def show_changes(feed: Feed, update: Changes, *sections: str) -> None:
    """Puts changes into the sections that are named like their kinds."""
    for section in sections:
        records = {key: plain(each) for key, each in sorted(update.changed(section).items())}
        (feed.replace if update.is_whole else feed.put)(section, records)
        feed.remove(section, *update.removed(section))


async def put_question(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    """Creates or replaces a question."""
    created = await client.questions.put(
        request.text("classroom_id", required=True),
        request.text("question_id", required=True),
        request.text("text", longest=MAX_TEXT),
        request.texts("references", longest=MAX_TEXT),
        app_name=request.text("app_name"),
        rubric=request.texts("rubric", longest=MAX_TEXT),
        hint=request.text("hint", longest=MAX_TEXT),
        teacher_marks_all=request.flag("teacher_marks_all"),
        spelling_counts=request.flag("spelling_counts"),
        request_id=request.text("request_id"),
    )
    return {"created": created}


async def delete_question(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    """Deletes a question with its answers."""
    removed = await client.questions.delete(
        request.text("classroom_id", required=True),
        request.text("question_id", required=True),
        request_id=request.text("request_id"),
    )
    return {"removed_answers": removed}


async def mark_answers(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    """Gives answers the teacher's mark, or takes it back."""
    subject = request.text("classroom_id", required=True), request.texts("answer_ids")
    verdict, request_id = request.text("verdict"), request.text("request_id")
    if verdict == "undo":
        return {"changed": await client.answers.undo(*subject, request_id=request_id)}
    if verdict not in ("correct", "wrong"):
        raise InvalidArgumentError("verdict must be correct, wrong or undo")
    changed = await client.answers.mark(
        *subject,
        verdict == "correct",
        hint=request.text("hint", longest=MAX_TEXT),
        teacher_id=request.text("teacher_id"),
        request_id=request_id,
    )
    return {"changed": changed}
