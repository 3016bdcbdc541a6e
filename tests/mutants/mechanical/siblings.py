"""The names that are easily mistaken for each other, because their values often agree."""

import ast

SIBLINGS = (
    # Log time and work time differ only after an outage.
    ("now_ms", "work_ms"),
    ("create_ms", "update_ms", "available_ms"),
    ("claim_expire_ms", "available_ms"),
    ("deadline_ms", "available_ms"),
    ("accept_by_ms", "expire_ms"),
    ("older_than", "newer_than"),
    # Tasks
    ("retry_count", "max_retries", "waited_retries"),
    ("last_number", "last_token"),
    ("claim_token", "output_token"),
    ("kept_output_bytes", "unconfirmed_bytes", "written_bytes"),
    ("task_type", "fair_key"),
    ("account", "school_id"),
    ("max_open", "max_finished"),
    # Terms and indexes
    ("term", "index"),
    ("last_term", "last_index"),
    ("previous_term", "previous_index"),
    ("hint_term", "hint_index"),
    ("_base_term", "_base_index"),
    ("term", "log.last_term"),
    ("term", "asked_term", "expected_term"),
    ("commit_index", "emitted_index", "log.last_index", "durability.durable_index"),
    ("commit_index", "previous_index", "lost_index"),
    ("first_index", "last_index"),
    ("durable_index", "_next_index"),
    ("match_index", "next_index"),
    ("match_index", "lost_index"),
    ("match_index", "rejected_index", "hint_index"),
    # Members, rounds and timers
    ("voters", "learners"),
    ("members.voters", "peers"),
    ("in_force", "before"),
    ("is_voter", "may_campaign"),
    ("leader_id", "lost_leader_id", "voted_for"),
    ("round_acknowledged", "round_of_match", "first_round"),
    ("last_response_ticks", "last_heard_ticks", "last_stored_ticks"),
    ("election_ticks_min", "election_ticks_max"),
    ("factor", "backoff"),
)
"""Each name stands for a local name, or for the end of a chain of attributes."""

_REPEATABLE = (ast.Name, ast.Attribute, ast.Subscript, ast.Constant, ast.UnaryOp)


def siblings_of(node: ast.Name | ast.Attribute) -> list[str]:
    """Returns what could stand in its place: `core.log.last_term` for `core.term`.

    Whether such a sibling exists shows only while the code runs. Its owner is then evaluated
    a second time, so an owner with a call has no siblings.
    """
    parts = [each for each in ast.walk(node) if isinstance(each, ast.expr)]
    if not isinstance(node.ctx, ast.Load) or not all(isinstance(x, _REPEATABLE) for x in parts):
        return []
    text = ast.unparse(node)
    found = [
        text.removesuffix(name) + sibling
        for group in SIBLINGS
        for name in group
        if f".{text}".endswith(f".{name}")
        for sibling in group
        if sibling != name
    ]
    return list(dict.fromkeys(found))
