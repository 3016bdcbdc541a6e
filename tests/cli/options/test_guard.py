"""Each option of each command has a case in this folder, or a test elsewhere."""

import ast
from pathlib import Path

from tests.cli.options import test_local_commands, test_requests
from tests.cli.options.program import COMMANDS, options_in, options_of

TESTS = Path(__file__).parents[2]
SHARED = ("--cluster", "--credentials", "--school", "--json")
OF_TYPER = {("", "--install-completion"), ("", "--show-completion")}
ELSEWHERE = {
    " --version": "cli/test_main.py::test_the_version_is_shown",
    "call --help": "cli/test_call_help.py::test_help_of_a_method_has_its_rights_limits_and_types",
    "access show --token": "cli/test_access.py::test_other_tools_get_the_token_in_a_variable",
    # These need the data directory of a peer.
    "access recover --name": (
        "e2e/test_joining.py::test_a_lost_operator_gets_a_new_token_on_the_machine_of_a_peer"
    ),
    "access recover --data-dir --peer": (
        "e2e/test_secure_cluster.py::test_38_an_open_cluster_becomes_secure_one_peer_after_the_other"
    ),
    "repair --json": (
        "cli/test_repair.py::test_only_that_entry_changes_and_a_second_run_changes_nothing"
    ),
    # These need real peers, or change only how the results of real work are shown.
    "alerts replay --set --since": (
        "cli/test_commands.py::test_the_past_is_computed_again_with_other_settings"
    ),
    "backup --json": (
        "cli/test_backup_folder.py::test_each_command_takes_a_recovery_key_as_typed_from_paper"
    ),
    "doctor --json": (
        "cli/test_backup_folder.py::test_each_command_takes_a_recovery_key_as_typed_from_paper"
    ),
    "classrooms import --json --source": (
        "cli/test_roster_import.py::test_an_import_stops_for_a_problem_and_a_classroom_is_deleted"
    ),
    "peers invite --end": "e2e/test_joining.py::test_8_and_9_a_wrong_join_token_lets_nobody_in",
    "classrooms forget-student --cells": (
        "cli/test_schools.py::test_the_cell_that_a_school_has_left_hides_no_student"
    ),
    "classrooms export-student --cells": (
        "cli/test_schools.py::test_the_cell_that_a_school_has_left_hides_no_student"
    ),
    "schools move --cells": "cli/test_schools.py::test_a_token_stays_in_its_secure_cell",
    "schools move --json": "cli/test_schools.py::test_an_operator_moves_a_school",
    "schools move --leave-unmarked": "cli/test_schools.py::test_an_operator_moves_a_school",
    "schools move --same-people": "cli/test_schools.py::test_two_schools_count_their_people_from_1",
    "sets import --dry-run --json": (
        "cli/test_sets.py::test_a_set_goes_from_a_file_to_a_class_and_back"
    ),
    "tasks check --json": (
        "cli/test_check_of_flows.py::"
        "test_the_check_names_flows_that_no_longer_fit_and_changes_nothing"
    ),
    "tasks requeue --discard-messages": (
        "cli/test_flows.py::test_a_requeue_from_the_start_discards_unread_messages_only_if_told"
    ),
    "up --restart": "cli/test_up.py::test_a_killed_peer_is_told_and_started_again_where_asked",
    "conformance --json": "cli/options/test_results.py::test_conformance_prints_json",
}


def test_each_option_has_a_case_or_a_test_elsewhere():
    lines = [case.line for case in (*test_requests.CASES, *test_local_commands.CASES)]
    lines += [f"{path} {' '.join(SHARED)}" for path in test_requests.PLAIN_CASES]
    with_cases = {option for line in lines for option in options_in(line)}
    existing = {(path, name) for path in COMMANDS for name in options_of(path)}
    elsewhere = {option for line in ELSEWHERE for option in options_in(line)}
    assert sorted(existing - with_cases - elsewhere - OF_TYPER) == []


def test_each_test_elsewhere_exists_and_names_its_options():
    for line, place in ELSEWHERE.items():
        file, name = place.split("::")
        source = (TESTS / file).read_text()
        [test] = [each for each in ast.parse(source).body if getattr(each, "name", "") == name]
        text = ast.get_source_segment(source, test)
        assert [word for word in line.split() if word[0] == "-" and word not in text] == [], place
