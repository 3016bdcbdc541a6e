"""Other people's code meets the property `connection` of Django's database wrapper."""

from unittest import mock

import pytest

from gaia_grpc.client._handlers._django_connection import WatchedConnection

ConnectionProxy = pytest.importorskip("django.utils.connection").ConnectionProxy


def lent_wrapper(ensure_connection):
    """Returns a wrapper between two calls of an async handler, and its watcher."""

    def close(self):
        vars(self)["connection"] = None

    def connect(self):
        self.connection = "of the driver"

    members = dict.fromkeys(["is_usable", "make_cursor", "make_debug_cursor"], print) | {
        "__module__": "django.db.backends.postgresql.base",
        "settings_dict": {"OPTIONS": {"pool": True}},
        "vendor": "postgresql",
        "autocommit": True,
        "in_atomic_block": False,
        "errors_occurred": False,
        "execute_wrappers": [],
        "close": close,
        "close_if_unusable_or_obsolete": close,
        "connect": connect,
        "ensure_connection": ensure_connection,
    }
    wrapper = type("Wrapper", (), members)()
    wrapper.connection = None
    watcher = WatchedConnection(wrapper)
    watcher.begin_request({}, has_left=bool)
    wrapper.connect()
    watcher.share()
    assert vars(wrapper)["connection"] is None
    return wrapper, watcher


def ensure_connection(self):
    if self.connection is None:
        self.connect()


def test_a_library_may_replace_ensure_connection():
    wrapper, watcher = lent_wrapper(ensure_connection)  # as django-dbconn-retry does
    for _ in range(2):  # before each query
        wrapper.ensure_connection()
    assert vars(wrapper)["connection"] == "of the driver"
    watcher.share()
    assert vars(wrapper)["connection"] is None


def test_a_library_may_wrap_ensure_connection_and_keep_its_name():
    def wrapping(self):
        ensure_connection(self)

    wrapping.__module__ = "django.db.backends.base.base"
    wrapper, _ = lent_wrapper(wrapping)
    assert wrapper.connection == "of the driver"


def test_a_mock_of_the_drivers_connection_is_undone():
    wrapper, _ = lent_wrapper(lambda self: self.connect())
    with mock.patch.object(ConnectionProxy({"default": wrapper}, "default"), "connection", "mock"):
        assert wrapper.connection == "mock"
    assert wrapper.connection == "of the driver"
