"""The meaning of metric types, for those who may not import the detector.

The types and spellings are those of state/windows/spellings.py and state/detector/channels.py. A
test keeps them equal.
"""

from typing import Final

_TYPES: Final = {
    "right": "completion correct correctanswer right rightanswer",
    "wrong": "error errors incorrect incorrectanswer mistake mistakes wrong wronganswer",
    "accuracy": "accuracy",
    "hint": "hint hintrequest hints",
    "help": "help helprequest",
    "pause": "blur hesitation idle pause",
}
KINDS: Final = {word: kind for kind, words in _TYPES.items() for word in words.split()}


def metric_kind(metric_type: str) -> str:
    """Returns right, wrong, accuracy, hint, help, pause or other."""
    return KINDS.get(metric_type.lower().replace("_", "").replace("-", ""), "other")
