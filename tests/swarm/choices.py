"""Random choices that follow the preferences of a seed.

`may` and `pick` decide once for each seed and key how often an option is used, and which few values
are. So one history repeats a few things often, and another history other things.
"""

import random

S, M, H, D = 1_000, 60_000, 3_600_000, 86_400_000
"""A second, a minute, an hour and a day, in milliseconds."""
TIMES = (
    1, 50, 900, 2 * S, 9 * S, 16 * S, 31 * S, 61 * S, 5 * M, 11 * M, H, 4 * H, D, 8 * D, 30 * D,
)  # fmt: skip
MAX64 = (1 << 63) - 1
LAST_MS = 253_402_300_799_999
"""The end of the year 9999."""


class Choices:
    def __init__(self, seed):
        self.seed, self._preferences, self._chances, self._picked = seed, {}, {}, {}
        self.draw, self.serial = random.Random(0), 0
        self.has_edges = self.preference("edges", lambda draw: draw.random() < 0.3)
        """Whether values at the limits occur."""
        self.is_tight = self.preference("tight", lambda draw: draw.random() < 0.04)
        """Whether payloads are large, and the bounds in bytes small."""
        self.most = self.preference("most", lambda draw: draw.choice((1, 2, 2, 3, 3, 5, 8, 30)))
        """About how many records of a kind are in use at once."""

    def begin_step(self, number):
        """Each step has its own random numbers, so removing one changes the others little."""
        self.draw.seed(self.seed * 10_007 + number)
        self.serial = number * 100

    def preference(self, key, choose):
        if key not in self._preferences:
            self._preferences[key] = choose(random.Random(f"{self.seed}/{key}"))
        return self._preferences[key]

    def may(self, key, chances=(0, 0, 0, 0.1, 0.3, 0.8)):
        """Returns True with one of the chances, which the seed chooses."""
        if (chance := self._chances.get(key)) is None:
            chance = self._chances[key] = random.Random(f"{self.seed}/?{key}").choice(chances)
        return self.draw.random() < chance

    def rarely(self, key):
        return self.may(key, (0, 0, 0, 0, 0.03, 0.2))

    def mostly(self, key):
        return self.may(key, (1, 1, 0.95, 0.7, 0.3))

    def pick(self, key, values, edges=()):
        """Returns one of the few values that the seed prefers, or in some seeds of the edges."""
        if edges and self.has_edges and self.may(key + " edge", (0, 0.1, 0.5, 1)):
            key, values = key + " edges", edges
        count = len(values)
        if (few := self._picked.get((key, count))) is None:
            draw = random.Random(f"{self.seed}/{key} of {count}")
            few = draw.sample(range(count), draw.randint(1, min(count, 5)))
            self._picked[key, count] = few
        return values[self.draw.choice(few)]

    def one(self, values, default=""):
        return self.draw.choice(values) if values else default

    def some(self, make, most=3, least=1):
        return [make() for _ in range(self.draw.randint(least, most))]

    def distinct(self, make, most=3, least=1):
        return list(dict.fromkeys(self.some(make, most, least)))

    def options(self, key, **makers):
        """Returns some of these optional fields."""
        return {name: make() for name, make in makers.items() if self.may(f"{key}.{name}")}

    def length(self, key, most_ms, least_ms=0):
        """Returns the fields of a `Duration`."""
        values = [each for each in (0, *TIMES) if least_ms <= each <= most_ms]
        length_ms = self.pick(key, values, (least_ms, most_ms))
        return {"seconds": length_ms // 1_000, "nanos": length_ms % 1_000 * 1_000_000}

    def data(self, key, most=1 << 20):
        sizes = (1, 600, most // 4, most) if self.is_tight else (0, 1, 5, 40, 600)
        return b"x" * self.pick(key, sizes, (most, 130, 16_400))

    def text(self, key, most=128):
        edges = ("", "é" * most, "😀" * most, "t-" + "9" * 30)
        return self.pick(key, ("boom", "other", "a\nb"), edges)

    def fresh(self, prefix):
        self.serial += 1
        return f"{prefix}{self.serial}"
