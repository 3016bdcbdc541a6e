"""Scores how well a session fits a task: by affinity, free capacity and health."""

import heapq
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from gaia_grpc.state.sessions.record import DEGRADED, FAILED, HEALTHY, Session

GENERAL = "general"
"""Specialty or affinity that half matches all others."""

EXACT = 1.0
PARTIAL = 0.5
NONE = 0.0

HEALTH_SCORES: Mapping[int, float] = {HEALTHY: 1.0, DEGRADED: 0.5, FAILED: 0.0}
CAPACITY_DIVISOR = 4
"""A session without tasks gains a quarter: less than the half between two affinity scores."""


def affinity_score(specialty: str, affinity: str) -> float:
    """Returns 1.0 if both are equal, 0.5 if one of them is general, else 0.0."""
    if specialty == affinity:
        return EXACT
    return PARTIAL if GENERAL in (specialty, affinity) else NONE


class Scored(NamedTuple):
    """The fields of `SessionScore`."""

    affinity_score: float
    capacity_score: float
    health_score: float
    free_capacity: int
    eligible: bool
    score: float


def best(sessions: Iterable[Session], affinity: str, most: int) -> list[Session]:
    """Returns the sessions that fit best, in the order that `ScoreSessions` promises.

    One loop without a call for each session: ten thousand of them must not block the event loop.
    """
    fits: dict[str, float] = {}
    ranked = []
    for session in sessions:
        specialty = session.specialty
        fit = fits.get(specialty)
        if fit is None:
            fit = fits[specialty] = affinity_score(specialty, affinity)
        capacity = session.max_concurrent_tasks
        free = capacity - len(session.claims)
        health = session.health
        score = 0.0
        if health == HEALTHY and free > 0 and fit > NONE and session.within_limit:
            score = fit + free / capacity / CAPACITY_DIVISOR
        number = session.number
        ranked.append((-score, -fit, -HEALTH_SCORES[health], -free, number, session))
    return [entry[-1] for entry in heapq.nsmallest(most, ranked)]


def scored(session: Session, affinity: str) -> Scored:
    """Returns the session's score for tasks with this affinity."""
    fit = affinity_score(session.specialty, affinity)
    free = session.free_capacity
    share = free / session.max_concurrent_tasks
    eligible = session.ready and session.within_limit and fit > NONE
    return Scored(
        affinity_score=fit,
        capacity_score=share,
        health_score=HEALTH_SCORES[session.health],
        free_capacity=free,
        eligible=eligible,
        score=fit + share / CAPACITY_DIVISOR if eligible else 0.0,
    )
