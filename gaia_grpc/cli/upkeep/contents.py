"""Words for what a backup holds, and for what a restore brings back."""

from collections.abc import Iterator, Sequence
from datetime import UTC, datetime

from gaia_grpc.cli.output import counted, printable
lazy from gaia_grpc.offline.recovery import Contents, Principal

MAX_NAMES = 50
"""Names shown for one role. A school may have a principal for each tablet."""
DOUBT = (
    "this backup is empty. If the cluster was in use, it may have lost its data: look for an "
    "earlier backup"
)


def describe(contents: Contents) -> str:
    """Returns the counts and the date, to follow the word "holds"."""
    counts = ", ".join(counted(count, noun) for noun, count in _counts(contents).items())
    return f"{counts}; last change {_date(contents)}"


def to_json(contents: Contents) -> dict[str, object]:
    return {
        "lastChangeTime": f"{_last_change(contents):%Y-%m-%dT%H:%M:%SZ}",
        "counts": {f"{noun}s": count for noun, count in _counts(contents).items()},
        "empty": contents.is_empty,
    }


def advise_after_restore(contents: Contents, valid: Sequence[Principal]) -> str:
    """Returns what may be back and what to do; `valid` are the principals with a valid token."""
    lines = [
        f"All changes after {_date(contents)} are undone. Once the cluster runs:",
        "- Students who were deleted since then are back. Delete each again:",
        "    gaia classrooms forget-student ID --yes",
        "- Tasks that were deleted since then are back. Delete them again: gaia tasks delete",
        "- Rosters are those of that time. Import a full export again.",
        "- Join codes and students' personal links are revoked. Teachers must hand out new ones.",
        "- Schedules and pauses are those of that time. Before you start the workers, check:",
        "    gaia schedules",
        "    gaia tasks policy",
        "- Budgets have gone back: what was spent since then can be spent again. Correct each:",
        "    gaia budgets correct ACCOUNT SPENT",
    ]
    if contents.principals:
        lines += [
            "- Tokens that were revoked since then work again. These have a valid token:",
            *_names_by_role(valid),
            "  For each who has left:     gaia access remove NAME",
            "  For each lost token:       gaia access renew NAME --now --to DIR",
            "  For unused join tokens:    gaia peers invite --end",
            "- An LMS that was removed since then can launch GAIA again. Check: gaia lms list",
            "- Tokens that were made since then are unknown. If yours is, run on a peer's machine:",
            "    gaia access recover --data-dir DIR > operator.json",
        ]
    lines += [
        "Ids that were created after the backup no longer exist, and will not be reused.",
        (
            "Tokens expire on their original dates. History is kept for its remaining "
            "retention time."
        ),
    ]
    return "\n".join(lines)


def _names_by_role(principals: Sequence[Principal]) -> Iterator[str]:
    if not principals:
        yield "    nobody"
    for role in sorted({each.role for each in principals}):
        names = [each.principal_id for each in principals if each.role == role]
        more = len(names) - MAX_NAMES
        rest = f" and {more:,} more: see `gaia access list`" if more > 0 else ""
        yield printable(f"    {role}: {', '.join(names[:MAX_NAMES])}{rest}")


def _counts(contents: Contents) -> dict[str, int]:
    return {
        "classroom": contents.classrooms,
        "student": contents.students,
        "task": contents.tasks,
        "alert": contents.alerts,
        "principal": len(contents.principals),
    }


def _last_change(contents: Contents) -> datetime:
    return datetime.fromtimestamp(contents.last_change_ms / 1000, UTC)


def _date(contents: Contents) -> str:
    return f"{_last_change(contents):%Y-%m-%d %H:%M:%S} UTC"
