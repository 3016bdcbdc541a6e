"""Keeps a call that names a school within it, in open and in secure clusters.

It narrows the call's `Sight`, which the tables obey. The schools of a cell share workers, locks
and operational alerts, and may read each other's tasks.

Metrics for another school's classroom are refused with NOT_YOUR_CLASS.
"""

from collections.abc import Callable
from typing import Any

from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.commands import SHARES_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.declarations import Scope
from gaia_grpc.state.schools.classrooms import ClassroomTable
from gaia_grpc.state.schools.sight import Sight
from gaia_grpc.state.schools.table import SchoolTable


class SchoolScope:
    """The machine asks it before each command and query, after the rules of access."""

    def __init__(
        self,
        context: Context,
        schools: SchoolTable,
        classrooms: ClassroomTable,
        alert_of: Callable[[str], alert_pb2.Alert],
    ) -> None:
        self._context = context
        self._schools = schools
        self._classrooms = classrooms
        self._alert_of = alert_of

    def enter(self, school_id: str, scope: Scope, body: Any) -> str:
        """Returns the school of a call. Raises `Refused` if it does not live here.

        It also refuses an alert of another school, which its command finds by the id alone.
        """
        context = self._context
        school_id = self._schools.check(school_id, scope)
        if not school_id or context.feature_level < SHARES_LEVEL:
            return school_id
        is_whole = scope is Scope.WHOLE_STUDENT
        strict = is_whole and self._classrooms.shares(body.student_id, school_id)
        own = context.sight or Sight(self._classrooms)
        sight = Sight(self._classrooms, own.teacher_id, school_id, strict, own.closed_ids)
        context.sight = sight
        if scope in (Scope.ALERT, Scope.ALERT_OR_STUDENT) and body.alert_id:
            alert = self._alert_of(body.alert_id)
            if not sight.sees(alert.classroom_id, alert.student_id):
                raise refusal.not_found("alert", body.alert_id)
        elif scope is Scope.ALERT_OR_STUDENT:
            student_id = body.student_id
            if not sight.classrooms_with(student_id) and not sight.sees("", student_id):
                raise refusal.not_found("student", student_id)
        return school_id
