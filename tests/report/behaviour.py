"""What the cluster must do, by subject. Each sentence is shown by tests on real peers."""

from collections.abc import Mapping

from tests.report.target import Target

COORDINATION = (
    Target(
        "Two managers and three workers register. All three peers have them, each name once, with "
        "equal logs.",
        ("test_session_registration_is_on_every_peer",),
    ),
    Target(
        "The name of a live session can't register again.",
        ("test_session_registration_of_a_live_name_is_refused",),
    ),
    Target(
        "When the leader is killed, another peer leads in a higher term. No registration is lost.",
        ("test_session_failover_loses_no_registration_over_killed_leaders",),
    ),
    Target(
        "A leader that is cut off from the others commits nothing and steps down.",
        ("test_session_failover_a_cut_off_leader_commits_nothing_and_steps_down",),
    ),
    Target(
        "A session fades without heartbeats: healthy, degraded, failed. A heartbeat heals it "
        "before it has failed.",
        ("test_session_health_degrades_fails_and_heals", "test_session_missed_heartbeats"),
    ),
    Target(
        "A session scores 1.0 for tasks of its specialty, 0.5 if either is general, and 0.0 for "
        "others. It gets tasks in that order.",
        ("test_session_affinity_scores_and_assignment",),
    ),
    Target(
        "Five peers with 20 sessions complete 100 tasks once each, although two peers are killed.",
        ("test_session_coordination_of_five_peers_goes_on_without_two",),
    ),
    Target(
        "Leaders send a heartbeat every 150 ms. The others wait 300 to 500 ms for it.",
        (
            "test_defect_9_the_times_fit_and_those_that_do_not_are_named",
            "test_election_timeouts_are_drawn_anew_from_a_fixed_interval",
        ),
    ),
)

TASK_QUEUE = (
    Target(
        "Five workers claim 100 tasks. Each task has one claim, and the highest priority is first.",
        (
            "test_task_enqueue_and_claim_of_a_hundred_by_five",
            "test_task_priority_order_of_a_hundred_is_exact",
        ),
    ),
    Target(
        "Ten workers claim 50 tasks at the same time. No task is claimed twice.",
        ("test_task_fifty_tasks_ten_concurrent_claimers_no_double_claim",),
    ),
    Target(
        "This holds for ten processes too, while answers are late and the leader is killed.",
        ("test_task_concurrent_claims_are_linearizable_over_a_killed_leader",),
    ),
    Target(
        "A worker owns a task alone, but a task may run more than once. Only one result counts.",
        ("test_complaint_4_a_worker_that_was_paused_completes_nothing_that_passed_on",),
        reason="Nobody can know whether a worker that is gone had finished. So the cluster rejects "
        "the late result instead.",
    ),
    Target(
        "Tasks with the same idempotency key are one task with one id.",
        ("test_task_idempotency_key_is_one_task",),
    ),
    Target(
        "A task that fails is tried again after 1, 2 and 4 s, also over a killed leader.",
        (
            "test_task_retries_after_1_2_and_4_seconds",
            "test_task_retries_come_after_1_2_and_4_seconds_over_a_failover",
        ),
    ),
    Target(
        "The fourth failure is final.",
        (
            "test_task_retries_after_1_2_and_4_seconds",
            "test_task_that_is_out_of_retries_is_kept_and_can_be_tried_again",
        ),
        reason="If the third were final, nothing would come after the wait of 4 s.",
    ),
    Target(
        "When a claim has expired, another worker gets the task. A late result is rejected.",
        ("test_task_claim_expires_and_the_late_completion_is_refused",),
    ),
    Target(
        "A task goes from pending to claimed to completed, and no forbidden way.",
        ("test_task_completion_goes_through_its_states_and_no_others",),
    ),
    Target(
        "Of five programs that want a lock, exactly one holds it.",
        ("test_lock_of_five_contenders_is_held_by_exactly_one",),
    ),
)

METRICS = (
    Target(
        "Of 150 metrics, 100 are sent at once and 50 after a second.",
        ("test_metrics_buffering_a_hundred_and_fifty_are_a_hundred_and_then_the_timer",),
    ),
    Target(
        "A program can send its buffer at any time.",
        ("test_flush_waits_for_the_answer_and_an_empty_one_sends_nothing",),
    ),
    Target(
        "An outage loses no metric, and a repeated batch counts once.",
        ("test_metrics_buffering_loses_nothing_in_an_outage_and_repeats_count_once",),
    ),
    Target(
        "Ten minutes of metrics are two windows of five minutes. Each metric is in one of them.",
        ("test_metrics_of_ten_minutes_are_two_windows_without_overlap",),
    ),
    Target(
        "The end of a window belongs to it, the begin does not.",
        ("test_metrics_at_the_edges_of_the_half_open_window",),
        reason="If both were outside, a metric on the border would be in no window.",
    ),
    Target(
        "Fifty students send at the same time. Nothing is missing, and no student has metrics of "
        "another.",
        ("test_metrics_of_fifty_concurrent_students_are_all_there_and_never_mixed",),
    ),
    Target(
        "No class sees the students of another.",
        ("test_defect_19_no_classroom_is_shown_anothers_students",),
    ),
    Target(
        "The metrics of three apps of one student stay apart.",
        ("test_metrics_of_three_apps_are_kept_apart_by_student_app_and_type",),
    ),
    Target(
        "Counts, sums, means and percentiles equal those of a simple calculation.",
        ("test_metrics_aggregates_are_those_of_an_exact_oracle",),
    ),
    Target(
        "What an app records reaches the teachers' view at each peer.",
        ("test_metrics_from_the_app_reach_the_dashboards_of_every_peer",),
    ),
)

ALERTS = (
    Target(
        "An alert reaches its teacher, over gRPC and on the web pages. It says who, why and how "
        "sure.",
        (
            "test_alert_a1_reaches_its_teacher_and_says_why",
            "test_alert_a1_reaches_the_socket_and_says_why",
        ),
    ),
    Target(
        "Three teachers get all alerts, while a fourth reads nothing.",
        ("test_alert_a2_reaches_three_teachers_while_a_fourth_reads_nothing",),
    ),
    Target(
        "Teachers get the figures of a quiet class every five seconds, and changes at once.",
        ("test_alert_a3_classroom_metrics_come_every_five_seconds_and_on_change",),
    ),
    Target(
        "What teachers do about an alert is kept with it.",
        ("test_alert_a4_interventions_are_stored_linked_and_found",),
    ),
    Target(
        "Who was away gets each missed alert once and in order, also after all peers were down.",
        (
            "test_alert_a5_what_came_while_all_peers_were_away_is_delivered_once",
            "test_alert_a5_nothing_is_missed_or_doubled_over_killed_processes",
        ),
    ),
)

DETECTION = (
    Target(
        "Errors, corrections, pauses and falling accuracy are found in every simulated student who "
        "has them.",
        ("test_detection_finds_the_pattern_in_every_trace",),
    ),
    Target(
        "Two troubles at once make an alert more severe.",
        ("test_detection_of_two_troubles_at_once_is_one_severity_higher",),
    ),
    Target(
        "Each alert has a confidence from the documented model.",
        ("test_detection_confidence_is_that_of_the_golden_table",),
    ),
    Target(
        "Fewer than 5 % of the students without trouble raise an alert.",
        (
            "test_detection_false_positives_of_normal_work",
            "test_detection_false_positives_of_noisy_work",
        ),
    ),
)

HARNESS = (
    Target(
        "A test starts real peers in one line, kills, pauses and restarts them, and leaves nothing "
        "behind.",
        ("test_faults_do_what_they_say", "test_a_cluster_goes_away_with_everything"),
    ),
    Target(
        "It cuts and delays connections between peers.",
        (
            "test_a_cut_holds_one_way_and_healing_delivers_it",
            "test_an_isolated_peer_is_cut_off_both_ways",
            "test_a_delay_delays_and_keeps_the_order",
        ),
    ),
    Target(
        "Simulated students, sessions and tasks come from a seed. Alerts arrive over gRPC and on "
        "the web pages.",
        (
            "test_students_in_trouble_raise_alerts_over_grpc_and_on_web_pages",
            "test_sessions_tasks_and_lessons_are_as_many_as_wanted",
        ),
    ),
    Target(
        "A test fails if it leaves tasks, threads, processes or open files behind.",
        ("test_what_a_test_leaves_behind_is_named", "test_a_forgotten_task_is_named"),
    ),
    Target(
        "The first test of the manual passes in a new project.",
        ("test_the_first_test_of_the_manual_passes",),
    ),
)

DIAGNOSIS = (
    Target(
        "A test without a leader fails with the log of each peer.",
        ("test_faults_do_what_they_say", "test_a_failed_test_shows_the_peers_logs"),
    ),
    Target(
        "If peers differ, the first different log entry is named.",
        ("test_logs_and_hashes_that_differ_are_found",),
    ),
    Target(
        "The history of a task shows each claim and each way to lose it.",
        ("test_complaint_7_each_way_to_lose_an_attempt_is_counted_once_and_told",),
    ),
    Target(
        "No process and no file outlives a test run, even a killed one.",
        (
            "test_a_cluster_goes_away_with_everything",
            "test_peers_do_not_outlive_a_killed_test_run",
        ),
    ),
    Target(
        "The same seed gives the same simulation and the same faults.",
        ("test_a_seed_always_gives_the_same_trace", "test_a_seed_always_gives_the_same_plan"),
    ),
)

BEHAVIOUR: Mapping[str, tuple[Target, ...]] = {
    "Sessions and leaders": COORDINATION,
    "Tasks and locks": TASK_QUEUE,
    "Metrics": METRICS,
    "Alerts": ALERTS,
    "Detection": DETECTION,
    "Tests of your own app": HARNESS,
    "When a test fails": DIAGNOSIS,
}
