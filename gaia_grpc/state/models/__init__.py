"""The models that this version knows, by their versions.

Each model has its own file of constants, named after its apps and a number. A released file never
changes; a new fit is a new file. A cluster can't choose a model that is newer than its feature
level, so all peers know the chosen one.
"""

from collections.abc import Mapping
from typing import Final

from gaia_grpc.state.models import any_1, default_1, math_1
from gaia_grpc.state.models.form import Model

MODELS: Final[Mapping[str, Model]] = frozendict(
    {each.version: each for each in (any_1.MODEL, default_1.MODEL, math_1.MODEL)}
)
