from gaia_grpc.common.metric_kinds import KINDS, metric_kind
from gaia_grpc.state.detector import channels
from gaia_grpc.state.windows.spellings import WORDS, name_of


def test_the_pages_read_each_spelling_as_the_detector_does():
    kinds = {
        **dict.fromkeys(channels.SUCCESS_TYPES, "right"),
        **dict.fromkeys(channels.ERROR_TYPES, "wrong"),
        **dict.fromkeys((*channels.IDLE_TYPES, "blur"), "pause"),
        **{name: name for name in (*channels.HINT_TYPES, channels.ACCURACY_TYPE)},
    }
    for word in (*KINDS, *WORDS, *(other for others in WORDS.values() for other in others), "x"):
        for spelling in (word, word.title().replace("_", "-")):
            assert metric_kind(spelling) == kinds.get(name_of(spelling), "other"), spelling
