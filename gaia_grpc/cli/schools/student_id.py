"""Notices a student's id that lacks the prefix of its school."""

from gaia_grpc.cli.connect import connect
from gaia_grpc.cli.options import run_async
from gaia_grpc.cli.school_option import SCHOOL


def prefix_hint(cluster: str, student: str) -> str:
    """Returns a text that names the id with the prefix of `--school`, if that is likely meant."""
    school_id = SCHOOL.get()
    if not school_id or student.startswith(f"{school_id}:"):
        return ""
    if not run_async(_lacks_prefix(cluster, school_id, student)):
        return ""
    return (
        f"the ids of the school {school_id} have the prefix {school_id}:, so the student {student} "
        f"of its files is {school_id}:{student}"
    )


async def _lacks_prefix(cluster: str, school_id: str, student: str) -> bool:
    async with connect(cluster) as client:
        prefixed = [each.school_id async for each in client.schools.list() if each.prefixed_ids]
        if school_id not in prefixed:
            return False
        if ":" not in student:
            return True
        # An id such as moodle:3 has the prefix of an LMS, unless a roster shows otherwise.
        meant = f"{school_id}:{student}"
        return bool([each async for each in client.classrooms.list() if meant in each.student_ids])
