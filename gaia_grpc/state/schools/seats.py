"""Seating plans: where the students of a classroom sit, the same for all its teachers.

A student who leaves the roster keeps the seat unseen until the next plan, so that a wrong import
and its correction cost no teacher the plan. A plan is only replaced as a whole and never changed.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from gaia.classroom.v1 import classroom_pb2
from gaia.command.v1 import command_pb2, query_pb2

from gaia_grpc.common.roster_limits import MAX_PLACES
from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.context import CommandHandler, Context, QueryHandler
from gaia_grpc.state.base.snapshot import Part, Section


@dataclass(frozen=True, slots=True)
class Plan:
    """The seats of one classroom, in the order of their places."""

    places: tuple[int, ...]
    student_ids: tuple[str, ...]
    turned: bool

    def only(self, keeps: Callable[[str], bool]) -> Plan:
        """Returns the plan with the students that `keeps` accepts."""
        kept = [index for index, each in enumerate(self.student_ids) if keeps(each)]
        return replace(
            self,
            places=tuple([self.places[index] for index in kept]),
            student_ids=tuple([self.student_ids[index] for index in kept]),
        )

    def message(self, classroom_id: str) -> classroom_pb2.SeatingPlan:
        seats = [
            classroom_pb2.Seat(place=place, student_id=student_id)
            for place, student_id in zip(self.places, self.student_ids, strict=True)
        ]
        return classroom_pb2.SeatingPlan(classroom_id=classroom_id, seats=seats, turned=self.turned)


class Seats:
    """Handles PutSeats and GetSeats for the table of classrooms."""

    def __init__(self, context: Context, names: Callable[[str, str, str], bool]) -> None:
        """`names` tells whether the roster of a classroom names a teacher and a student."""
        self._context = context
        self._names = names
        self._plans: dict[str, Plan] = {}
        self.commands: Mapping[str, CommandHandler] = {"put_seats": self.put}
        self.queries: Mapping[str, QueryHandler] = {"get_seats": self.get}
        self.parts: Sequence[Part] = (Section("seats", self._freeze, self._load),)

    def of_student(self, student_id: str) -> list[tuple[str, int]]:
        """Returns the classroom and the place of each seat of a student in reach, sorted."""
        return sorted(
            (classroom_id, plan.places[plan.student_ids.index(student_id)])
            for classroom_id, plan in self._plans.items()
            if student_id in plan.student_ids and self._context.sees(classroom_id)
        )

    def put(self, body: classroom_pb2.SeatingPlan) -> command_pb2.CommandResult:
        """Replaces a plan. No kept outcome names a student."""
        self._check_classroom(body.classroom_id)
        plan = self._plans[body.classroom_id] = self._in_roster(body.classroom_id, _plan(body))
        seated = self._context.audited(plan.student_ids)
        return command_pb2.CommandResult(audited_student_ids=seated)

    def get(self, body: classroom_pb2.GetSeatsRequest, now_ms: int) -> query_pb2.QueryResult:
        del now_ms
        classroom_id = body.classroom_id
        self._check_classroom(classroom_id)
        plan = self._plans.get(classroom_id)
        if plan is not None:
            plan = plan.only(lambda student_id: self._context.sees(classroom_id, student_id))
        found = None if plan is None else self._in_roster(classroom_id, plan).message(classroom_id)
        return query_pb2.QueryResult(get_seats=classroom_pb2.GetSeatsResponse(plan=found))

    def forget_student(self, student_id: str) -> None:
        """Frees all seats of a student."""
        for classroom_id, _ in self.of_student(student_id):
            plan = self._plans[classroom_id]
            self._plans[classroom_id] = plan.only(lambda each: each != student_id)

    def forget_classroom(self, classroom_id: str) -> None:
        self._plans.pop(classroom_id, None)

    def _check_classroom(self, classroom_id: str) -> None:
        if not self._names(classroom_id, "", "") or not self._context.sees(classroom_id):
            raise refusal.not_found("classroom", classroom_id)

    def _in_roster(self, classroom_id: str, plan: Plan) -> Plan:
        return plan.only(lambda student_id: self._names(classroom_id, "", student_id))

    def _freeze(self) -> Iterator[bytes]:
        # Copied now and not in the generator's first step: the table may have changed by then.
        plans = [(each, self._plans[each]) for each in sorted(self._plans)]
        return (plan.message(each).SerializeToString(deterministic=True) for each, plan in plans)

    def _load(self, data: bytes) -> None:
        stored = classroom_pb2.SeatingPlan.FromString(data)
        self._plans[stored.classroom_id] = _plan(stored)


def _plan(given: classroom_pb2.SeatingPlan) -> Plan:
    """Returns the plan of a message. Raises `Refused` if no room could look so."""
    seats = sorted([(each.place, each.student_id) for each in given.seats])
    places = tuple([place for place, _ in seats])
    student_ids = tuple([student_id for _, student_id in seats])
    if "" in student_ids or not all(0 <= place < MAX_PLACES for place in places):
        raise refusal.invalid("seats", f"a seat needs a student and a place below {MAX_PLACES}")
    if not len(set(places)) == len(set(student_ids)) == len(seats):
        raise refusal.invalid("seats", "seats has a place or a student twice")
    return Plan(places, student_ids, given.turned)
