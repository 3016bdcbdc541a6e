"""WatchAnswers as a stream of changes. Each costs the same, however many answers there are."""

from collections.abc import AsyncGenerator, Sequence
from typing import Any, Final, NamedTuple

from gaia.answer.v1 import answer_pb2

from gaia_grpc.client.connection import Connection
from gaia_grpc.client.streams import ResumableStream, silence_after

SILENCE_S: Final = silence_after(5.0)
"""A healthy peer sends a message every 5 s."""
RECORDS: Final = {
    "sets": ("set_id", "removed_set_ids"),
    "questions": ("question_id", "removed_question_ids"),
    "answers": ("answer_id", "removed_answer_ids"),
    "results": ("student_id", "removed_result_ids"),
    "places": ("student_id", "removed_place_ids"),
}
"""The kinds of record, each with the fields of its id and of the removed ones."""


class Changes(NamedTuple):
    """The changes of one moment. With `is_whole` they replace all earlier ones."""

    is_whole: bool
    message: answer_pb2.WatchAnswersResponse

    def changed(self, kind: str) -> dict[str, Any]:
        """Returns the new and changed records by their ids. Apply them before `removed`."""
        return {getattr(each, RECORDS[kind][0]): each for each in getattr(self.message, kind)[:]}

    def removed(self, kind: str) -> Sequence[str]:
        found: Sequence[str] = getattr(self.message, RECORDS[kind][1])[:]
        return found

    def apply(self, kind: str, records: dict[str, Any]) -> None:
        """Brings the records of one kind up to date."""
        if self.is_whole:
            records.clear()
        records.update(self.changed(kind))
        for key in self.removed(kind):
            del records[key]


async def watch_changes(
    connection: Connection, request: answer_pb2.WatchAnswersRequest
) -> AsyncGenerator[Changes]:
    """Yields the changes of each moment together, over all reconnects."""
    update = Changes(True, answer_pb2.WatchAnswersResponse())

    def begin() -> answer_pb2.WatchAnswersRequest:
        nonlocal update
        update = Changes(True, answer_pb2.WatchAnswersResponse())
        return request

    stream = ResumableStream(
        connection, lambda peer: peer.answers.WatchAnswers, begin, silence=SILENCE_S
    )
    try:
        while (message := await stream.next()) is not None:
            update.message.MergeFrom(message)
            if not message.more:
                done, update = update, Changes(False, answer_pb2.WatchAnswersResponse())
                if done.is_whole or done.message.ByteSize():
                    yield done
    finally:
        await stream.close()
