"""Each RPC and command that accepts a school is either restricted to it, or shared by its cell.

A restricted call does not reach the records of another school. For a shared one, the school at most
selects the cell. The tests of each area check the restriction itself.
"""

from contextvars import copy_context

import pytest

from gaia_grpc.cli import school_option
from gaia_grpc.cli.commands import make_program
from gaia_grpc.cli.options import walk_commands
from gaia_grpc.services.access.caller import OF_THE_CELL
from gaia_grpc.services.registry import METHODS
from tests.support.lazy_names import replace_everywhere

RESTRICTED_RPCS = {
    "AlertService": """SubscribeAlerts ListAlerts AcknowledgeAlert SnoozeAlert ResolveAlert
        RecordIntervention ListInterventions""",
    "AnswerService": """PutQuestion ListQuestions ListQuestionTexts DeleteQuestion SubmitAnswer
        GetMark ListAnswers WatchAnswers MarkAnswers RemoveAnswers PutSet GetSet ListSets DeleteSet
        GetWork LeadSet AssignSet ListResults ImportResults ReportPlaces""",
    "ClassroomService": """PutClassroom ChangeClassroom DeleteClassroom ImportClassrooms
        GetKeptExports GetClassroom ListClassrooms PutSeats GetSeats ExportStudentData
        DeleteStudentData""",
    "JoinService": """OpenJoin CloseJoin GetJoin FreeNames ConfirmNames IssueLinks ListLinks
        LookUpLink PutOwnClass DeleteOwnClass LookUpCode TakeName GetHold LeaveName""",
    "LessonService": "ListLessons EndLesson",
    "MetricsService": """PublishMetrics StreamMetrics GetAggregate ListAggregates GetHistory
        ListDetectorInputs WatchClassroom""",
    "TaskService": """EnqueueTask BatchEnqueueTasks PauseTaskType ResumeTaskType BulkUpdateTasks
        GetFlowState
        PutBudget CorrectBudget DeleteBudget ListBudgets PutSchedule SetSchedulePaused
        TriggerSchedule DeleteSchedule ListSchedules""",
}
SHARED_RPCS = {
    "AccessService": """GetPrincipal ListPrincipals PutPrincipal DeletePrincipal IssueCredential
        RevokeCredential SignIn SignOut InviteLms RegisterLms ListLms DeleteLms ListAuditEvents
        InvitePeer JoinPeer""",
    "AnswerService": "GetGradingWork ReportMarks",
    "ClusterService": """GetStatus WatchStatus ListLogEntries GetSettings UpdateSettings
        ConfirmSkips TakeBackSkips TransferLeadership AddPeer RedirectPeer RemovePeer TakeSnapshot
        DownloadSnapshot ReportBackup""",
    "LockService": "AcquireLock RenewLock ReleaseLock GetLock ListLocks",
    "SchoolService": "FindSchool ListSchools PutSchool CloseSchool ListCells",
    "SessionService": """RegisterSession Heartbeat DeregisterSession GetSession ListSessions
        WatchSessions ScoreSessions""",
    "TaskService": """ClaimTasks ExtendClaim CompleteTask BatchCompleteTasks FailTask ReleaseTask
        CancelTask RequeueTask GetTask ListTasks GetQueueStats WatchTasks ExplainAssignment
        EnqueueChildTasks CancelChildTasks AddWait SendSignal ContinueAsNew Ask
        WriteOutput WatchOutput PutTaskPolicy DeleteTaskPolicy ListTaskPolicies PutLimit
        DeleteLimit ListLimits""",
}
FORWARDING_RPCS = {"BatchService": "RunBatch StreamCalls"}
"""Each call in them has the scope of its own RPC. So has `gaia call`."""

RESTRICTED_COMMANDS = {
    "alerts": "replay list watch acknowledge snooze intervene interventions resolve",
    "answers": "list mark undo submit",
    "budgets": "list set correct remove",
    "classrooms": "import export-student list show put add remove delete forget-student",
    "lessons": "list show student end",
    "metrics": "list get history watch",
    "questions": "put list delete",
    "schedules": "list put pause resume trigger delete",
    "sets": "import list show export open close results copy delete",
    "tasks": "enqueue pause resume cancel requeue delete dead",
}
SHARED_READS = {
    "": "status",
    "locks": "list get",
    "sessions": "list watch get score",
    "tasks": "list watch explain get wait output stats check",
    "tasks policy": "list",
}
SHARED_CHANGES = {
    "": "worker",
    "locks": "release",
    "tasks": "signal ask",
    "tasks policy": "put delete",
}


def listed(*tables):
    groups = [group for table in tables for group in table.items()]
    return sorted(f"{group} {name}".strip() for group, names in groups for name in names.split())


def name_of(path):
    return path.rpartition(".")[2].replace("/", " ")


def test_each_rpc_is_listed_once():
    served, names = (
        set(map(name_of, METHODS)),
        listed(RESTRICTED_RPCS, SHARED_RPCS, FORWARDING_RPCS),
    )
    missing = sorted(served - set(names))
    assert not missing, f"add {missing} to RESTRICTED_RPCS or SHARED_RPCS in this file"
    assert sorted(served) == names


def test_an_rpc_that_ignores_the_school_is_listed_as_shared():
    ignoring = {name_of(path) for path in METHODS if path.startswith(OF_THE_CELL)}
    assert ignoring <= set(listed(SHARED_RPCS))


def test_each_command_with_a_school_is_listed_once():
    found = [
        path
        for path, command in walk_commands(make_program())
        if any("--school" in each.opts or each.envvar == "GAIA_SCHOOL" for each in command.params)
    ]
    assert sorted(found) == listed(
        RESTRICTED_COMMANDS, SHARED_READS, SHARED_CHANGES, {"": "call init"}
    )


@pytest.mark.parametrize("school", ["oak", ""])
def test_exactly_the_shared_changes_say_so_if_a_school_is_named(school, monkeypatch, capsys):
    monkeypatch.setenv("GAIA_SCHOOL", school)
    add_option = school_option.add_option

    def add_to_stubs(group):
        for _, command in walk_commands(group):
            command.callback = lambda **_: "ran"
        add_option(group)

    replace_everywhere(monkeypatch, "gaia_grpc.cli.school_option.add_option", add_to_stubs)
    program, noted = make_program(), []

    def run(command):
        return command.invoke(command.make_context("gaia", [], resilient_parsing=True))

    for path, command in walk_commands(program):
        # The option of `init` is its own, and only says whose export it gets.
        if path != "init" and any("--school" in each.opts for each in command.params):
            assert copy_context().run(run, command) == "ran"
            if "all schools in the cell" in capsys.readouterr().err:
                noted.append(path)
    assert sorted(noted) == (listed(SHARED_CHANGES) if school else [])
