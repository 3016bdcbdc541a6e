"""What 0.11.0 has stored with the name of a module of `client/_typed` still opens."""

import importlib
import pickle
import pkgutil
from dataclasses import replace
from datetime import UTC, datetime

from pydantic import BaseModel

from gaia_grpc.app import OpenWait, TaskStatus
from gaia_grpc.client import _typed
from gaia_grpc.client._typed.values._classes import class_name
from gaia_grpc.client._typed.values._codec import _ProtobufError
from gaia_grpc.client._typed.values._step_errors import load_error

PICKLED_STATUS = (
    b"\x80\x04\x95\xdb\x00\x00\x00\x00\x00\x00\x00\x8c\x1fgaia_grpc.client._typed._status\x94\x8c\n"
    b"TaskStatus\x94\x93\x94)\x81\x94]\x94(\x8c\x07BLOCKED\x94G?\xe0\x00\x00\x00\x00\x00\x00h\x00"
    b"\x8c\x08OpenWait\x94\x93\x94)\x81\x94]\x94(\x8c\x06signal\x94\x8c\x07verdict\x94\x8c\x08"
    b"datetime\x94\x8c\x08datetime\x94\x93\x94C\n\x07\xeb\x01\x01\x00\x00\x00\x00\x00\x00\x94h\x0c"
    b"\x8c\x08timezone\x94\x93\x94h\x0c\x8c\ttimedelta\x94\x93\x94K\x00K\x00K\x00\x87\x94R\x94\x85"
    b"\x94R\x94\x86\x94R\x94eb\x85\x94\x8c\x05draft\x94\x85\x94K\x02eb."
)


def test_a_pickled_status_keeps_its_fields():
    status = pickle.loads(PICKLED_STATUS)
    wait = OpenWait("signal", "verdict", datetime(2027, 1, 1, tzinfo=UTC))
    assert status == TaskStatus("BLOCKED", 0.5, (wait,), ("draft",), 2, round=0)
    assert pickle.loads(pickle.dumps(newer := replace(status, round=3))) == newer


def test_a_stored_error_of_a_moved_module_keeps_its_class(caplog):
    """A step stores it if it raises the `__context__` of an `UndecodableError`."""
    classes = ["gaia_grpc.client._typed._codec:_ProtobufError", "builtins:ValueError"]
    error = load_error({"classes": classes, "message": "id is invalid", "attributes": {}})
    assert (type(error), str(error), caplog.messages) == (_ProtobufError, "id is invalid", [])


def test_a_journal_can_name_only_these_classes_of_typed_tasks():
    """It names errors and models. If one of these moves, add its old module to `MOVED_MODULES`."""
    names = [each.name for each in pkgutil.walk_packages(_typed.__path__, f"{_typed.__name__}.")]
    found = {
        class_name(each)
        for name in names
        for each in vars(importlib.import_module(name)).values()
        if isinstance(each, type) and issubclass(each, Exception | BaseModel)
        if each.__module__ == name
    }
    assert found == {
        "gaia_grpc.client._typed.values._annotations:UndefinedNameError",
        "gaia_grpc.client._typed.values._codec:_ProtobufError",
    }
