"""Draws requests for any RPC from its contract, its rules, and the records of a school.

A request is about one record: most of its fields take the values that the record has under the same
name. So it names hidden things as well as own ones, and ids that belong together.
"""

from google.protobuf.message import Message

from gaia_grpc.config import LimitsConfig
from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.services.registry import METHODS, build_validator
from tests.services.two_worlds.worlds import is_claimed

VALIDATOR = build_validator(LimitsConfig())
TRIES = 30
VALUES = {
    "page_size": [0, 1, 1, 2],
    "max_tasks": [1, 2],
    "max_concurrent_tasks": [2],
    "after_sequence": [0],
    "kind": ["help", "referral"],
    "metric_type": ["error", "correct", "help"],
    "source_id": ["t1", "t2", "t3"],
    "event_id": ["e1", "e2", "e3"],
    "source_epoch": [1],
    "sequence": range(1, 1_000),
    "duration": [{"seconds": 30}],
    "lease": [{"seconds": 30}],
    "answer_key": ["why", "how", "k1", "k2"],
    "reference": ["right"],
    "add_name": ["Eva"],
    "signal": ["verdict", "reply"],
    "sleep": ["pause"],
    "mailbox": ["chat"],
    "cron": ["@yearly"],
    "time_zone": ["UTC"],
}
"""Values of fields that no record has, or has in another sense."""
IDENTITIES = (("event_id",), ("source_id", "source_epoch", "sequence"))
"""A batch has one or the other."""
NUMBERS = ("_token", "incarnation", "version")
SYNONYMS = {"claimed_by": "session_id", "depends_on": "task_id", "after_task_id": "task_id"}
LEFT_OUT = ("page_token", "request_id", "cluster_id", "wait", "omissions", "idempotency_key")
"""Tokens come from answers. A call that waits would need a second one to end it."""


def ids_of(message):
    """Returns the texts and tokens of a record and its parts, by the names of their fields."""
    found = {}
    for field, value in message.ListFields():
        if isinstance(value, Message):
            found = ids_of(value) | found
        elif isinstance(value, str) or field.name.endswith(NUMBERS):
            found[SYNONYMS.get(field.name, field.name)] = value
    return found


def names_in(descriptor):
    for field in descriptor.fields:
        yield field.name
        if field.message_type is not None:
            yield from names_in(field.message_type)


class Requests:
    def __init__(self, draw, records):
        self._draw = draw
        self._own = []
        self._first = self._records = [ids_of(record) for record in records]

    def learn(self, own):
        """Adds the caller's own records as they are now; of tasks only claims and the newest."""
        tasks, rest = [], []
        for record in own:
            (tasks if record.DESCRIPTOR.name == "Task" else rest).append(record)
        tasks.sort(key=lambda task: task.task_id)
        self._own = [ids_of(each) for each in (*rest, *filter(is_claimed, tasks), *tasks[-5:])]
        self._records = self._first + self._own

    def draw(self, method):
        """Returns a request. Most are valid: one that breaks a rule is mostly drawn again."""
        names = set(names_in(method.descriptor.input_type))
        records = self._own if self._own and self._draw.random() < 0.4 else self._records
        weights = [0.001 + len(names & record.keys()) ** 4 for record in records]
        for _ in range(TRIES):
            about = self._draw.choices(records, weights, k=2)
            request = method.request()
            self._fill(request, *about)
            try:
                VALIDATOR.check(request)
            except InvalidArgumentError:
                if self._draw.random() > 0.01:
                    continue
            break
        return request

    def _fill(self, message, about, stray):
        draw = self._draw
        if message.DESCRIPTOR.name == "BatchedCall":
            message.method = draw.choice([path for path in METHODS if METHODS[path].batched])
            message.request = self.draw(METHODS[message.method]).SerializeToString()
            return
        share = draw.choice([0.3, 0.7, 1.0])
        for field in message.DESCRIPTOR.fields:
            if field.name in LEFT_OUT or draw.random() > share:
                continue
            is_list = hasattr(getattr(message, field.name), "extend")
            value = self._value(field, stray if draw.random() < 0.1 else about, is_list)
            if value is not None:
                message.MergeFrom(type(message)(**{field.name: [value] if is_list else value}))
            elif field.message_type is not None and field.message_type.file.package.startswith(
                "gaia."
            ):
                part = getattr(message, field.name)
                if is_list or isinstance(part, Message):
                    self._fill(part.add() if is_list else part, about, stray)
        if message.DESCRIPTOR.name == "EnqueueChildTasksRequest":
            del message.tasks[:]
            message.tasks.add(task_type="part", idempotency_key=draw.choice("ab"))
            if draw.random() < 0.8:  # few of the drawn ids are those of messages
                del message.reply_to[:]
        if message.DESCRIPTOR.name == "GetFlowStateRequest" or getattr(message, "ensure", False):
            message.idempotency_key = about.get("idempotency_key", "a")
        if message.DESCRIPTOR.name in ("SendSignalRequest", "AskRequest"):
            message.value = draw.choice([b"1", b"2"])
            message.message_id = draw.choice("ab") if message.mailbox else ""
        if message.DESCRIPTOR.name in ("SendSignalRequest", "AddWaitRequest") and message.mailbox:
            message.ClearField("signal")
        if message.DESCRIPTOR.name == "ListTasksRequest" and message.signal:
            if message.task_type and draw.random() < 0.5:
                message.ClearField("parent_task_id")
            else:
                message.ClearField("signal")
        if message.DESCRIPTOR.name == "AddWaitRequest":
            message.ClearField("sleep" if message.mailbox else "close")
        if message.DESCRIPTOR.name == "CancelChildTasksRequest":
            message.idempotency_keys[:] = [draw.choice("ab")]
        if message.DESCRIPTOR.name == "Schedule":
            message.task.task_type = message.task.task_type or "part"
            message.task.ClearField("headers")
        if message.DESCRIPTOR.name == "MetricBatch":
            for name in draw.choice(IDENTITIES):
                message.ClearField(name)

    def _value(self, field, about, is_list):
        draw = self._draw
        name = field.name.removesuffix("s") if is_list else field.name
        name = SYNONYMS.get(name, name)
        if field.containing_type.name == "Proposal" and field.enum_type is not None:
            return 2  # valid as a verdict and as a marker
        if field.enum_type is not None:
            return draw.choice([0, draw.choice(field.enum_type.values).number])
        if field.type == field.TYPE_DOUBLE:
            return 1.0
        if field.type == field.TYPE_BOOL:
            return draw.random() < 0.5
        if field.message_type is not None and field.message_type.file.package != "google.protobuf":
            return None
        if name in VALUES:
            return draw.choice(VALUES[name])
        if field.type == field.TYPE_STRING:
            known = [record[name] for record in self._records if name in record]
            if name == "timeline_id":  # a live record has none
                return about.get(name)
            return about.get(name) or draw.choice(known or ["text"])
        return about.get(name) if field.name.endswith(NUMBERS) else None
