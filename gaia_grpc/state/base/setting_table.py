"""The rows of the settings: (name, kind, default, minimum, maximum, description)."""

ROWS: tuple[tuple[str, str, str, str, str, str], ...] = (
    # --- sessions
    ("session.heartbeat_interval", "duration", "10s", "50ms", "1h",
     "How often a session is asked to send a heartbeat."),
    ("session.degraded_after", "duration", "15s", "50ms", "1d",
     "Without a heartbeat for this long a session is degraded and gets no new task."),
    ("session.failed_after", "duration", "30s", "100ms", "2d",
     "Without a heartbeat for this long a session is failed and loses its claims."),
    ("session.retention", "duration", "1d", "1s", "365d",
     "How long a failed session is remembered."),
    ("session.max_sessions", "int", "10000", "1", "1000000",
     "Most sessions, failed ones included."),
    # --- tasks
    ("task.claim_timeout", "duration", "10m", "50ms", "7d",
     "A claim that is not extended for this long is taken back, and counts as a failed attempt."),
    ("task.retry_base", "duration", "1s", "0ms", "1h",
     "Wait before the first retry; each further wait is twice as long."),
    ("task.retry_max_delay", "duration", "1h", "1ms", "7d",
     "Longest wait before a retry."),
    ("task.max_retries", "int", "3", "0", "1000",
     "Retries of a task that names no number itself."),
    ("task.retention", "duration", "1d", "1s", "365d",
     "How long a finished task is kept."),
    ("task.max_finished", "int", "200000", "1", "10000000",
     "Most finished tasks that are kept; the oldest go first."),
    ("task.dead_retention", "duration", "14d", "0ms", "365d",
     "How long a dead letter is kept, if that is longer than task.retention and its type has no"
     " retention of its own. It is 0ms after an upgrade."),
    ("task.max_mib", "int", "2048", "16", "1000000",
     "Most memory of tasks in MiB. The oldest finished tasks go first; then new tasks are refused."
     " A new cluster derives it from the memory of its peers."),
    ("task.max_output_kib", "int", "1024", "1", "8192",
     "Most output of one attempt in KiB. It counts towards task.max_mib."),
    ("task.max_pending", "int", "1000000", "1", "10000000",
     "Most tasks that are not finished."),
    ("task.max_history", "int", "64", "1", "64",
     "Events kept of each task."),
    ("task.max_waiters", "int", "10000", "1", "100000",
     "Most claims that wait at once."),
    ("task.ageing_interval", "duration", "60s", "0ms", "30d",
     "A pending task gains one level of priority each time it has waited this long; 0ms is never."),
    ("task.retry_jitter", "float", "0", "0", "1",
     "Share of a wait before a retry by which it may be shorter."),
    ("task.max_dependents", "int", "1000", "1", "10000",
     "Most tasks that depend on one."),
    ("task.max_wait", "duration", "60s", "0ms", "10m",
     "Longest wait of a claim; a longer one is cut to it."),
    # --- requests
    ("request.retention", "duration", "15m", "1s", "1d",
     "How long the outcome of a request_id is kept."),
    ("request.ingress_retention", "duration", "60s", "1s", "1d",
     "The same for an id that a peer assigned because the caller gave none."),
    ("request.max_entries", "int", "1000000", "1", "10000000",
     "Most outcomes that are kept; further requests are refused and none is evicted."),
    ("request.max_mib", "int", "1024", "16", "1000000",
     "Most memory of these outcomes in MiB; further requests are refused. A new cluster derives it"
     " from the memory of its peers."),
    # --- metrics
    ("metrics.window", "duration", "5m", "1s", "1h",
     "Length of the rolling window and of one piece of history."),
    ("metrics.max_future", "duration", "60s", "0ms", "1h",
     "A metric further ahead of its batch's sent_at_ms is rejected."),
    ("metrics.history_retention", "duration", "8h", "1m", "30d",
     "How long past windows are kept."),
    ("metrics.type_retention", "retentions", "none", "0ms", "365d",
     "How long past windows keep single metric types, like keypress=1h error=30d; 0ms keeps none."
     " All others: metrics.history_retention."),
    ("metrics.max_history_mib", "int", "512", "1", "1000000",
     "Most memory of past windows in MiB: of live metrics, and as much of all other timelines;"
     " the oldest windows go first."),
    ("metrics.max_window_mib", "int", "2048", "16", "1000000",
     "Most memory of rolling windows in MiB; beyond it, metrics that the detector does not need"
     " count as missing. A new cluster derives it from the memory of its peers."),
    ("metrics.max_per_window", "int", "40000", "100", "100000000",
     "Most metrics of a student in an app within metrics.window; one type may take half of them."
     " Further ones count as missing."),
    ("metrics.max_types", "int", "200", "1", "1000",
     "Most metric types of a student in an app; metrics of further ones count as missing."),
    ("metrics.dedup_sequences", "int", "1024", "1", "65536",
     "Sequences of a source's epoch that are remembered one by one."),
    ("metrics.sampling", "int", "0", "0", "1000",
     "A peer under pressure keeps one in so many of the lowest classes; 0 keeps all, always."),
    # --- alerts
    ("alert.cooldown", "duration", "5m", "0ms", "1d",
     "Quiet time after an alert of the same student, app and pattern group ended."),
    ("alert.retained_events", "int", "100000", "1", "10000000",
     "Alert events that are kept."),
    ("alert.retention", "duration", "400d", "1d", "3650d",
     "How long alert events, ended alerts and interventions are kept."),
    ("alert.errors_window", "duration", "60s", "1s", "1h",
     "Errors are counted over this long."),
    ("alert.repeated_errors", "int", "3", "1", "1000",
     "Errors in alert.errors_window that raise repeated_errors."),
    ("alert.excessive_errors", "int", "5", "1", "1000",
     "Errors in alert.errors_window that raise excessive_errors."),
    ("alert.weigh_answers", "switch", "off", "off", "on",
     "Right and wrong answers together decide who is listed. If off, patterns and the risk alone"
     " set the severities."),
    ("alert.failing_errors", "int", "4", "1", "1000",
     "Errors and hints in 5 minutes that list a student, if they are at least 1.5 times the right"
     " answers."),
    ("alert.critical_streak", "int", "8", "1", "1000",
     "Errors in a row that make an alert critical."),
    ("alert.repeated_corrections", "int", "10", "1", "10000",
     "Corrections in alert.errors_window that raise repeated_corrections."),
    ("alert.excessive_corrections", "int", "20", "1", "10000",
     "Corrections in alert.errors_window that raise excessive_corrections."),
    ("alert.hesitation_after", "duration", "30s", "1s", "1h",
     "A longer pause raises prolonged_hesitation."),
    ("alert.accuracy_fall", "int", "25", "1", "100",
     "Points by which accuracy falls in alert.errors_window to raise performance_degradation."),
    ("alert.accuracy_answers", "int", "3", "1", "100",
     "Accuracies in a row on either side of a fall."),
    ("alert.wrong_answers", "int", "3", "1", "100",
     "Wrong written answers in a row that raise wrong_answers."),
    ("alert.wrong_answers_window", "duration", "15m", "1s", "1d",
     "Only answers that were handed in within this time count for wrong_answers."),
    ("alert.acknowledged_mute", "duration", "5m", "0ms", "1d",
     "How long an acknowledged alert is muted."),
    ("alert.exit_after", "duration", "60s", "0ms", "1h",
     "An alert ends when its pattern has not been seen for this long."),
    ("alert.push_budget", "int", "4", "1", "1000",
     "Most pushes a minute to one teacher, or to one classroom that has no roster."),
    ("alert.push_again_after", "duration", "1h", "0ms", "1d",
     "After a push, patterns of the same student and app push again only after this long, unless"
     " they are more severe or the confidence is 0.30 or more."),
    ("alert.acknowledge_timeout", "duration", "2m", "0ms", "1d",
     "An alert that nobody acknowledged so long after its push goes to a second teacher; 0ms is"
     " never."),
    ("alert.max_interventions", "int", "100000", "1", "10000000",
     "Interventions that are kept; the oldest go first."),
    ("alert.operational_quiet", "duration", "10m", "1s", "30d",
     "An alert of dead-lettered tasks ends when there was none for this long."),
    ("alert.peer_lost_after", "duration", "10s", "1s", "1d",
     "A member that has not answered the leader for this long is lost."),
    # --- detector
    ("detector.model_math", "model", "math-1", "", "",
     "Model of the apps whose name begins with math."),
    ("detector.model_default", "model", "default-1", "", "",
     "Model of all other apps."),
    ("detector.weight_usual_errors", "float", "1.0266", "0", "5",
     "Weight of the student's usual error rate in any-1; see `make fit`."),
    ("detector.weight_recent_errors", "float", "0.5209", "0", "5",
     "Weight of the wrong answers among the last 10 in any-1."),
    ("detector.weight_hints", "float", "0.4444", "0", "5",
     "Weight of the hints of the last 5 minutes in any-1."),
    ("detector.evaluate_every", "duration", "250ms", "0ms", "1m",
     "A student in an app is evaluated at most this often."),
    ("detector.min_decisions", "int", "3", "1", "1000",
     "Answers and hints without which the model alone raises no alert."),
    ("detector.min_activity", "duration", "60s", "0ms", "1h",
     "Time since the window's first metric without which the model alone raises no alert."),
    ("detector.typing_cap", "float", "0.35", "0", "1",
     "Highest confidence where typing is all that is known."),
    ("detector.low_enter", "float", "0.15", "0", "1",
     "Confidence that raises LOW, which stands on the board only."),
    ("detector.low_exit", "float", "0.1", "0", "1",
     "Below this confidence for alert.exit_after, the episode of the model ends."),
    ("detector.medium_enter", "float", "0.3", "0", "1",
     "Confidence that raises MEDIUM."),
    ("detector.medium_exit", "float", "0.2", "0", "1",
     "Below this confidence for alert.exit_after, MEDIUM is left."),
    ("detector.medium_after", "duration", "10s", "0ms", "1h",
     "How long the confidence must be there before MEDIUM is raised."),
    ("detector.high_enter", "float", "0.45", "0", "1",
     "Confidence that raises HIGH, with two groups of evidence, one being failure."),
    ("detector.high_exit", "float", "0.3", "0", "1",
     "Below this confidence for alert.exit_after, HIGH is left."),
    ("detector.high_after", "duration", "20s", "0ms", "1h",
     "How long the confidence must be there before HIGH is raised."),
    ("detector.critical_enter", "float", "0.6", "0", "1",
     "Confidence that raises CRITICAL, with three groups of evidence or 8 errors in a row."),
    ("detector.critical_exit", "float", "0.4", "0", "1",
     "Below this confidence for alert.exit_after, CRITICAL is left."),
    ("detector.critical_after", "duration", "60s", "0ms", "1h",
     "How long the confidence must be there before CRITICAL is raised."),
    ("detector.unresolved_after", "duration", "4m", "0ms", "1d",
     "What has been HIGH for this long becomes CRITICAL."),
    # --- lessons
    ("lesson.retention", "duration", "120d", "0ms", "3650d",
     "How long records of lessons and the students' usual error rates are kept; 0ms keeps none, and"
     " is the value after an upgrade."),
    ("lesson.silence", "duration", "10m", "1s", "4h",
     "A lesson ends when no student of the classroom has worked for this long."),
    ("lesson.max_records", "int", "2000000", "10", "100000000",
     "Most records of lessons, about 60 bytes each: one for each student in a lesson, and 5 for the"
     " lesson. The oldest lessons go first."),
    # --- written answers
    ("answer.retention", "duration", "7d", "1m", "365d",
     "How long written answers are kept, with their marks and hints."),
    ("answer.max_mib", "int", "128", "1", "100000",
     "Most memory of questions and answers in MiB; further ones are refused."),
    ("answer.max_attempts", "int", "5", "1", "100",
     "Most answers of one student to one question."),
    # --- locks
    ("lock.lease", "duration", "30s", "50ms", "1d",
     "Length of a lease where the caller names none."),
    ("lock.max_lease", "duration", "1h", "50ms", "7d",
     "Longest lease; a longer one is refused."),
    ("lock.max_locks", "int", "100000", "1", "1000000",
     "Most locks that are held at once."),
    ("lock.max_waiters", "int", "10000", "1", "100000",
     "Most callers that wait for locks at once."),
    ("lock.max_wait", "duration", "60s", "0ms", "10m",
     "Longest wait for a lock; a longer one is cut to it."),
    # --- real time
    ("clock.max_skip", "duration", "120d", "1h", "36500d",
     "Longest outage after which log time catches up by itself; raise it to confirm a longer one."),
    ("clock.erase_after", "duration", "1h", "0ms", "365d",
     "If one clock alone shows an outage of over a day, students' data is erased only after this"
     " long; raise it to keep the data."),
    # --- classrooms
    ("classroom.max_classrooms", "int", "1000", "1", "10000",
     "Most classrooms."),
    ("classroom.max_members", "int", "200000", "1", "2000000",
     "Most teachers and students of all classrooms together."),
    ("classroom.join_codes", "switch", "off", "off", "on",
     "Teachers can let students join by a code. Turning it off signs all of them out."),
    ("classroom.own_classes", "switch", "off", "off", "on",
     "Teachers can make classes and type the names of students, which the peers then store."),
    # --- schools, if the cluster is one cell of many
    ("school.max_schools", "int", "10000", "1", "100000",
     "Most schools that the cluster knows, also those that moved away."),
    # --- access, in a secure cluster
    ("access.max_principals", "int", "20000", "1", "200000",
     "Most principals: people and programs that have credentials."),
    ("access.principal_calls", "int", "1000", "0", "1000000",
     "Most calls of a principal in a second, without those for metrics; 0 is no limit. Operators"
     " have none."),
    ("access.source_calls", "int", "50", "0", "1000000",
     "Most batches of a source of metrics in a second; 0 is no limit."),
    ("access.source_metrics", "int", "1000", "0", "10000000",
     "Most metrics of a source in a second; 0 is no limit."),
    ("access.audit_retention", "duration", "90d", "1d", "3650d",
     "How long a peer remembers who called what."),
)  # fmt: skip

ORDERED_PAIRS: tuple[tuple[str, str], ...] = (
    ("session.degraded_after", "session.failed_after"),
    ("alert.repeated_errors", "alert.excessive_errors"),
    ("alert.repeated_corrections", "alert.excessive_corrections"),
    ("detector.low_exit", "detector.low_enter"),
    ("detector.medium_exit", "detector.medium_enter"),
    ("detector.high_exit", "detector.high_enter"),
    ("detector.critical_exit", "detector.critical_enter"),
    ("detector.low_enter", "detector.medium_enter"),
    ("detector.medium_enter", "detector.high_enter"),
    ("detector.high_enter", "detector.critical_enter"),
)
"""The first setting must be less than the second."""

NEW_DEFAULTS: dict[int, dict[str, str]] = {
    9: {"request.max_entries": "2000000"},
    12: {"detector.model_math": "any-1", "detector.model_default": "any-1"},
    19: {"clock.erase_after": "3d"},
    26: {"answer.retention": "35d"},
    27: {"lesson.retention": "365d"},
    29: {"alert.weigh_answers": "on"},
}
"""Defaults that a feature level changed. The command that raises the level sets the new value,
unless somebody chose another one. The rows keep the first default: older logs depend on it."""

KEPT_AT_UPGRADE = ("answer.retention", "lesson.retention")
"""Only a new cluster gets their new default: an upgrade must keep nothing longer than promised."""

NEW_DESCRIPTIONS: dict[int, dict[str, str]] = {
    19: {
        "clock.erase_after": "After a skip of log time of over a day, the cluster must run this"
        " long before anything is erased because of it.",
        "clock.max_skip": "Longest outage after which log time catches up by itself; a longer one"
        " needs `gaia clock confirm`.",
    },
    20: {
        "access.principal_calls": "Most calls of a principal in a second, without PublishMetrics,"
        " and most new sources of metrics; 0 is no limit. Operators have none.",
    },
    26: {
        "answer.max_mib": "Most memory of questions, answers and results in MiB. At the bound, the"
        " oldest answers to sets are deleted, those to closed sets first.",
        "answer.retention": "How long written answers are kept, with their marks and hints. Results"
        " in sets are kept for this long or for lesson.retention, whichever is longer.",
        "clock.erase_after": "After a skip of log time of over a day, the cluster must run this"
        " long before anything is erased because of it. Each later outage counts for up to a day.",
        "session.max_sessions": "Most sessions; the oldest failed one makes room for a new one.",
        "task.max_finished": "Most finished tasks that are kept; the oldest go first, and dead"
        " letters last.",
    },
    27: {
        "lesson.retention": "How long records of lessons, results in sets and the students' usual"
        " error rates are kept; 0ms keeps no lessons. An upgrade never lengthens it.",
    },
    29: {
        "alert.cooldown": "Quiet time after an alert of the same student, app and pattern group"
        " ended. New errors that list the student end it.",
        "alert.excessive_errors": "Errors in alert.errors_window that raise excessive_errors, and"
        " wrong answers in a row that raise a high alert.",
        "alert.push_again_after": "After a push, the same student and app are pushed again only"
        " after this long, or for a higher severity. Where answers are not weighed, a confidence"
        " of 0.30 also suffices.",
    },
    30: {
        "alert.acknowledge_timeout": "An alert that nobody acknowledged so long after its push, or"
        " after it listed its student again, goes to a second teacher; 0ms is never.",
        "alert.acknowledged_mute": "How long an acknowledgement or an intervention mutes a"
        " student's alerts.",
        "alert.push_again_after": "After a push, the same student is pushed again only after this"
        " long, or for a higher severity. Where answers are not weighed, a confidence of 0.30 also"
        " suffices.",
    },
    33: {
        "answer.max_mib": "Most memory of questions, answers and results in MiB. At the bound, the"
        " oldest marked answers to sets are deleted, those to closed sets first.",
    },
}
"""Descriptions that a feature level changed. They are part of results, so the rows keep theirs."""

AFTER_UPGRADE: dict[int, dict[str, str]] = {
    17: {"lesson.retention": "0ms"},
    26: {"task.dead_retention": "0ms"},
}
"""Values of a cluster that rises to a level, where the default would break an earlier promise."""

SINCE_LEVELS: dict[str, int] = {
    "metrics.max_history_mib": 3,
    "metrics.type_retention": 3,
    "lock.max_lease": 2,
    "lock.max_locks": 2,
    "lock.max_waiters": 2,
    "lock.max_wait": 2,
    "task.ageing_interval": 3,
    "task.retry_jitter": 3,
    "task.max_dependents": 3,
    "metrics.sampling": 3,
    "classroom.max_classrooms": 3,
    "classroom.max_members": 3,
    "alert.push_budget": 3,
    "alert.acknowledge_timeout": 3,
    "alert.max_interventions": 3,
    "alert.operational_quiet": 3,
    "alert.peer_lost_after": 3,
    "detector.model_math": 3,
    "detector.model_default": 3,
    "detector.evaluate_every": 3,
    "detector.min_decisions": 3,
    "detector.min_activity": 3,
    "detector.typing_cap": 3,
    "detector.low_enter": 3,
    "detector.low_exit": 3,
    "detector.medium_enter": 3,
    "detector.medium_exit": 3,
    "detector.medium_after": 3,
    "detector.high_enter": 3,
    "detector.high_exit": 3,
    "detector.high_after": 3,
    "detector.critical_enter": 3,
    "detector.critical_exit": 3,
    "detector.critical_after": 3,
    "detector.unresolved_after": 3,
    "alert.repeated_corrections": 3,
    "alert.excessive_corrections": 3,
    "alert.hesitation_after": 3,
    "alert.accuracy_fall": 3,
    "alert.accuracy_answers": 3,
    "access.max_principals": 11,
    "access.principal_calls": 11,
    "access.source_calls": 11,
    "access.source_metrics": 11,
    "access.audit_retention": 11,
    "alert.push_again_after": 12,
    "detector.weight_usual_errors": 12,
    "detector.weight_recent_errors": 12,
    "detector.weight_hints": 12,
    "school.max_schools": 13,
    "alert.retention": 14,
    "clock.erase_after": 14,
    "clock.max_skip": 14,
    "answer.retention": 18,
    "answer.max_mib": 18,
    "answer.max_attempts": 18,
    "alert.wrong_answers": 18,
    "alert.wrong_answers_window": 18,
    "lesson.retention": 17,
    "lesson.silence": 17,
    "lesson.max_records": 17,
    "metrics.max_per_window": 20,
    "metrics.max_types": 20,
    "classroom.join_codes": 22,
    "classroom.own_classes": 22,
    "metrics.max_window_mib": 26,
    "request.max_mib": 26,
    "task.dead_retention": 26,
    "task.max_mib": 26,
    "task.max_output_kib": 26,
    "alert.weigh_answers": 29,
    "alert.failing_errors": 29,
}
"""The first feature level at which a cluster has a setting; level 1 for all others.

An older version does not know these settings. Its lists, checks and refusals are part of the chain
hash, so a newer version must answer the same at that level.
"""
