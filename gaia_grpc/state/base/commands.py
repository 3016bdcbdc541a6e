"""Feature levels: the commands that a cluster may use while some peers run an older version.

The cluster's level is replicated state. It rises when all members understand the next one. So the
log never holds a command that a member can't apply.
"""

from __future__ import annotations

from collections.abc import Mapping
from types import MappingProxyType
from typing import Final

from gaia.command.v1 import command_pb2
from google.protobuf.message import DecodeError

from gaia_grpc.errors import InvalidArgumentError

FIRST_LEVEL = 1
FEATURE_LEVEL = 23
"""The highest level that this version understands. What each one brings:

    2  locks
    3  classrooms, task policies, ageing, past windows, the life of alerts
    4  peers accept what waiting calls are granted (base/grants.py)
    5  large commands in pieces (pieces.py)
    6  ids that schools have, more spellings of metric types, alerts that follow their student
    7  alerts of students who ask for help (alerts/help_requests.py), sweeps that catch up
    8  single members of classrooms, principals and their rights (access/)
    9  room for the outcomes of 2,000 requests a second (NEW_DEFAULTS in setting_table.py)
   10  commands of one moment in one entry (node/loop/bundles.py)
   11  alerts about certificates, settings for the limits of principals (`access.*`)
   12  one model for all apps (detector/app_model.py), a base rate for each app, and no trace of a
       deleted student in the outcomes of requests
   13  schools that live in one cell of many (schools/)
   14  log time that catches up with real time, new numbers after a restore, whole imports of
       rosters and deleted classrooms, rights that follow the classroom of each record
   15  calls of one moment in one command, outcomes that end when their client has them
   16  apps for all classrooms, the role of doors, batches of metrics that are named by an event
   17  records of lessons, seats, and teachers who sign in
   18  limits, pauses, budgets and lines of tasks; questions, answers and marks
   19  long skips of log time erase nothing at first, and can be taken back (catching_up.py)
   20  bounds on what one caller can cost the others, and schools whose people stay apart
   21  records that follow hand-ins and marks, and budgets that tell reserved from spent money
   22  sets of questions, codes and holds of students who join, and classes that a teacher makes
   23  an LMS that registers itself, and teachers of some groups
"""

# The first level at which each behaviour is in force. Below it, apply does what it did before.
RESTORE_LEVEL: Final = 2
"""Peers know RestoreCluster."""
AGEING_LEVEL: Final = 3
"""Tasks gain priority while they wait."""
HISTORY_LEVEL: Final = 3
"""Past windows are kept."""
INCARNATION_LEVEL: Final = 3
"""A claim is checked against the incarnation of its session."""
LIFE_LEVEL: Final = 3
"""Pattern groups, pushes, assigned teachers and operational alerts."""
OMISSIONS_LEVEL: Final = 3
"""Missing metrics count."""
RULES_LEVEL: Final = 3
"""Task policies, deadlines, dependencies and their counters."""
ACCEPT_LEVEL: Final = 4
"""Grants to waiting calls must be accepted."""
MOVES_LEVEL: Final = 6
"""Alerts move with their student."""
SCHOOL_IDS_LEVEL: Final = 6
"""Services accept ids that are not plain (ids.py). Nothing changes in apply."""
SPELLINGS_LEVEL: Final = 6
"""Metric types have further spellings."""
CATCH_UP_LEVEL: Final = 7
"""A sweep that reached its limit goes on after 20 ms, not a second: up to 50,000 items a second."""
HELP_LEVEL: Final = 7
"""A student's request for help is an alert."""
APP_LEVEL: Final = 12
"""Apps have base rates, and the model `any-1` can be chosen."""
WHOLE_DELETION_LEVEL: Final = 12
"""A deleted student also leaves outcomes of requests that have no alert."""
SCHOOLS_LEVEL: Final = 13
"""Apply checks the school of a call."""
CALENDAR_LEVEL: Final = 14
"""Log time catches up with real time, and a restore begins a new range of numbers."""
RECORD_RIGHTS_LEVEL: Final = 14
"""A teacher's writes and their answers are judged by the classroom of each record."""
ROSTERS_LEVEL: Final = 14
"""Classrooms can be deleted, and many change in one command."""
MERGING_LEVEL: Final = 15
"""Calls are merged, and clients confirm their outcomes."""

DOORS_LEVEL: Final = 16
"""Apps may serve all classrooms, doors are a role, and batches may have an `event_id`."""
TERM_LEVEL: Final = 17
"""Lessons leave records, classrooms have seats, and doors sign teachers in."""
WORKERS_LEVEL: Final = 18
"""The queue has limits, budgets and lines, and answers are marked."""
PROBATION_LEVEL: Final = 19
"""Long skips are on probation, and operators confirm them or take them back."""
SHARES_LEVEL: Final = 20
"""Windows and a principal's sources have bounds, and a call stays within its school."""
RECORDS_LEVEL: Final = 21
"""A hand-in is work, a record follows its marks, and lone work starts no lesson."""
MONEY_LEVEL: Final = 21
"""Tasks wait while money is only reserved, and an operator can correct the sum."""
SETS_LEVEL: Final = 22
"""Questions come in sets, students join by a code, and teachers make classes."""
LMS_LEVEL: Final = 23
"""The cluster keeps the registration of an LMS, and a teacher may see only some groups."""

# A command gets the next level when it is first implemented. Below that level, apply must answer as
# older versions did: UNIMPLEMENTED if the contract had the command at level 1 already.
LEVEL_1_COMMANDS = (
    "found_cluster",
    "advance_time",
    "update_settings",
    # A newer peer proposes this at level 1 to raise the level; all members announce level 2 then.
    "raise_feature_level",
    # The first command of a cluster created from a backup; it raises the level itself.
    "restore_cluster",
    "renew_cluster",
    "register_session",
    "record_heartbeats",
    "deregister_session",
    "enqueue_tasks",
    "claim_tasks",
    "cancel_claim_wait",
    "extend_claim",
    "complete_tasks",
    "fail_task",
    "release_task",
    "cancel_task",
    "requeue_task",
    "publish_metrics",
    "acknowledge_alert",
    "resolve_alert",
)
LEVEL_2_COMMANDS = ("acquire_lock", "renew_lock", "release_lock", "cancel_lock_wait")
LEVEL_3_COMMANDS: tuple[str, ...] = (
    "put_classroom",
    "delete_student_data",
    "put_task_policy",
    "delete_task_policy",
    "snooze_alert",
    "record_intervention",
    "report_peer",
)
LEVEL_4_COMMANDS = ("accept_claim_waits", "accept_lock_waits")
LEVEL_5_COMMANDS = ("add_piece",)
LEVEL_8_COMMANDS = (
    "change_classroom",
    "put_principal",
    "delete_principal",
    "issue_credential",
    "revoke_credential",
    "invite_peer",
    "appoint_operator",
)
LEVEL_10_COMMANDS = ("bundle",)
LEVEL_11_COMMANDS = ("report_certificate",)
LEVEL_13_COMMANDS = ("put_school", "close_school")
LEVEL_14_COMMANDS = ("catch_up", "delete_classroom", "import_classrooms")
LIMIT_COMMANDS = ("put_limit", "delete_limit", "put_budget", "delete_budget")
ANSWER_COMMANDS = (
    "put_question",
    "delete_question",
    "submit_answer",
    "report_marks",
    "mark_answers",
)
SET_COMMANDS = (
    "put_set", "delete_set", "remove_answers", "open_join", "close_join", "free_names", "take_name",
    "leave_name", "put_own_class", "delete_own_class",
)  # fmt: skip
LEVELS: Mapping[str, int] = MappingProxyType(
    {
        **dict.fromkeys(LEVEL_1_COMMANDS, FIRST_LEVEL),
        **dict.fromkeys(LEVEL_2_COMMANDS, 2),
        **dict.fromkeys(LEVEL_3_COMMANDS, 3),
        **dict.fromkeys(LEVEL_4_COMMANDS, 4),
        **dict.fromkeys(LEVEL_5_COMMANDS, 5),
        **dict.fromkeys(LEVEL_8_COMMANDS, 8),
        **dict.fromkeys(LEVEL_10_COMMANDS, 10),
        **dict.fromkeys(LEVEL_11_COMMANDS, 11),
        **dict.fromkeys(LEVEL_13_COMMANDS, SCHOOLS_LEVEL),
        **dict.fromkeys(LEVEL_14_COMMANDS, 14),
        "merged_calls": MERGING_LEVEL,
        **dict.fromkeys(LIMIT_COMMANDS, WORKERS_LEVEL),
        **dict.fromkeys(("end_lesson", "put_seats", "sign_in", "sign_out"), TERM_LEVEL),
        **dict.fromkeys(ANSWER_COMMANDS, WORKERS_LEVEL),
        **dict.fromkeys(("confirm_skips", "take_back_skips"), PROBATION_LEVEL),
        "correct_budget": MONEY_LEVEL,
        **dict.fromkeys(SET_COMMANDS, SETS_LEVEL),
        **dict.fromkeys(("invite_lms", "register_lms", "delete_lms"), LMS_LEVEL),
    }
)
"""Name of the command's body -> the level that the cluster must have."""

ANNOUNCED_EARLIER: frozenset[str] = frozenset(
    {
        "acquire_lock", "renew_lock", "release_lock", "put_classroom", "delete_student_data",
        "snooze_alert", "record_intervention",
    }
)  # fmt: skip
"""Commands that older versions knew and rejected as UNIMPLEMENTED."""

NUMBERED_BY_ENTRY = ("put_principal", "issue_credential", "appoint_operator", "sign_in")
"""Commands whose new record has the index of their entry as its number. Two in one entry would get
the same, and with it each other's rights. So a leader gives each an entry of its own."""
COSTLY_COMMANDS = (
    "change_classroom", "deregister_session", "delete_classroom", "delete_question",
    "delete_student_data", "end_lesson", "import_classrooms", "mark_answers", "put_classroom",
    "record_intervention", "requeue_task", "put_set", "delete_set", "remove_answers",
    "put_own_class", "delete_own_class",
)  # fmt: skip
"""Commands of a few bytes that may take many milliseconds. They get an entry of their own too."""


def tag_of(name: str) -> bytes:
    """Returns the bytes before a body in a serialized command."""
    command = command_pb2.Command()
    getattr(command, name).SetInParent()
    return command.SerializeToString()[:-1]


CLAIM_TAG: Final = tag_of("claim_tasks")


def required_level(name: str) -> int:
    """Returns the level that a command needs; the first one for commands without a handler."""
    return LEVELS.get(name, FIRST_LEVEL)


def stamp(command: bytes, elapsed_ms: int, wall_ms: int) -> bytes:
    """Adds the leader's log time and wall time to a serialized Command.

    The command is not decoded: concatenated protobuf messages merge.
    """
    times = command_pb2.Command(elapsed_ms=elapsed_ms, wall_ms=wall_ms)
    return command + times.SerializeToString()


def check_command(command: bytes) -> None:
    """Raises `InvalidArgumentError` if this version can't apply the command.

    Commands from other processes are checked before they enter the log. A bad one in the log would
    stop every peer, at each start again.
    """
    _body_name(command)


def required_feature_level(command: bytes) -> int:
    """Returns the feature level that the cluster must have before `command` may be proposed.

    Raises `InvalidArgumentError` if this version can't apply the command.
    """
    return required_level(_body_name(command))


def _body_name(command: bytes) -> str:
    try:
        body = command_pb2.Command.FromString(command).WhichOneof("body")
    except DecodeError as error:
        raise InvalidArgumentError("the command can't be decoded") from error
    if body is None:
        raise InvalidArgumentError("the command has no body that this version knows")
    return str(body)
