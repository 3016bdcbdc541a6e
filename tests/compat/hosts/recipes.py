"""The recipes of the manual, as modules for `gaia worker`."""

import re
from pathlib import Path

PAGE = Path(__file__).parents[3] / "docs/workers/hooks.md"


def save_recipe(heading, folder):
    """Saves the first Python block under the heading as `recipe.py`."""
    section = PAGE.read_text().split(f"\n## {heading}\n")[1]
    (folder / "recipe.py").write_text(re.findall(r"(?s)```py(?:thon)?\n(.*?)```", section)[0])
