"""Typed metrics for typing, math, reading, piano and comprehension apps.

    async with client.metrics.typing(student_id="ben", classroom_id="5b") as app:
        app.keypress()
        app.error()
        app.words_per_minute(62)

Each method but `answer` records one metric of its own name. It returns at once, and any thread may
call it. The detector reads the events (`EVENTS`) only. The five figures of each app (`FIGURES`) are
for the teacher's board, so an app may send both and nothing counts twice. Metrics never say which
text or notes a student typed, read or played: `keypress` has no argument.
"""

from collections.abc import Coroutine
from datetime import timedelta
from types import TracebackType
from typing import Any, ClassVar, Self, overload

from gaia_grpc.client.blocking_handles import BlockingBuffer
from gaia_grpc.client.buffer import MetricsBuffer
from gaia_grpc.client.calls._arguments import Seconds, to_seconds
from gaia_grpc.client.counters import MetricsCounters

EVENTS = (
    "correct",
    "error",
    "hint",
    "help",
    "hesitation",
    "idle",
    "response_time",
    "attempts",
    "blur",
    "rapid_repeat",
)
"""Events of all apps. Typing also has keypress and backspace, piano has keypress."""


class App[Buffer: (MetricsBuffer, BlockingBuffer)]:
    """One student in one app, with the events of all apps. It records them in `buffer`."""

    FIGURES: ClassVar[tuple[str, ...]] = ()

    def __init__(self, buffer: Buffer) -> None:
        """Use `client.metrics.typing(...)` and so on."""
        self.buffer: Buffer = buffer

    def record(
        self, metric_type: str, value: float = 1.0, event_time_ms: int | None = None
    ) -> bool:
        """Records any other metric; see `MetricsBuffer.record`."""
        return self.buffer.record(metric_type, value, event_time_ms)

    def answer(self, correct: bool, event_time_ms: int | None = None) -> bool:
        """The student gave an answer; records `correct` or `error`."""
        return self.buffer.answer(correct, event_time_ms)

    def correct(self) -> bool:
        """An answer, word or note was right."""
        return self.record("correct")

    def error(self) -> bool:
        """An answer, word or note was wrong; sent at once."""
        return self.record("error")

    def hint(self) -> bool:
        """A hint was shown."""
        return self.record("hint")

    def help(self) -> bool:
        """The student asked for help; sent at once."""
        return self.record("help")

    def hesitation(self, seconds: Seconds) -> bool:
        """A pause within the work has ended; sent at once."""
        return self.record("hesitation", to_seconds(seconds))

    def idle(self, seconds: Seconds) -> bool:
        """The student did nothing for this time."""
        return self.record("idle", to_seconds(seconds))

    def response_time(self, milliseconds: float | timedelta) -> bool:
        """Time from the question to the answer."""
        if isinstance(milliseconds, timedelta):
            milliseconds = milliseconds.total_seconds() * 1000
        return self.record("response_time", milliseconds)

    def attempts(self, count: float) -> bool:
        """Number of attempts for one step."""
        return self.record("attempts", count)

    def blur(self) -> bool:
        """The app lost the focus."""
        return self.record("blur")

    def rapid_repeat(self) -> bool:
        """The student repeated an input too fast for it to be on purpose."""
        return self.record("rapid_repeat")

    @property
    def counters(self) -> MetricsCounters:
        """A copy of the counts, which add up."""
        return self.buffer.counters

    @overload
    def flush(self: App[MetricsBuffer], timeout: Seconds = 30.0) -> Coroutine[Any, Any, None]: ...
    @overload
    def flush(self: App[BlockingBuffer], timeout: Seconds = 30.0) -> None: ...
    def flush(self, timeout: Seconds = 30.0) -> Coroutine[Any, Any, None] | None:
        """See `MetricsBuffer.flush`."""
        return self.buffer.flush(timeout)

    @overload
    def close(
        self: App[MetricsBuffer], timeout: Seconds | None = None
    ) -> Coroutine[Any, Any, None]: ...
    @overload
    def close(self: App[BlockingBuffer], timeout: Seconds | None = None) -> None: ...
    def close(self, timeout: Seconds | None = None) -> Coroutine[Any, Any, None] | None:
        """See `MetricsBuffer.close`."""
        return self.buffer.close(timeout)  # type: ignore[func-returns-value]  # None if blocking

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(
        self: App[MetricsBuffer],
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        await self.buffer.__aexit__(kind, error, trace)

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self: App[BlockingBuffer],
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.buffer.__exit__(kind, error, trace)


class TypingApp[Buffer: (MetricsBuffer, BlockingBuffer)](App[Buffer]):
    """A typing tutor."""

    FIGURES = (
        "words_per_minute",
        "accuracy_percentage",
        "error_count",
        "correction_count",
        "session_duration",
    )

    def keypress(self) -> bool:
        """A key was pressed. Which one is not recorded."""
        return self.record("keypress")

    def backspace(self) -> bool:
        """The student deleted something."""
        return self.record("backspace")

    def words_per_minute(self, value: float) -> bool:
        """Present typing speed."""
        return self.record("words_per_minute", value)

    def accuracy_percentage(self, value: float) -> bool:
        """Percentage of correct keys, 0 to 100."""
        return self.record("accuracy_percentage", value)

    def error_count(self, value: float) -> bool:
        """Errors in the exercise so far."""
        return self.record("error_count", value)

    def correction_count(self, value: float) -> bool:
        """Corrections in the exercise so far."""
        return self.record("correction_count", value)

    def session_duration(self, seconds: Seconds) -> bool:
        """Duration of the exercise so far."""
        return self.record("session_duration", to_seconds(seconds))


class MathApp[Buffer: (MetricsBuffer, BlockingBuffer)](App[Buffer]):
    """A math tutor."""

    FIGURES = (
        "problems_solved",
        "problems_correct",
        "accuracy_percentage",
        "time_per_problem",
        "difficulty_level",
    )

    def problems_solved(self, value: float) -> bool:
        """Problems answered so far."""
        return self.record("problems_solved", value)

    def problems_correct(self, value: float) -> bool:
        """Correct answers so far."""
        return self.record("problems_correct", value)

    def accuracy_percentage(self, value: float) -> bool:
        """Percentage of correct answers, 0 to 100."""
        return self.record("accuracy_percentage", value)

    def time_per_problem(self, seconds: Seconds) -> bool:
        """Time for one problem."""
        return self.record("time_per_problem", to_seconds(seconds))

    def difficulty_level(self, value: float) -> bool:
        """Level of the problem, on the app's scale."""
        return self.record("difficulty_level", value)


class ReadingApp[Buffer: (MetricsBuffer, BlockingBuffer)](App[Buffer]):
    """A reading app."""

    FIGURES = (
        "words_read",
        "reading_speed",
        "comprehension_score",
        "focus_time",
        "page_completion_rate",
    )

    def words_read(self, value: float) -> bool:
        """Words read so far."""
        return self.record("words_read", value)

    def reading_speed(self, value: float) -> bool:
        """Words per minute."""
        return self.record("reading_speed", value)

    def comprehension_score(self, value: float) -> bool:
        """Score of the questions on the text, 0 to 100."""
        return self.record("comprehension_score", value)

    def focus_time(self, seconds: Seconds) -> bool:
        """Time with the text in the foreground."""
        return self.record("focus_time", to_seconds(seconds))

    def page_completion_rate(self, value: float) -> bool:
        """Percentage of the page that was read, 0 to 100."""
        return self.record("page_completion_rate", value)


class PianoApp[Buffer: (MetricsBuffer, BlockingBuffer)](App[Buffer]):
    """A piano tutor."""

    FIGURES = (
        "notes_played",
        "notes_correct",
        "accuracy_percentage",
        "tempo_bpm",
        "hand_coordination_score",
    )

    def keypress(self) -> bool:
        """A piano key was pressed. Which one is not recorded."""
        return self.record("keypress")

    def notes_played(self, value: float) -> bool:
        """Notes played so far."""
        return self.record("notes_played", value)

    def notes_correct(self, value: float) -> bool:
        """Correct notes so far."""
        return self.record("notes_correct", value)

    def accuracy_percentage(self, value: float) -> bool:
        """Percentage of correct notes, 0 to 100."""
        return self.record("accuracy_percentage", value)

    def tempo_bpm(self, value: float) -> bool:
        """Beats per minute."""
        return self.record("tempo_bpm", value)

    def hand_coordination_score(self, value: float) -> bool:
        """Coordination of the two hands, 0 to 100."""
        return self.record("hand_coordination_score", value)


class ComprehensionApp[Buffer: (MetricsBuffer, BlockingBuffer)](App[Buffer]):
    """An app that asks questions about a text, a recording or a picture."""

    FIGURES = (
        "questions_answered",
        "questions_correct",
        "accuracy_percentage",
        "confidence_score",
        "comprehension_level",
    )

    def questions_answered(self, value: float) -> bool:
        """Questions answered so far."""
        return self.record("questions_answered", value)

    def questions_correct(self, value: float) -> bool:
        """Correct answers so far."""
        return self.record("questions_correct", value)

    def accuracy_percentage(self, value: float) -> bool:
        """Percentage of correct answers, 0 to 100."""
        return self.record("accuracy_percentage", value)

    def confidence_score(self, value: float) -> bool:
        """The student's own confidence in the answers, 0 to 100."""
        return self.record("confidence_score", value)

    def comprehension_level(self, value: float) -> bool:
        """Level of the student, on the app's scale."""
        return self.record("comprehension_level", value)
