"""xAPI statements for tests."""

import time
import uuid
from datetime import UTC, datetime

VERBS = "http://adlnet.gov/expapi/verbs/"
NAME = "Anastasia Quillfeather"
RESPONSE = "the moon is made of marzipan"
"""Each statement has these two texts, and nothing may keep them."""


def timestamp(age_s=0.0, now_s=None):
    return datetime.fromtimestamp((now_s or time.time()) - age_s, UTC).isoformat()


def answer(student="ana", success=False, **fields):
    """An answer of now with a new id; a field that is None is left out."""
    statement = {
        "id": str(uuid.uuid4()),
        "timestamp": timestamp(),
        "actor": {"name": NAME, "account": {"homePage": "https://oak.example", "name": student}},
        "verb": {"id": VERBS + "answered"},
        "object": {"id": "https://oak.example/math/q1"},
        "result": {"success": success, "response": RESPONSE},
        **fields,
    }
    return {name: value for name, value in statement.items() if value is not None}


def in_course(address):
    course = {
        "id": address,
        "definition": {"type": "https://w3id.org/xapi/cmi5/activitytype/course"},
    }
    quiz = {"id": "https://oak.example/mod/quiz/view.php?id=9"}
    return {"platform": "Moodle", "contextActivities": {"parent": [quiz, course]}}
