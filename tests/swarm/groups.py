"""The actions that a seed can enable.

An action with a capital letter is a method in `users/`, which builds a request. The others are
methods of `Calls` (calls.py) or `Events` (events.py).
"""

from dataclasses import dataclass


@dataclass(frozen=True)
class Group:
    """Each field is a list of words. A repeated word is chosen more often."""

    core: str = ""
    """The actions of each history that has this group."""
    features: str = ""
    """A history has some of these. Actions that need each other are joined by `+`."""
    reads: str = ""
    """RPCs that change nothing. `users/reads.py` fills them by the names of their fields."""
    settings: str = ""
    """Prefixes of the settings that such a history may change."""


GROUPS = {
    "tasks": Group(
        core="ClaimTasks ClaimTasks EnqueueTask",
        features="""RegisterSession Heartbeat DeregisterSession BatchEnqueueTasks ExtendClaim
            WriteOutput CompleteTask BatchCompleteTasks FailTask ReleaseTask CancelTask
            CancelTask+RequeueTask FailTask+RequeueTask BulkUpdateTasks PutTaskPolicy
            PutTaskPolicy+DeleteTaskPolicy PauseTaskType+ResumeTaskType DeleteStudentData""",
        reads="""GetTask ListTasks GetQueueStats ExplainAssignment ListTaskPolicies GetSession
            ListSessions ScoreSessions WatchTasks WatchSessions WatchOutput ExportStudentData""",
        settings="task. session. request.",
    ),
    "flows": Group(
        features="""EnqueueChildTasks+CompleteTask EnqueueChildTasks+CancelChildTasks
            AddWait+SendSignal Suspend ContinueAsNew ContinueAsNew+AddWait+SendSignal
            ContinueAsNew+WriteOutput Ensure Ask+Reply Ensure+Ask+Reply+AddWait+ContinueAsNew
            AddWait+SendSignal+CompleteIfRead""",
        reads="GetFlowState",
    ),
    "limits": Group(
        features="PutLimit PutLimit+DeleteLimit PutBudget CorrectBudget PutBudget+DeleteBudget",
        reads="ListLimits ListBudgets",
    ),
    "schedules": Group(
        core="PutSchedule",
        features="SetSchedulePaused TriggerSchedule DeleteSchedule",
        reads="ListSchedules",
    ),
    "locks": Group(
        core="AcquireLock AcquireLock",
        features="RenewLock ReleaseLock ReleaseLock leave",
        reads="GetLock ListLocks",
        settings="lock. request.",
    ),
    "metrics": Group(
        core="PublishMetrics PublishMetrics PublishMetrics",
        features="AcknowledgeAlert SnoozeAlert ResolveAlert RecordIntervention EndLesson",
        reads="""GetAggregate ListAggregates GetHistory ListDetectorInputs ListAlerts
            ListInterventions ListLessons WatchClassroom SubscribeAlerts""",
        settings="metrics. alert. detector. lesson.",
    ),
    "rosters": Group(
        features="""PutClassroom ChangeClassroom DeleteClassroom ImportClassrooms PutSeats
            DeleteStudentData""",
        reads="GetClassroom ListClassrooms GetSeats ExportStudentData",
        settings="classroom.",
    ),
    "answers": Group(
        core="SubmitAnswer SubmitAnswer PutSet",
        features="""PutQuestion DeleteQuestion DeleteSet RemoveAnswers LeadSet AssignSet
            ImportResults MarkAnswers MarkAnswers ReportMarks ReportMarks EndLesson""",
        reads="""ListQuestions ListQuestionTexts GetMark GetGradingWork ListAnswers GetSet ListSets
            GetWork ListResults WatchAnswers ListLessons ExportStudentData""",
        settings="answer. lesson. alert.wrong",
    ),
    "joining": Group(
        core="TakeName OpenJoin",
        features="""CloseJoin LeaveName FreeNames ConfirmNames IssueLinks ReportPlaces PutOwnClass
            PutOwnClass+DeleteOwnClass EndLesson""",
        reads="GetJoin ListLinks LookUpCode LookUpLink GetHold GetWork",
        settings="classroom.",
    ),
    "access": Group(
        core="IssueCredential",
        features="""PutPrincipal PutPrincipal+DeletePrincipal RevokeCredential SignIn SignIn+SignOut
            InviteLms+RegisterLms InviteLms+RegisterLms+DeleteLms InvitePeer certificate_ages""",
        reads="GetPrincipal ListPrincipals ListLms",
        settings="access.max",
    ),
    "schools": Group(
        core="PutSchool", features="CloseSchool", reads="ListSchools", settings="school."
    ),
    "clock": Group(
        features="""outage clock_jump clock_jump+ConfirmSkips clock_jump+TakeBackSkips
            outage+TakeBackSkips restore""",
        settings="clock.",
    ),
    "always": Group(
        core="wait snapshot",
        features="""read read read+next_page repeat leave peer_dies new_leader together in_pieces
            run_batch stream_calls UpdateSettings outage wait""",
        reads="GetSettings",
    ),
}

RARE = {
    "restore", "peer_dies", "snapshot", "PutSchool", "UpdateSettings", "CloseSchool",
    "DeleteClassroom", "DeleteOwnClass", "DeleteSet", "DeletePrincipal", "RevokeCredential",
    "TakeBackSkips", "DeleteStudentData", "ImportClassrooms",
}  # fmt: skip
"""These are slow, or remove what other actions need."""

ANYWHERE = {"access": 0.25, "schools": 0.2, "clock": 0.4}
"""The chances of the groups that a history with many features may have in any area."""


@dataclass(frozen=True)
class Area:
    share: int
    """Its weight among the areas."""
    groups: dict[str, float]
    """The chance of each group."""


AREAS = {
    "queue": Area(7, {"tasks": 1, "flows": 0.75, "limits": 0.3, "schedules": 0.15}),
    "locks": Area(1, {"locks": 1}),
    "alerts": Area(3, {"metrics": 1, "rosters": 0.5}),
    "answers": Area(
        5,
        {
            "answers": 1,
            "joining": 0.5,
            "rosters": 0.5,
            "metrics": 0.4,
            "tasks": 0.25,
            "limits": 0.1,
        },
    ),
    "cluster": Area(
        2,
        {"access": 0.7, "schools": 0.3, "clock": 0.7}
        | dict.fromkeys(("tasks", "schedules", "locks", "metrics", "answers", "joining"), 0.25),
    ),
    "mixed": Area(2, {name: 0.7 for name in GROUPS if name not in ANYWHERE}),
}
