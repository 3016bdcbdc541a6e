"""What a seed enables, and the steps of its history."""

import random
from collections import Counter
from typing import NamedTuple

from gaia_grpc.state.base.commands import DOORS_LEVEL, FEATURE_LEVEL, FIRST_LEVEL
from tests.swarm.groups import ANYWHERE, AREAS, GROUPS, RARE

UPGRADES = (["upgrade"], ["upgrade"], ["upgrade", "upgrade"], ["restore", "upgrade"])
"""A history that starts at an earlier level has the steps of one of these."""


class Step(NamedTuple):
    action: str
    number: int
    """Seeds the step's random choices. The numbers 0 and 1 are for the start and the end."""


class Plan:
    def __init__(self, seed, area=None, levels=None):
        """`levels` are the first and the highest feature level. The seed chooses the rest."""
        self.seed, self._draw = seed, random.Random(f"{seed}/plan")
        draw = self._draw
        (drawn,) = draw.choices(list(AREAS), [each.share for each in AREAS.values()])
        self.area = area or drawn
        self._is_narrow = draw.random() < 0.75  # a handful of actions, so that they meet often
        chances = {**({} if self._is_narrow else ANYWHERE), **AREAS[self.area].groups, "always": 1}
        self.groups = [name for name, chance in chances.items() if draw.random() < chance]
        self.reads = [each for name in self.groups for each in GROUPS[name].reads.split()]
        self.settings = tuple(each for at in self.groups for each in GROUPS[at].settings.split())
        self.is_secure = "access" in self.groups
        self.weights = self._choose_weights()
        self.level, self.top_level = levels or (self._choose_level(), FEATURE_LEVEL)
        self.has_twin = draw.random() < (0.2 if self._is_narrow else 0.5)
        self.asks_twin = draw.random() < 0.5
        self.steps = self._choose_steps()

    def _choose_weights(self):
        draw, weights = self._draw, Counter()
        share = draw.choice((0.2, 0.3, 0.5, 0.8))
        for name in self.groups:
            for action in GROUPS[name].core.split():
                weights[action] += draw.uniform(0.5, 2)
            features = GROUPS[name].features.split()
            if self._is_narrow:
                count = draw.choice((0, 0, 1) if name == "always" else (1, 2, 3))
                chosen = draw.sample(features, min(count, len(features)))
            else:
                chosen = [each for each in features if draw.random() < share]
            for feature in chosen:
                for action in feature.split("+"):
                    weights[action] += 2 ** draw.uniform(0 if self._is_narrow else -3, 1.5)
        if "tasks" in self.groups and draw.random() < 0.6:
            weights["lose_workers"] += draw.uniform(0.2, 1)
        return {name: each * (0.15 if name in RARE else 1) for name, each in weights.items()}

    def _choose_level(self):
        draw = self._draw
        if draw.random() < (0.6 if self.area == "cluster" else 0.85):
            return FEATURE_LEVEL
        if self.area == "cluster" or draw.random() < 0.2:
            # The start of a secure history needs most of the roles.
            return draw.randrange(DOORS_LEVEL if self.is_secure else FIRST_LEVEL, FEATURE_LEVEL)
        return FEATURE_LEVEL - draw.choice((1, 1, 1, 2, 3, 4, 6))

    def _choose_steps(self):
        draw = self._draw
        count = draw.choice((100, 200) if self._is_narrow else (150, 150, 300, 300, 1_000))
        actions = draw.choices(list(self.weights), list(self.weights.values()), k=count)
        if self.level < self.top_level:
            position = count
            for action in reversed(draw.choice(UPGRADES)):
                position = draw.randrange(position or 1)
                actions.insert(position, action)
        return [Step(action, number) for number, action in enumerate(actions, 2)]
