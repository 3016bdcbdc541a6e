"""Paused task types: no claim gets a task of such a type.

Callers see a pause as a field of the type's policy. It is stored apart, so that a program which
puts its policies at each start ends no pause.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Final

from gaia.command.v1 import command_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.context import CommandHandler, Context
from gaia_grpc.state.base.snapshot import Frozen, Part, records_section
from gaia_grpc.state.base.timers import Timer
from gaia_grpc.state.base.timestamps import timestamp

MAX_PAUSES: Final = 1_000
END_TIMER: Final = "task.pause_end"


class TypePauses:
    def __init__(self, context: Context) -> None:
        self._context = context
        self.by_type: dict[str, task_pb2.TaskTypePause] = {}
        self.on_resume: Callable[[str], None] = lambda task_type: None
        self._timers: dict[str, Timer] = {}
        self._frozen = Frozen(
            self.by_type, lambda _, pause: pause.SerializeToString(deterministic=True)
        )
        context.timers.register(END_TIMER, self._end_due)
        self.parts: Sequence[Part] = (records_section("type_pause", self._frozen, self._load),)
        self.commands: Mapping[str, CommandHandler] = {
            "pause_task_type": self.pause,
            "resume_task_type": self.resume,
        }

    def pause(self, body: task_pb2.PauseTaskTypeRequest) -> command_pb2.CommandResult:
        if body.task_type not in self.by_type and len(self.by_type) >= MAX_PAUSES:
            message = f"{MAX_PAUSES} types may be paused; resume one first"
            raise refusal.full("TOO_MANY_PAUSES", message)
        now_ms, length_ms = self._context.now_ms, body.duration.ToMilliseconds()
        pause = task_pb2.TaskTypePause(
            task_type=body.task_type,
            reason=body.reason,
            start_time=timestamp(now_ms),
            end_time=timestamp(now_ms + length_ms) if length_ms > 0 else None,
        )
        self._remove(body.task_type)
        self._add(pause)
        return command_pb2.CommandResult(type_pause=pause)

    def resume(self, body: task_pb2.ResumeTaskTypeRequest) -> command_pb2.CommandResult:
        pause = self._remove(body.task_type)
        if pause is None:
            message = f"the type {body.task_type!r} is not paused"
            raise refusal.refused(refusal.NOT_FOUND, "NOT_FOUND", message)
        self.on_resume(body.task_type)
        return command_pb2.CommandResult(type_pause=pause)

    def _add(self, pause: task_pb2.TaskTypePause) -> None:
        self.by_type[pause.task_type] = pause
        if pause.HasField("end_time"):
            self._timers[pause.task_type] = self._context.timers.schedule(
                pause.end_time.ToMilliseconds(), END_TIMER, pause.task_type
            )

    def _remove(self, task_type: str) -> task_pb2.TaskTypePause | None:
        self._frozen.changing(task_type)
        if (timer := self._timers.pop(task_type, None)) is not None:
            self._context.timers.cancel(timer)
        return self.by_type.pop(task_type, None)

    def _end_due(self, key: int | str) -> None:
        del self._timers[str(key)]
        self._remove(str(key))
        self.on_resume(str(key))

    def _load(self, record: bytes) -> None:
        self._add(task_pb2.TaskTypePause.FromString(record))
