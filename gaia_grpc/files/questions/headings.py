"""The words of tables of questions in English, German and Spanish, and the row that has them."""

import re
from collections.abc import Sequence
from functools import lru_cache
from typing import Final, NamedTuple

from gaia_grpc.files.records import Record
from gaia_grpc.files.tables import MAX_LINES_ABOVE, MAX_NAME_LENGTH, name_key


def words(**spellings: str) -> dict[str, str]:
    return {
        word: name for name, all_ in spellings.items() for word in (name_key(name), *all_.split())
    }


_NAMES: Final = words(
    question="questions questiontext questionstem frage fragen fragetext fragentext fragestellung "
    "pregunta preguntas textopregunta textodelapregunta enunciado",
    # The question, if no other column is.
    prompt="q ques text texto stem mcq quiz problem statement aussage aufgabe front vorderseite "
    "questiontitle afirmacion",
    kind="type questiontype qtype art typ fragetyp fragentyp tipo tipopregunta tipodepregunta",
    right="correct key answerkey richtig korrekt correcta correcto clave iscorrect escorrecta",
    # With a number it is a choice, and alone the right answer.
    answer="ans answertext antwort respuesta resp back ruckseite",
    answers="questionanswers antworten respuestas",
    solution="losung loesung musterlosung solucion",
    choice="option opt op alternative answeroption answerchoice optiontext auswahl moglichkeit "
    "antwortmoglichkeit antwortmoeglichkeit antwortoption opcion opc alternativa",
    choices="options alternatives answeroptions answerchoices possibleanswers optionen "
    "antwortmoglichkeiten antwortoptionen opciones alternativas",
    wrong="wronganswer wrongoption wrongchoice incorrect incorrectanswer incorrectoption "
    "falseanswer distractor distraktor falsch falscheantwort antwortfalsch incorrecta incorrecto "
    "falsa respuestaincorrecta respuestafalsa opcionincorrecta",
    wrongs="wronganswers incorrectanswers distractors falscheantworten incorrectas distractores "
    "respuestasincorrectas",
    tolerance="toleranz tolerancia",
    unit="einheit unidad",
    form="forma",
    hint="hinweis tipp pista",
    place="",
    point="",
    spelling_counts="",
    teacher_marks_all="",
    set="",
    picture="image img imagelink imageurl imagepath questionimage media audio video bild imagen",
    # Nobody misses these.
    counter="id no nr n num number nummer numero sno srno qno qid questionno questionnumber "
    "questionid fragenr idpregunta time timelimit timeinseconds zeit zeitlimit tiempo",
    ignore="category topic subject chapter difficulty level tags points marks score explanation "
    "answerexplanation feedback source questionname kategorie thema fach schwierigkeit punkte "
    "erklarung categoria tema materia dificultad nivel puntos explicacion",
)
_RIGHT: Final = re.compile(
    r"(?:(?:correct|right|richtige|korrekte)(?:answers?|ans|options?|opt|choices?|antwort(?:en)?)?"
    r"|answer|antwort|losung|(?:respuestas?|opcion|alternativa|letra|indice)correct[ao]s?)"
    r"(?:index|idx|number|num|no|nr|nummer|letter|key|text)?"
)
_REMARK: Final = re.compile(
    r"\([^()]*+\)|\[[^\[\]]*+\]|\A[0-9]\. (?=Qu|Ex)|\s[-\u2013]\s.*+", re.DOTALL
)
_KAHOOT_ADDS: Final = re.compile(r"(?:max[0-9]{1,3}characters|chooseatleastone)\Z")
_NUMBERED: Final = re.compile(r"(\D*?)([0-9]{1,2}|[a-j])(text|(?:is)?correct|richtig|correcta)?")
KINDS: Final = words(
    text="shortanswer short texto kurzantwort respuestacorta fillintheblank fillintheblanks "
    "fillinblank fillblank fill luckentext",
    choice="multiplechoice singlechoice multichoice mc mcq single multiple checkbox radio poll "
    "multiselect auswahl opcion eleccion opcionmultiple",
    number="numerical numeric zahl numero numerica",
    free="frei libre",
    open="openended essay offen freitext abierta ensayo",
    truth="truefalse trueorfalse tf boolean bool wahrfalsch richtigfalsch verdaderofalso vf",
    unfit="match matching order ordering reorder sort sequence draw dragdrop draganddrop "
    "zuordnung emparejar ordenar",
)
FLAGS: Final = words(
    yes="true t y 1 x ja si wahr w richtig verdadero v correct",
    no="false f n 0 nein falsch falso incorrect wrong",
) | {"": "no"}


class Heading(NamedTuple):
    meaning: str
    """A key of `_NAMES`, or nothing."""
    stem: str
    number: int | None = None
    """2 for `Option 2` and `Option B`."""


@lru_cache(maxsize=1_024)
def heading_of(cell: str) -> Heading:
    if len(cell) > MAX_NAME_LENGTH:
        return Heading("", "")
    # `Option (A)` and `2. Antwort` have their numbers in other places.
    plain = re.sub(r"\(([A-Ja-j0-9])\)|- ([A-Ja-j0-9])\Z", r"\1\2", cell)
    plain = re.sub(r"#\Z", "no", _REMARK.sub("", plain).strip())
    key = re.sub(r"\A([0-9])(\D++)\Z", r"\2\1", _KAHOOT_ADDS.sub("", name_key(plain)))
    if meaning := _meaning(key):
        return Heading(meaning, key)
    if not (found := _NUMBERED.fullmatch(key)):
        return Heading("", key)
    stem, mark, more = found.groups()
    meaning = "choice" if stem in ("", "a", "o", "r") else _meaning(stem)
    if more not in (None, "text"):
        meaning, stem = "right" if meaning in ("choice", "answer") else "", stem + more
    meaning = {"choices": "choice", "answers": "answer", "wrongs": "wrong"}.get(meaning, meaning)
    repeats = ("choice", "answer", "right", "solution", "wrong", "point", "picture", "ignore")
    number = int(mark) if mark.isdigit() else ord(mark) - ord("a") + 1
    return Heading(meaning if meaning in repeats else "", stem, number)


def _meaning(key: str) -> str:
    return _NAMES.get(key) or ("right" if _RIGHT.fullmatch(key) else "")


def find_header(rows: Sequence[Record]) -> tuple[int, int]:
    """Returns how sure a header is, from 0 for none to 3, and its place among the rows."""
    best, is_first = (0, 0), True
    for place, (_, cells) in enumerate(rows[:MAX_LINES_ABOVE]):
        meanings = {heading_of(each).meaning for each in cells if each} - {""}
        is_wide = sum(map(bool, cells)) > 1
        answers = meanings & {"right", "answer", "answers", "solution", "choice", "choices"}
        score = 0
        if "question" in meanings and (is_first or len(meanings) > 1):
            score = 1 + is_wide + (len(meanings) > 1)
        elif is_first and answers and len(meanings) > 1 and not any("?" in each for each in cells):
            score = 2
        best = max(best, (score, place), key=lambda each: each[0])
        if score == 3:
            break
        is_first = is_first and not is_wide
    return best
