"""The web server writes every response as `gaia ... --json` does."""

import json
import math
import random

from google.protobuf.descriptor import FieldDescriptor as Field
from google.protobuf.json_format import MessageToDict
from google.protobuf.message_factory import GetMessageClass

from gaia_grpc.web.doors.gateway import public_methods
from gaia_grpc.web.json_form import plain, to_json

VALUES = {
    Field.TYPE_STRING: ["", "Zoë <b>"],
    Field.TYPE_BYTES: [b"\xff"],
    Field.TYPE_BOOL: [False, True],
    Field.TYPE_DOUBLE: [0.0, 3.0, 0.1, math.nan, math.inf, -math.inf],
}


def fill(message, draw, depth=0):
    for field in message.DESCRIPTOR.fields:
        value, now = draw.choice(VALUES.get(field.type, [0, 1, 999])), getattr(message, field.name)
        if field.message_type is None:
            now.append(value) if field.is_repeated else setattr(message, field.name, value)
        elif field.message_type.GetOptions().map_entry:
            now["key"]  # makes the entry
        elif depth < 4 and field.message_type.name not in ("Any", "Struct"):
            fill(now.add() if field.is_repeated else now, draw, depth + 1)
    return message


def test_each_response_has_the_same_text():
    draw = random.Random(1)
    for path, method in [*public_methods()] * 3:
        message = fill(GetMessageClass(method.output_type)(), draw)
        assert json.dumps(plain(message)) == json.dumps(MessageToDict(message)), path
        assert json.dumps(json.loads(to_json(message))) == json.dumps(plain(message)), path
