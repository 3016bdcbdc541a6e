"""Lists of tasks, one task, and all settings: the tables below the operator page."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from gaia.task.v1 import task_pb2

from gaia_grpc.client import LOCAL, Client
from gaia_grpc.common.durations import is_same_value
from gaia_grpc.errors import InvalidArgumentError, NotFoundError
from gaia_grpc.web.feeds import Feed, Shape, repeat
from gaia_grpc.web.json_form import plain

TASKS_INTERVAL_S = 2.0
SETTINGS_INTERVAL_S = 5.0
MOST_TASKS = 200
MOST_SESSIONS = 20
MOST_CHARACTERS = 20_000
MOST_BYTES = 512
CONTENTS = ("payload", "result", "checkpoint")


class TasksFeed(Feed):
    """`tasks` has the first 200 tasks in a state, of a type and held by a session, by their ids."""

    sections: ClassVar[Mapping[str, Shape]] = {"tasks": Shape.LIST}

    def __init__(self, client: Client, state: str, task_type: str, claimed_by: str) -> None:
        """Raises `InvalidArgumentError` for a state that does not exist."""
        super().__init__()
        self._client = client
        self._task_type = task_type
        self._claimed_by = claimed_by
        try:
            self._state = task_pb2.TaskState.Value(f"TASK_STATE_{(state or 'unspecified').upper()}")
        except ValueError as error:
            raise InvalidArgumentError(f"state must be one like failed, not {state!r}") from error

    async def run(self) -> None:
        await repeat(TASKS_INTERVAL_S, self._read)

    async def _read(self) -> None:
        found = {}
        async for task in self._client.tasks.list(
            state=self._state,
            task_type=self._task_type,
            claimed_by=self._claimed_by,
            page_size=MOST_TASKS,
            consistency=LOCAL,
        ):
            found[task.task_id] = plain(task)
            if len(found) == MOST_TASKS:
                break
        self.replace("tasks", found)
        self.complete()


class TaskFeed(Feed):
    """One task, read with the visitor's rights. All sections are null if there is no such task.

    `task` has its history; `contents` has payload, result and checkpoint in a form for people;
    `why` says which sessions would get it.
    """

    sections: ClassVar[Mapping[str, Shape]] = {
        "task": Shape.ONE,
        "contents": Shape.ONE,
        "why": Shape.ONE,
    }

    def __init__(self, client: Client, task_id: str) -> None:
        super().__init__()
        self._client = client
        self._task_id = task_id
        self._seen: task_pb2.Task | None = None

    async def run(self) -> None:
        await repeat(TASKS_INTERVAL_S, self._read)

    async def _read(self) -> None:
        try:
            why = await self._client.tasks.explain(self._task_id, page_size=MOST_SESSIONS)
            # A task may have megabytes, so it is read again only after a change.
            if why.task != self._seen:
                task = (await self._client.tasks.get(self._task_id)).task
                contents = {name: readable(getattr(task, name)) for name in CONTENTS}
                for name in CONTENTS:
                    task.ClearField(name)  # type: ignore[arg-type]
                self.put("task", {"": plain(task)})
                self.put("contents", {"": contents})
                self._seen = why.task
            self.put("why", {"": {key: each for key, each in plain(why).items() if key != "task"}})
        except NotFoundError:
            for section in self.sections:
                self.replace(section, {})
        self.complete()


def readable(content: bytes) -> dict[str, Any]:
    """Returns the size, and the begin as `text`, or as `hex` if it is no text."""
    try:
        text = content.decode()
    except UnicodeDecodeError:
        text = None
    if text is None or "\0" in text:
        shown = {"hex": content[:MOST_BYTES].hex(" "), "is_cut": len(content) > MOST_BYTES}
    else:
        shown = {"text": text[:MOST_CHARACTERS], "is_cut": len(text) > MOST_CHARACTERS}
    return {"bytes": len(content), **shown}


class SettingsFeed(Feed):
    """`settings` in the order of their names; `is_default` compares the values, not the texts."""

    sections: ClassVar[Mapping[str, Shape]] = {"settings": Shape.LIST}

    def __init__(self, client: Client) -> None:
        super().__init__()
        self._client = client

    async def run(self) -> None:
        await repeat(SETTINGS_INTERVAL_S, self._read)

    async def _read(self) -> None:
        answer = await self._client.cluster.settings(consistency=LOCAL)
        self.replace(
            "settings",
            {
                each.name: {
                    **plain(each),
                    "is_default": is_same_value(each.value, each.default_value),
                }
                for each in answer.settings.settings
            },
        )
        self.complete()
