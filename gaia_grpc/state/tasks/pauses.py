"""Paused task types: no claim gets a task of such a type, in one school or in all.

Callers see a pause as a field of the type's policy. It is stored apart, so that a program which
puts its policies at each start ends no pause.
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Final

from gaia.command.v1 import command_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.commands import TASK_SCHOOL_LEVEL
from gaia_grpc.state.base.context import CommandHandler, Context
from gaia_grpc.state.base.snapshot import Frozen, Part, records_section
from gaia_grpc.state.base.timers import Timer
from gaia_grpc.state.base.timestamps import timestamp
from gaia_grpc.state.tasks.record import Task

MAX_PAUSES: Final = 1_000
END_TIMER: Final = "task.pause_end"


class TypePauses:
    def __init__(self, context: Context) -> None:
        self._context = context
        self._pauses: dict[str, task_pb2.TaskTypePause] = {}
        self.listeners: list[Callable[[str], None]] = []
        """Each is called with the type whose pauses have changed, before `on_resume`."""
        self.on_resume: Callable[[str], None] = lambda task_type: None
        self._timers: dict[str, Timer] = {}
        self._frozen = Frozen(
            self._pauses, lambda _, pause: pause.SerializeToString(deterministic=True)
        )
        context.timers.register(END_TIMER, self._end_due)
        self.parts: Sequence[Part] = (records_section("type_pause", self._frozen, self._load),)
        self.commands: Mapping[str, CommandHandler] = {
            "pause_task_type": self.pause,
            "resume_task_type": self.resume,
        }

    def find(self, task_type: str, school_id: str) -> task_pb2.TaskTypePause | None:
        """Returns the pause of all schools, or else that of this one."""
        return self._pauses.get(task_type) or self._pauses.get(_key(task_type, school_id))

    def of(self, task: Task) -> task_pb2.TaskTypePause | None:
        return self.find(task.task_type, task.school) if self._pauses else None

    def of_caller(self, task_type: str) -> task_pb2.TaskTypePause | None:
        return self.find(task_type, self._school_id())

    def in_order(self) -> list[task_pb2.TaskTypePause]:
        return [self._pauses[key] for key in sorted(self._pauses)]

    def pause(self, body: task_pb2.PauseTaskTypeRequest) -> command_pb2.CommandResult:
        key = _key(body.task_type, self._school_id())
        if key not in self._pauses and len(self._pauses) >= MAX_PAUSES:
            message = f"{MAX_PAUSES} types may be paused; resume one first"
            raise refusal.full("TOO_MANY_PAUSES", message)
        now_ms, length_ms = self._context.now_ms, body.duration.ToMilliseconds()
        pause = task_pb2.TaskTypePause(
            task_type=body.task_type,
            reason=body.reason,
            start_time=timestamp(now_ms),
            end_time=timestamp(now_ms + length_ms) if length_ms > 0 else None,
            school_id=self._school_id(),
        )
        self._disarm(key)
        self._add(pause)
        return command_pb2.CommandResult(type_pause=pause)

    def resume(self, body: task_pb2.ResumeTaskTypeRequest) -> command_pb2.CommandResult:
        key = _key(body.task_type, self._school_id())
        if key in self._pauses:
            return command_pb2.CommandResult(type_pause=self._end(key))
        schools = [each.school_id for each in self.in_order() if each.task_type == body.task_type]
        if "" in schools:
            state = "paused for all schools: resume it without naming a school"
        elif schools:
            state = f"paused only for single schools, such as {schools[0]}: name the school"
        else:
            state = "not paused"
        message = t"the type {body.task_type!r} is {state}"
        raise refusal.refused(refusal.NOT_FOUND, "NOT_FOUND", message)

    def _school_id(self) -> str:
        sight = self._context.sight
        return sight.school_id if sight and self._context.feature_level >= TASK_SCHOOL_LEVEL else ""

    def _add(self, pause: task_pb2.TaskTypePause) -> None:
        key = _key(pause.task_type, pause.school_id)
        self._pauses[key] = pause
        if pause.HasField("end_time"):
            end_ms = pause.end_time.ToMilliseconds()
            self._timers[key] = self._context.timers.schedule(end_ms, END_TIMER, key)
        for listener in self.listeners:
            listener(pause.task_type)

    def _disarm(self, key: str) -> None:
        self._frozen.changing(key)
        if (timer := self._timers.pop(key, None)) is not None:
            self._context.timers.cancel(timer)

    def _end(self, key: str) -> task_pb2.TaskTypePause:
        self._disarm(key)
        pause = self._pauses.pop(key)
        for listener in (*self.listeners, self.on_resume):
            listener(pause.task_type)
        return pause

    def _end_due(self, key: int | str) -> None:
        del self._timers[str(key)]
        self._end(str(key))

    def _load(self, record: bytes) -> None:
        self._add(task_pb2.TaskTypePause.FromString(record))


def _key(task_type: str, school_id: str) -> str:
    """No type contains a line break."""
    return f"{task_type}\n{school_id}" if school_id else task_type
