"""Prints how many mixes break each promise at the given feature levels."""

import argparse

from tests.state.tasks.queue_model.mix import Mix
from tests.state.tasks.queue_model.promises import PROMISES

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("levels", type=int, nargs="+")
parser.add_argument("--mixes", type=int, default=30)
options = parser.parse_args()
for level in options.levels:
    results = [Mix(seed, level).run() for seed in range(options.mixes)]
    for name in PROMISES:
        examples = [f"; seed {seed}: {at[name]}" for seed, at in enumerate(results) if name in at]
        print(f"level {level}, {name}: broken in {len(examples)} mixes", *examples[:1], sep="")
