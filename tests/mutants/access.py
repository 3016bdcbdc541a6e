"""Deliberate bugs in the checks of credentials and rights."""

from tests.mutants.catalogue import Mutant

MUTANTS = (
    Mutant(
        "access",
        "an expired credential is accepted",
        "gaia_grpc/state/access/rules.py",
        "if not credential.alive(now_ms + self._context.calendar.token_lag_ms):",
        "if False:",
        ("tests/state/access/test_rules.py::test_15_an_expired_credential_is_refused_by_log_time",),
    ),
    Mutant(
        "access",
        "an app sends the metrics of another student",
        "gaia_grpc/state/access/rules.py",
        'if principal.student_id not in ("", student_id):',
        "if False:",
        ("tests/state/access/test_rules.py::test_an_app_of_one_student_sends_nothing_of_others",),
    ),
    Mutant(
        "access",
        "revoked invitations stay valid",
        "gaia_grpc/state/access/invitations.py",
        "if end_ms > now_ms and not body.end_all",
        "if end_ms > now_ms",
        (
            "tests/state/access/test_principals.py::"
            "test_9_an_invitation_ends_by_log_time_or_by_hand",
        ),
    ),
)
